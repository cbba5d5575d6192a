// Describes a failing run of any Raft core for `replay --explain`: elections, replication and
// faults in sentences, without heartbeats, and then a table of the logs.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "rule.hpp"
#include "sim/report.hpp"

namespace raft {

class Narrator {
 public:
  static std::string name_of(sim::ClientId client) { return sim::client_name(client); }

  void on_connect(sim::ClientId client, core::SessionId session) { clients_[session] = client; }
  void on_input(core::Instant at, core::NodeId node, const core::Input<Protocol>& input);
  void on_output(core::Instant at, core::NodeId node, const core::Ready<Protocol>& ready);
  /// A fault, or a step of a script.
  void note(const sim::Moment& note);
  /// A message of a node that a unit test plays. Only such messages show that node's log.
  void on_played(core::NodeId node, core::NodeId to, const Message& message);

  sim::Account account(const sim::Finding& finding) const;
  void add_logs(Index around, sim::Report& report) const;

 private:
  /// A granted vote (index 0) or an acknowledgment.
  struct Support {
    core::NodeId to;
    Term term;
    Index index = 0;
  };

  struct Event {
    core::Instant at;
    std::vector<core::NodeId> nodes;  // the subject of the sentence; none for a note
    std::string sentence;
    std::string topic;        // a node's next event on the same topic replaces it; empty: it stays
    std::uint64_t times = 1;  // including those that it replaced
    std::optional<Support> support = {};
    std::vector<sim::Arrow> arrows = {};
    sim::Moment::Kind kind = sim::Moment::Kind::note;
    std::string lane = {};     // of a note
    std::string failure = {};  // the result of a request that failed
  };

  /// An event that is shown only if the violation is about the contents of the store.
  struct Detail {
    Event event;
    std::string key;  // empty: it may concern any
  };

  /// The node that forwarded a request (0: none), and the two numbers that identify it there.
  using RequestKey = std::tuple<core::NodeId, std::uint64_t, std::uint64_t>;

  struct Replica {
    Term term;
    std::string role = "follower";
    std::vector<Term> log;  // index i is at [i - 1]; term 0: unknown
    Index commit = 0;
    Index acknowledged = 0;         // in this term
    std::set<core::NodeId> voters;  // in this term
    std::map<RequestKey, Command> requests;
    Position snapshot = {};  // its last entry; known only for a node on raft_support

    Index last_index() const { return std::max<Index>(log.size(), snapshot.index); }
  };

  void add(core::NodeId node, const std::string& sentence, const std::string& topic = {});
  void on_restart(core::NodeId node, const core::Recovered<Protocol>& recovered);
  void on_receive(core::NodeId node, core::NodeId from, const Message& message);
  void on_chunk(core::NodeId node, core::NodeId from, const InstallSnapshot& chunk);
  void on_send(core::NodeId node, core::NodeId to, const Message& message);
  void on_append(core::NodeId node, const AppendEntries& append);
  void on_ack(core::NodeId node, core::NodeId to, const Appended& ack);
  void on_write(core::NodeId node, const std::vector<Record>& records);
  void on_entry(core::NodeId node, Index index, const Entry& entry);
  void on_request(core::NodeId node, const RequestKey& key, const Command& command);
  void on_response(core::NodeId node, const RequestKey& key, const Result& result);
  std::vector<Event> events_with_receipts() const;
  std::vector<Event> events_about_contents(const sim::Finding& finding) const;
  static sim::Report report_of(const std::vector<Event>& events, sim::OutputId rejected);
  void keep_received_snapshots(const sim::Evidence& evidence, sim::Report& report) const;
  bool has_disk(core::NodeId node) const { return has_disks_ && !played_.contains(node); }

  core::Instant now_;
  std::vector<Event> events_;
  sim::Outputs outputs_;
  std::vector<sim::Moment> last_turn_;  // an event for each of its outputs
  std::vector<Detail> details_;
  std::vector<sim::Moment> received_snapshots_;  // by nodes on raft_support
  std::uint64_t added_ = 0;                      // events, including those that were replaced
  std::map<core::SessionId, sim::ClientId> clients_;
  std::set<core::NodeId> played_;
  std::set<Position> entries_;
  std::map<core::NodeId, Replica> replicas_;
  std::map<Term, std::vector<Term>> leader_logs_;
  // By sender, receiver and term.
  std::set<std::tuple<core::NodeId, core::NodeId, Term>> received_votes_;
  std::map<std::tuple<core::NodeId, core::NodeId, Term>, Index> received_acks_;
  bool has_disks_ = false;  // then the logs come from writes, and otherwise from messages
};

}  // namespace raft
