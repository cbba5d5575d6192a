// Describes a failing run of any store core for `replay --explain`: elections, faults and the
// history of the affected key in sentences, and then a table of its replicas.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "disks.hpp"
#include "rule.hpp"
#include "sim/report.hpp"

namespace store {

/// For an arrow. Empty for routine messages, such as heartbeats.
std::string arrow_label(const Message& message);

class Narrator {
 public:
  static std::string name_of(sim::ClientId client) { return sim::client_name(client); }

  void on_connect(sim::ClientId client, core::SessionId session) { clients_[session] = client; }
  void on_input(core::Instant at, core::NodeId node, const core::Input<Protocol>& input);
  void on_output(core::Instant at, core::NodeId node, const core::Ready<Protocol>& ready);
  /// A fault, or a step of a script.
  void note(const sim::Moment& note);
  /// The latest reply on that session.
  sim::OutputId reply_to(core::SessionId session) { return replies_[session]; }
  /// For a request that got no reply. Names the nodes that stored the key's latest write without
  /// acknowledging it to its sender, and rejects an acknowledgment that went elsewhere.
  sim::Evidence missing_reply(const std::string& key) const;

  sim::Account account(const sim::Finding& finding) const;

 private:
  struct Event {
    core::Instant at;
    std::vector<core::NodeId> nodes;  // the subject of the sentence; none for a note
    std::string sentence;
    std::string key;  // empty if it concerns all keys
    sim::Moment::Kind kind = sim::Moment::Kind::note;
    std::vector<sim::Arrow> arrows = {};
    std::string lane = {};       // of a note
    bool needs_receipt = false;  // a vote or an acknowledgment, which counts only if it arrives
    bool is_notable = false;
    std::optional<Version> replied = {};
    std::optional<std::pair<core::SessionId, core::RequestId>> request = {};  // that it receives
  };

  /// From a node's last heartbeat.
  struct Belief {
    Epoch epoch = 0;
    core::NodeId leader;
    std::optional<DiskFault> disk_fault;
    std::uint64_t digest = 0;
    bool is_down = false;
  };

  /// The node that sent a Replicate, Repair, Ask or Forward, and its number.
  using Operation = std::pair<core::NodeId, Number>;

  /// A Replicate or Repair that has reached a node.
  struct ReceivedWrite {
    Operation operation;
    std::string key;
    bool is_acknowledged = false;  // to its sender
    sim::OutputId misaddressed = {};
  };

  void add(core::NodeId node, const std::string& sentence, const std::string& key = {});
  void draw(sim::Moment::Kind kind, sim::Arrow arrow);
  void on_durable(core::NodeId node, const Record& record);
  void on_receive(core::NodeId node, core::NodeId from, const Message& message);
  void on_send(core::NodeId node, core::NodeId to, const Message& message);
  void on_has(core::NodeId node, core::NodeId to, const Has& has);
  void on_heartbeat(core::NodeId node, const Heartbeat& heartbeat);
  void on_reply(core::NodeId node, const core::Reply<Protocol>& reply);
  std::vector<sim::Moment> moments(const sim::Evidence& evidence) const;
  void add_state(const std::string& key, bool is_about_convergence, sim::Report& report) const;
  std::string disks_behind(sim::OutputId reply) const;

  core::Instant now_;
  Epoch highest_led_ = 0;
  sim::Outputs outputs_;
  std::vector<sim::Moment> last_turn_;                        // an event for each of its messages
  std::map<core::NodeId, std::deque<sim::Origin>> unsynced_;  // the write of each record
  std::map<core::SessionId, sim::OutputId> replies_;
  std::vector<Event> events_;
  Disks disks_{true};
  std::map<core::SessionId, sim::ClientId> clients_;
  std::map<core::NodeId, Belief> beliefs_;
  std::map<std::pair<core::SessionId, core::RequestId>, Query> requests_;
  std::map<Operation, std::string> keys_;
  std::map<std::pair<Version, core::NodeId>, ReceivedWrite> received_writes_;
  std::set<std::tuple<Operation, core::NodeId, Version>> acknowledgements_;  // that have arrived
  std::set<std::tuple<core::NodeId, Epoch, core::NodeId>> votes_;            // the same
  std::set<Operation> forwards_;                                             // the same
  std::map<core::NodeId, std::set<core::NodeId>> compared_;  // whom it has asked since it started
};

}  // namespace store
