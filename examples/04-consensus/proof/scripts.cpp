#include "scripts.hpp"

#include <algorithm>
#include <array>

#include "scripted_cluster.hpp"

namespace raft {

namespace {

void two_candidates(ScriptedCluster& cluster) {
  cluster.note("nodes 1 and 2 time out together, and both reach node 3");
  cluster.campaign(1);
  cluster.campaign(2);
  cluster.deliver(cluster.take(1, 3));
  cluster.deliver(cluster.take(2, 3));
  cluster.deliver(cluster.take(2, 1));
  cluster.deliver(cluster.take(1, 4));
  cluster.deliver(cluster.take(3, 1));
  cluster.deliver(cluster.take(4, 1));
  cluster.replicate(1, {3, 4});
  cluster.note("node 2's request reaches node 4 after the new leader's heartbeats");
  cluster.deliver(cluster.history(2, 4));
}

void late_votes(ScriptedCluster& cluster) {
  cluster.campaign(1);
  cluster.deliver(cluster.take(1, 2));
  cluster.deliver(cluster.take(1, 3));
  const auto old_request = cluster.take(1, 5);
  cluster.note("node 2's vote arrives twice, and node 3's only in the next election");
  cluster.deliver(cluster.history(2, 1));
  cluster.deliver(cluster.take(2, 1));
  cluster.campaign(1);
  cluster.deliver(cluster.take(1, 4));
  cluster.deliver(cluster.take(4, 1));
  cluster.deliver(cluster.take(3, 1));
  cluster.note("node 5 learns the new term from a rejection, then receives node 1's first request");
  cluster.campaign(5);
  cluster.deliver(cluster.take(5, 4));
  cluster.deliver(cluster.take(4, 5));
  cluster.deliver(old_request);
}

void minority_leader(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.replicate(1, {2, 3, 4, 5});
  cluster.note("a partition separates nodes 1 and 2 from the rest; a client writes to node 1");
  cluster.write(1);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(3, {4, 5});
  cluster.write(3);
  cluster.replicate(3, {4, 5});
  cluster.note("a client reads from node 1");
  cluster.read(1);
  cluster.replicate(1, {2});
  cluster.note("the partition heals");
  cluster.replicate(1, {4, 5});
  cluster.replicate(3, {1, 2, 4, 5});
  cluster.restart(2);
  cluster.elect(2, {4, 5});
  cluster.read(2);
  cluster.replicate(2, {1, 3, 4, 5});
}

void outdated_candidate(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.note("node 1 takes three writes, but reaches only node 2");
  cluster.write(1);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(3, {4, 5});
  cluster.replicate(3, {4, 5});
  cluster.write(3);
  cluster.replicate(3, {4});
  cluster.note("node 2 times out; its log is longer than node 4's, but older");
  cluster.elect(2, {4});
  cluster.note("node 5 times out; its log is shorter than node 4's");
  cluster.elect(5, {4});
}

void figure_8(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.note("node 1 takes a write, but reaches only node 2");
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(5, {3, 4});
  cluster.note("node 5 takes a write, but reaches nobody");
  cluster.write(5);
  cluster.replicate(5, {});
  cluster.elect(1, {2, 3});
  cluster.replicate(1, {2});
  cluster.note("node 1 copies its old entries to node 3; node 5 could still win and replace them");
  cluster.replicate(1, {3});
  cluster.elect(5, {2, 3, 4});
  cluster.replicate(5, {1, 2, 3, 4});
}

void late_acks(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.write(1);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(3, {4, 5});
  cluster.write(3);
  cluster.replicate(3, {1, 4, 5});
  cluster.elect(1, {4, 5});
  cluster.note("node 1 has replaced the entries that node 2 has, and now reaches only node 4");
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {4});
  cluster.note("duplicates of node 2's old replies arrive");
  cluster.deliver(cluster.history(2, 1));
  cluster.replicate(1, {4});
  cluster.note("node 1 reaches node 2, whose log is long enough but has other entries");
  cluster.replicate(1, {2, 4});
}

void late_appends(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.write(1);
  cluster.replicate(1, {2, 3});
  const auto early = cluster.history(1, 2);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2, 3});
  cluster.note("duplicates of node 1's first messages reach node 2");
  cluster.deliver(early);
  cluster.replicate(1, {2, 3});
  cluster.elect(2, {4, 5});
  cluster.read(2);
  cluster.replicate(2, {4, 5});
}

void vote_crash_vote(ScriptedCluster& cluster) {
  cluster.campaign(1);
  cluster.campaign(2);
  cluster.deliver(cluster.take(1, 3));
  cluster.restart(3);
  cluster.deliver(cluster.take(2, 3));
  cluster.elect(1, {2, 3});
  cluster.write(1);
  cluster.replicate(1, {2, 3});
  for (const ScriptedCluster::Id node : {1U, 2U, 3U}) cluster.restart(node);
  cluster.elect(3, {4, 5});
  cluster.read(3);
  cluster.replicate(3, {4, 5});
}

struct Script {
  std::string_view name;
  void (*play)(ScriptedCluster&);

  /// In a plan, this takes the place of the options.
  std::string title() const { return "scripted scenario " + std::string(name); }
};

constexpr auto all_scripts = std::to_array<Script>({
    {"two-candidates", two_candidates},
    {"late-votes", late_votes},
    {"minority-leader", minority_leader},
    {"outdated-candidate", outdated_candidate},
    {"figure-8", figure_8},
    {"late-acks", late_acks},
    {"late-appends", late_appends},
    {"vote-crash-vote", vote_crash_vote},
});

const Script* script_of(const sim::Plan& plan) {
  const auto script = std::ranges::find(all_scripts, plan.options, &Script::title);
  return script == all_scripts.end() ? nullptr : &*script;
}

std::expected<sim::RunResult, std::string> run_script(const sim::Plan& plan,
                                                      sim::Transcript* transcript) {
  if (plan.lines.size() > 1) return std::unexpected("a scripted scenario takes no other lines");
  ScriptedCluster cluster(transcript);
  script_of(plan)->play(cluster);
  sim::RunResult result = cluster.result();
  result.seed = plan.seed;
  return result;
}

}  // namespace

sim::Program with_scripts(const sim::Program& random) {
  sim::Program program = random;
  program.draw_plan = [draw = random.draw_plan](std::uint64_t seed, const sim::Settings& settings) {
    auto plan = draw(seed, settings);
    if (plan && seed < all_scripts.size() && settings.empty()) {
      plan->options = all_scripts.at(seed).title();
      plan->lines = {plan->lines.back()};  // every plan ends with a heal
    }
    return plan;
  };
  program.run = [run = random.run](const sim::Plan& plan, sim::Transcript* transcript,
                                   sim::Hashing hashing) {
    return script_of(plan) ? run_script(plan, transcript) : run(plan, transcript, hashing);
  };
  program.run_until = [run = random.run_until](const sim::Plan& plan, core::Instant until) {
    return script_of(plan) ? run_script(plan, nullptr) : run(plan, until);
  };
  program.narrate = [narrate = random.narrate](const sim::Plan& plan, const sim::Finding& finding) {
    const Script* script = script_of(plan);
    if (script == nullptr) return narrate(plan, finding);
    ScriptedCluster cluster(nullptr);
    script->play(cluster);
    sim::Account account = cluster.narrator().account(finding);
    account.title = script->title();
    return account;
  };
  return program;
}

}  // namespace raft
