// From a seed to a plan.
#include <algorithm>
#include <chrono>
#include <utility>

#include "plan.hpp"
#include "sim/swarm.hpp"

namespace torture {

namespace {

using core::Duration;
using core::Instant;
using core::NodeId;

constexpr Duration ms(std::int64_t count) { return std::chrono::milliseconds(count); }

std::uint32_t between(core::Prng& prng, std::uint32_t low, std::uint32_t high) {
  return static_cast<std::uint32_t>(prng.between(low, high));
}

/// What is written can be lost for as long as a sync takes. In half of the rounds messages take
/// long.
void draw_conditions(core::Prng& prng, sim::Conditions& conditions) {
  conditions.sync_min = ms(prng.between(1, 8));
  conditions.sync_max = conditions.sync_min + ms(2);
  if (prng.below(2) == 0) return;
  conditions.peer_min = ms(prng.between(1, 20));
  conditions.peer_max = conditions.peer_min + ms(3);
}

class Drawing {
 public:
  Drawing(core::Prng prng, const System& system, const Trial& trial, sim::Plan& plan)
      : prng_(prng),
        system_(system),
        trial_(trial),
        cluster_(trial.cluster()),
        power_(has_power_failures(system, plan.seed)),
        plan_(plan) {}

  void draw() {
    heal_ = ms(prng_.between(8'000, 10'000));
    draw_crashes();
    if (!system_.process_faults_only) draw_links();
    some(3, [this] { return sim::Pause{any_node(), false, length(ms(100), ms(2'000))}; });
    some(6, [this] { return sim::Cut{any_client()}; });
    some(2, [this] { return sim::ClientCrash{any_client(), length(ms(10), ms(1'000))}; });
    some(2, [this] { return sim::ClientPause{any_client(), length(ms(10), ms(2'000))}; });
    if (system_.process_faults_only) append_stale_node();
    draw_asks();
    sim::Heal heal;
    for (std::uint32_t node = 1; node <= cluster_.nodes; ++node) heal.nodes.push_back({node});
    add(heal_, heal);
  }

 private:
  void add(Duration at, sim::Action action) {
    plan_.lines.push_back({Instant(at), 0, std::move(action)});
  }

  static Duration length_of(core::Prng& prng, Duration least, Duration most) {
    return Duration(prng.between(least.count(), most.count()));
  }
  Duration length(Duration least, Duration most) { return length_of(prng_, least, most); }
  Duration any_time() { return length(ms(500), heal_ - ms(500)); }
  NodeId any_node() { return NodeId{between(prng_, 1, cluster_.nodes)}; }
  sim::ClientId any_client() { return sim::ClientId{between(prng_, 1, cluster_.clients)}; }

  /// None to `most` times what `make` makes.
  template <class Make>
  void some(std::uint32_t most, Make make) {
    for (std::uint32_t count = between(prng_, 0, most); count > 0; --count) {
      const Duration at = any_time();
      add(at, make());
    }
  }

  std::vector<NodeId> some_nodes(std::uint32_t least, std::uint32_t most) {
    std::vector<NodeId> nodes;
    std::uint32_t wanted = between(prng_, least, most);
    for (std::uint32_t node = 1; node <= cluster_.nodes; ++node) {
      const std::uint32_t left = cluster_.nodes - node + 1;
      if (prng_.below(left) >= wanted) continue;
      nodes.push_back({node});
      --wanted;
    }
    return nodes;
  }

  void crash_at(Duration at, const std::vector<NodeId>& nodes, Duration longest) {
    for (const NodeId node : nodes) {
      add(at, sim::Crash{node, power_, false, length(ms(50), longest)});
    }
  }

  /// The nodes are drawn before the time. Compilers evaluate a call's arguments in different
  /// orders.
  void crash_at_random_time(const std::vector<NodeId>& nodes) {
    crash_at(any_time(), nodes, ms(1'500));
  }

  /// Of one node, of several, and of the whole house: what one disk has lost others may have, but
  /// what all had in memory alone is gone.
  void draw_crashes() {
    for (std::uint32_t count = between(prng_, 1, 2); count > 0; --count) {
      crash_at_random_time(some_nodes(1, 1));
    }
    const std::uint32_t groups = cluster_.nodes < 3 ? 0 : between(prng_, 0, 2);
    for (std::uint32_t count = groups; count > 0; --count) {
      crash_at_random_time(some_nodes(2, cluster_.nodes - 1));
    }
    // Far enough from each other that the cluster is at work again.
    const std::uint32_t count = power_ ? between(prng_, 3, 4) : 1;
    for (std::uint32_t i = 1; i <= count; ++i) {
      const Duration at = heal_ * i / (count + 1) + length(ms(0), ms(400));
      crash_at(at, some_nodes(cluster_.nodes, cluster_.nodes), ms(500));
      busy_.push_back(at);
    }
  }

  void draw_links() {
    const auto lasts = [this] { return length(ms(200), ms(2'500)); };
    if (cluster_.nodes < 2) return;
    some(2, [&] { return sim::Partition{some_nodes(1, 1), lasts()}; });
    if (cluster_.nodes < 4) return;
    some(3, [&] { return sim::Partition{some_nodes(2, cluster_.nodes - 2), lasts()}; });
    some(2, [&] {
      const std::vector<NodeId> left = some_nodes(2, cluster_.nodes - 2);
      return sim::Bridge{left, any_node(), lasts()};
    });
  }

  /// Does with process faults what a partition would do: one node misses writes and is then the
  /// only one that clients can reach. The others restart at the beginning of its pause, because
  /// their old connections would buffer the writes for it. Extends the round.
  void append_stale_node() {
    const NodeId stale = any_node();
    const Duration paused = heal_ + ms(1'500);  // the random faults are over
    const Duration alone = paused + ms(4'000);
    heal_ = alone + ms(2'500);
    add(paused, sim::Pause{stale, false, alone + ms(100) - paused});
    for (std::uint32_t node = 1; node <= cluster_.nodes; ++node) {
      if (node == stale.value) continue;
      add(paused + ms(100), sim::Crash{NodeId{node}, false, false, ms(50)});
      add(alone, sim::Crash{NodeId{node}, false, false, heal_ - alone});
    }
  }

  /// Before the whole house goes down all are busy: so much is written and not on disk yet.
  bool is_busy(Duration at) const {
    return std::ranges::any_of(busy_,
                               [&](Duration crash) { return at < crash && crash < at + ms(200); });
  }

  void draw_asks() {
    for (std::uint32_t client = 1; client <= cluster_.clients; ++client) {
      const sim::ClientId id{client};
      core::Prng own = prng_.fork(client);
      Duration at = ms(100);
      while (at < heal_) {
        core::Prng work = own.fork(static_cast<std::uint64_t>(at.count()));
        if (auto ask = trial_.draw_work(id, work)) add(at, sim::Ask{id, std::move(*ask)});
        at += system_.slowdown *
              (is_busy(at) ? length_of(own, ms(1), ms(4)) : length_of(own, ms(5), ms(50)));
      }
    }
  }

  core::Prng prng_;
  const System& system_;
  const Trial& trial_;
  sim::Cluster cluster_;
  bool power_;
  sim::Plan& plan_;
  Duration heal_{};
  std::vector<Duration> busy_;  // crashes of the whole house
};

}  // namespace

bool has_power_failures(const System& system, std::uint64_t seed) {
  return !system.process_faults_only && seed % 2 == 0;
}

sim::Plan draw_plan(const System& system, std::uint64_t seed) {
  const core::Prng root(seed);
  core::Prng draws = root.fork(1);
  sim::Plan plan;
  plan.system = system.name;
  plan.seed = seed;
  plan.options = system.draw_options(draws);
  draw_conditions(draws, plan.conditions);
  Drawing(root.fork(2), system, *system.trial(plan.options).value(), plan).draw();
  sim::finish(plan);
  return plan;
}

}  // namespace torture
