#include "advisory.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "cases.hpp"
#include "rule.hpp"
#include "scenario.hpp"
#include "sim/scripted_host.hpp"

namespace store {

namespace {

constexpr sim::Promise highest_version_wins = {
    "highest-version-wins",
    "A replica keeps the highest version of a key, in whatever order the writes arrive."};

constexpr sim::Promise immediate_reads = {
    "immediate-reads", "A get replies immediately, even while a write is waiting for the disk."};

void read_during_write(Case& one) {
  Config config;
  config.self = {1};
  config.members = {{config.self, ""}};
  sim::ScriptedHost<AnyStore> node;
  node.step({}, node.start(config, 1));
  for (const core::Persisted& persisted : node.sync_all()) node.step({}, persisted);
  core::RequestId id;
  const auto gets_reply = [&](const Command& command) {
    ++id.value;
    return !node.step({}, core::Request<Protocol>{{1}, id, command}).replies.empty();
  };
  for (const Command& write : {Command(put_photo("lake.jpg")), Command(Delete{"alps"})}) {
    one.tell("node 1", "receives", "a write to alps, which its disk has not finished yet");
    gets_reply(write);
    for (const Level level : {Level::one, Level::quorum, Level::all}) {
      one.tell("node 1", "receives", "a get of alps");
      if (gets_reply(Get{"alps", level})) continue;
      return one.broken(immediate_reads.name,
                        "the get has no reply yet, so a slow disk also delays reads. "
                        "Reply at once, with the entry that is already durable.");
    }
  }
}

/// Node 3 leads, and the network delays the writes that it sends to node 1.
class LateWrites {
 public:
  explicit LateWrites(Case& one) : one_(one), cluster_(3, false, nullptr) {}

  void run() {
    cluster_.launch();
    std::vector<Scenario::Packet> delayed = write_photos();
    if (delayed.empty()) return one_.broken(highest_version_wins.name, "node 3 replicated nothing");
    const Scenario::Packet oldest = delayed.front();
    while (!delayed.empty()) {
      std::swap(delayed[one_.prng.below(delayed.size())], delayed.back());
      if (!keeps_highest_after(delayed.back(), "")) return;
      delayed.pop_back();
    }
    if (!keeps_highest_after(oldest, " again")) return;
    cluster_.crash(1);
    cluster_.boot(1);
    one_.tell("node 1", "restarts", "and replays its log");
    returns_highest("its log is replayed");
  }

 private:
  static bool is_delayed(const Scenario::Packet& packet) {
    return packet.to == 1 && Scenario::is<Replicate>(packet);
  }

  /// Returns the delayed messages, in the order in which they were sent.
  std::vector<Scenario::Packet> write_photos() {
    cluster_.lose("writes to node 1", is_delayed);
    cluster_.request(3, put_photo("lake.jpg"));
    if (one_.prng.below(2) == 0) cluster_.request(3, put_photo("hut.jpg"));
    const bool ends_deleted = one_.prng.below(3) == 0;
    cluster_.request(3, ends_deleted ? Command(Delete{"alps"}) : put_photo("peak.jpg"));
    std::vector<Scenario::Packet> delayed = cluster_.packets();
    std::erase_if(delayed, [](const Scenario::Packet& packet) { return !is_delayed(packet); });
    return delayed;
  }

  bool keeps_highest_after(const Scenario::Packet& packet, const std::string& remark) {
    const Entry& entry = std::get<Replicate>(packet.message).entry;
    one_.tell("node 1", "receives",
              label(entry.key, entry.version) + remark + ": " + value_label(entry.value));
    cluster_.deliver({packet});
    if (entry.version > highest_.version) highest_ = entry;
    return returns_highest("a write becomes durable");
  }

  bool returns_highest(const std::string& when) {
    const std::string expected = highest_.value ? std::string(highest_.value->view()) : "missing";
    cluster_.ask(1, Get{"alps", Level::one}, expected);
    const std::vector<sim::Finding> found = cluster_.result().result.noted;
    if (found.empty()) return true;
    one_.broken(highest_version_wins.name,
                "node 1 has received " + label(highest_.key, highest_.version) + ", so " +
                    found.front().what + ". When " + when +
                    ", an entry may replace only one with a lower version.");
    return false;
  }

  Case& one_;
  Scenario cluster_;
  Entry highest_;  // that node 1 has received
};

}  // namespace

sim::Program advisory(std::string flags, std::span<char* const> words) {
  if (std::ranges::count(words, std::string_view("nodes=1")) > 0) {
    return program_of_cases("store", {immediate_reads}, std::move(flags), read_during_write);
  }
  Promises::judge(0);
  return program_of_cases("store", {highest_version_wins}, std::move(flags),
                          [](Case& one) { LateWrites(one).run(); });
}

}  // namespace store
