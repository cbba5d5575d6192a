// Adya's read uncommitted and read committed. A register hides the order of its writes, so the
// checker infers only two things: a write follows the version that its transaction had read, and
// the version that all nodes end with is the last.
#include "workload/workload.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "check/dependency_graph.hpp"
#include "workload/transactions.hpp"

namespace workload::txn_rw_register {
namespace {

using check::Dependency;
using check::DependencyGraph;

constexpr Promise uncommitted{
    "read-uncommitted", "Reads return written values, and writes form no cycle across keys (G0)."};
constexpr Promise committed{
    "read-committed",
    "At this level, a transaction reads its own writes, or else a committed one's last (G1)."};
constexpr Promise durable{"durable", "A node never forgets a key that it has written."};
constexpr Promise convergence{"convergence", "In the end, all nodes return the same values."};

bool is_write(const Json& step) { return step.at(0) == "w"; }

class RegisterChecker {
 public:
  explicit RegisterChecker(const History& history)
      : history_(history),
        operations_(history.operations),
        graph_(static_cast<std::uint32_t>(operations_.size())) {}

  Violations run() {
    for (std::size_t i = 0; i < operations_.size(); ++i) index_writes(i);
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      if (operations_[i].outcome() == Outcome::ok && repeats_its_steps(i)) check_reads(i);
    }
    for (const auto& [key, one] : keys_) check_final(key, one);
    report_cycle(DependencyGraph::Kind::writes, uncommitted, "a write cycle (G0)");
    report_cycle(DependencyGraph::Kind::no_read_write, committed,
                 "circular information flow (G1c)");
    return found_;
  }

 private:
  struct Version {
    std::size_t writer = 0;
    bool is_intermediate = false;  // its writer overwrote it
  };
  struct Key {
    std::map<Json, Version> versions;
    std::vector<std::pair<std::size_t, Json>> final_reads;
  };

  void report(const Promise& promise, const std::string& what, std::vector<std::size_t> shown) {
    core::Instant at;
    for (const std::size_t i : shown) at = std::max(at, operations_[i].returned.value_or(at));
    found_.push_back({std::string(promise.name), what, at, std::move(shown)});
    const std::vector<std::size_t>& cited = found_.back().operations;
    if (cited.size() == 1) found_.back().rejected_reply = cited.front();
  }

  void add_edge(std::size_t from, std::size_t to, Dependency dependency, const Json& key) {
    graph_.add({static_cast<std::uint32_t>(from), static_cast<std::uint32_t>(to), dependency,
                static_cast<std::uint32_t>(edge_keys_.size())});
    edge_keys_.push_back(key.dump());
  }

  void index_writes(std::size_t i) {
    std::map<Json, Json> written;
    for (const Json& step : operations_[i].request["txn"].items()) {
      if (!is_write(step)) continue;
      auto& versions = keys_[step.at(1)].versions;
      if (written.contains(step.at(1))) versions[written[step.at(1)]].is_intermediate = true;
      versions[written[step.at(1)] = step.at(2)] = {i};
    }
  }

  bool repeats_its_steps(std::size_t i) {
    const Operation& operation = operations_[i];
    const auto matches = [](const Json& asked, const Json& done) {
      return done == (is_write(asked) ? asked : Json::array({"r", asked.at(1), done.at(2)}));
    };
    const Json& reply = operation.reply;
    if (std::ranges::equal(operation.request["txn"].items(), reply["txn"].items(), matches)) {
      return true;
    }
    report(well_formed,
           operation.name() + " got " + reply.brief() + ", which does not repeat each step", {i});
    return false;
  }

  void check_reads(std::size_t i) {
    std::map<Json, Json> written;
    std::map<Json, std::size_t> read_from;
    for (const Json& step : operations_[i].reply["txn"].items()) {
      const Json& key = step.at(1);
      const Json& value = step.at(2);
      const auto own = written.find(key);
      if (is_write(step)) {
        written[key] = value;
        if (read_from.contains(key)) add_edge(read_from[key], i, Dependency::write_write, key);
      } else if (own == written.end()) {
        if (const auto writer = check_read(i, key, value)) read_from[key] = *writer;
      } else if (own->second != value) {
        check_read(i, key, value);
        report(committed, read_text(i, key, value) + " after writing " + own->second.dump(), {i});
      }
    }
  }

  std::string read_text(std::size_t i, const Json& key, const Json& value) const {
    return operations_[i].name() + " read key " + key.dump() + " as " + value.brief();
  }

  /// The transaction that wrote the value, unless it was aborted or there is none.
  std::optional<std::size_t> check_read(std::size_t i, const Json& key, const Json& value) {
    Key& one = keys_[key];
    if (operations_[i].is_final) one.final_reads.emplace_back(i, value);
    if (value.is_null()) return std::nullopt;
    const auto version = one.versions.find(value);
    if (version == one.versions.end() ||
        operations_[version->second.writer].called > *operations_[i].returned) {
      const char* hint =
          value == 0 || value == "" ? "; a key without a value must be read as null" : "";
      report(uncommitted, read_text(i, key, value) + ", which nobody had written" + hint, {i});
      return std::nullopt;
    }
    const auto [writer, is_intermediate] = version->second;
    if (writer == i) {
      report(committed, read_text(i, key, value) + ", its own write but not its latest", {i});
    } else if (operations_[writer].outcome() == Outcome::failed) {
      report(committed, read_text(i, key, value) + ", whose writer aborted (G1a)", {writer, i});
      return std::nullopt;
    } else if (is_intermediate) {
      report(committed, read_text(i, key, value) + ", which its own writer overwrote (G1b)",
             {writer, i});
    }
    add_edge(writer, i, Dependency::write_read, key);
    return writer;
  }

  void check_final(const Json& key, const Key& one) {
    if (one.final_reads.empty()) return;
    const auto& [first, last_value] = one.final_reads.front();
    bool is_agreed = history_.is_complete;
    for (const auto& [i, value] : one.final_reads) {
      if (value.is_null()) check_forgotten(i, key, one);
      if (value == last_value) continue;
      is_agreed = false;
      report(convergence,
             read_text(i, key, value) + ", but " + operations_[first].node + " has " +
                 last_value.brief(),
             {first, i});
    }
    const auto last = one.versions.find(last_value);
    if (!is_agreed || last == one.versions.end()) return;
    if (operations_[last->second.writer].outcome() == Outcome::failed) return;
    for (const auto& [value, version] : one.versions) {
      if (operations_[version.writer].outcome() != Outcome::ok) continue;
      add_edge(version.writer, last->second.writer, Dependency::write_write, key);
    }
    final_reads_[key.dump()] = first;
  }

  void check_forgotten(std::size_t read, const Json& key, const Key& one) {
    for (const auto& [value, version] : one.versions) {
      const Operation& writer = operations_[version.writer];
      if (writer.outcome() != Outcome::ok || writer.node != operations_[read].node) continue;
      return report(durable, read_text(read, key, {}) + ", although it had written " + value.dump(),
                    {version.writer, read});
    }
  }

  void report_cycle(DependencyGraph::Kind kind, const Promise& promise, std::string what) {
    const auto cycles = graph_.cycles(kind);
    if (cycles.empty()) return;
    const auto& cycle = *std::ranges::min_element(cycles, {}, &DependencyGraph::Cycle::size);
    const auto is_ww = [](const auto& edge) { return edge.dependency == Dependency::write_write; };
    if (kind != DependencyGraph::Kind::writes && std::ranges::all_of(cycle, is_ww)) return;
    const auto name = [](std::uint32_t i) { return "T" + std::to_string(i + 1); };
    std::set<std::size_t> shown;
    std::string names;
    for (const DependencyGraph::Edge& edge : cycle) {
      const std::string& key = edge_keys_[edge.evidence];
      what += (shown.empty() ? ": " : ", ") + name(edge.to) +
              (is_ww(edge) ? " overwrote " : " read ") + name(edge.from) + "'s key " + key;
      names += "; " + name(edge.from) + " is " + operations_[edge.from].name();
      shown.insert(edge.from);
      if (is_ww(edge) && final_reads_.contains(key)) shown.insert(final_reads_[key]);
    }
    report(promise, what + names, {shown.begin(), shown.end()});
  }

  const History& history_;
  const std::vector<Operation>& operations_;
  std::map<Json, Key> keys_;
  DependencyGraph graph_;
  std::vector<std::string> edge_keys_;
  std::map<std::string, std::size_t> final_reads_;  // by key: one that shows its last version
  Violations found_;
};

Violations check_registers(const Settings& settings, const History& history) {
  Violations found = RegisterChecker(history).run();
  if (settings.text("level") != committed.name) {
    std::erase_if(found, [](const Violation& one) { return one.promise == committed.name; });
  }
  return found;
}

Json request_of(Json steps) { return Json::object({{"type", "txn"}, {"txn", std::move(steps)}}); }

/// A node that rejects every write would otherwise pass, because nothing can be read wrongly.
std::string kind_of(const Json& request) {
  return std::ranges::any_of(request["txn"].items(), is_write) ? "txn that writes"
                                                               : "txn that only reads";
}

/// Reads every key that the run's requests may have used.
std::vector<Json> final_requests(const Draw& draw) {
  const auto setting = [&](const char* name) -> std::uint64_t {
    return std::max(1U, draw.settings.number(name));
  };
  const std::uint64_t longest = std::min<std::uint64_t>(setting("max_txn_length"), 1000);
  const std::uint64_t keys =
      setting("keys") + (setting("requests") * longest / setting("max_writes_per_key"));
  std::vector<Json> requests;
  for (std::uint64_t key = 0; key < keys;) {
    Json steps = Json::array();
    for (; key < keys && steps.items().size() < longest; ++key) {
      steps.push(Json::array({"r", key, Json()}));
    }
    requests.push_back(request_of(std::move(steps)));
  }
  return requests;
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "txn-rw-register",
      .promises = {well_formed, available, progress, uncommitted, committed, durable, convergence},
      .settings = {{"nodes", "2"},
                   {"clients", "4"},
                   {"requests", "150"},
                   {"level", "read-committed", {"read-uncommitted", "read-committed"}},
                   {"keys", "3"},
                   {"max_txn_length", "4"},
                   {"max_writes_per_key", "16"}},
      .reply_fields = {{"txn", "txn", Json::Kind::array}},
      .generate = [](const Draw& draw) { return request_of(draw_transaction(draw, "w")); },
      .final_requests = final_requests,
      .check = check_registers,
      .kind_of = kind_of,
  };
}

}  // namespace workload::txn_rw_register
