// The README's procedures: replacing a disk, resizing, and restoring backups.
#include "topics.hpp"

namespace store {

namespace {

// ---- A new cluster ------------------------------------------------------------------------------

void replace_a_disk(Scenario& s) {
  s.launch();
  s.isolate({2});
  s.ask(3, put_photo("lake.jpg"), "written");
  s.crash(1);
  s.crash(3);
  s.erase_disk(3);
  s.heal();
  s.boot(3);
  s.wait();
  s.ask(2, Get{"alps"}, "too_few_nodes");
  s.launch();
  s.ask(2, Get{"alps"}, "lake.jpg");
  s.ask(2, put_photo("peak.jpg"), "written");
  s.restart_all(true);
  s.ask(3, Get{"alps", Level::one}, "peak.jpg");
  s.ask(1, put_photo("hut.jpg", Level::all), "written");

  s.crash_all();
  s.config().new_cluster = false;
  s.boot(2);
  s.boot(3);
  s.wait();
  s.ask(2, put_photo("cow.jpg"), "written");
}

void wait_for_all_replicas(Scenario& s) {
  s.launch();
  s.ask(3, put_photo("lake.jpg"), "written");
  s.crash_all();
  s.erase_disk(2);
  s.erase_disk(3);
  s.config().new_cluster = true;
  s.boot(2);
  s.boot(3);
  s.wait();
  s.ask(3, put_photo("peak.jpg"), "no_leader");
  s.lose<Repair>("repairs");
  s.launch();
  s.ask(3, put_photo("hut.jpg"), "no_leader");
  s.heal();
  s.wait();
  s.ask(2, Get{"alps", Level::one}, "lake.jpg");
  s.ask(3, put_photo("cow.jpg", Level::all), "written");
}

/// Each of the two backups lacks one acknowledged write. All nodes are down afterwards.
void restore_two_backups(Scenario& s) {
  s.launch();
  s.isolate({2});
  s.ask(3, put_photo("lake.jpg"), "written");
  s.isolate({1});
  s.ask(3, Put{"rome", core::Bytes("forum.jpg")}, "written");
  s.back_up(1);
  s.back_up(2);
  s.heal();
  s.ask(3, put_photo("mistake.jpg", Level::all), "written");
  s.wait();
  s.crash_all();
  s.restore(1);
  s.restore(2);
}

void expect_everywhere(Scenario& s, const std::string& alps) {
  for (const Scenario::Id node : {1U, 2U, 3U}) {
    s.ask(node, Get{"alps", Level::one}, alps);
    s.ask(node, Get{"rome", Level::one}, "forum.jpg");
  }
  s.ask(1, put_photo("peak.jpg", Level::all), "written");
}

void restore_a_majority(Scenario& s) {
  restore_two_backups(s);
  s.erase_disk(3);
  s.forget_history();
  s.restart_all(true);
  expect_everywhere(s, "lake.jpg");
}

void keep_a_directory(Scenario& s) {
  restore_two_backups(s);
  s.restart_all(true);
  expect_everywhere(s, "mistake.jpg");
}

void resize(Scenario& s) {
  s.launch();
  s.ask(3, put_photo("lake.jpg", Level::all), "written");
  std::string newest = "lake.jpg";
  for (const std::uint32_t nodes : {2U, 5U}) {
    s.set_peers(nodes);
    for (const bool new_cluster : {true, false}) {
      s.restart_all(new_cluster);
      s.ask(nodes, Get{"alps", Level::one}, newest);
      newest.insert(0, "x");
      s.ask(1, put_photo(newest, Level::all), "written");
    }
  }
}

void shorten_peers_by_mistake(Scenario& s) {
  s.launch();
  s.crash(1);
  s.isolate({1});
  s.set_peers(1);
  s.boot(1);
  s.wait();
  s.ask(1, put_photo("lake.jpg"), "no_leader");
  s.heal();
  s.wait();
  s.ask(1, Get{"alps", Level::all}, "missing");
}

/// Node 1 must not recover what it knew about node 3's disk before the restore.
void interrupt_a_bootstrap(Scenario& s) {
  s.launch();
  s.back_up(3);
  s.ask(3, put_photo("lake.jpg", Level::all), "written");
  s.wait();
  s.crash_all();
  s.restore(3);
  s.lose("news of the new cluster to node 1", [](const Scenario::Packet& packet) {
    const auto* heartbeat = std::get_if<Heartbeat>(&packet.message);
    return packet.to == 1 && heartbeat != nullptr && heartbeat->founding;
  });
  s.restart_all(true);
  s.crash(1);
  s.heal();
  s.config().new_cluster = false;
  s.launch();
  s.ask(3, put_photo("peak.jpg", Level::all), "written");
}

/// Nodes 2 to 4 lose the votes for the second leader. Node 1 missed that election, and has only an
/// entry from it.
void lose_all_votes(Scenario& s) {
  s.launch();
  s.crash(1);
  s.crash(5);
  s.wait();
  s.boot(1);
  s.ask(4, put_photo("lake.jpg"), "written");
  s.crash_all();
  for (const Scenario::Id node : {2U, 3U, 4U}) s.erase_disk(node);
  s.restart_all(true);
  s.ask(1, put_photo("peak.jpg"), "written");
}

/// Node 4 brings the old cluster back, in which the vote of node 1's new disk does not count.
void omit_the_flag_once(Scenario& s) {
  const auto allow_votes_from = [&s](Scenario::Id voter) {
    s.lose("the votes of nodes other than " + std::to_string(voter),
           [voter](const Scenario::Packet& packet) {
             return packet.from != voter && Scenario::is<Promised>(packet);
           });
  };
  s.launch();
  s.crash_all();
  s.erase_disk(1);
  allow_votes_from(1);
  s.restart_all(true);
  s.crash(4);
  s.config().new_cluster = false;
  s.boot(4);
  allow_votes_from(2);
  s.wait();
  s.ask(5, put_photo("lake.jpg"), "no_leader");
}

// ---- A restore without --new-cluster ------------------------------------------------------------

void restore_alone(Scenario& s, Scenario::Id restored, Scenario::Id other) {
  s.launch();
  s.back_up(restored);
  s.ask(3, put_photo("lake.jpg", Level::all), "written");
  s.wait(Scenario::heartbeat);
  s.crash(restored);
  s.restore(restored);
  s.launch();
  s.expect_disk(restored, "rolled back");
  s.ask(restored, Get{"alps"}, "too_few_nodes");
  s.ask(2, Get{"alps"}, "lake.jpg");
  s.ask(2, put_photo("peak.jpg"), "written");
  s.crash(other);
  s.wait();
  s.ask(2, Get{"alps"}, "too_few_nodes");
  for (const bool new_cluster : {true, false}) {
    s.restart_all(new_cluster);
    s.ask(restored, Get{"alps", Level::all}, "peak.jpg");
  }
}

/// Only node 2 has seen the later state. Node 3 meets it in the middle of catching up from node 1.
void meet_the_witness_late(Scenario& s) {
  s.config().max_piece_bytes = 1;
  s.launch();
  s.back_up(3);
  s.lose("node 3's heartbeats to node 1", [](const Scenario::Packet& packet) {
    return packet.from == 3 && packet.to == 1 && Scenario::is<Heartbeat>(packet);
  });
  s.ask(3, put_photo("lake.jpg"), "written");
  s.wait();
  const auto witnessed = [&s] {
    return s.heartbeat_of(2).positions.value_or(Positions(3)).back().acknowledged;
  };
  const std::uint64_t before = witnessed();
  s.crash_all();
  s.restore(3);
  s.heal();
  s.boot(1);
  s.boot(3);
  s.stall_disk(3);
  s.wait(Scenario::heartbeat);
  s.boot(2);
  s.expect("the position of node 3's disk that node 2 has recovered", witnessed(), before);
  s.ask(3, Get{"alps"}, "too_few_nodes");
  s.mark();
  s.resume_disk(3);
  s.expect("the number of chunks that the excluded node requests", s.count<Compare>(3, 1), 0);
  s.crash_all();
  s.boot(3);
  s.expect_disk(3, "rolled back");
}

void repeat_an_incarnation(Scenario& s) {
  s.launch();
  s.back_up(1);
  s.crash(1);
  s.launch();
  s.crash(1);
  s.restore(1);
  s.launch();
  s.expect_disk(1, "rolled back");
}

}  // namespace

Topic new_cluster_topic() {
  return {"new-cluster",
          "A replaced disk joins only when all nodes start with --new-cluster. They merge their "
          "replicas before they accept writes, and afterwards a majority is enough again.",
          "When a disk is lost",
          {{"one disk is replaced", 3, replace_a_disk},
           {"two disks are replaced", 3, wait_for_all_replicas},
           {"a majority is restored from backups", 3, restore_a_majority},
           {"one directory is kept during a restore", 3, keep_a_directory},
           {"the cluster shrinks and grows", 3, resize},
           {"--peers is shortened without --new-cluster", 3, shorten_peers_by_mistake},
           {"a node restarts before it has joined", 3, interrupt_a_bootstrap},
           {"only an entry remains of the last epoch", 5, lose_all_votes},
           {"a node restarts without --new-cluster too early", 5, omit_the_flag_once}}};
}

Topic rollback_topic() {
  return {"rollback",
          "A restored node excludes itself as soon as it meets a peer that has seen a later state "
          "of its disk, and stays excluded until a new cluster forms.",
          "Backup and restore",
          {{"a follower is restored", 3, [](Scenario& s) { restore_alone(s, 1, 3); }},
           {"the leader is restored", 3, [](Scenario& s) { restore_alone(s, 3, 1); }},
           {"the only peer that knows better restarts late", 3, meet_the_witness_late},
           {"the backup is from before a restart", 3, repeat_an_incarnation}}};
}

}  // namespace store
