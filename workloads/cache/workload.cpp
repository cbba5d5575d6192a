// Web servers and a cache in front of a database, which the workload plays.
#include "workload/workload.hpp"

#include <algorithm>
#include <chrono>

#include "node/node_support.hpp"

namespace workload::cache {
namespace {

using core::Instant;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* database = "n4";
constexpr const char* ranking = "ranking";  // the only key that is slow to select
constexpr std::int64_t ranking_ms = 200;
constexpr seconds max_staleness{5};
constexpr seconds recovery_time{2};

struct Select {
  std::string key;
  Json context;
  LAB_FIELDS(Select, key, context)
};
struct Row {
  std::string key;
  std::int64_t value = 0;
  std::int64_t version = 0;
  Json context;
  LAB_FIELDS(Row, key, value, version, context)
};
struct Update {
  std::string key;
  std::int64_t value = 0;
  Json context;
  LAB_FIELDS(Update, key, value, context)
};
struct Updated {
  std::string key;
  std::int64_t value = 0;
  std::int64_t version = 0;
  Json context;
  LAB_FIELDS(Updated, key, value, version, context)
};

class Database : public lab::Node {
 public:
  using Messages = std::variant<Select, Update>;

  void on_start() override {
    for (const std::string& key : saved_keys()) rows_[key] = load(key, Values());
  }

  void on_message(const std::string& sender, const Select& select) {
    const Values& values = values_of(select.key);
    if (select.key == ranking) busy(ranking_ms);
    send(sender, Row{select.key, values.back(), std::ssize(values) - 1, select.context});
  }

  /// Every write has a new value, so a known one is a duplicate.
  void on_message(const std::string& sender, const Update& update) {
    Values& values = values_of(update.key);
    const std::int64_t version = std::ranges::find(values, update.value) - values.begin();
    if (version == std::ssize(values)) {
      values.push_back(update.value);
      save(update.key, values);
    }
    send(sender, Updated{update.key, update.value, version, update.context});
  }

  Json view() const override {
    Json latest = Json::object();
    for (const auto& [key, values] : rows_) latest.add(key, values.back());
    return Json::object({{"values", latest}, {"queue", backlog()}});
  }

 private:
  using Values = std::vector<std::int64_t>;  // by version

  Values& values_of(const std::string& key) {
    return rows_.try_emplace(key, Values{0}).first->second;
  }

  std::map<std::string, Values> rows_;
};

/// A calm run has no random faults, so it can be held to budgets.
bool is_calm(const Settings& settings) { return settings.text("faults") == "none"; }
bool is_hot(const Settings& settings) { return is_calm(settings) && settings.number("hot") > 0; }

std::vector<std::string> keys_of(const Settings& settings) {
  if (is_hot(settings)) return {ranking};
  return {"owl", "heron"};
}

Json read_of(const std::string& key) { return Json::object({{"type", "read"}, {"key", key}}); }

/// Writes are frequent under faults, to provoke races, and otherwise too rare to defeat a cache.
bool is_write(const Draw& draw) {
  if (is_hot(draw.settings)) return draw.number % 130 == 80;
  return is_calm(draw.settings) ? draw.number % 20 == 10 : draw.prng.below(4) == 0;
}

Json generate(const Draw& draw) {
  if (draw.role != "web") return {};
  const std::vector<std::string> keys = keys_of(draw.settings);
  const std::string& key = keys[draw.prng.below(keys.size())];
  if (!is_write(draw)) return read_of(key);
  return Json::object({{"type", "write"}, {"key", key}, {"value", draw.number}});
}

std::vector<Json> final_requests(const Draw& draw) {
  std::vector<Json> reads;
  if (draw.role != "web") return reads;
  for (const std::string& key : keys_of(draw.settings)) reads.push_back(read_of(key));
  return reads;
}

/// A hot run restarts the cache. Two in three then interrupt the fill that follows.
std::vector<ScriptedFault> script(const Settings& settings, core::Prng& prng) {
  if (!is_hot(settings)) return {};
  const auto crash = [](std::int64_t node, const std::string& down) {
    return "crash{node=" + std::to_string(node) + " power=false at_sync=false down=" + down + "}";
  };
  const milliseconds restart(prng.between(1'000, 3'500));
  const milliseconds midway = restart + milliseconds(prng.between(100, 200));
  std::vector<ScriptedFault> lines{{restart, crash(3, "10ms")}};
  const std::uint64_t trouble = prng.below(3);
  if (trouble == 1) lines.push_back({midway, "loss{ppm=1000000 for=200ms}"});
  if (trouble == 2) lines.push_back({midway, crash(prng.between(1, 2), "4s")});
  return lines;
}

std::string text_of(core::Duration time) { return std::to_string(time / milliseconds(1)) + " ms"; }

class Checker {
 public:
  Checker(const Settings& settings, const History& history)
      : history_(history),
        is_calm_(is_calm(settings)),
        timeout_(settings.milliseconds("timeout_ms")) {
    for (const Sent& sent : history.sent) {
      if (sent.to == database && sent.body.type() == "select") selects_.push_back(&sent);
      if (sent.from != database) continue;
      versions_[sent.body["key"].text()].try_emplace(
          sent.body["value"].integer(), Version{sent.body["version"].integer(), sent.at});
    }
    for (std::size_t i = 0; i < history.operations.size(); ++i) {
      (history.operations[i].request.type() == "write" ? writes_ : reads_).push_back(i);
    }
  }

  Violations check() {
    for (const std::size_t write : writes_) check_write(write);
    for (const std::size_t read : reads_) check_read(read);
    if (!is_calm_) return found_;
    for (std::size_t i = 0; i < history_.operations.size(); ++i) check_response(i);
    check_hit_rate();
    check_stampede();
    return found_;
  }

 private:
  /// A value of a key, as the database's messages show it.
  struct Version {
    std::int64_t number = 0;
    Instant since = {};
  };

  /// Of the value that an operation wrote or read, if the database has had it.
  std::optional<Version> version_of(const Operation& one) {
    const Json& value = (one.request.type() == "write" ? one.request : one.reply)["value"];
    if (value.integer() == 0) return Version{};
    const auto& versions = versions_[one.request["key"].text()];
    const auto found = versions.find(value.integer());
    return found == versions.end() ? std::nullopt : std::optional(found->second);
  }

  void check_write(std::size_t index) {
    const Operation& write = history_.operations[index];
    const auto version = version_of(write);
    if (write.outcome() == Outcome::ok && (!version || version->since > *write.returned)) {
      report("stored", index, *write.returned, "was acknowledged before the database had it");
    }
    if (write.outcome() == Outcome::failed && version) {
      report("stored", index, std::max(*write.returned, version->since),
             "got " + write.reply.brief() + ", which promises no effect, but it was stored");
    }
  }

  void check_read(std::size_t index) {
    const Operation& read = history_.operations[index];
    if (read.outcome() != Outcome::ok) return;
    const std::string returned = "returned " + read.reply["value"].dump();
    const auto version = version_of(read);
    if (!version || version->since > *read.returned) {
      return report("stored", index, *read.returned, returned + ", which the database had not had");
    }
    for (const std::size_t other : writes_) {
      const Operation& write = history_.operations[other];
      if (write.request["key"] != read.request["key"]) continue;
      const auto newer = version_of(write);
      if (!newer || newer->number <= version->number) continue;
      const std::string stale = returned + ", although " + write.name();
      if (write.outcome() == Outcome::ok && *write.returned < read.called) {
        return report("fresh", index, *read.returned,
                      stale + " had replaced it, and was acknowledged " +
                          text_of(read.called - *write.returned) + " before the read began",
                      other);
      }
      if (newer->since + max_staleness < read.called && has_settled(read)) {
        return report("converges", index, *read.returned,
                      stale + " had replaced it in the database " +
                          text_of(read.called - newer->since) + " earlier",
                      other);
      }
    }
  }

  /// Random faults can outlast their intervals, so after those only the final reads count.
  bool has_settled(const Operation& read) const {
    const auto is_recent = [&](const Interval& fault) {
      return fault.from < read.called && read.called < fault.to + max_staleness;
    };
    return read.is_final || (is_calm_ && std::ranges::none_of(history_.faults, is_recent));
  }

  void check_response(std::size_t index) {
    const Operation& one = history_.operations[index];
    const Instant ended = one.returned.value_or(one.called + timeout_);
    const auto is_near = [&](const Interval& fault) {
      return fault.from <= ended && one.called < fault.from + recovery_time;
    };
    if (one.outcome() == Outcome::ok || one.is_excused) return;
    if (std::ranges::any_of(history_.faults, is_near)) return;
    report("responsive", index, ended,
           "got " + (one.returned ? one.reply.brief() : "no reply within " + text_of(timeout_)) +
               ", although no fault had begun in the " + text_of(recovery_time) + " before it");
  }

  void check_hit_rate() {
    constexpr std::size_t enough_reads = 50;
    if (!history_.is_complete || !history_.faults.empty() || reads_.size() < enough_reads) return;
    if (2 * selects_.size() <= reads_.size()) return;
    found_.push_back({"cached",
                      "the database got " + std::to_string(selects_.size()) + " selects for " +
                          std::to_string(reads_.size()) + " reads; the limit is half as many",
                      history_.end});
  }

  /// The writes and faults that may have emptied the cache for the selects in `window`.
  std::int64_t causes_of(const Interval& window) const {
    const auto is_cause = [&](Instant from, Instant to) {
      return from <= window.to && window.from <= to + milliseconds(500);
    };
    const auto is_fault = [&](const Interval& fault) { return is_cause(fault.from, fault.to); };
    const auto is_change = [&](std::size_t index) {
      const Operation& write = history_.operations[index];
      return is_cause(write.called, write.returned.value_or(write.called + timeout_));
    };
    return std::ranges::count_if(history_.faults, is_fault) +
           std::ranges::count_if(writes_, is_change);
  }

  void check_stampede() {
    std::vector<Instant> times;
    for (const Sent* select : selects_) {
      if (select->body["key"] == ranking) times.push_back(select->at);
    }
    for (auto last = times.begin(); last != times.end(); ++last) {
      const auto first = std::ranges::upper_bound(times, *last - seconds(1));
      const std::int64_t most = 2 + 2 * causes_of({*first, *last});
      if (last - first < most) continue;
      Violation violation{"no-stampede",
                          "the database was sent " + std::to_string(last - first + 1) +
                              " selects of the ranking within " + text_of(*last - *first) +
                              "; the limit for that second is " + std::to_string(most),
                          *last};
      for (const std::size_t read : reads_) {
        const Operation& one = history_.operations[read];
        const bool is_open = one.called <= *last && one.returned.value_or(*last) >= *last;
        if (is_open && std::ssize(violation.operations) <= most)
          violation.operations.push_back(read);
      }
      return found_.push_back(std::move(violation));
    }
  }

  void report(const char* promise, std::size_t index, Instant at, const std::string& what,
              std::optional<std::size_t> cause = {}) {
    found_.push_back(
        rejecting({promise, history_.operations[index].name() + " " + what, at, {index}}));
    if (cause) found_.back().operations.push_back(*cause);
  }

  const History& history_;
  bool is_calm_;
  core::Duration timeout_;
  std::map<std::string, std::map<std::int64_t, Version>> versions_;  // by key and value
  std::vector<const Sent*> selects_;
  std::vector<std::size_t> reads_;
  std::vector<std::size_t> writes_;
  Violations found_;
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "cache",
      .promises = {well_formed,
                   progress,
                   {"stored", "Only what the database has stored is acknowledged or read."},
                   {"fresh", "No read returns a value that an acknowledged write had replaced."},
                   {"converges", "Without further faults, a replaced value is gone within 5 s."},
                   {"responsive", "Every request is served, except within 2 s of a fault."},
                   budget("cached",
                          "Without faults, at most half of the reads reach the database."),
                   {"no-stampede",
                    "The ranking is selected at most twice a second, plus twice per write or "
                    "fault."}},
      .settings = {{"nodes", "4", {"4", "5", "6"}},
                   {"calm", "1"},
                   {"calm_below", "12"},
                   {"requests", "120"},
                   {"seconds", "10"},
                   {"settle_ms", "10000"},
                   {"in_flight", "1000"},
                   {"hot", "0"}},
      .roles = {"web", "web", "cache", "database", "web"},
      .reply_fields = {{"read", "value", Json::Kind::integer}},
      .generate = generate,
      .final_requests = final_requests,
      .check = [](const Settings& settings,
                  const History& history) { return Checker(settings, history).check(); },
      .reads_messages = true,
      .services = [](lab::Protocol& protocol) { protocol.add<Database>("database"); },
      .script = script,
  };
}

}  // namespace workload::cache
