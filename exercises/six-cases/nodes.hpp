// Three nodes of the shipped store with a network, disks and a clock: as little of a simulator as
// the six cases need. Whoever uses it waits, and time passes.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/time.hpp"
#include "store.hpp"

namespace club {

using namespace std::chrono_literals;

class Nodes {
 public:
  static constexpr std::uint32_t count = 3;

  /// Runs until one of them leads.
  Nodes();

  core::NodeId leader() const;
  core::Instant now() const { return now_; }

  // From now on:
  void slow_down(core::NodeId node) { slow_ = node; }  // its messages take 300 ms
  void cut_off(core::NodeId node) { cut_off_.insert(node); }
  void stop(core::NodeId node);  // for good, with its disk

  void pass(core::Duration time);

  /// Asks, and waits for the answer; none: it did not come in time.
  std::optional<store::Result> ask(core::NodeId node, const store::Command& command,
                                   core::Duration patience = 10s);

  core::RequestId send(core::NodeId node, const store::Command& command);
  std::optional<store::Result> answer_to(core::RequestId request, core::Duration patience = 10s);

 private:
  struct Event {
    core::NodeId node;
    store::Input input;
  };

  store::Store& node(core::NodeId id) { return nodes_.at(id.value - 1); }
  bool step_until(core::Instant end);
  void step(core::NodeId id, const store::Input& input);
  bool passes(core::NodeId from, core::NodeId to) const;

  std::array<store::Store, count> nodes_;
  core::Instant now_;
  std::multimap<core::Instant, Event> events_;
  std::map<core::RequestId, store::Result> answers_;
  std::uint64_t last_request_ = 0;
  core::NodeId slow_;
  std::set<core::NodeId> cut_off_;
  std::set<core::NodeId> stopped_;
};

}  // namespace club
