#include "plan.hpp"

#include <fmt/format.h>

#include <optional>

#include "sim/world.hpp"

namespace torture {

namespace {

/// Why real machines cannot do it; nothing when they can.
struct Impossible {
  using Why = std::optional<std::string>;

  bool process_faults_only = false;

  Why operator()(const sim::Crash& crash) const {
    if (crash.at_sync) return "a real crash cannot be timed to hit a sync; use at_sync=false";
    if (!crash.power || !process_faults_only) return {};
    return "this engine cannot simulate a power failure; use power=false";
  }
  Why operator()(const sim::Partition&) const { return partitions(); }
  Why operator()(const sim::Bridge&) const { return partitions(); }
  Why operator()(const sim::Pause& pause) const {
    if (!pause.inside) return {};
    return "a real pause cannot be timed to hit a turn; use inside=false";
  }
  Why operator()(const sim::ClockRate&) const { return clocks(); }
  Why operator()(const sim::ClockJump&) const { return clocks(); }
  Why operator()(const sim::BitFlip&) const { return disks(); }
  Why operator()(const sim::SyncError&) const { return disks(); }
  Why operator()(const sim::DiskFull&) const { return disks(); }
  Why operator()(const sim::SlowDisk&) const { return disks(); }
  Why operator()(const sim::HalfDone&) const { return disks(); }
  Why operator()(const sim::Loss&) const { return messages(); }
  Why operator()(const sim::Duplicate&) const { return messages(); }
  Why operator()(const sim::Reorder&) const { return messages(); }
  Why operator()(const sim::DropMessage&) const { return messages(); }
  Why operator()(const sim::DelayMessage&) const { return messages(); }
  Why operator()(const sim::FireTimer&) const { return clocks(); }
  Why operator()(const sim::EndRun&) const { return "a run on real nodes ends with a heal"; }
  Why operator()(const sim::LostDisk&) const { return mistakes(); }
  Why operator()(const sim::Backup&) const { return mistakes(); }
  Why operator()(const sim::Restore&) const { return mistakes(); }
  Why operator()(const sim::Move&) const { return mistakes(); }
  Why operator()(const sim::OtherList&) const { return mistakes(); }
  Why operator()(const sim::OneWay&) const { return "real nodes block a link in both directions"; }
  Why operator()(const sim::ClientPartition&) const {
    return "there is no proxy between a client and a node that could drop their traffic";
  }
  template <class Possible>
  Why operator()(const Possible&) const {
    return {};
  }

 private:
  Why partitions() const {
    if (!process_faults_only) return {};
    return "this engine's nodes can be killed and paused, but not partitioned";
  }
  static Why clocks() { return "all real nodes share this machine's clock"; }
  static Why disks() { return "faults cannot be injected into a real disk"; }
  static Why mistakes() { return "operator errors are not injected into real nodes"; }
  static Why messages() { return "TCP does not lose, duplicate or reorder messages"; }
};

std::unexpected<std::string> wrong_line(const sim::Line& line, const std::string& why) {
  return std::unexpected(fmt::format("the line `{}`: {}", sim::print(line), why));
}

std::expected<void, std::string> take(const sim::Line& line, Scenario& scenario) {
  const core::Duration at = line.at.time_since_epoch();
  const auto script_of = [&](sim::ClientId client) -> Script& {
    return scenario.scripts[client.value - 1];
  };
  if (const auto* ask = std::get_if<sim::Ask>(&line.action)) {
    if (const auto good = scenario.trial->check_work(ask->work); !good) {
      return wrong_line(line, good.error());
    }
    script_of(ask->client).asks.emplace_back(at, ask->work);
  } else if (const auto* cut = std::get_if<sim::Cut>(&line.action)) {
    script_of(cut->client).faults.emplace_back(at, *cut);
  } else if (const auto* crash = std::get_if<sim::ClientCrash>(&line.action)) {
    script_of(crash->client).faults.emplace_back(at, *crash);
  } else if (const auto* pause = std::get_if<sim::ClientPause>(&line.action)) {
    script_of(pause->client).faults.emplace_back(at, *pause);
  } else if (std::holds_alternative<sim::Heal>(line.action)) {
    scenario.heal = at;
  }
  return {};
}

}  // namespace

std::expected<Scenario, std::string> understand(const System& system, sim::Plan plan) {
  if (plan.system != system.name) {
    return std::unexpected("the plan is for the system " + plan.system);
  }
  auto trial = system.trial(plan.options);
  if (!trial) return std::unexpected("options: " + trial.error());
  const sim::Cluster cluster = (*trial)->cluster();
  if (const std::string wrong = sim::misfit(cluster); !wrong.empty()) {
    return std::unexpected("options: " + wrong);
  }
  Scenario scenario{std::move(plan), std::move(*trial), std::vector<Script>(cluster.clients), {}};
  scenario.has_links = cluster.nodes > 1 && !system.process_faults_only;
  for (std::uint32_t i = 0; i < cluster.clients; ++i) scenario.scripts[i].client = {i + 1};
  for (const sim::Line& line : scenario.plan.lines) {
    const auto* heal = std::get_if<sim::Heal>(&line.action);
    if (heal != nullptr && system.process_faults_only && !heal->rest_down &&
        heal->nodes.size() < cluster.nodes) {
      return wrong_line(line,
                        "this engine cannot be partitioned; heal all nodes or use rest_down=true");
    }
    const std::string wrong = sim::misfit(line, cluster);
    if (!wrong.empty()) return wrong_line(line, wrong);
    if (const auto why = std::visit(Impossible{system.process_faults_only}, line.action)) {
      return wrong_line(line, *why + ". Remove the line, or run the plan in the simulator.");
    }
    if (auto taken = take(line, scenario); !taken) return std::unexpected(taken.error());
  }
  return scenario;
}

std::expected<Scenario, std::string> read_scenario(const System& system, std::string_view text) {
  auto plan = sim::parse_plan(text);
  if (!plan) return std::unexpected(plan.error());
  return understand(system, std::move(*plan));
}

}  // namespace torture
