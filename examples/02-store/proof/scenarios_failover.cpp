// Which node leads and how soon, after crashes, partitions and disk faults.
#include "topics.hpp"

namespace store {

namespace {

// ---- Crashes and partitions ---------------------------------------------------------------------

void crash_and_return(Scenario& s) {
  s.launch();
  for (const std::string photo : {"lake.jpg", "peak.jpg"}) {
    s.crash(3);
    s.wait(Scenario::failover);
    s.ask(1, put_photo(photo), "written");
    s.expect("the write counter of a new leader", s.newest_seen().number, 1);
    s.mark();
    s.wait(Scenario::heartbeat);
    s.start(3);
    s.deliver(s.packets());  // heartbeats can arrive before its first timeout
    s.fire_timers();
    s.wait(Scenario::steady - Scenario::heartbeat);
    s.expect_leader(2);
    s.wait(Scenario::heartbeat);
    s.expect_leader(3);
    s.wait(Scenario::heartbeat);
  }
}

void start_together(Scenario& s) {
  s.start_all();
  s.fire_timers();
  s.wait(Scenario::failover);
  s.ask(1, put_photo("lake.jpg"), "written");
}

void restart_quickly(Scenario& s) {
  s.launch();
  s.crash(1);
  s.boot(1);
  s.wait(Scenario::heartbeat);
  s.ask(1, put_photo("lake.jpg"), "written");
  s.crash(3);
  s.boot(3);
  s.ask(1, put_photo("peak.jpg"), "no_leader");
  s.wait(Scenario::failover);
  s.ask(1, put_photo("hut.jpg"), "written");
}

void stop_receiving(Scenario& s) {
  s.launch();
  s.lose("messages to node 3", [](const Scenario::Packet& packet) { return packet.to == 3; });
  s.wait(Scenario::failover);
  s.ask(1, put_photo("lake.jpg"), "written");
}

/// While the network loses these packets, node 3 serves writes without another election.
void keep_leading(Scenario& s, const std::string& what,
                  const std::function<bool(const Scenario::Packet&)>& is_lost) {
  s.launch();
  const Epoch epoch = s.heartbeat_of(3).epoch;
  s.lose(what, is_lost);
  for (int i = 0; i < 20; ++i) {
    s.ask(3, put_photo(std::to_string(i) + ".jpg"), "written");
    s.wait(Scenario::heartbeat);
    s.expect("node 2's epoch", s.heartbeat_of(2).epoch, epoch);
  }
}

void cut_one_link(Scenario& s) {
  keep_leading(s, "messages between nodes 2 and 3",
               [](const Scenario::Packet& packet) { return packet.from != 1 && packet.to != 1; });
}

void lose_the_leaders_heartbeats(Scenario& s) {
  keep_leading(s, "node 3's heartbeats", [](const Scenario::Packet& packet) {
    return packet.from == 3 && Scenario::is<Heartbeat>(packet);
  });
}

void learn_epochs_without_heartbeats(Scenario& s) {
  s.launch();
  s.crash(2);
  s.crash(3);
  s.lose("heartbeats to nodes 1 and 2", [](const Scenario::Packet& packet) {
    return packet.to != 3 && Scenario::is<Heartbeat>(packet);
  });
  s.boot(3);
  s.wait();
  s.ask(3, put_photo("lake.jpg"), "written");
  s.boot(2);
  s.ask(3, put_photo("peak.jpg", Level::all), "written");
}

// ---- Disks --------------------------------------------------------------------------------------

void stall_the_leader(Scenario& s) {
  s.launch();
  s.stall_disk(3);
  s.request(3, put_photo("lake.jpg"));
  s.wait(Scenario::silence);
  s.expect_disk(3, "healthy");
  s.wait(Scenario::heartbeat);
  s.expect_disk(3, "stalled");
  s.wait(Scenario::heartbeat);
  s.ask(1, put_photo("peak.jpg"), "written");
  s.note("node 3's disk completed its overdue writes");
  s.sync(3, core::Lane::control);
  s.wait(Scenario::heartbeat);
  s.expect_disk(3, "stalled");
  s.resume_disk(3);
  s.wait(Scenario::heartbeat);
  s.expect_disk(3, "healthy");
  s.wait(Scenario::steady - Scenario::heartbeat);
  s.expect_leader(2);
  s.wait(Scenario::heartbeat);
  s.expect_leader(3);
}

void make_slow_progress(Scenario& s) {
  s.launch();
  s.stall_disk(3);
  s.note("node 3's disk began to complete one write per heartbeat");
  for (int i = 0; i < 8; ++i) {
    s.request(3, put_photo("lake.jpg"));
    s.request(3, put_photo("peak.jpg"));
    s.wait(Scenario::heartbeat);
    s.sync(3, core::Lane::control, 1);
    s.expect_disk(3, "healthy");
  }
}

/// A megabyte extends the timeout by exactly one heartbeat.
void stall_with_backlog(Scenario& s, std::size_t bytes, const std::string& expected) {
  s.launch();
  s.stall_disk(3);
  s.isolate({3});
  const auto overhead = static_cast<std::size_t>(size_of(Entry{"alps", {}, core::Bytes()}));
  s.request(3, put_photo(std::string(bytes - overhead, 'x')));
  s.wait(Scenario::silence + Scenario::heartbeat);
  s.expect_disk(3, expected);
}

void fill_the_leader(Scenario& s) {
  s.launch();
  s.set_disk_full(3, true);
  s.ask(3, put_photo("lake.jpg"), "no_room");
  s.wait(2 * Scenario::heartbeat);
  s.expect_disk(3, "full");
  s.ask(1, put_photo("peak.jpg"), "written");
  s.ask(1, put_photo("hut.jpg", Level::all), "no_room");
  const Scenario::Ticket read = s.request(3, Get{"alps"});
  s.wait(Scenario::heartbeat);
  s.expect_reply(read, "no_room");
  s.set_disk_full(3, false);
  s.wait();
  s.expect_leader(3);
  s.ask(3, Get{"alps", Level::one}, "peak.jpg");
}

/// A put that only the leader could store would make the key unreadable at a quorum.
void fill_one_follower_and_stop_another(Scenario& s) {
  s.launch();
  s.ask(3, put_photo("lake.jpg"), "written");
  s.set_disk_full(1, true);
  s.crash(2);
  s.wait(Scenario::failover);
  s.ask(3, put_photo("peak.jpg"), "no_room");
  for (const Scenario::Id node : {1U, 3U}) s.ask(node, Get{"alps"}, "lake.jpg");
  s.ask(3, Put{"rome", core::Bytes("forum.jpg"), Level::one}, "written");
  s.boot(2);
  s.ask(3, put_photo("hut.jpg"), "written");
}

void stay_idle(Scenario& s) {
  s.launch();
  s.wait();
  s.expect("the number of disk writes", s.writes().size(), 0);
}

/// If the read returned sunset.jpg, a write that began after peak.jpg was acknowledged would take
/// effect and then be undone.
void read_a_deposed_leaders_write(Scenario& s) {
  s.launch();
  s.ask(3, put_photo("lake.jpg"), "written");
  const Epoch old_epoch = s.heartbeat_of(3).epoch;
  std::vector<Scenario::Packet> delayed;
  s.lose("what node 3 sends, news of the election, and queries", [&](const Scenario::Packet& p) {
    if (Scenario::is<Ask>(p) && p.to == 3) delayed.push_back(p);
    const auto* heartbeat = std::get_if<Heartbeat>(&p.message);
    const bool is_news = heartbeat == nullptr || heartbeat->epoch > old_epoch;
    return p.from == 3 || Scenario::is<Ask>(p) || (p.to == 3 && is_news);
  });
  s.wait(Scenario::failover);
  const Scenario::Ticket read = s.request(1, Get{"alps"});
  s.ask(2, put_photo("peak.jpg"), "written");
  s.ask(3, put_photo("sunset.jpg"), "pending");
  s.heal();
  s.deliver(delayed);
  s.expect_reply(read, "peak.jpg");
  s.ask(2, Get{"alps"}, "peak.jpg");
}

}  // namespace

Topic failover_topic() {
  return {
      "failover",
      "The highest node that reaches a majority leads, one heartbeat after --silence-ms. A node "
      "that returns waits for --steady-ms, and a working leader is not deposed otherwise.",
      "How it works",
      {{"the leader crashes and returns", 3, crash_and_return},
       {"all nodes start together", 3, start_together},
       {"nodes restart before anybody notices", 3, restart_quickly},
       {"the leader can send but not receive", 3, stop_receiving},
       {"one follower cannot reach the leader", 3, cut_one_link},
       {"the leader's writes arrive without heartbeats", 3, lose_the_leaders_heartbeats},
       {"a new epoch arrives without heartbeats", 3, learn_epochs_without_heartbeats},
       {"a slow read finds a deposed leader's write", 3, read_a_deposed_leaders_write}}};
}

Topic disk_health_topic() {
  return {"disk-health",
          "A disk is stalled when no write completes for --silence-ms, plus 100 ms per pending MB. "
          "While it is stalled or full, a healthy node leads.",
          "How it works",
          {{"the leader's disk stalls", 3, stall_the_leader},
           {"a disk is slow but makes progress", 3, make_slow_progress},
           {"1 MB is pending", 3, [](Scenario& s) { stall_with_backlog(s, 1'000'000, "stalled"); }},
           {"more than 1 MB is pending", 3,
            [](Scenario& s) { stall_with_backlog(s, 1'000'010, "healthy"); }},
           {"the leader's disk is full", 3, fill_the_leader},
           {"one follower is full, and the other is down", 3, fill_one_follower_and_stop_another},
           {"the cluster is idle", 3, stay_idle}}};
}

}  // namespace store
