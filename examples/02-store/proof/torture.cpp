// The store under ./lab torture, checked against the promises that clients can observe.
#include <string>
#include <variant>
#include <vector>

#include "answers.hpp"
#include "client_wire.hpp"
#include "http_client.hpp"
#include "torture/declare.hpp"
#include "torture/history.hpp"
#include "work.hpp"

namespace store {

namespace {

class ClientChecker final : public torture::Checker<ClientProtocol> {
 public:
  explicit ClientChecker(const Options&) {}

  void on_submit(sim::ClientId client, const Asked& asked) override {
    fresh_.submitted(client, asked.number);
  }

  void on_call(const core::Now& now, sim::ClientId client,
               const core::Call<ClientProtocol>& call) override {
    answers_.call(now.mono, client, call);
  }

  void on_answer(const core::Now& now, sim::ClientId client,
                 const core::Answer<ClientProtocol>& answer) override {
    note("values-as-written", answers_.answer(now.mono, client, answer));
  }

  void on_outcome(const core::Now&, sim::ClientId client, const Learned& learned) override {
    const bool was_dropped = learned.result == Result(Refused{Refusal::too_busy});
    if (was_dropped) return;
    note("never-older", answers_.outcome(client, learned));
    if (is_served(learned.result)) {
      fresh_.succeeded(client, learned.number);
      ++tally.ok;
    } else if (std::holds_alternative<Unknown>(learned.result)) {
      ++tally.info;
    } else {
      ++tally.fail;
    }
  }

  void on_client_crash(const core::Now&, sim::ClientId client) override { answers_.crash(client); }

  std::optional<sim::Finding> violation() const override { return violation_; }
  std::optional<std::string> pending() const override { return fresh_.pending(); }

  /// A write with an unknown outcome stays open, because it may still take effect.
  std::optional<sim::Finding> judge(core::Instant begin,
                                    const std::filesystem::path& folder) const override {
    using torture::Deed;
    std::vector<Deed> deeds;
    for (const auto& one : answers_.history()) {
      const auto action = [](const auto& same) { return check::KeyValue::Action(same); };
      deeds.push_back({one.process.value, one.key, std::visit(action, one.action), one.called,
                       one.returned.value_or(core::Instant()),
                       one.returned ? Deed::Outcome::ok : Deed::Outcome::open});
    }
    return torture::judge_history(std::move(deeds), begin, folder);
  }

 private:
  void note(const char* promise, const Wrong& problem) {
    if (problem && !violation_) violation_ = {promise, problem->what};
  }

  Answers answers_;
  torture::FreshWork fresh_{first_fresh_number};
  std::optional<sim::Finding> violation_;
};

struct RealNodes : torture::Defaults<Workload> {
  using Checker = ClientChecker;
  using Api = ClientApi;

  static Api api(const torture::Surroundings&) { return {}; }
  static std::uint32_t timeout_ms(const Options& options) { return options.request_timeout_ms; }

  static Options draw_options(core::Prng& prng) {
    Options options;
    options.nodes = 5;
    options.clients = draw(prng, 4, 6);
    options.keys = draw(prng, 6, 12);
    options.read_percent = draw(prng, 20, 60);
    options.delete_percent = draw(prng, 0, 20);
    options.one_percent = draw(prng, 0, 40);
    options.all_percent = draw(prng, 0, 10);
    options.heartbeat_ms = draw(prng, 30, 80);
    options.silence_ms = options.heartbeat_ms * draw(prng, 4, 6);
    options.steady_ms = draw(prng, 100, 1'000);
    options.request_timeout_ms = 1'000;
    options.max_waiting = draw(prng, 50, 500);
    options.snapshot_bytes = draw(prng, 20'000, 200'000);
    options.heal_all = 1;
    return options;
  }

  static torture::Flags flags(const Options& options, const torture::Launch& launch) {
    const Config node = config(options, launch.node);
    return cluster_flags(launch, node.members,
                         {{"--heartbeat-ms", node.heartbeat_ms},
                          {"--silence-ms", node.silence_ms},
                          {"--steady-ms", node.steady_ms},
                          {"--request-timeout-ms", node.request_timeout_ms},
                          {"--max-waiting", node.max_waiting},
                          {"--snapshot-bytes", node.snapshot_bytes}});
  }

  static std::optional<torture::Replicas> replicas(const Options& options) {
    torture::Replicas replicas{"/state", {"fingerprint"}, {}, "copies-agree"};
    for (std::uint32_t key = 0; key < options.keys; ++key) {
      replicas.reads.push_back("/kv/" + key_name(key) + "?level=one");
    }
    return replicas;
  }
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): lab_torture() generates its caller
torture::System torture_system(const torture::Variant&) {
  return declare(RealNodes(), {.name = std::string(Workload::name),
                               .node = torture::find_program(TORTURE_NODE)});
}

}  // namespace store
