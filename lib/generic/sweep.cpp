#include "generic/sweep.hpp"

#include <algorithm>
#include <map>

namespace generic {
namespace {

bool is_long(const DeclaredFault& fault) {
  return !fault.limit || *fault.limit > longest_short_fault;
}

}  // namespace

Sweep::Sweep(const FaultModel& model, const workload::Settings& settings,
             const std::vector<std::string>& roles)
    : model_(model),
      settings_(settings),
      nodes_(static_cast<std::uint32_t>(roles.size())),
      exclusive_(FaultModel::parse(settings.text("exclusive"), roles)->kinds()) {
  using sim::Fault;
  constexpr sim::FaultSet of_network{Fault::loss, Fault::duplicate, Fault::reorder, Fault::bridge};
  for (const DeclaredFault& fault : model.declared()) {
    if (untimed_faults.has(fault.kind) || (sim::peer_faults.has(fault.kind) && nodes_ < 2))
      continue;
    if (fault.kind == Fault::bridge && nodes_ < 3) continue;
    std::map<std::string, std::vector<core::NodeId>> by_role;
    for (const core::NodeId node : fault.nodes) {
      by_role[of_network.has(fault.kind) ? fault.role : roles[node.value - 1]].push_back(node);
    }
    for (const auto& [role, nodes] : by_role) {
      targets_.push_back({fault.kind, role, nodes, fault.least, fault.limit});
    }
  }
  add_long_runs();
}

void Sweep::add_long_runs() {
  using sim::Fault;
  const auto add_first = [&](Shape shape, std::initializer_list<Fault> kinds) {
    for (const Fault kind : kinds) {
      const auto found = std::ranges::find(targets_, kind, &DeclaredFault::kind);
      if (found == targets_.end() || !is_long(*found)) continue;
      return long_runs_.push_back({shape, static_cast<std::size_t>(found - targets_.begin())});
    }
  };
  for (std::size_t i = 0; i < targets_.size(); ++i) {
    if (!is_long(targets_[i])) continue;
    long_runs_.push_back({Shape::at_limit, i});
    const bool may_loop = targets_[i].kind == Fault::crash && !is_exclusive(Fault::crash);
    if (may_loop) long_runs_.push_back({Shape::crash_loop, i});
  }
  if (model_.kinds().has(Fault::clock_jump) && !targets_.empty()) {
    long_runs_.push_back({Shape::rewind});
  }
  add_first(Shape::backoff, {Fault::loss, Fault::partition});
  add_first(Shape::awake, {Fault::loss, Fault::partition});
  if (settings_.number("flood") > 0) {
    add_first(Shape::backlog, {Fault::partition, Fault::loss, Fault::bridge, Fault::pause});
  }
  if (settings_.number("steady") > 0) {
    add_first(Shape::busy, {Fault::loss});
    if (settings_.number("idle_seconds") > 0) add_first(Shape::calm, {Fault::loss});
  }
  add_first(Shape::flood, {Fault::duplicate, Fault::reorder});
}

bool Sweep::is_constrained() const {
  const core::Duration drawn = std::max<core::Duration>(
      longest_short_fault, std::chrono::seconds(settings_.number("seconds")));
  const auto is_narrow = [&](const DeclaredFault& fault) {
    return fault.limit.value_or(drawn) < drawn || fault.least > core::Duration(0) ||
           (fault.kind == sim::Fault::bridge && !fault.role.empty());
  };
  return !exclusive_.empty() || settings_.number("episodes") > 0 ||
         std::ranges::any_of(targets_, is_narrow);
}

std::uint64_t Sweep::short_runs() const {
  constexpr std::uint64_t fewest = 14;
  if (targets_.empty() || is_constrained()) return 0;
  return (fewest + targets_.size() - 1) / targets_.size() * targets_.size();
}

Sweep::Run Sweep::short_run(std::uint64_t index) const {
  return {Shape::episodes, static_cast<std::size_t>(index % targets_.size()),
          index / targets_.size()};
}

Sweep::Run Sweep::run(std::uint64_t index) const {
  if (size() == 0) return short_run(index);
  const std::uint64_t round = index / size();
  const std::uint64_t place = index % size();
  if (place < short_runs()) return short_run(round * short_runs() + place);
  Run run = long_runs_[static_cast<std::size_t>(place - short_runs())];
  run.pass = round;
  return run;
}

}  // namespace generic
