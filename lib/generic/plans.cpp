#include "generic/plans.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

#include "generic/fault_model.hpp"
#include "generic/simulation.hpp"
#include "generic/sweep.hpp"
#include "generic/tactics.hpp"
#include "node/fields.hpp"
#include "sim/swarm.hpp"

namespace generic {
namespace {

using std::chrono::milliseconds;
using workload::Settings;
using workload::Workload;

Options options_of(const Workload& workload, const Settings& settings) {
  const Settings defaults(workload.settings);
  Options options;
  for (const workload::Setting& setting : settings.all()) {
    if (setting.name != "nodes" && setting.value == defaults.text(setting.name)) continue;
    options.settings.push_back({setting.name, setting.value});
  }
  return options;
}

/// Some seeds concentrate on one kind of trouble, as those of the full systems do.
void add_emphasis(core::Prng prng, sim::Cluster& cluster) {
  if (prng.below(3) == 0) cluster.short_cuts = 12;
  if (prng.below(3) == 0) cluster.power_cuts = 8;
  if (prng.below(3) == 0) cluster.pulse = milliseconds(500);
  cluster.late_messages = prng.below(4) == 0;
}

/// The simulator's own pauses are few and mostly short, so they seldom outlast a lease.
void add_long_pauses(core::Prng prng, const sim::Facts& facts, core::Instant heal,
                     sim::Plan& plan) {
  const bool is_only_fault = facts.faults == sim::FaultSet{sim::Fault::pause};
  if (!facts.faults.has(sim::Fault::pause) || (prng.below(5) != 0 && !is_only_fault)) return;
  for (std::uint32_t count = core::draw(prng, 1, 12); count > 0; --count) {
    const core::Duration at(prng.between(10'000, heal.time_since_epoch().count() - 1));
    sim::Pause pause;
    pause.node = {core::draw(prng, 1, facts.cluster.nodes)};
    pause.inside = prng.below(4) != 0;
    pause.lasts = milliseconds(prng.between(200, 2'000));
    plan.lines.push_back({core::Instant(at), 0, pause});
  }
}

/// Moves the heal, and drops the faults that would follow it.
void heal_at(core::Instant at, sim::Plan& plan) {
  for (sim::Line& line : plan.lines) {
    if (std::holds_alternative<sim::Heal>(line.action)) line.at = at;
  }
  std::erase_if(plan.lines, [&](const sim::Line& line) {
    return line.at >= at && !std::holds_alternative<sim::Heal>(line.action);
  });
}

/// Returns whether the script has requests.
bool add_script(const Workload& workload, const Settings& settings, core::Instant heal,
                core::Prng prng, sim::Plan& plan) {
  bool has_requests = false;
  for (const auto& [at, text] : workload.script(settings, prng)) {
    const bool is_request = text.starts_with('{');
    has_requests = has_requests || is_request;
    const auto action = is_request ? sim::Action(sim::Ask{sim::ClientId{1}, text})
                                   : sim::from_text<sim::Action>(text);
    core::require(action.has_value(), "a workload's script is in the plan format");
    if (core::Instant(at) < heal) plan.lines.push_back({core::Instant(at), 0, *action});
  }
  return has_requests;
}

Requests draw_requests(const Settings& settings, const sim::Cluster& cluster, core::Instant heal,
                       const std::optional<Rhythm>& rhythm, core::Prng& prng) {
  std::uint32_t drawn = core::draw(prng, 40, 120);
  if (rhythm) drawn = core::draw(prng, 80, 150);
  if (rhythm && rhythm->is_sparse) drawn = static_cast<std::uint32_t>(rhythm->starts.size());
  std::vector<std::int64_t> times(settings.number("requests") > 0 ? settings.number("requests")
                                                                  : drawn);
  const std::int64_t last = heal.time_since_epoch().count() - 1;
  for (std::size_t i = 0; i < times.size(); ++i) {
    if (rhythm) {
      const core::Instant start = rhythm->starts[i % rhythm->starts.size()];
      const std::int64_t first = start.time_since_epoch().count();
      times[i] = prng.between(first, std::min(first + rhythm->spread.count(), last));
    } else {
      times[i] = sim::pulse_before(prng.between(10'000, last), cluster);
    }
  }
  std::ranges::stable_sort(times);
  Requests requests{.times = {}, .favorite = rhythm ? rhythm->favorite : std::nullopt};
  for (const std::int64_t at : times) requests.times.emplace_back(core::Duration(at));
  return requests;
}

void add_requests(const Workload& workload, const Settings& settings, const Requests& requests,
                  core::Prng& prng, sim::Plan& plan) {
  const std::uint32_t clients = cluster_of(workload, settings).clients;
  std::int64_t number = 0;
  for (const core::Instant at : requests.times) {
    ++number;
    const bool avoids_read = requests.are_mostly_writes && number % 20 != 0;
    // Some roles may take no requests, so another client gets the turn.
    for (std::uint32_t attempt = 0; attempt < (avoids_read ? 20 : 2) * clients; ++attempt) {
      sim::ClientId client{core::draw(prng, 1, clients)};
      if (requests.favorite && attempt == 0 && 2 * number <= std::ssize(requests.times)) {
        client = {std::min(requests.favorite->value, clients)};
      }
      const Json request =
          workload.generate({settings, prng, role_of_client(workload, settings, client), number});
      if (request.is_null() || (avoids_read && request.type() == "read")) continue;
      plan.lines.push_back({at, 0, sim::Ask{client, request.dump()}});
      break;
    }
  }
}

/// Other faults would keep a cluster from doing the work that the aimed ones are waiting for.
void keep_only_clock_faults(sim::Plan& plan) {
  std::erase_if(plan.lines, [](const sim::Line& line) {
    return !std::holds_alternative<sim::ClockRate>(line.action) &&
           !std::holds_alternative<sim::ClockJump>(line.action) &&
           !std::holds_alternative<sim::Heal>(line.action);
  });
}

/// On a link that keeps order, one late message would hold back all others after the heal.
void end_delays_before(core::Instant heal, sim::Plan& plan) {
  for (sim::Line& line : plan.lines) {
    auto* reorder = std::get_if<sim::Reorder>(&line.action);
    if (reorder == nullptr) continue;
    const core::Duration most = std::max(heal - line.at - reorder->delay, core::Duration(0));
    reorder->lasts = std::min(reorder->lasts, most);
  }
}

/// The plan among the settings that takes the place of this seed, if there is one.
std::expected<std::optional<sim::Plan>, std::string> given_plan(std::uint64_t seed,
                                                                const sim::Settings& given) {
  std::optional<sim::Plan> found;
  for (const auto& [name, text] : given) {
    if (name != plan_setting) continue;
    auto plan = sim::parse_plan(text);
    if (!plan) return std::unexpected("the setting plan: " + plan.error());
    if (plan->seed == seed) found = std::move(*plan);
  }
  return found;
}

/// Whether every second seed has no random faults. The budgets apply only to such runs.
bool has_calm_seeds(const Settings& settings) {
  return settings.number("calm") > 0 || settings.number("max_messages_per_op") > 0 ||
         settings.number("max_latency_ms") > 0;
}

/// The settings of one seed, which may have no faults or more nodes.
std::expected<Settings, std::string> draw_settings(const Workload& workload, std::uint64_t seed,
                                                   sim::Settings given) {
  constexpr std::uint32_t max_requests = 50'000;
  auto settings = settings_of(workload, given);
  if (!settings) return settings;
  if (settings->number("requests") > max_requests) {
    return std::unexpected("requests must be at most " + std::to_string(max_requests));
  }
  const auto model = faults_of(workload, *settings);
  if (!model) return std::unexpected(model.error());
  const std::uint32_t nodes = settings->number("nodes");
  const std::uint32_t most = nodes + settings->number("extra_nodes");
  given.push_back({"nodes", std::to_string(most)});
  if (const auto largest = settings_of(workload, given); !largest) {
    return std::unexpected("with extra_nodes, " + largest.error());
  }
  core::Prng prng = core::Prng(seed).fork(7);
  if (seed >= first_sweep_seed) return settings;
  if (has_calm_seeds(*settings) && seed % 2 == 1 && seed < settings->number("calm_below")) {
    settings->set("faults", "none");
  } else if (most > nodes && prng.below(3) == 0) {
    settings->set("nodes", std::to_string(core::draw(prng, nodes + 1, most)));
  }
  return settings;
}

void fix_latency(const Settings& settings, sim::Plan& plan) {
  if (settings.number("latency_ms") == 0) return;
  plan.conditions = {};
  plan.conditions.peer_min = plan.conditions.peer_max = settings.milliseconds("latency_ms");
}

void draw_at_random(const Workload& workload, const Settings& settings, const FaultModel& model,
                    sim::Plan& plan) {
  const core::Prng root(plan.seed);
  sim::Facts facts{cluster_of(workload, settings), model.kinds()};
  if (!facts.faults.empty()) add_emphasis(root.fork(1), facts.cluster);
  core::Instant heal = sim::draw_weather(root.fork(2), facts, plan);
  if (settings.number("seconds") > 0) {
    heal = core::Instant(std::chrono::seconds(settings.number("seconds")));
    heal_at(heal, plan);
  }
  add_long_pauses(root.fork(5), facts, heal, plan);
  model.confine(plan.lines);
  if (settings.number("ordered") > 0) end_delays_before(heal, plan);
  fix_latency(settings, plan);
  std::optional<Rhythm> rhythm;
  const bool is_chosen = settings.number("harsh") > 0 || root.fork(8).below(6) != 0;
  if (is_chosen && settings.number("aimed") > 0 && !facts.faults.empty()) {
    if (facts.faults == all_faults && root.fork(9).below(5) != 0) keep_only_clock_faults(plan);
    rhythm = add_tactics(root.fork(6), {model, facts.cluster.nodes, heal}, plan);
  }
  // Other faults would often keep a protocol from reaching the step that a script is waiting for.
  constexpr std::uint64_t first_quiet_seed = 20;
  if (workload.scripts_faults && plan.seed >= first_quiet_seed && root.fork(10).below(2) == 0) {
    keep_only_clock_faults(plan);
  }
  if (workload.script && add_script(workload, settings, heal, root.fork(3), plan)) return;
  core::Prng prng = root.fork(4);
  const Requests requests = draw_requests(settings, facts.cluster, heal, rhythm, prng);
  add_requests(workload, settings, requests, prng, plan);
}

void draw_from_sweep(const Workload& workload, const Settings& settings, const Sweep& sweep,
                     sim::Plan& plan) {
  const core::Prng root(plan.seed);
  sim::draw_weather(root.fork(2), {cluster_of(workload, settings), {}}, plan);  // only the heal
  fix_latency(settings, plan);
  const bool is_ordinary = plan.seed < first_sweep_seed;
  const std::uint64_t calm_seeds =
      has_calm_seeds(settings)
          ? std::min<std::uint64_t>(plan.seed, settings.number("calm_below")) / 2
          : 0;
  const Sweep::Run run = is_ordinary ? sweep.short_run(plan.seed - calm_seeds)
                                     : sweep.run(plan.seed - first_sweep_seed);
  if (run.shape == Sweep::Shape::busy || run.shape == Sweep::Shape::calm) {
    Settings of_run = settings;
    of_run.set("deadline_ms", settings.text("settle_ms"));
    if (run.shape == Sweep::Shape::calm) of_run.set("faults", "none");
    plan.options = sim::to_text(options_of(workload, of_run));
  }
  const auto [requests, heal] = add_sweep_run(root.fork(6), sweep, run, plan);
  heal_at(heal, plan);
  const bool has_script = is_ordinary && workload.script;
  if (has_script && add_script(workload, settings, heal, root.fork(3), plan)) return;
  core::Prng prng = root.fork(4);
  add_requests(workload, settings, requests, prng, plan);
}

}  // namespace

std::expected<sim::Plan, std::string> draw_plan(const Workload& workload, std::uint64_t seed,
                                                const sim::Settings& given) {
  const auto settings = draw_settings(workload, seed, given);
  if (!settings) return std::unexpected(settings.error());
  auto fixed = given_plan(seed, given);
  if (!fixed) return std::unexpected(fixed.error());
  if (*fixed) return std::move(**fixed);
  const FaultModel model = *faults_of(workload, *settings);
  const Sweep sweep(model, *settings, roles_of(workload, *settings));
  sim::Plan plan{workload.name, seed, sim::to_text(options_of(workload, *settings)), {}, {}};
  if (!sweep.targets().empty() && (seed >= first_sweep_seed || sweep.is_constrained())) {
    draw_from_sweep(workload, *settings, sweep, plan);
  } else {
    draw_at_random(workload, *settings, model, plan);
  }
  sim::finish(plan);
  return plan;
}

std::expected<FaultModel, std::string> faults_of(const Workload& workload,
                                                 const Settings& settings) {
  const std::vector<std::string> roles = roles_of(workload, settings);
  if (!FaultModel::parse(settings.text("exclusive"), roles)) {
    return std::unexpected("exclusive needs none, or kinds of fault such as crash,pause");
  }
  auto model = FaultModel::parse(settings.text("faults"), roles);
  if (model && settings.number("ordered") > 0) model->remove(sim::Fault::duplicate);
  return model;
}

std::vector<std::string> roles_of(const Workload& workload, const Settings& settings) {
  std::vector<std::string> roles(settings.number("nodes"));
  for (std::size_t i = 0; i < roles.size(); ++i) roles[i] = workload.role_of(i);
  return roles;
}

const std::string& role_of_client(const Workload& workload, const Settings& settings,
                                  sim::ClientId client) {
  return workload.role_of((client.value - 1) % settings.number("nodes"));
}

Json offer_of(const Workload& workload, const Settings& settings) {
  constexpr std::int64_t samples = 40;
  const std::vector<std::string> roles = roles_of(workload, settings);
  std::map<std::string, std::vector<Json>> requests;
  core::Prng prng(0);
  for (const std::string& role : roles) {
    if (!requests.try_emplace(role).second) continue;
    for (std::int64_t number = 1; number <= samples; ++number) {
      Json request = workload.generate({settings, prng, role, number});
      if (!request.is_null()) requests[role].push_back(std::move(request));
    }
  }
  return Json::object({{"roles", lab::to_json(roles)}, {"requests", lab::to_json(requests)}});
}

}  // namespace generic
