#include "sim/sentences.hpp"

#include "sim/node_names.hpp"

namespace sim {
namespace {

struct Wording {
  using Words = std::string;

  static Words name(core::NodeId id) { return node_list({id}); }
  static Words name(ClientId id) { return "client " + std::to_string(id.value); }
  static Words length(core::Duration time) { return std::to_string(time.count() / 1'000) + " ms"; }
  static Words lasting(core::Duration time) { return " for " + length(time); }
  static Words percent(std::int64_t ppm) {
    return std::to_string(ppm / 10'000) + "." + std::to_string(ppm / 1'000 % 10) + "%";
  }
  static Words network(const Words& verb, std::uint32_t ppm) {
    return "the network " + verb + " " + percent(ppm) + " of messages";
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
    return name(a.node) + "'s wall clock jumped by " + length(a.by);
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
  static Words of(const Loss& a) { return network("dropped", a.ppm) + lasting(a.lasts); }
  static Words of(const Duplicate& a) { return network("duplicated", a.ppm) + lasting(a.lasts); }
  static Words of(const Reorder& a) {
    return network("delayed", a.ppm) + " (by up to " + length(a.delay) + ")" + lasting(a.lasts);
  }
  static Words of(const Partition& a) {
    return "a partition separated " + node_list(a.left) + " from the other nodes" +
           lasting(a.lasts);
  }
  static Words of(const OneWay& a) {
    return name(a.node) +
           (a.hears ? " could receive but not send" : " could send but not receive") +
           lasting(a.lasts);
  }
  static Words of(const Bridge& a) {
    return of(Partition{a.left, a.lasts}) + "; " + name(a.middle) + " reached all";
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
    return "faults ended; clients sent new requests and could reach " + node_list(a.nodes) +
           (a.rest_sends.value_or(false) ? "; the rest only sent" : "");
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
  const std::string time = seconds(at);
  return {at, time.substr(0, time.find('.') + 4) + "s  " + sentence};
}

}  // namespace sim
