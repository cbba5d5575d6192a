#include "generic/cost.hpp"

#include <algorithm>
#include <chrono>

#include "generic/plans.hpp"
#include "generic/saves.hpp"

namespace generic {
namespace {

// The phases of the run, before its final requests.
constexpr std::chrono::seconds traffic_time{10};
constexpr std::chrono::seconds drain_time{2};  // the work in it still counts for the requests
constexpr std::chrono::seconds idle_time{3};

class Meter final : public Recorder {
 public:
  using Recorder::Recorder;

  void on_ready(core::Instant at, core::NodeId node, const core::Ready<Protocol>& ready,
                Cores cores) override {
    Recorder::on_ready(at, node, ready, cores);
    if (at < core::Instant(traffic_time + drain_time)) {
      messages += std::ssize(ready.messages);
      saves += std::ranges::count_if(ready.writes, is_last_part);
    } else if (at < core::Instant(traffic_time + drain_time + idle_time)) {
      idle_messages += std::ssize(ready.messages);
    }
  }

  std::int64_t messages = 0;
  std::int64_t saves = 0;
  std::int64_t idle_messages = 0;
};

std::expected<sim::Plan, std::string> measured_plan(const workload::Workload& workload,
                                                    sim::Settings given) {
  const std::chrono::milliseconds settle = drain_time + idle_time;
  std::erase_if(given, [](const sim::Setting& one) { return one.name == plan_setting; });
  given.insert(given.begin(), {"latency_ms", "10"});  // unless the exercise has its own
  given.insert(given.end(), {{"faults", "none"},
                             {"requests", "100"},
                             {"seconds", std::to_string(traffic_time.count())},
                             {"settle_ms", std::to_string(settle.count())}});
  auto plan = draw_plan(workload, 1, given);
  if (!plan) return plan;
  // A workload's script may have faults, whatever the setting says.
  std::erase_if(plan->lines, [](const sim::Line& line) {
    const auto* ask = std::get_if<sim::Ask>(&line.action);
    return ask ? !ask->work.starts_with('{') : !std::holds_alternative<sim::Heal>(line.action);
  });
  // Where a majority is enough, the heal would cut off the other nodes.
  sim::Heal heal;
  const std::uint32_t nodes = settings_of(workload, given)->number("nodes");
  for (std::uint32_t node = 1; node <= nodes; ++node) heal.nodes.push_back({node});
  plan->lines.back().action = heal;
  return plan;
}

/// Rounded to one decimal place.
std::string ratio_text(std::int64_t total, std::int64_t count) {
  const std::int64_t tenths = (10 * total + count / 2) / count;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
}

std::string figure_line(const std::string& label, const std::string& value) {
  constexpr std::size_t width = 36;
  const std::size_t gap = width - std::min(width - 2, label.size() + value.size());
  return "  " + label + std::string(gap, ' ') + value + "\n";
}

}  // namespace

std::expected<std::string, std::string> cost_of(const Subject& subject, sim::Settings given) {
  const auto plan = measured_plan(subject.workload, std::move(given));
  if (!plan) return std::unexpected(plan.error());
  Meter meter(subject.workload);
  const auto run = simulate(subject, *plan, meter, {});
  if (!run) return std::unexpected(run.error());
  if (!run->history.is_complete) return std::unexpected("the run did not finish");
  std::vector<core::Duration> times;
  for (const workload::Operation& one : run->history.operations) {
    if (!one.is_final) times.push_back(one.returned.value_or(run->history.end) - one.called);
  }
  if (times.empty()) return std::unexpected("the run had no requests");
  std::ranges::sort(times);
  const auto median = std::chrono::round<std::chrono::milliseconds>(times[times.size() / 2]);
  return "Cost in one run without faults:\n" +
         figure_line("messages per request", ratio_text(meter.messages, std::ssize(times))) +
         figure_line("saves per request", ratio_text(meter.saves, std::ssize(times))) +
         figure_line("median response time (ms)", std::to_string(median.count())) +
         figure_line("messages per idle second",
                     ratio_text(meter.idle_messages, idle_time.count()));
}

}  // namespace generic
