#include "sim/sentences.hpp"

#include <chrono>

#include "sim/node_names.hpp"

namespace sim {
namespace {

struct Wording {
  using Words = std::string;

  static Words name(core::NodeId id) { return node_list({id}); }
  static Words name(ClientId id) { return "client " + std::to_string(id.value); }
  static Words length(core::Duration time) {
    const std::int64_t ms = time / std::chrono::milliseconds(1);
    if (ms >= 10'000) return std::to_string((ms + 500) / 1'000) + " s";
    return ms == 0 ? "less than 1 ms" : std::to_string(ms) + " ms";
  }
  static Words lasting(core::Duration time) { return " for " + length(time); }
  static Words percent(std::int64_t ppm) {
    if (ppm < 1'000) return "less than 0.1%";
    return std::to_string(ppm / 10'000) + "." + std::to_string(ppm / 1'000 % 10) + "%";
  }
  /// The rate is a probability, so a run with few messages can be far from it.
  static Words network(const Words& verb, const auto& fault, const Words& extent = "") {
    const bool is_certain = fault.ppm >= 1'000'000;
    return "for " + length(fault.lasts) + ", the network " + verb +
           (is_certain ? " every message" : " each message") + extent +
           (is_certain ? "" : " with a probability of " + percent(fault.ppm));
  }

  static Words of(const Ask& a) { return name(a.client) + " requested " + a.work; }
  static Words of(const Crash& a) {
    return name(a.node) + (a.power ? " lost power" : " crashed") +
           (a.at_sync ? " during its next fsync" : "") + " and was down" + lasting(a.down);
  }
  static Words of(const Pause& a) { return name(a.node) + " was paused" + lasting(a.lasts); }
  static Words of(const ClockRate& a) {
    return name(a.node) + "'s clock began to run " +
           (a.ppm < 0 ? percent(-a.ppm) + " slow" : percent(a.ppm) + " fast");
  }
  static Words of(const ClockJump& a) {
    return name(a.node) + "'s wall clock jumped " + length(std::chrono::abs(a.by)) +
           (a.by < core::Duration(0) ? " back" : " ahead");
  }
  static Words of(const BitFlip& a) {
    return name(a.node) + " lost power, and a bit flipped on its disk";
  }
  static Words of(const SyncError& a) {
    return name(a.node) + "'s next fsync failed, which stopped it" + lasting(a.down);
  }
  static Words of(const DiskFull& a) {
    return name(a.node) + "'s disk was full" + lasting(a.lasts);
  }
  static Words of(const SlowDisk& a) {
    return name(a.node) + "'s disk was " + std::to_string(a.factor) + " times slower" +
           lasting(a.lasts);
  }
  static Words of(const Cut& a) { return name(a.client) + " lost its connection"; }
  static Words of(const ClientPartition& a) {
    return name(a.client) + " could not reach " + name(a.node) + lasting(a.lasts);
  }
  static Words of(const ClientCrash& a) {
    return name(a.client) + " crashed and was down" + lasting(a.down);
  }
  static Words of(const ClientPause& a) {
    return name(a.client) + " was paused" + lasting(a.lasts);
  }
  static Words of(const Loss& a) { return network("dropped", a); }
  static Words of(const Duplicate& a) { return network("duplicated", a); }
  static Words of(const Reorder& a) {
    return network("delayed", a, " by up to " + length(a.delay));
  }
  static Words of(const Partition& a) {
    return "a partition separated " + node_list(a.left) + " from the other nodes" +
           lasting(a.lasts);
  }
  static Words of(const OneWay& a) {
    return name(a.node) +
           (a.hears ? " could receive but not send" : " could send but not receive") + " messages" +
           lasting(a.lasts);
  }
  static Words of(const Bridge& a) {
    std::vector<core::NodeId> side = a.left;
    std::erase(side, a.middle);
    if (side.empty()) return "a planned partition separated no nodes";
    return "a partition separated " + node_list(side) + " from all other nodes except " +
           name(a.middle) + lasting(a.lasts);
  }
  static Words of(const LostDisk& a) {
    return name(a.node) + " lost its disk and was down" + lasting(a.down);
  }
  static Words of(const Backup& a) { return name(a.node) + "'s disk was backed up"; }
  static Words of(const Restore& a) { return name(a.node) + " was restored from its backup"; }
  static Words of(const Move&) { return "all nodes restarted at new addresses"; }
  static Words of(const OtherList& a) {
    return name(a.node) + " ran with a wrong list of peers" + lasting(a.lasts);
  }
  static Words of(const HalfDone& a) {
    return name(a.node) + " lost power just after it next renamed or removed a file";
  }
  static Words of(const DropMessage& a) {
    return "a message from " + name(a.from) + " to " + name(a.to) + " was dropped";
  }
  static Words of(const DelayMessage& a) {
    return "a message from " + name(a.from) + " to " + name(a.to) + " was delayed by " +
           length(a.by);
  }
  static Words of(const FireTimer& a) { return name(a.node) + "'s timer fired early"; }
  static Words of(const EndRun&) { return "the run ended"; }
  static Words of(const Heal& a) {
    return "the faults ended; clients sent new requests and could reach " + node_list(a.nodes) +
           (a.rest_sends.value_or(false) ? "; any other node could send but not receive" : "");
  }
};

}  // namespace

std::string node_list(const std::vector<core::NodeId>& nodes) {
  if (nodes.empty()) return "no node";
  const bool has_names = !node_names().empty();
  std::string words = nodes.size() == 1 ? "node " : "nodes ";
  if (has_names) words.clear();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0) words += i + 1 == nodes.size() ? " and " : ", ";
    const std::string number = std::to_string(nodes[i].value);
    words += has_names ? with_node_names("node " + number) : number;
  }
  return words;
}

std::string sentence_of(const Action& action) {
  return std::visit([](const auto& held) { return Wording::of(held); }, action);
}

TimedEvent timed(core::Instant at, const std::string& sentence) {
  constexpr std::size_t width = 7;  // also from 1,000 s on, so that the sentence keeps its space
  return {at, seconds(at).substr(0, width) + "s  " + sentence};
}

}  // namespace sim
