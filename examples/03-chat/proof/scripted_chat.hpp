// A chat whose clients, network, disks and clock are driven by a script. It stops at the first
// violation. A core without a broker gets one server, which then plays both.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "narrator.hpp"
#include "promises.hpp"
#include "sim/checked_cluster.hpp"
#include "system.hpp"
#include "work.hpp"

namespace chat {

struct ScriptedNode : sim::ScriptedHost<AnyChat> {
  std::uint32_t lost_disks = 0;
};

class ScriptedChat : public sim::CheckedCluster<Protocol, ScriptedNode, Promises, Narrator> {
 public:
  struct Member {
    core::SessionId session;
    core::NodeId node;
    std::string name;
  };

  static constexpr core::NodeId broker{1};
  static constexpr core::NodeId first_server{2};
  static constexpr const char* darkroom = "darkroom";
  static constexpr std::uint32_t response_ms = 300;  // how long a request waits

  /// `transcript` may be null.
  ScriptedChat(const Options& options, sim::Transcript* transcript);

  bool has_broker() const { return options_.servers > 1; }
  core::NodeId second_server() const { return {1 + options_.servers}; }

  // Clients. A request waits for its response, but not forever.
  Member connect(const std::string& name, core::NodeId node);
  /// Connects and joins the darkroom.
  Member enter(const std::string& name, core::NodeId node, std::optional<Number> after = {});
  void join(const Member& member, const std::string& room, std::optional<Number> after = {});
  Say draft(const std::string& room = darkroom);
  void post(const Member& member, int count = 1, const std::string& room = darkroom);
  void request(const Member& member, const Command& command);
  /// Like request(), but no time passes.
  void send(const Member& member, const Command& command);
  void expect_rejection(const Member& member, const Command& command, Refusal reason);
  /// Every open connection has had its responses, or a timeout.
  void expect_no_pending_requests();
  /// Nobody joins or leaves from now on, so no user list may change.
  void expect_steady_presence() { is_presence_steady_ = true; }
  /// To the latest request.
  const std::optional<Result>& response() const { return response_; }
  /// The log that this user was last told the darkroom is in.
  Log log_seen_by(const Member& member) { return logs_[{member.name, darkroom}]; }
  bool is_open(const Member& member) const { return names_.contains(member.session); }
  void close(const Member& member);
  void set_slow(const Member& member, bool is_slow);
  /// From now on the server may end this connection.
  void allow_closing(const Member& member) { closable_.insert(member.session); }

  // Faults.
  void pause_disks() { are_disks_paused_ = true; }
  void resume_disks();
  /// Makes the broker's next writes in this lane durable at once, although its disk is paused.
  void finish_writes(core::Lane lane, std::size_t count = SIZE_MAX);
  /// Loses the writes that are not durable.
  void crash(core::NodeId node);
  void start(core::NodeId node);
  void restart_all();
  void restart_with_empty_disk(core::NodeId node);
  /// Appends the records to the broker's log while it is down.
  void restart_broker_with(const std::vector<Record>& records);
  void back_up() { backup_ = hosts_.at(broker.value).disk.contents; }
  void restore();
  void partition(core::NodeId node);
  void heal();
  /// Delivers every earlier message to this node again, newest first.
  void deliver_duplicates(core::NodeId node);
  void set_disk_full(bool is_full);

  /// Lets time pass, by default for longer than any timeout but the broker's.
  void wait(std::uint32_t ms = 1'500);
  /// Waits for this server's next heartbeat, and returns how many milliseconds that took.
  std::uint32_t wait_for_heartbeat(core::NodeId server);
  /// Waits, and then checks that all clients are up to date.
  void settle(std::uint32_t ms = 1'500);

  /// What the nodes have sent each other since the last call.
  std::vector<Letter> take_traffic();
  /// In the broker's snapshot and log together.
  std::uint64_t messages_on_disk() const;
  std::uint64_t snapshots() const { return snapshots_; }
  /// How many user lists have been pushed, counting each recipient.
  std::uint64_t user_lists() const { return user_lists_; }
  void expect(bool holds, Rule rule, const std::string& otherwise);
  void expect_at_most(std::uint64_t count, std::uint64_t limit, const std::string& what);

 private:
  core::DiskId disk_of(core::NodeId node) const;
  void step(core::NodeId node, const Input& input);
  void on_reply(const core::Reply<Protocol>& reply);
  void on_close(core::NodeId node, core::SessionId session);
  void on_push(const core::Push<Protocol>& push);
  bool deliver_one();
  void run();

  Options options_;
  core::Recovered<Protocol> backup_;
  std::deque<Packet> in_flight_;
  std::deque<std::pair<core::NodeId, core::SessionId>> closing_;
  std::optional<Id> partitioned_;
  bool are_disks_paused_ = false;
  bool is_presence_steady_ = false;

  std::map<core::SessionId, std::string> names_;  // of the open connections
  std::set<core::SessionId> closable_;
  std::map<core::RequestId, core::SessionId> pending_;
  std::map<std::pair<std::string, std::string>, Log> logs_;  // by name and room
  std::map<std::string, Number> acknowledged_;               // the last in each room
  std::optional<Result> response_;                           // to the latest request
  std::optional<Refusal> expected_;
  sim::Outputs outputs_;
  std::uint64_t sessions_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t drafts_ = 0;
  std::uint64_t snapshots_ = 0;
  std::uint64_t user_lists_ = 0;
  std::size_t taken_ = 0;  // of sent_
};

/// One of several runs that share a seed.
struct ScriptCase {
  std::function<void(ScriptedChat&)> play;
  Options options;
};

}  // namespace chat
