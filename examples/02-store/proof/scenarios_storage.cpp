// How replicas catch up and how logs stay short: promptly, in bounded chunks, and without waste.
#include <algorithm>

#include "topics.hpp"

namespace store {

namespace {

constexpr std::uint32_t entry_bytes = 100;

/// They sort by their number, which is below 90.
std::string sorted_key(std::uint32_t number) { return "key-" + std::to_string(10 + number); }

/// Its entry takes `entry_bytes`.
Put sized_put(std::uint32_t number, Level level = Level::quorum) {
  const std::string key = sorted_key(number);
  const auto overhead = static_cast<std::size_t>(size_of(Entry{key, {}, core::Bytes()}));
  return {key, core::Bytes(std::string(entry_bytes - overhead, 'x')), level};
}

void write_entry(Scenario& s, Scenario::Id node, std::uint32_t number,
                 Level level = Level::quorum) {
  s.ask(node, sized_put(number, level), "written");
}

void write_entries(Scenario& s, std::uint32_t count) {
  for (std::uint32_t number = 0; number < count; ++number) write_entry(s, 3, number);
}

// ---- Anti-entropy -------------------------------------------------------------------------------

std::map<std::string, Version> versions_on(const Scenario& s, Scenario::Id node) {
  std::map<std::string, Version> versions;
  for (const Record& record : records_in(s.disk(node))) {
    const auto* entry = std::get_if<Entry>(&record);
    if (entry != nullptr) versions[entry->key] = std::max(versions[entry->key], entry->version);
  }
  return versions;
}

void expect_caught_up(Scenario& s) {
  std::map<std::string, Version> own = versions_on(s, 1);
  for (const auto& [key, version] : versions_on(s, 3)) {
    s.expect("the version of " + key + " on node 1's disk", to_text(own[key]), to_text(version));
  }
}

void expect_repairs(Scenario& s, std::uint64_t expected) {
  s.expect("the number of repairs sent to node 1", s.count<Repair>(2, 1) + s.count<Repair>(3, 1),
           expected);
}

/// The chunks that node 1 has requested.
std::vector<Compare> chunk_requests(const Scenario& s) {
  std::vector<Compare> requests;
  for (const Scenario::Packet& packet : s.packets()) {
    const auto* compare = std::get_if<Compare>(&packet.message);
    if (packet.from == 1 && compare != nullptr && compare->step != CompareStep::done) {
      requests.push_back(*compare);
    }
  }
  return requests;
}

/// Node 1 is down afterwards.
void miss_twelve_keys(Scenario& s) {
  s.launch();
  s.crash(1);
  write_entries(s, 12);
}

void catch_up(Scenario& s, std::uint32_t max_keys, std::uint32_t max_bytes,
              std::uint64_t per_chunk) {
  s.config().max_piece_keys = max_keys;
  s.config().max_piece_bytes = max_bytes;
  miss_twelve_keys(s);
  s.boot(1);
  s.wait(Scenario::heartbeat);
  expect_caught_up(s);
  expect_repairs(s, 12);
  std::uint64_t chunk = 0;
  std::uint64_t largest = 0;
  for (const Scenario::Packet& packet : s.packets()) {
    if (packet.to == 1 && Scenario::is<Repair>(packet)) largest = std::max(largest, ++chunk);
    if (packet.to == 1 && Scenario::is<Compare>(packet)) chunk = 0;
  }
  s.expect("the number of repairs in the largest chunk", largest, per_chunk);
}

/// Of three chunks, node 1 then lacks the end of the first, the start of the second and the end of
/// the last.
void miss_three_keys(Scenario& s) {
  s.config().max_piece_keys = 4;
  s.launch();
  write_entries(s, 12);
  s.crash(1);
  for (const std::uint32_t number : {3U, 4U, 11U}) write_entry(s, 3, number);
}

void repair_only_stale_keys(Scenario& s) {
  miss_three_keys(s);
  s.boot(1);
  s.wait(Scenario::heartbeat);
  expect_caught_up(s);
  expect_repairs(s, 3);
  for (const Compare& request : chunk_requests(s)) {
    s.expect("the number of keys in a chunk request", request.versions.size(), 4);
  }
  s.mark();
  s.wait();
  s.expect("the number of chunks requested from equal replicas", chunk_requests(s).size(), 0);
}

void lose_chunk_replies(Scenario& s) {
  miss_three_keys(s);
  s.lose("the replies that end a chunk", [](const Scenario::Packet& packet) {
    const auto* compare = std::get_if<Compare>(&packet.message);
    return compare != nullptr && compare->step == CompareStep::done;
  });
  s.boot(1);
  s.wait(6 * Scenario::failover);
  expect_caught_up(s);
}

/// Each entry takes a heartbeat to arrive, so the chunk takes longer than its timeout.
void catch_up_slowly(Scenario& s) {
  s.config().max_piece_keys = 20;
  s.config().max_piece_bytes = 20 * entry_bytes;
  miss_twelve_keys(s);
  const auto is_slow = [](const Scenario::Packet& packet) {
    const auto* compare = std::get_if<Compare>(&packet.message);
    const bool ends_chunk = compare != nullptr && compare->step == CompareStep::done;
    return packet.to == 1 && (Scenario::is<Repair>(packet) || ends_chunk);
  };
  s.use_network("the link to node 1 became slow",
                [=](const auto& packet) { return is_slow(packet) ? 0 : 1; });
  s.mark();
  s.boot(1);
  s.wait(Scenario::heartbeat);
  std::vector<Scenario::Packet> link;
  std::ranges::copy_if(s.packets(), std::back_inserter(link), is_slow);
  s.mark();
  for (const Scenario::Packet& packet : link) {
    s.deliver({packet});
    s.wait(Scenario::heartbeat);
  }
  expect_caught_up(s);
  expect_repairs(s, 0);
  s.expect("the number of chunks requested from node 1",
           s.count<Compare>(2, 1) + s.count<Compare>(3, 1), 0);
}

/// Read repairs are not part of a chunk, so they must not postpone its timeout.
void retry_during_read_repairs(Scenario& s) {
  miss_twelve_keys(s);
  s.lose<Compare>("chunk requests");
  s.boot(1);
  s.wait(Scenario::heartbeat);
  s.mark();
  for (std::uint32_t number = 0; number < 12; ++number) {
    s.request(2 + (number % 2), Get{sorted_key(number), Level::all});
    s.wait(Scenario::heartbeat);
  }
  s.expect("the lost request", chunk_requests(s).empty() ? "still pending" : "retried", "retried");
}

void wait_for_the_disk(Scenario& s) {
  s.config().max_piece_bytes = 2 * entry_bytes;
  miss_twelve_keys(s);
  s.boot(1);
  s.stall_disk(1);
  s.wait(Scenario::heartbeat);
  expect_repairs(s, 2);
  s.resume_disk(1);
  expect_caught_up(s);
}

/// Node 1 tries its peers in order, and each one before `replying` costs it one timeout.
void try_another_peer(Scenario& s, Scenario::Id replying) {
  miss_twelve_keys(s);
  s.lose("node 1's chunk requests, except to node " + std::to_string(replying),
         [replying](const Scenario::Packet& packet) {
           return packet.from == 1 && packet.to != replying && Scenario::is<Compare>(packet);
         });
  s.boot(1);
  s.wait(Scenario::heartbeat + (replying - 2) * Scenario::silence);
  expect_caught_up(s);
}

/// A scan has ten chunks, so the next one is due after ten heartbeats.
void pace_scans(Scenario& s) {
  s.config().max_piece_keys = 2;
  s.launch();
  write_entries(s, 20);
  s.crash(2);
  s.wait();
  s.lose<Replicate>("replicated writes");
  s.mark();
  for (int i = 0; i < 11; ++i) {
    write_entry(s, 3, 19, Level::one);
    s.wait(Scenario::heartbeat);
    s.expect("the number of chunks requested so far", chunk_requests(s).size(), i < 10 ? 10 : 20);
  }
  write_entry(s, 3, 19, Level::one);
  s.wait(2 * Scenario::heartbeat);
  expect_caught_up(s);

  s.lose<Replicate, Repair>("replicated writes and repairs");
  write_entry(s, 3, 19, Level::one);
  s.mark();
  s.wait(5 * Scenario::heartbeat);
  s.expect("the number of chunks requested for one difference", chunk_requests(s).size(), 10);

  s.lose("replicated writes and the last chunk", [](const Scenario::Packet& packet) {
    const auto* compare = std::get_if<Compare>(&packet.message);
    return Scenario::is<Replicate>(packet) || (compare != nullptr && !compare->until);
  });
  write_entry(s, 3, 19, Level::one);
  s.wait(2 * Scenario::heartbeat);
  s.heal();
  s.mark();
  s.wait(Scenario::silence);
  s.expect("the number of chunks requested as a scan times out", chunk_requests(s).size(), 0);
  s.wait(Scenario::heartbeat);
  expect_caught_up(s);
}

// ---- Snapshots ----------------------------------------------------------------------------------

std::uint64_t log_bytes_on(const Scenario& s) {
  std::uint64_t bytes = 0;
  for (const core::Write<Protocol>& write : s.disk(1).log) {
    for (const Record& record : write.records) bytes += size_of(record);
  }
  return bytes;
}

/// Five keys are overwritten again and again, with one restart in between.
void compact(Scenario& s, std::uint32_t snapshot_bytes, std::uint32_t chunk_bytes,
             std::uint64_t per_chunk) {
  constexpr std::uint32_t keys = 5;
  s.config().snapshot_bytes = snapshot_bytes;
  s.config().max_piece_bytes = chunk_bytes;
  s.launch();
  for (std::uint32_t i = 0; i < 60; ++i) {
    const std::uint64_t grown = log_bytes_on(s) + entry_bytes;
    write_entry(s, 1, i % keys);
    const bool is_due = grown >= snapshot_bytes + keys * entry_bytes;
    s.expect("the number of bytes in the log", log_bytes_on(s), is_due ? 0 : grown);
    if (i == 40) s.restart_all(false);
  }
  std::size_t largest = 0;
  for (const auto& write : s.writes()) largest = std::max(largest, write.records.size());
  s.expect("the number of entries in a snapshot's largest chunk", largest, per_chunk);
}

/// The log and the snapshot are written independently. A snapshot of two chunks begins while a
/// write to its first key is pending, and gets `syncs` ahead of that write.
void race_a_snapshot(Scenario& s, std::uint32_t syncs, bool completes_write) {
  s.config().snapshot_bytes = 2 * entry_bytes;
  s.config().max_piece_bytes = entry_bytes;
  s.launch();
  write_entry(s, 1, 0);
  write_entry(s, 1, 1);
  s.stall_disk(1);
  s.request(1, sized_put(1));
  s.request(1, sized_put(0));
  s.sync(1, core::Lane::control, 1);
  s.note("node 1's disk completed " + std::to_string(syncs) + " snapshot writes ahead of its log");
  for (std::uint32_t i = 0; i < syncs; ++i) s.sync(1, core::Lane::bulk, 1);
  if (completes_write) s.resume_disk(1);
  s.restart_all(false);
  write_entry(s, 1, 0);
}

void keep_the_epoch(Scenario& s) {
  s.config().snapshot_bytes = 1;
  s.launch();
  s.restart_all(false);
  s.ask(1, put_photo("lake.jpg"), "written");
}

/// Only the disk knows whether a snapshot fits, so the core tries.
void compact_on_a_full_disk(Scenario& s) {
  s.config().snapshot_bytes = 2 * entry_bytes;
  s.launch();
  write_entry(s, 1, 0);
  write_entry(s, 1, 1);
  s.set_disk_full(1, true);
  s.ask(1, Delete{"missing"}, "no_room");
  s.ask(1, Delete{sized_put(0).key}, "written");
  s.expect("the number of bytes in the log", log_bytes_on(s), std::uint64_t{0});
}

}  // namespace

Topic anti_entropy_topic() {
  return {"anti-entropy",
          "A stale node fetches each missing entry once, in bounded chunks, as fast as its disk "
          "allows. While clients write, each chunk postpones the next scan by a heartbeat.",
          "How it works",
          {{"a chunk holds 4 keys", 3, [](Scenario& s) { catch_up(s, 4, 10'000, 4); }},
           {"a chunk ends at 200 bytes", 3, [](Scenario& s) { catch_up(s, 10, 200, 2); }},
           {"a chunk ends at 201 bytes", 3, [](Scenario& s) { catch_up(s, 10, 201, 3); }},
           {"three of twelve keys are stale", 3, repair_only_stale_keys},
           {"no chunk is confirmed", 3, lose_chunk_replies},
           {"the stale node's disk is slow", 3, wait_for_the_disk},
           {"the stale node's link is slow", 3, catch_up_slowly},
           {"a chunk request is lost during read repairs", 3, retry_during_read_repairs},
           {"only node 3 replies", 5, [](Scenario& s) { try_another_peer(s, 3); }},
           {"only node 5 replies", 5, [](Scenario& s) { try_another_peer(s, 5); }},
           {"clients keep writing", 3, pace_scans}}};
}

Topic snapshots_topic() {
  Topic topic = {
      "snapshots",
      "A snapshot, written in bounded chunks, replaces the log once that is --snapshot-bytes "
      "longer than the stored entries.",
      "How it works",
      {{"500 bytes are stored, with --snapshot-bytes 1000", 1,
        [](Scenario& s) { compact(s, 1'000, 200, 2); }},
       {"500 bytes are stored, with --snapshot-bytes 1001", 1,
        [](Scenario& s) { compact(s, 1'001, 201, 3); }},
       {"a snapshot replaces a vote", 1, keep_the_epoch},
       {"a delete frees a full disk", 1, compact_on_a_full_disk}}};
  constexpr std::uint32_t snapshot_writes = 6;  // begin, cluster, epoch, two entries, commit
  for (std::uint32_t syncs = 0; syncs <= snapshot_writes; ++syncs) {
    topic.cases.push_back({"a write completes during a snapshot", 1,
                           [syncs](Scenario& s) { race_a_snapshot(s, syncs, true); }});
    topic.cases.push_back({"a crash interrupts a snapshot", 1,
                           [syncs](Scenario& s) { race_a_snapshot(s, syncs, false); }});
  }
  return topic;
}

}  // namespace store
