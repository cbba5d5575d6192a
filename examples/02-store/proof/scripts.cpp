#include "scripts.hpp"

#include <utility>
#include <variant>

#include "scripted_cluster.hpp"

namespace store {

namespace {

using Packet = ScriptedCluster::Packet;

Put put(const std::string& photo, Level level = Level::quorum) {
  return {"alps", core::Bytes(photo), level};
}

// ---- Writes only --------------------------------------------------------------------------------

void split_brain(ScriptedCluster& cluster) {
  cluster.request(3, put("lake.jpg"));
  cluster.isolate({3});
  cluster.wait();
  cluster.request(2, put("peak.jpg"));
  cluster.request(3, put("hut.jpg", Level::one));
  cluster.heal();
  cluster.request(3, put("sunset.jpg"));
  cluster.wait();
  cluster.request(2, put("cow.jpg"));
  cluster.request(3, put("snow.jpg"));
}

void vote_crash_write(ScriptedCluster& cluster) {
  cluster.isolate({3});
  cluster.wait();
  cluster.crash(1);
  cluster.start(1);
  cluster.isolate({2});
  cluster.request(3, put("lake.jpg"));
  cluster.wait();
  cluster.request(3, put("peak.jpg"));
}

void leader_restarts(ScriptedCluster& cluster) {
  cluster.stall_disk(3);
  cluster.request(3, put("lake.jpg", Level::one));
  cluster.crash(3);
  cluster.start(3);
  cluster.wait();
  cluster.request(3, put("peak.jpg"));
  cluster.crash(3);
  cluster.wait();
  cluster.request(2, put("hut.jpg"));
  cluster.start(3);
  cluster.wait();
  cluster.request(3, put("sunset.jpg"));
}

void late_votes(ScriptedCluster& cluster) {
  std::vector<Packet> held;
  const auto hold_votes = [&held](const Packet& packet) {
    if (!std::holds_alternative<Promised>(packet.message)) return 1;
    held.push_back(packet);
    return 0;
  };
  cluster.use_network("the network began to delay all votes", hold_votes);
  cluster.crash(3);
  cluster.start(3);
  cluster.wait();
  const std::vector<Packet> earlier = held;
  cluster.crash(3);
  cluster.start(3);
  cluster.wait();
  cluster.heal();
  cluster.deliver(earlier);
  cluster.request(3, put("lake.jpg"));
  cluster.wait();
  cluster.request(3, put("peak.jpg"));
  cluster.deliver(held);
  cluster.request(3, put("hut.jpg"));
}

void duplicate_acks(ScriptedCluster& cluster) {
  cluster.use_network(
      "only node 4 could reach node 5, and its messages arrived three times",
      [](const Packet& packet) { return packet.to != 5 ? 1 : (packet.from == 4 ? 3 : 0); });
  cluster.stall_disk(1);
  cluster.stall_disk(2);
  cluster.stall_disk(3);
  cluster.request(5, put("lake.jpg"));
}

void duplicate_votes(ScriptedCluster& cluster) {
  cluster.crash(5);
  cluster.use_network("node 3's votes arrived twice, and all other votes were lost",
                      [](const Packet& packet) {
                        if (!std::holds_alternative<Promised>(packet.message)) return 1;
                        return packet.from == 3 ? 2 : 0;
                      });
  cluster.wait();
  cluster.request(4, put("lake.jpg"));
}

// ---- With reads ---------------------------------------------------------------------------------

void new_then_old(ScriptedCluster& cluster) {
  cluster.request(3, put("lake.jpg"));
  cluster.isolate({3});
  cluster.request(3, put("peak.jpg"));
  cluster.isolate({1});
  cluster.request(3, Get{"alps"});
  cluster.isolate({3});
  cluster.request(1, Get{"alps"});
}

void slow_repair(ScriptedCluster& cluster) {
  cluster.isolate({3});
  cluster.request(3, put("lake.jpg"));
  cluster.heal();
  cluster.stall_disk(1);
  cluster.stall_disk(2);
  cluster.request(3, Get{"alps"});
  cluster.request(1, Get{"alps"});
}

void read_your_writes(ScriptedCluster& cluster) {
  cluster.request(3, put("lake.jpg"));
  cluster.isolate({1});
  cluster.request(3, put("peak.jpg"));
  cluster.heal();
  cluster.request(1, Get{"alps", Level::one, cluster.newest_seen()});
}

/// The second time, two peers look alive but never reply, and must not starve anti-entropy.
void missed_delete(ScriptedCluster& cluster) {
  cluster.request(5, put("lake.jpg"));
  cluster.crash(5);
  cluster.wait();
  cluster.request(4, Delete{"alps"});
  cluster.start(5);
  cluster.converge({{1}, {2}, {3}, {4}, {5}});
  cluster.request(5, Get{"alps"});

  cluster.wait();
  cluster.crash(1);
  cluster.request(5, put("peak.jpg"));
  cluster.use_network("nodes 2 and 3 could send but no longer receive", [](const Packet& packet) {
    return packet.to == 2 || packet.to == 3 ? 0 : 1;
  });
  cluster.start(1);
  cluster.converge({{1}, {4}, {5}});
}

void empty_and_deleted(ScriptedCluster& cluster) {
  for (const Command& command : {Command(put("")), Command(Delete{"alps"})}) {
    cluster.request(1, command);
    cluster.request(1, Get{"alps"});
    cluster.crash(1);
    cluster.start(1);
    cluster.wait();
    cluster.request(1, Get{"alps", Level::quorum, cluster.newest_seen()});
  }
}

/// Every script starts once the cluster has had time to elect a leader.
sim::Script script(std::string_view name, std::uint32_t nodes, void (*play)(ScriptedCluster&),
                   std::vector<std::string_view> settings = {}) {
  const auto run = [nodes, play](sim::Transcript* transcript) {
    ScriptedCluster cluster(nodes, false, transcript);
    cluster.start_all();
    cluster.wait();
    play(cluster);
    return cluster.result();
  };
  return {name, run, std::move(settings)};
}

}  // namespace

sim::Program with_scripts(const sim::Program& random, const std::vector<sim::Script>& more) {
  const std::vector<std::string_view> writes_only = {"read_percent=0", "heal_all=1"};
  std::vector<sim::Script> scripts = {
      script("new-then-old", 3, new_then_old),
      script("split-brain", 3, split_brain, writes_only),
      script("vote-crash-write", 3, vote_crash_write, writes_only),
      script("leader-restarts", 3, leader_restarts, writes_only),
      script("late-votes", 3, late_votes, writes_only),
      script("duplicate-acks", 5, duplicate_acks, writes_only),
      script("duplicate-votes", 5, duplicate_votes, writes_only),
      script("slow-repair", 3, slow_repair),
      script("read-your-writes", 3, read_your_writes),
      script("missed-delete", 5, missed_delete),
      script("empty-and-deleted", 1, empty_and_deleted, {"nodes=1"}),
  };
  scripts.insert(scripts.end(), more.begin(), more.end());
  return sim::with_scripts(random, scripts);
}

}  // namespace store
