// The servers n1 to n3 store three shards of one album each. The workload plays the controller n4,
// which decides where they belong.
#include "workload/workload.hpp"

#include <algorithm>
#include <chrono>

#include "node/node_support.hpp"

namespace workload::reshard {
namespace {

using core::Instant;
using std::chrono::milliseconds;

constexpr std::int64_t shards = 3;
constexpr std::int64_t announce_ms = 500;
constexpr milliseconds time_to_move{3'000};
constexpr milliseconds time_to_serve{500};
constexpr std::uint64_t max_leftover_bytes = 4'000;

using Owners = std::vector<std::string>;  // by shard

Owners first_owners() { return {"n1", "n2", "n3"}; }

struct Move {
  std::size_t shard = 0;
  std::string to;
  LAB_FIELDS(Move, shard, to)
};
struct MoveOk {
  LAB_FIELDS(MoveOk)
};
struct ShardMap {
  std::size_t version = 0;
  Owners owners;
  LAB_FIELDS(ShardMap, version, owners)
};
struct GetMap {
  std::size_t version = 0;
  LAB_FIELDS(GetMap, version)
};

/// It announces a move without waiting for the servers to finish the previous one.
class Controller : public lab::Node {
 public:
  using Requests = std::variant<Move>;
  using Messages = std::variant<GetMap, Json>;

  void on_start() override {
    maps_ = load("maps", std::vector<Owners>{first_owners()});
    announce();
  }
  void on_timer(const std::string& /*name*/) override { announce(); }

  void on_request(const lab::Caller& caller, const Move& move) {
    Owners owners = maps_.back();
    if (move.shard >= owners.size() || std::ranges::count(peers, move.to) == 0) {
      return reply(caller, lab::Error{lab::not_found, "no such shard or server"});
    }
    if (owners[move.shard] != move.to) {
      owners[move.shard] = move.to;
      maps_.push_back(owners);
      save("maps", maps_);
      announce();
    }
    reply(caller, MoveOk{});
  }

  void on_message(const std::string& sender, const GetMap& get) {
    send(sender, map_of(std::min(get.version, maps_.size() - 1)));
  }
  /// A server may send its own messages to all of its peers.
  void on_message(const std::string& /*sender*/, const Json& /*other*/) {}

  Json view() const override {
    return Json::object({{"version", maps_.size() - 1}, {"owners", lab::to_json(maps_.back())}});
  }

 private:
  ShardMap map_of(std::size_t version) const { return {version, maps_[version]}; }

  void announce() {
    for (const std::string& server : peers) send(server, map_of(maps_.size() - 1));
    set_timer("announce", announce_ms);
  }

  std::vector<Owners> maps_;  // by version
};

/// Such a run has no faults but the script's partition, so every server is running.
bool is_calm(const Settings& settings) { return settings.text("faults") == "none"; }

std::vector<ScriptedFault> script(const Settings& settings, core::Prng& prng) {
  if (!is_calm(settings)) return {};
  const std::string server = std::to_string(prng.between(1, 3));
  return {{milliseconds(6'000), "partition{left=[" + server + "] for=5500ms}"}};
}

Json read_of(std::int64_t shard) { return Json::object({{"type", "read"}, {"shard", shard}}); }

/// A calm run has a few moves, then time to finish them, and then more during its partition.
bool may_move(const Draw& draw) {
  if (is_calm(draw.settings) && draw.number <= 100) return draw.number <= 16;
  return draw.prng.below(3) == 0;
}

Json generate(const Draw& draw) {
  const std::int64_t shard = draw.prng.between(0, shards - 1);
  if (draw.role == "controller") {
    if (!may_move(draw)) return {};
    const std::string to = "n" + std::to_string(draw.prng.between(1, 3));
    return Json::object({{"type", "move"}, {"shard", shard}, {"to", to}});
  }
  if (draw.prng.below(4) == 0) return read_of(shard);
  // Photo 1 is added again and again, so a photo does not identify a request.
  const std::int64_t photo = draw.prng.below(6) == 0 ? 1 : draw.number;
  return Json::object({{"type", "add"}, {"shard", shard}, {"photo", photo}});
}

std::vector<Json> final_requests(const Draw& draw) {
  if (draw.role == "controller") return {};
  return {read_of(0), read_of(1), read_of(2)};
}

bool is_add(const Operation& one) { return one.request.type() == "add"; }
bool is_move(const Operation& one) { return one.request.type() == "move"; }

/// How many photos the album had after a successful add or read.
std::int64_t size_after(const Operation& one) {
  return is_add(one) ? one.reply["count"].integer() : std::ssize(one.reply["photos"].items());
}

/// The photos that a successful add or read shows, by their positions from 1 on.
std::map<std::int64_t, Json> photos_shown(const Operation& one) {
  if (is_add(one)) return {{size_after(one), one.request["photo"]}};
  std::map<std::int64_t, Json> photos;
  for (const Json& photo : one.reply["photos"].items()) photos[std::ssize(photos) + 1] = photo;
  return photos;
}

std::string result_of(const Operation& one) {
  return one.name() + (is_add(one) ? " got count " : " got an album of size ") +
         std::to_string(size_after(one));
}

/// Judges the requests for one shard. Operations are named by their indexes in the history.
class ShardChecker {
 public:
  ShardChecker(const History& history, std::int64_t shard, Violations& found)
      : history_(history), all_(history.operations), shard_(shard), found_(found) {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (all_[i].request["shard"] != shard) continue;
      (is_move(all_[i]) ? moves_ : requests_).push_back(i);
      if (is_add(all_[i])) adds_[all_[i].request["photo"]].push_back(i);
    }
  }

  /// Together, these checks amount to linearizability.
  void check_replies() {
    std::vector<std::size_t> served = requests_;
    std::erase_if(served, [&](std::size_t i) { return all_[i].outcome() != Outcome::ok; });
    std::ranges::stable_sort(served, {}, [&](std::size_t i) { return all_[i].returned; });
    for (const std::size_t i : served) {
      check_growth(i, served);
      check_positions(i);
      if (!is_add(all_[i])) check_copies(i);
    }
  }

  void check_owner_serves() {
    for (const std::size_t i : requests_) {
      const Operation& one = all_[i];
      const Instant due = one.called + time_to_serve;
      if (due > history_.end || (one.outcome() == Outcome::ok && *one.returned <= due)) continue;
      const auto [owner, since] = owner_at(due);
      if (one.node != owner || end_of_quiet(since) > one.called) continue;
      found_.push_back({"owner-serves",
                        one.name() + " was not served within 500 ms, although that server had " +
                            "been the shard's owner for " +
                            std::to_string((one.called - since) / milliseconds(1)) + " ms",
                        due,
                        {i}});
    }
  }

  /// According to the controller, and since when. Empty after a move whose outcome is unknown.
  std::pair<std::string, Instant> owner_at(Instant at) const {
    std::pair owner(first_owners()[static_cast<std::size_t>(shard_)], Instant());
    for (const std::size_t i : moves_) {
      const Operation& move = all_[i];
      if (move.called > at) break;
      owner = {move.outcome() == Outcome::ok ? move.request["to"].text() : "", move.called};
    }
    return owner;
  }

 private:
  void report(const char* promise, const std::string& what, std::vector<std::size_t> shown,
              Json about = {}) {
    const Instant at = *all_[shown.back()].returned;
    found_.push_back(rejecting({promise, what, at, std::move(shown)}));
    found_.back().about = std::move(about);
  }

  /// A request sees at least what was seen before it began.
  void check_growth(std::size_t index, const std::vector<std::size_t>& served) {
    const Operation& one = all_[index];
    const std::int64_t size_before = size_after(one) - (is_add(one) ? 1 : 0);
    if (size_before < 0) return report("one-album", result_of(one), {index});
    for (const std::size_t i : served) {
      if (*all_[i].returned >= one.called) return;
      if (size_after(all_[i]) <= size_before) continue;
      return report("one-album", result_of(one) + ", but earlier " + result_of(all_[i]),
                    {i, index});
    }
  }

  /// All replies agree on the photo at each position, and only one add has put it there.
  void check_positions(std::size_t index) {
    const Operation& one = all_[index];
    if (is_add(one)) {
      const auto [first, is_new] = adders_.emplace(size_after(one), index);
      if (!is_new) {
        return report("one-album", result_of(one) + ", and so did " + all_[first->second].name(),
                      {first->second, index});
      }
    }
    for (const auto& [position, photo] : photos_shown(one)) {
      const auto& [known, witness] = album_.try_emplace(position, photo, index).first->second;
      if (known == photo) continue;
      return report("one-album",
                    one.name() + " found photo " + photo.dump() + " at position " +
                        std::to_string(position) + ", where " + all_[witness].name() +
                        " had found photo " + known.dump(),
                    {witness, index}, Json::object({{"photo", known}}));
    }
  }

  /// A read lists no photo more often than clients have tried to add it.
  void check_copies(std::size_t index) {
    const Operation& read = all_[index];
    std::map<Json, std::size_t> copies;
    for (const Json& photo : read.reply["photos"].items()) ++copies[photo];
    for (const auto& [photo, count] : copies) {
      std::vector<std::size_t> shown = adds_[photo];
      std::erase_if(shown, [&](std::size_t i) { return all_[i].called > *read.returned; });
      const std::size_t added = shown.size();
      if (count <= added) continue;
      shown.push_back(index);
      const std::string lists = read.name() + " lists ";
      const std::string name = "photo " + photo.dump();
      if (added == 0) return report("one-album", lists + name + ", which nobody added", shown);
      const std::string times = added == 1 ? "once" : std::to_string(added) + " times";
      std::string what = lists + std::to_string(count);
      what.append(" copies of ").append(name).append(", but it was added ").append(times);
      report("added-once", what, shown, Json::object({{"photo", photo}}));
    }
  }

  /// When `time_to_move` has first passed without a fault or a move of any shard.
  Instant end_of_quiet(Instant from) const {
    std::vector<Interval> disturbances = history_.faults;
    for (const Operation& one : all_) {
      if (is_move(one)) disturbances.push_back({one.called, one.called});
    }
    std::ranges::stable_sort(disturbances, {}, &Interval::from);
    for (const Interval& next : disturbances) {
      if (next.from < from + time_to_move) from = std::max(from, next.to);
    }
    return from + time_to_move;
  }

  const History& history_;
  const std::vector<Operation>& all_;
  std::int64_t shard_;
  Violations& found_;
  std::vector<std::size_t> requests_;
  std::vector<std::size_t> moves_;
  std::map<Json, std::vector<std::size_t>> adds_;               // by photo
  std::map<std::int64_t, std::size_t> adders_;                  // by position
  std::map<std::int64_t, std::pair<Json, std::size_t>> album_;  // each photo, and who showed it
};

void check_freed(const History& history, const Owners& owners, Violations& found) {
  if (!history.is_complete || std::ranges::count(owners, "") > 0) return;
  for (const std::string& server : first_owners()) {
    const auto stored = history.stored_bytes.find(server);
    if (stored == history.stored_bytes.end() || stored->second <= max_leftover_bytes) continue;
    if (std::ranges::count(owners, server) > 0) continue;
    found.push_back({"freed",
                     server + " owns no shard at the end, but still has " +
                         std::to_string(stored->second) + " bytes on its disk; the limit is " +
                         std::to_string(max_leftover_bytes),
                     history.end});
  }
}

Violations check(const Settings& settings, const History& history) {
  Violations found;
  Owners last_owners;
  for (std::int64_t shard = 0; shard < shards; ++shard) {
    ShardChecker checker(history, shard, found);
    checker.check_replies();
    if (is_calm(settings)) checker.check_owner_serves();
    last_owners.push_back(checker.owner_at(history.end).first);
  }
  check_freed(history, last_owners, found);
  return found;
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "reshard",
      .promises = {well_formed,
                   progress,
                   {"one-album", "All replies about a shard show one album, which only grows."},
                   {"owner-serves", "After a move, the owner serves its shard without any help."},
                   {"freed", "A server that owns no shard ends with almost nothing on its disk."},
                   {"added-once", "An add takes effect at most once, however often it is sent."}},
      .settings = {{"nodes", "4", {"4"}},
                   {"requests", "160"},
                   {"seconds", "12"},
                   {"faults",
                    "crash@server:60s,pause@server:60s,clock-rate,clock-jump,cut@server,loss:60s,"
                    "duplicate:15s,reorder:15s,partition:60s,one-way:60s,bridge:60s"},
                   {"calm", "1"},

                   {"retries", "1"},
                   {"timeout_ms", "300"},
                   {"settle_ms", "10000"}},
      .roles = {"server", "server", "server", "controller"},
      .reply_fields = {{"add", "count", Json::Kind::integer},
                       {"read", "photos", Json::Kind::array}},
      .generate = generate,
      .final_requests = final_requests,
      .check = check,
      .services = [](lab::Protocol& protocol) { protocol.add<Controller>("controller"); },
      .script = script,
  };
}

}  // namespace workload::reshard
