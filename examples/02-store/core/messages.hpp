// What is said in the store, and what its nodes keep on disk. Read this first.
//
//   client           leader                     the others
//     | Put            |                            |
//     |--------------->| written to its disk        |
//     |                |-------- Replicate -------->| written to theirs
//     |                |<---------- Has ------------|
//     |<---------------| enough disks have it       |
//
//   client           any node                   the others
//     | Get            |                            |
//     |--------------->|----------- Ask ----------->|
//     |                |<---------- Has ------------| with the value, if theirs is newer
//     |                |---------- Repair --------->| to those whose copy is older
//     |<---------------| enough disks have the same |
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/bytes.hpp"
#include "core/contract.hpp"

namespace store {

/// The reign of one leader. Epochs are numbered, and each can be opened by one node only: in a
/// cluster of three, node 2 opens 2, 5, 8 and so on.
using Epoch = std::uint64_t;

/// Which of two values of a key is newer: by the epoch in which they were written, then by the
/// leader's count of its writes. Clocks have no say. 0.0 is the version of a key that nobody has
/// written.
struct Version {
  Epoch epoch = 0;
  std::uint64_t number = 0;

  friend auto operator<=>(const Version&, const Version&) = default;
};

/// "8.3"
std::string to_text(const Version& version);

/// One write. A deletion is a write, too: a node that remembers it cannot take an older value for
/// news.
struct Entry {
  std::string key;
  Version version;
  std::optional<core::Bytes> value;  // none: the key was deleted

  friend bool operator==(const Entry&, const Entry&) = default;
};

/// About what it takes, in memory, on disk or in a message.
std::uint64_t size_of(const Entry& entry);

/// Of its key and version. Those of many entries are combined by exclusive or, so that one is taken
/// out as it was put in, and their order does not matter.
std::uint64_t fingerprint_of(const Entry& entry);

// ---- What a client may ask ----------------------------------------------------------------------

/// How many nodes take part: in a write by having it on disk, in a read by saying what they have.
enum class Level : std::uint8_t {
  one,     // this node for a read, the leader for a write; the others follow when they can
  quorum,  // a majority
  all,
};

struct Put {
  std::string key;
  core::Bytes value;
  Level level = Level::quorum;
  Version at_least = {};  // the client has seen this: a leader of an older epoch must not take it

  friend bool operator==(const Put&, const Put&) = default;
};

struct Delete {
  std::string key;
  Level level = Level::quorum;
  Version at_least = {};

  friend bool operator==(const Delete&, const Delete&) = default;
};

struct Get {
  std::string key;
  Level level = Level::quorum;
  Version at_least = {};  // nothing older, please: rather wait

  friend bool operator==(const Get&, const Get&) = default;
};

using Command = std::variant<Put, Delete, Get>;

// ---- What it is answered ------------------------------------------------------------------------

struct Written {
  Version version;

  friend bool operator==(const Written&, const Written&) = default;
};

struct Found {
  core::Bytes value;
  Version version;

  friend bool operator==(const Found&, const Found&) = default;
};

struct Missing {
  Version version;  // of the deletion; 0.0: nobody has written the key

  friend bool operator==(const Missing&, const Missing&) = default;
};

enum class Refusal : std::uint8_t {
  no_leader,      // this node hears none
  too_few_nodes,  // this node, or the leader, hears fewer than the level needs
  too_old,        // a read: no answer was new enough, or there were too few, in the given time
  too_busy,       // too many requests wait, or the disk has too much to write
  no_room,        // on a disk that the request needs
  too_large,      // the value, or all values together
  invalid,        // the key: it has 1 byte or more, up to a limit
};

/// Nothing was changed by this request, and nothing will be.
struct Refused {
  Refusal reason = Refusal::no_leader;

  friend bool operator==(const Refused&, const Refused&) = default;
};

/// The write may have been made, or may still be made, or not: nobody can tell any more.
struct Unknown {
  friend bool operator==(const Unknown&, const Unknown&) = default;
};

using Result = std::variant<Written, Found, Missing, Refused, Unknown>;

// ---- Between nodes: who leads -------------------------------------------------------------------

/// These disks make up the cluster: see founding.cpp.
struct Founding {
  std::vector<core::DiskId> disks;  // of the nodes 1, 2, 3, ...

  friend bool operator==(const Founding&, const Founding&) = default;
};

/// Of the cluster: other disks, another number.
core::ClusterId number_of(const Founding& founding);

/// Why a node cannot rely on its disk: see health.cpp.
enum class DiskFault : std::uint8_t { full, stalled, rolled_back };

/// How far a node's disk has advanced. It only moves backward if an old backup is restored.
struct Position {
  std::uint64_t incarnation = 0;
  std::uint64_t run = 0;           // random, because a restored disk repeats its incarnations
  std::uint64_t recovered = 0;     // the last write that was in the log when this run started
  std::uint64_t acknowledged = 0;  // the last write that another node may rely on

  friend bool operator==(const Position&, const Position&) = default;
};

/// The latest known positions of the nodes 1, 2, 3, ...
using Positions = std::vector<Position>;

/// I am alive. Sent to all others, many times a second.
struct Heartbeat {
  Epoch epoch = 0;              // the highest that the sender knows
  core::NodeId leader;          // whom it follows: itself if it leads, 0 if it hears no leader
  bool hears_majority = false;  // itself counted
  std::uint64_t copies = 0;     // a fingerprint of all its keys and versions: see compare.cpp
  std::optional<Founding> founding = {};  // none: it belongs to no cluster yet
  std::optional<DiskFault> disk_fault = {};
  std::optional<Positions> positions = {};

  friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};

/// I want to lead this epoch. Promise me to take no writes of a lower one.
struct Stand {
  Epoch epoch = 0;
  std::optional<std::uint64_t> founders =
      {};  // so many found a cluster by this; none: there is one

  friend bool operator==(const Stand&, const Stand&) = default;
};

struct Promised {
  Epoch epoch = 0;
  std::optional<core::DiskId> disk = {};     // on which the promise is
  std::optional<std::uint64_t> copies = {};  // the same fingerprint, for those who found a cluster

  friend bool operator==(const Promised&, const Promised&) = default;
};

// ---- Between nodes: copies ----------------------------------------------------------------------

/// Names what a node asks of others, so that it knows the answers; never used again, not even after
/// a restart.
using Number = std::uint64_t;

/// From the leader of `epoch`: a new write.
struct Replicate {
  Epoch epoch = 0;
  Number number = 0;
  Entry entry;

  friend bool operator==(const Replicate&, const Replicate&) = default;
};

/// From any node: a write that you lack. It was made before, so it does not matter who leads now.
struct Repair {
  Number number = 0;
  Entry entry;

  friend bool operator==(const Repair&, const Repair&) = default;
};

/// Which version of that key do you have?
struct Ask {
  Number number = 0;
  std::string key;
  Version known;  // the asker has this one

  friend bool operator==(const Ask&, const Ask&) = default;
};

/// This is on my disk.
struct Has {
  Number number = 0;
  Version version;
  std::optional<core::Bytes> value;  // only of a version newer than the asker's; none: deleted

  friend bool operator==(const Has&, const Has&) = default;
};

/// A client wants this written; you lead this epoch. When the epoch is over it is not carried out.
struct Forward {
  Epoch epoch = 0;
  Number number = 0;
  Entry entry;  // its version is still what the client has seen
  Level level = Level::quorum;

  friend bool operator==(const Forward&, const Forward&) = default;
};

struct Forwarded {
  Number number = 0;
  Result result;

  friend bool operator==(const Forwarded&, const Forwarded&) = default;
};

struct KeyVersion {
  std::string key;
  Version version;

  friend bool operator==(const KeyVersion&, const KeyVersion&) = default;
};

enum class CompareStep : std::uint8_t {
  request,  // reply with `done` after the repairs
  done,     // that reply: all repairs up to `until` have been sent
};

/// These versions do I have of the keys behind `after`, up to `until`. Send me what is newer.
struct Compare {
  std::string after;
  std::optional<std::string> until;  // none: to the end
  std::vector<KeyVersion> versions;
  std::optional<CompareStep> step = {};  // none: a request that needs no reply

  friend bool operator==(const Compare&, const Compare&) = default;
};

using Message = std::variant<Heartbeat, Stand, Promised, Replicate, Repair, Ask, Has, Forward,
                             Forwarded, Compare>;

// ---- What is on disk ----------------------------------------------------------------------------

/// This node takes no writes of a lower epoch.
struct Promise {
  Epoch epoch = 0;
  std::optional<Positions> positions = {};  // none: unchanged

  friend bool operator==(const Promise&, const Promise&) = default;
};

using Record = std::variant<Entry, Promise, Founding>;

/// About what it takes on disk.
std::uint64_t size_of(const Record& record);

// ---- What a node is made from -------------------------------------------------------------------

struct Config {
  core::NodeId self;
  std::vector<core::Peer> members;  // all of them, with the ids 1, 2, 3, ...
  bool new_cluster = false;         // forget which disks belonged together: see founding.cpp

  std::uint32_t heartbeat_ms = 100;
  std::uint32_t silence_ms = 500;            // who is not heard for so long counts as gone
  std::uint32_t steady_ms = 2'000;           // who comes back waits so long before it takes over
  std::uint32_t request_timeout_ms = 5'000;  // then the client is told what is known

  std::uint32_t max_waiting = 10'000;          // requests of clients
  std::uint64_t max_unsaved_bytes = 64 << 20;  // on their way to the disk
  std::uint32_t max_key_bytes = 512;
  std::uint32_t max_value_bytes = 1 << 20;
  std::uint64_t max_stored_bytes = 256 << 20;  // about, in memory: keys and values together
  std::uint32_t max_piece_keys = 1'000;        // that two nodes compare at a time
  std::uint32_t max_piece_bytes = 1 << 20;     // of what is sent or saved at a time
  std::uint32_t snapshot_bytes = 4 << 20;  // a snapshot is due when the log has grown by so much

  friend bool operator==(const Config&, const Config&) = default;
};

/// What no one says: clients are told nothing unasked.
struct Silence {
  friend bool operator==(const Silence&, const Silence&) = default;
};

/// The names that the contract (core/contract.hpp) wants.
struct Protocol {
  using Config = store::Config;
  using Command = store::Command;
  using Result = store::Result;
  using Record = store::Record;
  using Event = Silence;
  using Message = store::Message;
};

}  // namespace store
