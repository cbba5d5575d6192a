#include "round.hpp"

#include <fmt/format.h>

#include <fstream>
#include <memory>
#include <utility>
#include <vector>

#include "agreement.hpp"
#include "core/with_commas.hpp"
#include "nemesis.hpp"
#include "net/clocks.hpp"
#include "nodes.hpp"
#include "signals.hpp"
#include "torture/history.hpp"

namespace torture {

namespace {

constexpr std::chrono::milliseconds look_every(10);
constexpr std::chrono::minutes longest_start(2);

class Round {
 public:
  Round(const Scenario& scenario, const RoundOptions& options)
      : scenario_(scenario),
        options_(options),
        nodes_(options.node, options.folder, scenario),
        nemesis_(scenario, nodes_) {}

  Verdict run() {
    start_nodes() && let_clients_ask() && see_whether_nodes_agree();
    if (clients_) verdict_.tally = tally();
    if (verdict_.law != interrupted && verdict_.law != no_start) judge_history();
    if (const Tally& all = verdict_.tally; all.ok == 0 && all.fail + all.info > 0) {
      wrong(undecided, "no request succeeded, so nothing was checked");
    }
    return std::move(verdict_);
  }

 private:
  /// The first is reported: what follows may only be its consequence.
  bool wrong(std::string law, std::string what) {
    if (verdict_.law.empty()) {
      verdict_.law = std::move(law);
      verdict_.what = std::move(what);
    }
    return false;
  }

  /// Waits a little. False when the round is over before its time.
  bool go_on() {
    if (wait_for_signal(look_every)) return wrong(interrupted, "received a signal");
    if (const auto dead = nodes_.find_dead()) return wrong("node-ended", *dead);
    return true;
  }

  core::Duration now() const { return net::read_clocks().mono - begin_; }

  bool start_nodes() {
    options_.show("starting the nodes");
    for (const core::NodeId id : nodes_.all()) {
      if (auto started = nemesis_.start(id); !started) return wrong(no_start, started.error());
    }
    const core::Duration give_up_at = now() + longest_start;
    for (const core::NodeId id : nodes_.all()) {
      while (!nodes_.is_ready(id)) {
        if (now() > give_up_at) {
          return wrong(no_start, fmt::format("node {} does not respond to GET /health", id.value));
        }
        if (const auto dead = nodes_.find_dead()) return wrong(no_start, *dead);
        if (!go_on()) return false;
      }
    }
    return true;
  }

  /// Until all of them have an answer to what they ask after the heal.
  bool let_clients_ask() {
    begin_ = net::read_clocks().mono;
    const Surroundings surroundings{begin_, nodes_.servers(), nodes_.addresses()};
    clients_ = scenario_.trial->start_clients(scenario_, surroundings);
    const bool good = break_things();
    if (auto ended = clients_->stop(); !ended) return wrong(no_start, ended.error());
    return good;
  }

  bool break_things() {
    const core::Duration give_up_at = scenario_.heal + options_.hangs_after;
    while (go_on()) {
      if (auto acted = nemesis_.act(now()); !acted) return wrong(no_start, acted.error());
      const std::optional<std::string> pending = clients_->pending();
      const bool is_overdue = pending && now() > give_up_at;
      if (is_overdue) clients_->give_up();
      if (auto found = clients_->violation()) return wrong(found->checker, found->what);
      if (is_overdue) {
        return wrong("liveness", fmt::format("{} s after the last fault, {}",
                                             options_.hangs_after.count(), *pending));
      }
      if (!pending && nemesis_.has_healed()) return true;
      show_progress();
    }
    return false;
  }

  void show_progress() {
    const core::Duration time = now();
    if (time < shown_until_) return;
    shown_until_ = time + std::chrono::seconds(1);
    const auto seconds = [](core::Duration length) {
      return std::chrono::duration_cast<std::chrono::seconds>(length).count();
    };
    const std::string where =
        nemesis_.has_healed() ? "healed"
                              : fmt::format("{} of {} s", seconds(time), seconds(scenario_.heal));
    options_.show(where + ": " + tally().words());
  }

  bool see_whether_nodes_agree() {
    const std::optional<Replicas> replicas = scenario_.trial->replicas();
    if (!replicas) return true;
    options_.show("comparing the nodes");
    const auto& whole = nemesis_.whole();
    const core::Duration give_up_at = now() + options_.hangs_after;
    while (!are_level(*replicas, nodes_, whole)) {
      if (!go_on()) return false;
      if (now() > give_up_at) {
        return wrong("liveness", "the healed nodes do not catch up with each other");
      }
    }
    if (auto difference = find_difference(*replicas, nodes_, whole)) {
      return wrong(replicas->checker, std::move(*difference));
    }
    if (auto second = find_second_leader(nodes_)) {
      return wrong("election-safety", std::move(*second));
    }
    return true;
  }

  Tally tally() const {
    Tally tally = clients_->tally();
    tally.add({.faults = nemesis_.faults()});
    return tally;
  }

  void judge_history() {
    if (!clients_) return;
    options_.show("checking the history");
    if (auto found = clients_->judge(options_.folder)) wrong(found->checker, found->what);
  }

  const Scenario& scenario_;
  const RoundOptions& options_;
  Nodes nodes_;
  Nemesis nemesis_;
  core::Instant begin_;
  core::Duration shown_until_{0};
  std::unique_ptr<Clients> clients_;  // once nodes run
  Verdict verdict_;
};

}  // namespace

void Tally::add(const Tally& other) {
  ok += other.ok;
  fail += other.fail;
  info += other.info;
  for (const auto& [fault, times] : other.faults) faults[fault] += times;
}

std::string Tally::words() const {
  std::string text = fmt::format("{} succeeded, {} rejected, {} unknown", with_commas(ok),
                                 with_commas(fail), with_commas(info));
  std::string separator = "; ";
  for (const auto& [fault, times] : faults) {
    text += fmt::format("{}{} {}", separator, sim::name_of(fault), times);
    separator = ", ";
  }
  return text;
}

Verdict run_round(const Scenario& scenario, const RoundOptions& options) {
  std::filesystem::create_directories(options.folder);
  std::ofstream(options.folder / "plan.txt") << sim::print(scenario.plan);
  return Round(scenario, options).run();
}

}  // namespace torture
