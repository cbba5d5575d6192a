#include "exercise_topics.hpp"

#include <algorithm>
#include <string>

#include "sim/sentences.hpp"

namespace store {

namespace {

// ---- albums -------------------------------------------------------------------------------------

void reply_to_everything(Scenario& s) {
  s.launch();
  s.ask(1, Get{"alps"}, "missing");
  s.ask(1, Delete{"alps"}, "written");
  for (const std::string photo : {"lake.jpg", "lake.jpg", ""}) {
    s.ask(1, put_photo(photo), "written");
    s.ask(1, Get{"alps"}, photo);
  }
  s.ask(1, Delete{"alps"}, "written");
  s.ask(1, Get{"alps"}, "missing");
  s.ask(1, Delete{"alps"}, "written");
}

Topic operations_topic() {
  return {"operations",
          "Every put, get and delete gets a reply, whether or not its key exists.",
          "A map that survives",
          {{"a key is created and deleted", 1, reply_to_everything}},
          "src/data-store/03-store-basics.md",
          {},
          {"nodes=1"}};
}

// ---- replicate ----------------------------------------------------------------------------------

/// No time passes between the crashes, so the leader does not notice them.
void lose_followers(Scenario& s, Scenario::Id nodes) {
  s.launch();
  s.ask(nodes, put_photo("lake.jpg", Level::all), "written");
  s.ask(nodes, Delete{"alps", Level::all}, "written");
  const Scenario::Id minority = (nodes - 1) / 2;
  for (Scenario::Id node = 1; node <= minority; ++node) s.crash(node);
  s.ask(nodes, put_photo("peak.jpg"), "written");
  s.crash(minority + 1);
  const Scenario::Ticket stuck = s.request(nodes, put_photo("hut.jpg"));
  for (Scenario::Id node = minority + 2; node < nodes; ++node) s.crash(node);
  s.ask(nodes, put_photo("cow.jpg", Level::one), "written");
  s.wait();
  s.expect_reply(stuck, "unknown");
}

void acknowledge_last(Scenario& s) {
  s.launch();
  s.stall_disk(3);
  const Scenario::Ticket write = s.request(3, put_photo("lake.jpg", Level::all));
  s.resume_disk(3);
  s.expect_reply(write, "written");
}

Topic levels_topic() {
  return {"levels",
          "A write is acknowledged as soon as one node, a majority or all nodes have it on disk, "
          "as its level requires. If that never happens, its outcome is unknown.",
          "Synchronous or asynchronous?",
          {{"the followers of three nodes crash", 3, [](Scenario& s) { lose_followers(s, 3); }},
           {"the followers of four nodes crash", 4, [](Scenario& s) { lose_followers(s, 4); }},
           {"the followers of five nodes crash", 5, [](Scenario& s) { lose_followers(s, 5); }},
           {"the leader's disk is the slowest", 3, acknowledge_last}},
          "src/data-store/04-replication.md",
          {},
          {"read_percent=0", "heal_all=1"}};
}

// ---- leader-dies --------------------------------------------------------------------------------

/// Writes to each of `nodes`; a leader is one that replicates the write itself. Each check needs a
/// `key` of its own, because the bully algorithm reuses versions.
void expect_leaders(Scenario& s, const std::vector<Scenario::Id>& nodes, const std::string& key,
                    const std::string& expected) {
  std::vector<core::NodeId> leaders;
  sim::OutputId rejected;
  for (const Scenario::Id node : nodes) {
    s.mark();
    s.request(node, Put{key, core::Bytes(std::to_string(node) + ".jpg"), Level::one});
    const sim::OutputId write = s.find_packet([&](const Scenario::Packet& packet) {
      return packet.from == node && packet.to == (node == 1 ? 2 : 1) &&
             Scenario::is<Replicate>(packet);
    });
    if (write == sim::OutputId{}) continue;
    leaders.push_back({node});
    if (label(leaders.back()) != expected) rejected = write;
  }
  s.expect_leaders(leaders, expected, rejected);
}

void time_out_the_leader(Scenario& s) {
  s.launch();
  s.wait(Scenario::heartbeat / 2);
  expect_leaders(s, {1, 2, 3, 4, 5}, "alps", "node 5");
  s.crash(5);
  s.wait(Scenario::silence - Scenario::heartbeat);
  s.note("node 5 had not been silent for silence_ms yet");
  expect_leaders(s, {1, 2, 3, 4}, "rome", "no node");
  s.wait(Scenario::failover);
  s.note("node 5 had been silent for twice silence_ms");
  expect_leaders(s, {1, 2, 3, 4}, "zoo", "node 4");
  s.boot(5);
  s.wait();
  expect_leaders(s, {1, 2, 3, 4, 5}, "paris", "node 5");
}

/// `other` crashes together with the leader.
void lose_two(Scenario& s, Scenario::Id other, const std::string& successor) {
  s.launch();
  s.crash(other);
  s.crash(5);
  s.wait();
  std::vector<Scenario::Id> live = {1, 2, 3, 4};
  std::erase(live, other);
  expect_leaders(s, live, "alps", successor);
}

Topic bully_topic() {
  return {"bully",
          "The live node with the highest ID leads, and no other. A node counts as live for "
          "silence_ms milliseconds after its last message, and always to itself.",
          "The bully wins",
          {{"the leader crashes and returns", 5, time_out_the_leader},
           {"the two highest nodes crash", 5, [](Scenario& s) { lose_two(s, 4, "node 3"); }},
           {"the leader and node 2 crash", 5, [](Scenario& s) { lose_two(s, 2, "node 4"); }}},
          "src/data-store/05-leader-election.md",
          {},
          {"nodes=5", "read_percent=0"}};
}

// ---- split-brain --------------------------------------------------------------------------------

void vote_before_a_heartbeat(Scenario& s) {
  s.launch();
  const Epoch old = s.heartbeat_of(3).epoch;
  s.crash(3);
  s.lose("heartbeats with a new epoch", [old](const Scenario::Packet& packet) {
    const auto* heartbeat = std::get_if<Heartbeat>(&packet.message);
    return heartbeat != nullptr && heartbeat->epoch > old;
  });
  s.wait(Scenario::failover + Scenario::heartbeat);
  s.ask(2, put_photo("lake.jpg"), "written");
}

void vote_again(Scenario& s) {
  s.launch();
  s.crash(3);
  s.lose<Promised>("votes");
  s.wait();
  s.heal();
  s.wait();
  s.ask(2, put_photo("lake.jpg"), "written");
}

void outbid_a_candidate(Scenario& s) {
  s.launch();
  s.crash(3);
  const auto is_request = [](const Scenario::Packet& packet) {
    return packet.from == 2 && Scenario::is<Stand>(packet);
  };
  s.lose("node 2's vote requests", is_request);
  s.wait();
  std::vector<Scenario::Packet> late = s.packets();
  std::erase_if(late, [&](const auto& packet) { return packet.to != 1 || !is_request(packet); });
  const Epoch outdated = s.heartbeat_of(2).epoch;
  s.boot(3);
  s.wait();
  s.ask(3, put_photo("lake.jpg"), "written");
  s.heal();
  s.mark();
  s.note("node 2's vote requests for " + epoch_label(outdated) + " reached node 1 after all");
  s.deliver(late);
  const sim::OutputId late_vote = s.find_packet([&](const Scenario::Packet& packet) {
    const auto* vote = std::get_if<Promised>(&packet.message);
    return vote != nullptr && vote->epoch == outdated;
  });
  s.expect("node 1's reply for the outdated " + epoch_label(outdated),
           late_vote == sim::OutputId{} ? "no vote" : "a vote", "no vote", late_vote);
  s.wait();
  expect_leaders(s, {1, 2, 3}, "alps", "node 3");
}

void learn_from_a_write(Scenario& s) {
  s.launch();
  s.isolate({3});
  s.wait();
  s.use_network("node 3 began to receive replicated writes, but nothing else",
                [](const Scenario::Packet& packet) {
                  const bool is_cut = packet.from == 3 || packet.to == 3;
                  return !is_cut || Scenario::is<Replicate>(packet) ? 1 : 0;
                });
  s.ask(2, put_photo("lake.jpg"), "written");
  s.ask(3, put_photo("peak.jpg", Level::one), "no_leader");
}

void split_in_half(Scenario& s) {
  s.launch();
  s.isolate({1, 2});
  s.wait();
  s.ask(2, put_photo("lake.jpg", Level::one), "no_leader");
}

Topic epochs_topic() {
  return {"epochs",
          "A node adopts a higher epoch from any heartbeat, vote request or replicated write, and "
          "becomes a follower. It votes whenever it is asked, but never in an outdated epoch.",
          "A leader needs votes",
          {{"a vote request brings the new epoch", 3, vote_before_a_heartbeat},
           {"the first votes are lost", 3, vote_again},
           {"a candidate is outbid", 3, outbid_a_candidate},
           {"the old leader receives a write from a newer epoch", 3, learn_from_a_write},
           {"four nodes split in half", 4, split_in_half}},
          "src/data-store/05-leader-election.md",
          {},
          {"read_percent=0"}};
}

// ---- old-answer ---------------------------------------------------------------------------------

/// Node 1 is stale and node 2 is down, so the read needs node 1 repaired.
void read_with_one_stale(Scenario& s, Scenario::Id reader, Level level) {
  s.launch();
  s.ask(3, put_photo("lake.jpg"), "written");
  s.isolate({1});
  s.ask(3, put_photo("peak.jpg"), "written");
  s.heal();
  s.crash(2);
  s.ask(reader, Get{"alps", level, s.newest_seen()}, "peak.jpg");
}

void read_with_two_stale(Scenario& s) {
  s.launch();
  s.isolate({1, 2});
  s.ask(5, Delete{"alps"}, "written");
  s.heal();
  s.ask(5, Get{"alps", Level::all}, "missing");
}

Topic read_repair_topic() {
  return {"read-repair",
          "A read sends the newest entry to every stale node that has replied, including its own "
          "node, and returns as soon as enough nodes have it.",
          "New, and then old again",
          {{"the other replica is stale", 3,
            [](Scenario& s) { read_with_one_stale(s, 3, Level::quorum); }},
           {"the reading node is stale", 3,
            [](Scenario& s) { read_with_one_stale(s, 1, Level::quorum); }},
           {"a client has seen more than the reading node", 3,
            [](Scenario& s) { read_with_one_stale(s, 1, Level::one); }},
           {"two replicas lack a tombstone", 5, read_with_two_stale}},
          "src/data-store/07-quorum.md"};
}

}  // namespace

std::vector<Topic> exercise_topics(std::string_view promise) {
  std::vector<Topic> topics = {operations_topic(), levels_topic(), bully_topic(), epochs_topic(),
                               read_repair_topic()};
  for (Topic& topic : topics) {
    topic.checker = promise;
    topic.has_operator = false;
  }
  return topics;
}

}  // namespace store
