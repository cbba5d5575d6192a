// The faults and the times of the requests in one run of the sweep.
#include <algorithm>

#include "generic/aim.hpp"
#include "generic/sweep.hpp"
#include "sim/text.hpp"

namespace generic {
namespace {

class SweepRun {
 public:
  SweepRun(core::Prng prng, const Sweep& sweep, const Sweep::Run& run, sim::Plan& plan)
      : prng_(prng),
        sweep_(sweep),
        settings_(sweep.settings()),
        run_(run),
        target_(sweep.targets()[run.target]),
        plan_(plan),
        apart_(settings_.milliseconds("apart_ms")),
        burst_(8 * (plan.conditions.peer_max + plan.conditions.sync_max)) {}

  std::pair<Requests, core::Instant> draw() {
    for (const core::NodeId node : sweep_.model().targets(Fault::clock_rate)) {
      if (run_.shape == Shape::rewind || run_.shape == Shape::calm) break;
      add({}, sim::ClockRate{node, static_cast<std::int32_t>(prng_.between(-50'000, 50'000))});
    }
    const Instant heal = add_shape();
    std::erase_if(requests_.times, [&](Instant at) { return at < Instant() || at >= heal; });
    std::ranges::stable_sort(requests_.times);
    return {requests_, heal};
  }

 private:
  using Duration = core::Duration;
  using Fault = sim::Fault;
  using Instant = core::Instant;
  using Shape = Sweep::Shape;

  static constexpr Duration ms(std::int64_t count) { return std::chrono::milliseconds(count); }

  Duration between(Duration least, Duration most) {
    return Duration(prng_.between(least.count(), std::max(least, most).count()));
  }
  core::NodeId any_of(const std::vector<core::NodeId>& nodes) {
    return nodes[prng_.below(nodes.size())];
  }
  void add(Instant at, sim::Action action) { plan_.lines.push_back({at, 0, std::move(action)}); }
  bool is_about_late_messages() const {
    return target_.kind == Fault::duplicate || target_.kind == Fault::reorder;
  }

  /// The nearest length that the declaration allows for this run's fault.
  Duration allowed(Duration length) const {
    return std::clamp(length, target_.least, target_.limit.value_or(longest_fault));
  }

  /// The shortest time that the declaration allows a crash of this node to last.
  Duration shortest_crash(core::NodeId node) const {
    Duration least = longest_fault;
    for (const DeclaredFault& fault : sweep_.targets()) {
      if (fault.kind != Fault::crash || std::ranges::count(fault.nodes, node) == 0) continue;
      least = std::min(least, fault.least);
    }
    return std::max(least, Duration(10));
  }

  /// Returns when its faults have ended.
  Instant add_shape() {
    switch (run_.shape) {
      case Shape::episodes:
        return add_episodes();
      case Shape::crash_loop:
        return add_crash_loop();
      case Shape::rewind:
        return add_rewinds();
      case Shape::backlog:
        return add_backlog();
      case Shape::busy:
      case Shape::calm:
        return add_steady_traffic();
      default:
        return add_long_fault();
    }
  }

  /// The nodes of each role that may restart during this run's fault, and last an empty list.
  std::vector<std::vector<core::NodeId>> restarting_roles() const {
    std::vector<std::vector<core::NodeId>> roles;
    const bool may_overlap =
        !sweep_.is_exclusive(target_.kind) || !sweep_.is_exclusive(Fault::crash);
    for (const DeclaredFault& fault : sweep_.targets()) {
      const bool may_be_brief = fault.least == Duration(0);
      if (fault.kind == Fault::crash && may_overlap && may_be_brief) roles.push_back(fault.nodes);
    }
    roles.emplace_back();
    return roles;
  }

  /// Short, middling or the longest. Of `period` turns, all but the first and last are middling.
  Duration length_of(std::uint64_t turn, std::uint64_t period) {
    const bool is_long = target_.limit.value_or(longest_fault) > longest_short_fault;
    const Duration most = is_long ? allowed(target_.least + ms(6'000)) : *target_.limit;
    const Duration short_most = target_.least + (most - target_.least) / 20;
    if (turn % period == 0) return between(std::max(target_.least, short_most / 4), short_most);
    return turn % period == period - 1 ? most : between(short_most, most);
  }

  Instant add_episodes() {
    const auto roles = restarting_roles();
    const std::uint64_t limit = settings_.number("episodes");
    const std::uint64_t count = limit > 0 ? limit : std::max<std::uint64_t>(3, roles.size());
    const std::uint64_t first_turn = run_.pass + run_.target;
    const bool ends_in_silence = prng_.below(2) == 0;
    std::vector<Instant> bursts;
    Instant start(apart_ + between(ms(20), ms(count == 1 ? 3'000 : 600)));
    for (std::uint64_t i = 0; i < count; ++i) {
      const Duration length = length_of(first_turn + i, count == 1 ? 7 : 3);
      const Instant next = start + length + apart_ + between(ms(100), ms(count == 1 ? 3'000 : 900));
      const core::NodeId node = add_fault(start, length, first_turn / 3 + i);
      add_clock_jump_and_cut(start, length, first_turn + i);
      add_restarts(roles[(first_turn / 3 + i) % roles.size()], node, start, length, next);
      bursts.insert(bursts.end(), {start - between(burst_, ms(1'000)), start});
      if (i + 1 < count || !ends_in_silence) {
        bursts.insert(bursts.end(), {start + between({}, length), start + length});
      }
      start = next;
    }
    // The heal releases every held message, which would then be less late than declared.
    if (target_.least > Duration(0)) start = std::max(start, last_release_);
    const bool is_steady = prng_.below(4) < (sweep_.is_constrained() ? 3 : 1);
    is_steady ? add_steady_requests(start) : add_bursts(bursts);
    return start;
  }

  /// Returns the node that it hits, unless it affects the whole network.
  core::NodeId add_fault(Instant at, Duration length, std::uint64_t turn) {
    const bool is_short_run = run_.shape == Shape::episodes;
    // Taking the nodes in turn hits the one that matters, such as a leader, but only in one order.
    const core::NodeId node = run_.pass % 4 < 2
                                  ? target_.nodes[(run_.pass + episodes_++) % target_.nodes.size()]
                                  : any_of(target_.nodes);
    // A pause that waits for the node's next turn could overlap the next fault, or end at the heal.
    const bool may_wait = is_short_run && apart_ == ms(0) && target_.least == Duration(0);
    switch (target_.kind) {
      case Fault::crash:
        add(at, sim::Crash{node, prng_.below(4) != 0, false, length});
        break;
      case Fault::pause:
        add(at, sim::Pause{node, may_wait && prng_.below(2) == 0, length});
        break;
      case Fault::partition:
        add(at, sim::Partition{{node}, length});
        break;
      case Fault::one_way:
        add(at, sim::OneWay{node, (sweep_.is_constrained() ? run_.pass : turn) % 2 == 1, length});
        break;
      case Fault::bridge:
        add(at, sim::Bridge{{node}, middle_for(node), length});
        break;
      case Fault::loss:
        add(at, sim::Loss{is_short_run ? core::draw(prng_, 1, 4) * 250'000 : 1'000'000, length});
        break;
      default:
        add_late_messages(target_.kind, at, length);
    }
    return node;
  }

  /// With a role, only the links within that role fail.
  core::NodeId middle_for(core::NodeId left) {
    std::vector<core::NodeId> others;
    for (std::uint32_t node = 1; node <= sweep_.nodes(); ++node) {
      const bool has_role = std::ranges::count(target_.nodes, core::NodeId{node}) > 0;
      if (!has_role) return {node};
      if (node != left.value) others.push_back({node});
    }
    return any_of(others);
  }

  void add_late_messages(Fault kind, Instant at, Duration by) {
    const bool is_copy = kind == Fault::duplicate;
    const Aim aim{.fault = is_copy ? Aimed::repeat : Aimed::hold,
                  .window = burst_ + ms(1'000),
                  .lasts = by,
                  .percent = is_copy ? 80U : 30U,
                  .times = is_copy ? 40U : 6U,
                  .exact = true};
    add(std::max(at - burst_ / 2, Instant()), sim::Ask{sim::ClientId{1}, sim::to_text(aim)});
    last_release_ = at + aim.window + by;
  }

  /// Successive turns jump in opposite directions.
  void add_clock_jump_and_cut(Instant start, Duration length, std::uint64_t turn) {
    const Duration by = turn % 3 == 2 ? Duration(longest_fault) : ms(100) + 4 * length;
    for (const core::NodeId node : sweep_.model().targets(Fault::clock_jump)) {
      if (prng_.below(2) == 0) continue;
      add(start + between({}, length), sim::ClockJump{node, turn % 2 == 0 ? by : -by});
    }
    const std::vector<core::NodeId> nodes = sweep_.model().targets(Fault::cut);
    if (!nodes.empty()) add(start + between({}, length), sim::Cut{{any_of(nodes).value}});
  }

  /// They go on after the fault, while the nodes recover from it, unless faults must be apart.
  void add_restarts(std::vector<core::NodeId> nodes, core::NodeId hit, Instant start,
                    Duration length, Instant until) {
    if (target_.kind == Fault::pause) std::erase(nodes, hit);  // a restart would end the pause
    if (nodes.empty()) return;
    const bool are_apart = sweep_.is_exclusive(Fault::crash);
    const Duration period = between(ms(150), ms(700));
    const core::NodeId favorite = any_of(nodes);
    for (Instant at = start + between({}, std::min(period, length / 3));;) {
      Duration down =
          prng_.below(3) == 0 ? between(ms(1), ms(are_apart ? 1'500 : 100)) : Duration(10);
      for (const DeclaredFault& fault : sweep_.targets()) {
        if (fault.kind == Fault::crash) down = std::min(down, fault.limit.value_or(down));
      }
      if (at + down >= (are_apart ? start + length : until)) return;
      add(at, sim::Crash{prng_.below(4) == 0 ? any_of(nodes) : favorite, true, false, down});
      const bool is_during = at < start + length;
      at +=
          down + (are_apart ? apart_ : ms(1)) + (is_during ? std::min(period, length / 3) : period);
    }
  }

  /// Requests are caught at various steps when the fault begins, and others meet its end.
  Instant add_long_fault() {
    const bool is_backoff = run_.shape == Shape::backoff;
    const Duration length = allowed(is_backoff ? ms(35'000) : longest_fault);
    const Instant start(apart_ + between(ms(600), ms(1'500)));
    const Instant end = start + length;
    const bool is_flood = run_.shape == Shape::flood;
    const bool has_loss = sweep_.model().kinds().has(Fault::loss) && !sweep_.is_constrained();
    if (has_loss && !is_about_late_messages()) add(start - ms(400), sim::Loss{300'000, ms(400)});
    const core::NodeId node = add_fault(start, length, 1);
    std::vector<Instant> bursts{start - ms(600), start - ms(300), start, start + ms(700)};
    const bool has_later_requests = !is_backoff && prng_.below(2) == 0;
    if (has_later_requests || is_about_late_messages() || sweep_.is_constrained()) {
      bursts.insert(bursts.end(), {start + ms(2'000), end - ms(500), end, end + ms(1'500)});
    }
    add_bursts(bursts);
    // A node that acts on requests but cannot reply is the one that others must not give up on.
    const Duration retrying = target_.kind == Fault::one_way ? ms(70'000) : margin;
    const Instant idle = start + retrying + (is_flood ? add_flood(start) : Duration(0));
    const bool must_run = run_.shape == Shape::awake || length <= std::chrono::minutes(1) ||
                          (is_flood && settings_.number("flood") == 0);
    if (!must_run && idle < end - margin)
      skip(idle, end - margin, target_.kind == Fault::pause ? node : core::NodeId{});
    if (is_about_late_messages()) return last_release_ + ms(1'000);
    if (is_backoff) return end + ms(1);
    // A node that has backed off exponentially waits at most as long again.
    skip(end + margin, end + length, {});
    return end + length + ms(1);
  }

  /// The node runs for too short a time to finish its recovery, or to reach a long timeout.
  Instant add_crash_loop() {
    const core::NodeId node = any_of(target_.nodes);
    const Instant start(between(ms(600), ms(1'500)));
    const Instant end = start + std::chrono::seconds(65);
    const Duration down = allowed(ms(10));
    Instant heal = end + ms(100);
    for (Instant at = start; at < end; at += target_.least + between(ms(700), ms(1'800))) {
      add(at, sim::Crash{node, true, false, down});
      heal = std::max(heal, at + down + ms(1));
    }
    add_bursts({start - ms(300), start, start + ms(2'000), end - ms(2'000)});
    return heal;
  }

  /// Without jitter, different requests see the same millisecond on the wall clock.
  Instant add_rewinds() {
    constexpr Duration period = ms(1'000);
    constexpr std::int64_t periods = 6;
    plan_.conditions.turn_max = Duration(1);
    plan_.conditions.client_max = plan_.conditions.client_min;
    for (std::int64_t i = 1; i <= periods; ++i) {
      for (const core::NodeId node : sweep_.model().targets(Fault::clock_jump)) {
        add(Instant(i * period), sim::ClockJump{node, -period});
      }
    }
    for (std::int64_t i = 0; i < usual_requests(); ++i) {
      requests_.times.emplace_back(i % periods * period + (1 + i / periods) * ms(90));
    }
    requests_.are_mostly_writes = true;
    return Instant((periods + 1) * period);
  }

  /// More work piles up than a bounded buffer would hold. The protocol gets time to work it off.
  Instant add_backlog() {
    constexpr Duration gap = ms(110);  // a client waits for replies or timeouts
    const Duration piling = std::max(settings_.number("flood") / 8, 137U) * gap;
    const Duration length = allowed(piling);
    const Instant start(apart_ + ms(500));
    add_fault(start, length, 0);
    for (Duration at = length - std::min(piling, length); at < length + ms(1'000); at += gap) {
      requests_.times.push_back(start + at);
    }
    requests_.are_mostly_writes = true;
    // What has grown meanwhile must also survive a restart.
    Instant at = start + length + longest_short_fault;
    for (const core::NodeId node : sweep_.model().targets(Fault::crash)) {
      const Duration down = shortest_crash(node);
      add(at, sim::Crash{node, true, false, down});
      at += apart_ + std::chrono::floor<std::chrono::milliseconds>(down) + ms(10);
    }
    for (int left = 6; left > 0; --left) requests_.times.push_back(at += gap);
    return at + margin;
  }

  /// The requests go on until the deadline of those that met the loss has passed.
  Instant add_steady_traffic() {
    const Duration gap = std::max(ms(1'000) / settings_.number("steady"), ms(1));
    const Instant end(settings_.milliseconds("settle_ms") + ms(5'000));
    for (Instant at(gap); at < end; at += gap) requests_.times.push_back(at);
    if (run_.shape == Shape::calm) return end + ms(1'000) * settings_.number("idle_seconds");
    add(Instant(ms(500)), sim::Loss{300'000, ms(2'000)});
    return end;
  }

  /// Returns how long it takes.
  Duration add_flood(Instant start) {
    constexpr Duration gap = ms(40);
    const std::int64_t count = settings_.number("flood");
    const Duration most = target_.limit.value_or(longest_fault) - 4 * margin;
    if (target_.kind != Fault::reorder && sweep_.model().kinds().has(Fault::reorder)) {
      const auto reorder =
          std::ranges::find(sweep_.targets(), Fault::reorder, &DeclaredFault::kind);
      if (reorder->limit == target_.limit) {
        add_late_messages(Fault::reorder, start, target_.limit.value_or(longest_fault));
      }
    }
    const Duration lasts = std::min(count * gap, most);
    for (Duration at{}; at < lasts; at += gap) requests_.times.push_back(start + margin + at);
    requests_.are_mostly_writes = count > 0;
    return lasts + margin;
  }

  /// Pauses the nodes that may be paused for so long, because idle time costs as much as any other.
  void skip(Instant from, Instant to, core::NodeId paused) {
    if (sweep_.is_constrained()) return;
    for (const DeclaredFault& fault : sweep_.targets()) {
      if (fault.kind != Fault::pause || fault.limit.value_or(to - from) < to - from) continue;
      for (const core::NodeId node : fault.nodes) {
        if (node != paused) add(from, sim::Pause{node, false, to - from});
      }
    }
  }

  std::int64_t usual_requests() const {
    // Each request that is stuck may cost a retry every second.
    const bool keeps_retrying = sweep_.is_constrained() || target_.kind == Fault::one_way;
    const bool is_slow = run_.shape == Shape::awake || run_.shape == Shape::backoff ||
                         (run_.shape == Shape::at_limit && keeps_retrying);
    const std::int64_t most = is_slow ? 20 : 60;
    const std::int64_t asked = settings_.number("requests");
    return asked > 0 ? std::min(asked, most) : most;
  }

  void add_bursts(const std::vector<Instant>& middles) {
    for (std::int64_t i = 0; i < usual_requests(); ++i) {
      const Instant middle = middles[static_cast<std::size_t>(i) % middles.size()];
      requests_.times.push_back(middle + between(-burst_ / 2, burst_ / 2));
    }
  }

  /// If this run replaces an ordinary one, it keeps the workload's rate.
  void add_steady_requests(Instant until) {
    const Duration length = until.time_since_epoch();
    const Duration usual = std::chrono::seconds(settings_.number("seconds"));
    const bool keeps_rate = sweep_.is_constrained() && usual > Duration(0);
    const std::int64_t at_rate = keeps_rate ? settings_.number("requests") * length / usual : 0;
    for (std::int64_t left = at_rate > 0 ? at_rate : usual_requests(); left > 0; --left) {
      requests_.times.emplace_back(between(ms(10), length));
    }
  }

  static constexpr Duration margin = std::chrono::seconds(3);  // nodes run around a skipped time

  core::Prng prng_;
  const Sweep& sweep_;
  const workload::Settings& settings_;
  Sweep::Run run_;
  const DeclaredFault& target_;
  sim::Plan& plan_;
  Duration apart_;
  Duration burst_;  // how long a burst of requests takes
  Requests requests_;
  Instant last_release_;
  std::uint64_t episodes_ = 0;
};

}  // namespace

std::pair<Requests, core::Instant> add_sweep_run(core::Prng prng, const Sweep& sweep,
                                                 const Sweep::Run& run, sim::Plan& plan) {
  return SweepRun(prng, sweep, run, plan).draw();
}

}  // namespace generic
