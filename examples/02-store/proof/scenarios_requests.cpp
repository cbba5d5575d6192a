// What a request gets at each level, at each limit, and when messages are lost.
#include "topics.hpp"

namespace store {

namespace {

Put put_bytes(const std::string& key, std::size_t bytes) {
  return {key, core::Bytes(std::string(bytes, 'x'))};
}

// ---- Levels -------------------------------------------------------------------------------------

void serve_every_request(Scenario& s) {
  s.launch();
  for (const Level level : {Level::one, Level::quorum, Level::all}) {
    for (const Scenario::Id node : {1U, 3U}) {
      s.ask(node, put_photo("lake.jpg", level), "written");
      s.ask(node, Get{"alps", level}, "lake.jpg");
      s.ask(node, Delete{"alps", level}, "written");
      s.ask(node, Get{"alps", level}, "missing");
      s.ask(node, put_photo("", level), "written");
      s.ask(node, Get{"alps", level}, "");
    }
  }
  std::uint64_t values = 0;
  for (const Scenario::Packet& packet : s.packets()) {
    const auto* has = std::get_if<Has>(&packet.message);
    if (has != nullptr && has->value) ++values;
  }
  s.expect("the number of values sent to replicas that had them", values, 0);
}

void serve_alone(Scenario& s) {
  s.launch();
  s.isolate({3});
  s.ask(3, put_photo("lake.jpg", Level::one), "written");
  s.ask(3, Get{"alps", Level::one, s.newest_seen()}, "lake.jpg");
  s.expect("the number of queries to another replica", s.count<Ask>(3, 1), 0);
  s.ask(1, Get{"alps", Level::one}, "missing");
  s.wait(Scenario::silence);
  s.ask(3, Get{"alps"}, "too_few_nodes");
  s.ask(3, put_photo("peak.jpg"), "too_few_nodes");
  s.ask(1, Get{"alps", Level::all}, "too_few_nodes");
}

void repair_during_a_read(Scenario& s) {
  s.launch();
  for (const Level level : {Level::one, Level::quorum, Level::all}) {
    s.isolate({1});
    s.ask(3, put_photo(label(level) + ".jpg"), "written");
    s.heal();
    s.ask(1, Get{"alps", level, s.newest_seen()}, label(level) + ".jpg");
  }
}

// ---- Limits -------------------------------------------------------------------------------------

void limit_keys_and_values(Scenario& s) {
  s.config().max_key_bytes = 4;
  s.config().max_value_bytes = 10;
  s.launch();
  for (const Scenario::Id node : {1U, 3U}) {
    s.ask(node, put_bytes("alps", 10), "written");
    s.ask(node, put_bytes("alps", 11), "too_large");
    for (const std::string key : {"", "andes"}) {
      s.ask(node, put_bytes(key, 1), "invalid");
      s.ask(node, Delete{key}, "invalid");
      s.ask(node, Get{key}, "invalid");
    }
  }
}

/// An entry takes its key, its value and 64 bytes.
void limit_the_total(Scenario& s) {
  s.config().max_stored_bytes = 165;
  s.launch();
  s.ask(3, put_bytes("a", 35), "written");
  s.ask(3, Delete{"bb"}, "too_large");
  s.ask(3, Delete{"b"}, "written");
  s.ask(1, put_bytes("a", 36), "too_large");
  s.note("the limit was lowered below what is stored");
  s.config().max_stored_bytes = 100;
  s.restart_all(false);
  s.ask(3, put_bytes("a", 35), "written");
  s.ask(3, Delete{"a"}, "written");
}

void limit_pending_requests(Scenario& s) {
  s.config().max_waiting = 2;
  s.launch();
  s.lose<Has>("acknowledgements");
  s.ask(3, put_photo("lake.jpg"), "pending");
  s.ask(3, Get{"alps"}, "pending");
  s.ask(3, Get{"alps"}, "too_busy");
  s.ask(1, put_photo("peak.jpg"), "too_busy");
}

void limit_the_backlog(Scenario& s) {
  s.config().max_unsaved_bytes = 100;
  s.launch();
  s.stall_disk(3);
  const Scenario::Ticket first = s.request(3, put_bytes("a", 35));
  s.ask(3, put_bytes("b", 1), "too_busy");
  s.resume_disk(3);
  s.expect_reply(first, "written");
  s.ask(3, put_bytes("b", 2), "written");
}

void limit_the_backlog_of_a_follower(Scenario& s) {
  s.config().max_unsaved_bytes = 100;
  s.launch();
  s.ask(3, put_bytes("a", 1), "written");
  s.stall_disk(1);
  s.ask(3, put_bytes("b", 35), "written");
  s.mark();
  s.ask(3, Delete{"a"}, "written");
  s.expect("the number of nodes that save the delete", s.writes().size(), 2);
}

// ---- Timeouts -----------------------------------------------------------------------------------

void time_out(Scenario& s) {
  s.launch();
  s.lose<Has, Forward>("acknowledgements and forwarded writes");
  const Scenario::Ticket write = s.request(3, put_photo("lake.jpg"));
  const Scenario::Ticket forwarded = s.request(1, put_photo("peak.jpg"));
  const Scenario::Ticket read = s.request(2, Get{"rome"});
  s.wait(Scenario::request_timeout - Scenario::heartbeat);
  for (const Scenario::Ticket ticket : {write, forwarded, read}) s.expect_reply(ticket, "pending");
  s.wait(Scenario::heartbeat);
  s.expect_reply(write, "unknown");
  s.expect_reply(forwarded, "unknown");
  s.expect_reply(read, "too_old");
}

void retry_a_read(Scenario& s) {
  s.launch();
  s.lose<Ask>("queries");
  const Scenario::Ticket read = s.request(2, Get{"alps"});
  s.wait(2 * Scenario::silence - Scenario::heartbeat);
  s.expect("the number of queries from node 2 to node 3", s.count<Ask>(2, 3), 2);
  s.heal();
  s.wait(Scenario::heartbeat);
  s.expect_reply(read, "missing");
  s.lose<Ask>("queries");
  s.mark();
  s.request(2, Get{"alps"});
  s.wait(Scenario::silence - Scenario::heartbeat);
  s.expect("the number of queries from node 2 to node 3", s.count<Ask>(2, 3), 1);
}

/// Anti-entropy is blocked, so only the read itself can repair node 1.
void retry_a_write_back(Scenario& s) {
  s.config().max_unsaved_bytes = 100;
  s.launch();
  s.lose<Compare>("chunk requests");
  s.stall_disk(1);
  s.ask(3, put_bytes("b", 35), "written");
  s.ask(3, put_photo("lake.jpg"), "written");
  const Scenario::Ticket read = s.request(1, Get{"alps"});
  s.resume_disk(1);
  s.expect_reply(read, "pending");
  s.wait(Scenario::silence);
  s.expect_reply(read, "lake.jpg");
}

void give_up_early(Scenario& s) {
  s.launch();
  s.crash(3);
  const Scenario::Ticket forwarded = s.request(1, put_photo("lake.jpg"));
  s.wait(Scenario::failover + Scenario::heartbeat);
  s.expect_reply(forwarded, "unknown");
  s.crash(2);
  const Scenario::Ticket read = s.request(1, Get{"alps"});
  s.wait(Scenario::silence - Scenario::heartbeat);
  s.expect_reply(read, "pending");
  s.wait(Scenario::heartbeat);
  s.expect_reply(read, "too_few_nodes");
}

void give_up_when_deposed(Scenario& s) {
  s.config().request_timeout_ms = 60'000;
  s.launch();
  s.crash(3);
  s.wait();
  s.lose<Has>("acknowledgements");
  const Scenario::Ticket write = s.request(2, put_photo("lake.jpg"));
  s.boot(3);
  s.wait(Scenario::steady - Scenario::heartbeat);
  s.expect_reply(write, "pending");
  s.wait(3 * Scenario::heartbeat);
  s.expect_leader(3);
  s.expect_reply(write, "unknown");
}

}  // namespace

Topic requests_topic() {
  return {"requests",
          "A request is served as soon as its level allows, and rejected only beyond a limit. It "
          "ends after --request-timeout-ms, or earlier if it can no longer succeed.",
          "HTTP API",
          {{"every request at every level", 3, serve_every_request},
           {"the leader is partitioned", 3, serve_alone},
           {"a read starts at a stale replica", 3, repair_during_a_read},
           {"keys may have 4 bytes and values 10", 3, limit_keys_and_values},
           {"the store may hold 165 bytes", 3, limit_the_total},
           {"two requests may be pending", 3, limit_pending_requests},
           {"100 bytes may wait for the disk", 3, limit_the_backlog},
           {"100 bytes may wait for a follower's disk", 3, limit_the_backlog_of_a_follower},
           {"no replies arrive", 3, time_out},
           {"a read repeats its queries after --silence-ms", 3, retry_a_read},
           {"a read repeats a write-back that its busy disk dropped", 3, retry_a_write_back},
           {"the nodes that a request needs crash", 3, give_up_early},
           {"the leader is replaced during a write", 3, give_up_when_deposed}}};
}

}  // namespace store
