#include "rebootstrap.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/prng.hpp"
#include "sim/text.hpp"
#include "work.hpp"

namespace store {

namespace {

void add_line(sim::Plan& plan, core::Instant at, sim::Action action) {
  const auto later = std::ranges::upper_bound(plan.lines, at, {}, &sim::Line::at);
  plan.lines.insert(later, {at, plan.lines.size() + 1, std::move(action)});
}

/// A move restarts all nodes, and Workload::config() then gives them --new-cluster.
void add_rebootstrap(sim::Plan& plan, std::uint32_t nodes) {
  using std::chrono::milliseconds;
  constexpr milliseconds downtime(2'000);  // longer than any message is delayed
  core::Prng prng = core::Prng(plan.seed).fork(4);
  const core::Instant earlier(milliseconds(prng.between(500, 4'000)));
  const core::Instant stop = earlier + milliseconds(prng.between(100, 3'000));
  const core::NodeId replaced{core::draw(prng, 1, nodes)};
  const bool has_backup = prng.below(2) == 0;

  add_line(plan, stop, sim::Move{downtime});
  // Stopping all nodes closes their connections, so no earlier message may arrive afterwards.
  for (std::uint32_t node = 1; node < nodes; ++node) {
    add_line(plan, stop, sim::Partition{{core::NodeId{node}}, downtime});
  }
  if (nodes < 3) return;  // no disk can be spared
  if (has_backup) {
    add_line(plan, earlier, sim::Backup{replaced});
    add_line(plan, stop, sim::Restore{replaced, downtime});
  } else {
    add_line(plan, earlier, sim::LostDisk{replaced, milliseconds(prng.between(1, 1'000))});
  }
}

}  // namespace

void prepare_for_rebootstrap(sim::Cluster& cluster) {
  cluster.without = sim::mistakes | sim::FaultSet{sim::Fault::bit_flip};
  cluster.late_messages = false;
  cluster.heal_all = true;  // a new cluster needs every node
  cluster.empty_disks_rejoin = true;
}

sim::Program with_rebootstrap(const sim::Program& random) {
  sim::Program program = random;
  program.draw_plan = [draw = random.draw_plan](std::uint64_t seed, const sim::Settings& settings) {
    auto plan = draw(seed, settings);
    if (!plan) return plan;
    const auto options = sim::from_text<Options>(plan->options);
    if (options && options->new_cluster != 0) add_rebootstrap(*plan, options->nodes);
    return plan;
  };
  return program;
}

}  // namespace store
