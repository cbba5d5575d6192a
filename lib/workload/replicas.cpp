// The checker never knows exactly what a node has seen, so it uses two bounds. A node has surely
// seen what it has acknowledged or shown, and surely not what no chain of messages has brought it.
#include "workload/replicas.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace workload {
namespace {

class ReplicaChecker {
 public:
  ReplicaChecker(std::string list, std::string field, Promise concurrent, const History& history)
      : list_(std::move(list)),
        field_(std::move(field)),
        concurrent_(concurrent),
        operations_(history.operations) {
    std::multimap<core::Instant, Index> replies;
    for (Index i = 0; i < operations_.size(); ++i) {
      if (operations_[i].outcome() == Outcome::ok) replies.emplace(*operations_[i].returned, i);
      if (operations_[i].outcome() == Outcome::failed || is(i, "read")) continue;
      (is(i, "remove") ? removes_ : adds_)[value_of(i)].push_back(i);
    }
    std::map<std::string, Horizon> horizons;
    auto next = history.sent.begin();
    for (const auto& [at, i] : replies) {
      for (; next != history.sent.end() && next->at <= at; ++next) {
        if (!next->has_arrived) continue;  // the others count as arriving at once
        horizons[next->from][next->from] = next->at;
        for (const auto& [origin, time] : horizons[next->from]) {
          horizons[next->to][origin] = std::max(horizons[next->to][origin], time);
        }
      }
      horizons_[i] = horizons[operations_[i].node];
      horizons_[i][operations_[i].node] = at - core::Duration(1);
    }
  }

  Violations run() {
    std::map<std::string, Knowledge> clients;  // each stays with one node
    for (Index i = 0; i < operations_.size(); ++i) {
      Knowledge& known = clients[operations_[i].client];
      if (is(i, "edit")) replaced_[i] = known.live;
      if (operations_[i].outcome() != Outcome::ok) continue;
      if (operations_[i].is_final) {
        check_final(i, clients);
      } else if (is(i, "read")) {
        check_read(i, known);
      } else {
        apply(i, known);
      }
    }
    return found_;
  }

 private:
  using Index = std::size_t;
  /// For each node, the latest time at which something there may have influenced an operation.
  using Horizon = std::map<std::string, core::Instant>;
  using Witnesses = std::map<Index, Index>;  // for an add or an edit, the operation that proves it
  struct Knowledge {
    Witnesses live;
    Witnesses undone;
  };

  bool is(Index i, std::string_view type) const { return operations_[i].request.type() == type; }
  const Json& value_of(Index i) const { return operations_[i].request[field_]; }
  std::string name(Index i) const { return operations_[i].name(); }
  std::set<Json> shown_by(Index read) const {
    const std::vector<Json>& items = operations_[read].reply[list_].items();
    return {items.begin(), items.end()};
  }

  bool may_have_seen(Index observer, Index change) {
    if (!horizons_.contains(observer)) return true;  // it may take effect at any time
    const auto time = horizons_[observer].find(operations_[change].node);
    return time != horizons_[observer].end() && operations_[change].called <= time->second;
  }

  void report(std::string_view promise, Index read, const std::string& what,
              std::vector<Index> others = {}) {
    others.push_back(read);
    core::Instant at;
    for (const Index i : others) at = std::max(at, operations_[i].returned.value_or(at));
    found_.push_back({std::string(promise), name(read) + " " + what, at, std::move(others)});
    // Of two reads that differ, either may be right.
    if (promise != "convergence") found_.back().rejected_reply = read;
  }

  void apply(Index change, Knowledge& known) const {
    for (const auto& [add, witness] : known.live) {
      if (is(change, "edit") || (is(change, "remove") && value_of(add) == value_of(change))) {
        known.undone.emplace(add, change);
      }
    }
    std::erase_if(known.live, [&](const auto& one) { return known.undone.contains(one.first); });
    if (!is(change, "remove")) known.live.emplace(change, change);
  }

  void check_read(Index read, Knowledge& known) {
    const std::set<Json> shown = shown_by(read);
    if (shown.size() < operations_[read].reply[list_].items().size()) {
      report("integrity", read, "lists a " + field_ + " twice");
    }
    std::vector<Index> sources;
    for (const Json& value : shown) {
      for (const Index add : adds_[value]) {
        sources.push_back(add);
        for (const auto& [old, witness] : replaced_[add]) known.undone.emplace(old, add);
      }
    }
    for (const Json& value : shown) check_shown(read, value, known);
    for (const auto& [add, witness] : Witnesses(known.live)) {
      if (shown.contains(value_of(add))) continue;
      // An edit can only vanish in favor of one that is shown.
      check_missing(read, add, witness, is(add, "edit") ? sources : removes_[value_of(add)]);
      known.undone.emplace(add, read);
      known.live.erase(add);
    }
  }

  void check_shown(Index read, const Json& value, Knowledge& known) {
    std::vector<Index> adds = adds_[value];
    std::erase_if(adds, [&](Index add) { return !may_have_seen(read, add); });
    const std::string shows = "shows " + value.brief();
    if (adds.empty()) return report("integrity", read, shows + ", which nobody had sent it");
    const Index last = adds.back();
    std::erase_if(adds, [&](Index add) { return known.undone.contains(add); });
    if (adds.size() == 1) known.live.emplace(adds.front(), read);
    if (!adds.empty()) return;
    const Index witness = known.undone[last];
    const char* had = is(witness, "read") ? " had shown it gone" : " had seen and undone it";
    report("causality", read, shows + ", although " + name(witness) + had, {last, witness});
  }

  void check_missing(Index read, Index add, Index witness, std::vector<Index> suspects) {
    std::erase_if(suspects, [&](Index one) { return !may_have_seen(read, one); });
    if (std::ranges::any_of(suspects, [&](Index one) { return may_have_seen(one, add); })) return;
    const std::string lacks = "lacks the result of " + name(add);
    if (suspects.empty()) {
      return report("durability", read, lacks + ", which nothing had undone", {add, witness});
    }
    report(concurrent_.name, read, lacks + ", which " + name(suspects.back()) + " cannot have seen",
           {add, witness, suspects.back()});
  }

  /// By now, every node must know what any of them knew.
  void check_final(Index read, const std::map<std::string, Knowledge>& clients) {
    Knowledge all;
    for (const auto& [client, known] : clients) {
      all.live.insert(known.live.begin(), known.live.end());
      all.undone.insert(known.undone.begin(), known.undone.end());
    }
    check_read(read, all);
    const Index first = *(first_final_ = first_final_.value_or(read));
    if (shown_by(read) == shown_by(first)) return;
    report("convergence", read,
           "shows " + operations_[read].reply[list_].brief() + ", but the one at " +
               operations_[first].node + " shows " + operations_[first].reply[list_].brief(),
           {first});
  }

  std::string list_;
  std::string field_;
  Promise concurrent_;
  const std::vector<Operation>& operations_;
  std::map<Json, std::vector<Index>> adds_;  // and edits, by value
  std::map<Json, std::vector<Index>> removes_;
  std::map<Index, Horizon> horizons_;    // of acknowledged operations
  std::map<Index, Witnesses> replaced_;  // by each edit
  std::optional<Index> first_final_;
  Violations found_;
};

}  // namespace

Workload replica_workload(const std::string& name, const std::string& field, Promise concurrent) {
  return {
      .name = name,
      .promises = {well_formed,
                   available,
                   progress,
                   {"integrity", "A read shows only what clients wrote, each value once."},
                   {"durability", "What a node accepts or shows stays, and spreads, until undone."},
                   {"convergence", "In the end, all nodes show the same."},
                   {"causality", "A change undoes, for good, what its node had accepted or shown."},
                   concurrent},
      .settings = {{"nodes", "3"}},
      .reply_fields = {{"read", name, Json::Kind::array}},
      .generate = {},
      .final_requests = [](const Draw&) { return std::vector{Json::object({{"type", "read"}})}; },
      .check =
          [=](const Settings&, const History& history) {
            return ReplicaChecker(name, field, concurrent, history).run();
          },
      .reads_messages = true,
  };
}

}  // namespace workload
