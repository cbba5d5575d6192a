// An online migration: the web servers n1 and n2 serve captions, while the migrator n3 moves them
// from the old store n4 to the new store n5.
#include "workload/workload.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "script.hpp"
#include "store.hpp"
#include "workload/keys.hpp"

namespace workload::migrate {
namespace {

using core::Instant;
using std::chrono::milliseconds;

constexpr const char* old_store = "n4";
constexpr const char* new_store = "n5";
constexpr std::int64_t last_key = 110;  // members also add rows
constexpr std::array<std::int64_t, 3> popular_keys{7, 55, 104};

constexpr const char* usual_faults =
    "crash,pause,clock-rate,clock-jump,cut,loss,duplicate:15s,reorder:15s,partition,one-way,bridge";

// These apply to runs without faults.
constexpr Instant deadline{std::chrono::seconds(6)};
constexpr milliseconds max_lag{1'000};
constexpr milliseconds max_latency{500};
constexpr std::int64_t max_scans = 50;

Json edit_of(const Draw& draw) { return "edit " + std::to_string(draw.number); }
Json original_of(std::int64_t key) { return key <= original_rows ? original_caption : Json(); }

/// Popular keys make requests collide. On the others, no later write covers up a lost one.
Json generate(const Draw& draw) {
  if (draw.role == "new_store" && draw.prng.below(10) == 0) return lab::to_json(Dump{});
  if (draw.role != "web") return {};
  const std::int64_t key = draw.prng.below(2) == 0
                               ? popular_keys.at(draw.prng.below(popular_keys.size()))
                               : draw.prng.between(1, last_key);
  if (draw.prng.below(3) == 0) return read_of(key);
  return write_of(key, draw.prng.below(5) == 0 ? Json() : edit_of(draw));
}

std::vector<Json> final_requests(const Draw& draw) {
  if (draw.role == "migrator") return {};
  if (draw.role != "web") return {lab::to_json(Dump{})};
  std::vector<Json> requests;
  requests.reserve(popular_keys.size() + 2);
  for (const std::int64_t key : popular_keys) requests.push_back(read_of(key));
  // While both stores are in use, a late write would make their dumps differ.
  if (draw.settings.number("keep_old") == 0) {
    requests.push_back(write_of(last_key, edit_of(draw)));
    requests.push_back(read_of(last_key));
  }
  return requests;
}

std::vector<ScriptedFault> script(const Settings& settings, core::Prng& prng) {
  if (settings.text("faults") != usual_faults) return {};
  return Script(prng).draw(settings.number("keep_old") == 0);
}

std::string text_of(const Json& caption) {
  return caption.is_null() ? "no caption" : caption.dump();
}

class Checker {
 public:
  Checker(const Settings& settings, const History& history)
      : history_(history),
        operations_(history.operations),
        keeps_old_(settings.number("keep_old") > 0),
        has_faults_(settings.text("faults") != "none") {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const Operation& one = operations_[i];
      if (one.request.type() == "write" && one.outcome() != Outcome::failed) {
        writes_[one.request["key"].integer()].push_back(i);
      }
      if (one.is_final && is_served(one)) first_finals_.emplace(one.node, i);
    }
  }

  Violations check() {
    check_linearizable();
    check_final_dumps();
    if (!keeps_old_) check_retired();
    if (has_faults_) return found_;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      operations_[i].request.type() == "dump" ? check_lag(i) : check_online(i);
    }
    check_old_store_load();
    return found_;
  }

 private:
  static bool is_served(const Operation& one) {
    return is_result(key_errors(), one.request, one.reply);
  }

  /// check_keys starts from an empty store, so it gets a write for each original caption first.
  void check_linearizable() {
    History whole;
    whole.end = history_.end;
    for (std::int64_t key = 1; key <= original_rows; ++key) {
      whole.operations.push_back({.client = "the club",
                                  .node = old_store,
                                  .request = write_of(key, original_caption),
                                  .reply = Json::object({{"type", "write_ok"}}),
                                  .returned = Instant()});
    }
    const std::size_t added = whole.operations.size();
    whole.operations.insert(whole.operations.end(), operations_.begin(), operations_.end());
    for (Violation& violation : check_keys(whole)) {
      for (const std::size_t index : violation.operations) {
        if (index < added) call_initial(whole.operations[index], violation.what);
      }
      std::erase_if(violation.operations, [&](std::size_t index) { return index < added; });
      for (std::size_t& index : violation.operations) index -= added;
      if (violation.rejected_reply) *violation.rejected_reply -= added;
      found_.push_back(violation);
    }
  }

  /// No member sent this write, so the verdict must not cite it as a request.
  static void call_initial(const Operation& write, std::string& verdict) {
    const std::string cited = write.request.brief() + " -> " + write.reply.brief();
    const std::size_t at = verdict.find(cited);
    if (at == std::string::npos) return;
    verdict.replace(at, cited.size(), "the row's initial value " + text_of(original_caption));
  }

  const Json& caption_in(std::size_t dump, std::int64_t key) const {
    return operations_[dump].reply["captions"][std::to_string(key)];
  }

  /// Of the writes to this key that were acknowledged before `time`, the one that began last.
  std::optional<std::size_t> last_write(std::int64_t key, Instant time) {
    std::optional<std::size_t> last;
    for (const std::size_t i : writes_[key]) {
      if (operations_[i].outcome() == Outcome::ok && operations_[i].returned < time) last = i;
    }
    return last;
  }

  /// Whether the caption may be the result of the write `last`, or of one that it did not replace.
  bool is_current(std::int64_t key, const Json& caption, std::optional<std::size_t> last) {
    if (!last && caption == original_of(key)) return true;
    return std::ranges::any_of(writes_[key], [&](std::size_t i) {
      const Operation& write = operations_[i];
      const bool is_replaced =
          last && write.outcome() == Outcome::ok && write.returned < operations_[*last].called;
      return write.request["value"] == caption && !is_replaced;
    });
  }

  /// The new store must have everything that was acknowledged more than `lag` before this dump.
  void check_contents(const char* promise, std::size_t dump, milliseconds lag) {
    const Operation& request = operations_[dump];
    for (std::int64_t key = 1; key <= last_key; ++key) {
      const auto last = last_write(key, request.called - lag);
      if (is_current(key, caption_in(dump, key), last)) continue;
      Violation violation{promise, holding(dump, key), *request.returned, {dump}};
      violation.about = Json::object({{"key", key}});
      if (last) {
        const Operation& write = operations_[*last];
        const auto age = (request.called - *write.returned) / milliseconds(1);
        const Json& caption = write.request["value"];
        violation.what += ", but " + (caption.is_null() ? "its deletion" : caption.dump()) +
                          " was acknowledged " + std::to_string(age) + " ms earlier";
        violation.operations.push_back(*last);
      } else {
        violation.what += ", but the old store began with " + text_of(original_of(key));
      }
      return found_.push_back(violation);
    }
  }

  std::string holding(std::size_t dump, std::int64_t key) const {
    return std::string("the new store ") + (operations_[dump].is_final ? "ends with " : "has ") +
           text_of(caption_in(dump, key)) + " for photo " + std::to_string(key);
  }

  void check_final_dumps() {
    if (!first_finals_.contains(old_store) || !first_finals_.contains(new_store)) return;
    const std::size_t old_dump = first_finals_[old_store];
    const std::size_t new_dump = first_finals_[new_store];
    for (std::int64_t key = 1; keeps_old_ && key <= last_key; ++key) {
      if (caption_in(old_dump, key) == caption_in(new_dump, key)) continue;
      std::vector<std::size_t> shown = writes_[key];
      shown.push_back(new_dump);
      found_.push_back({"complete",
                        holding(new_dump, key) + ", and the old store with " +
                            text_of(caption_in(old_dump, key)),
                        std::max(*operations_[old_dump].returned, *operations_[new_dump].returned),
                        shown});
      found_.back().about = Json::object({{"key", key}});
      return;
    }
    check_contents("complete", new_dump, {});
  }

  void check_lag(std::size_t dump) {
    const Operation& one = operations_[dump];
    if (one.is_final || !one.returned || one.called < deadline) return;
    check_contents("keeps-up", dump, max_lag);
  }

  void check_online(std::size_t index) {
    const Operation& one = operations_[index];
    const bool is_late = one.returned.value_or(history_.end) - one.called > max_latency;
    if (!is_late && (!one.returned || is_served(one))) return;
    found_.push_back(rejecting(
        {"online",
         one.name() + (is_late ? " waited for more than 500 ms" : " got " + one.reply.brief()) +
             ", in a run without faults",
         is_late ? one.called + max_latency + milliseconds(1) : *one.returned,
         {index}}));
  }

  void check_old_store_load() {
    std::int64_t scans = 0;
    for (const Sent& sent : history_.sent) {
      const std::string& type = sent.body.type();
      if (sent.to == old_store && type == "scan" && ++scans == max_scans + 1) {
        found_.push_back({"scan-budget",
                          "the old store was sent more than 50 scans, although 11 read all of it",
                          sent.at});
        found_.back().rejected_message = sent;
      }
      const bool is_serving = sent.from == old_store && (type == "got" || type == "stored");
      if (is_serving && !keeps_old_ && sent.at > deadline) {
        found_.push_back({"retired",
                          "the old store still served a request for photo " +
                              sent.body["row"]["key"].dump() + " after 6 s of a run without faults",
                          sent.at});
      }
    }
  }

  /// A web server that has been idle may need one request to find out about the cut-over.
  void check_retired() {
    if (!first_finals_.contains("n1") || !first_finals_.contains("n2")) return;
    const Instant since = std::max(*operations_[first_finals_["n1"]].returned,
                                   *operations_[first_finals_["n2"]].returned);
    for (const Sent& sent : history_.sent) {
      if (sent.to != old_store || sent.at <= since) continue;
      found_.push_back({"retired",
                        sent.from + " still sent " + sent.body.type() +
                            " to the old store, long after the faults had ended",
                        sent.at});
      found_.back().rejected_message = sent;
      return;
    }
  }

  const History& history_;
  const std::vector<Operation>& operations_;
  bool keeps_old_;
  bool has_faults_;
  std::map<std::int64_t, std::vector<std::size_t>> writes_;  // that may have had an effect, by key
  std::map<std::string, std::size_t> first_finals_;          // that were served, by node
  Violations found_;
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "migrate",
      .promises = {well_formed,
                   progress,
                   linearizable,
                   {"complete", "In the end, each store in use has the same, current captions."},
                   {"keeps-up", "Without faults, the new store lags by at most 1 s from 6 s on."},
                   {"online", "Without faults, every request succeeds within 500 ms."},
                   {"scan-budget", "Without faults, the old store is sent at most 50 scans."},
                   {"retired", "The old store falls out of use, without faults within 6 s."}},
      .settings = {{"nodes", "5", {"5"}},
                   {"faults", usual_faults},
                   {"seconds", "9"},
                   {"requests", "150"},
                   {"in_flight", "40"},
                   {"latency_ms", "10"},
                   {"settle_ms", "10000"},
                   {"calm", "1"},
                   {"calm_below", "20"},
                   {"keep_old", "0", {"0", "1"}}},
      .roles = {"web", "web", "migrator", "old_store", "new_store"},
      .reply_fields = {{"read", "value"}},
      .generate = generate,
      .final_requests = final_requests,
      .check = [](const Settings& settings,
                  const History& history) { return Checker(settings, history).check(); },
      .reads_messages = true,
      .services =
          [](lab::Protocol& protocol) {
            protocol.add<Store>("old_store");
            protocol.add<Store>("new_store");
          },
      .script = script,
      .scripts_faults = true,
      .result_errors = key_errors(),
  };
}

}  // namespace workload::migrate
