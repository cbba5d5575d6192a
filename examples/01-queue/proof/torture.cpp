// The queue under ./lab torture, checked by the simulator's checker for any core (promises.hpp).
#include <map>
#include <string>
#include <utility>
#include <variant>

#include "any_system.hpp"
#include "client_wire.hpp"
#include "http.hpp"
#include "torture/declare.hpp"

namespace queue {

namespace {

/// The broker has no flags for these, so a plan cannot change them.
AnyOptions with_broker_defaults(AnyOptions options) {
  options.queue.attempts = Config().default_attempts;
  options.queue.backoff_ms = Config().backoff_ms;
  return options;
}

/// Promises expects the broker's view. It gets each request when a client sends it, and each reply
/// when a client receives it. That only widens the interval in which the broker may have acted.
class ClientChecker final : public torture::Checker<ClientProtocol> {
 public:
  explicit ClientChecker(const AnyOptions& options)
      : promises_(with_broker_defaults(options), Vantage::clients) {
    step({}, core::Start<Protocol>{{}, 1});
  }

  void on_submit(sim::ClientId client, const Work& work) override {
    promises_.on_submit({}, client, work);
  }

  /// Each call has its own session, so that closing it gives up on that call alone.
  void on_call(const core::Now& now, sim::ClientId client,
               const core::Call<ClientProtocol>& call) override {
    const core::SessionId session{++calls_};
    sessions_[client][call.request] = session;
    step(now, core::Request<Protocol>{session, {}, call.command});
  }

  void on_answer(const core::Now& now, sim::ClientId client,
                 const core::Answer<ClientProtocol>& answer) override {
    const core::SessionId session = sessions_[client].extract(answer.request).mapped();
    if (!answer.result) {
      ++(answer.result.error() == core::CallError::unknown ? tally.info : tally.fail);
      return step(now, core::Closed{session});
    }
    Result result = *answer.result;
    ++(std::holds_alternative<Refused>(result) ? tally.fail : tally.ok);
    // A lease that expired in transit may have been overtaken by the task's next lease.
    if (Leased* leased = std::get_if<Leased>(&result)) {
      std::erase_if(leased->tasks,
                    [&](const LeasedTask& one) { return one.expires_at <= now.wall; });
    }
    core::Ready<Protocol> ready;
    ready.replies.push_back({session, {}, std::move(result)});
    step(now, core::Timeout{}, ready);
  }

  void on_outcome(const core::Now& now, sim::ClientId client, const Outcome& outcome) override {
    promises_.on_outcome(now.mono, client, outcome);
  }

  void on_client_crash(const core::Now& now, sim::ClientId client) override {
    for (const auto& [request, session] : std::exchange(sessions_[client], {})) {
      step(now, core::Closed{session});
    }
  }

  std::optional<sim::Finding> violation() const override {
    if (promises_.noted().empty()) return {};
    return promises_.noted().front();
  }
  std::optional<std::string> pending() const override { return promises_.unserved(); }
  void give_up() override { promises_.on_overdue({}); }

 private:
  void step(const core::Now& now, const core::Input<Protocol>& input,
            const core::Ready<Protocol>& ready = {}) {
    promises_.on_step(now.mono, {}, now, input, ready, {});
    promises_.on_ready(now.mono, {}, ready, {});
  }

  Promises promises_;
  std::uint64_t calls_ = 0;
  std::map<sim::ClientId, std::map<core::RequestId, core::SessionId>> sessions_;
};

struct RealBroker : torture::Defaults<AnySystem> {
  using Checker = ClientChecker;
  using Api = ClientApi;

  static Api api(const torture::Surroundings&) { return {}; }

  /// Few tasks fail, because the broker's backoff starts at a second and doubles.
  static AnyOptions draw_options(core::Prng& prng) {
    AnyOptions any = with_broker_defaults({});
    any.queue.clients = draw(prng, 4, 6);
    any.queue.workers = draw(prng, 3, any.queue.clients);
    any.queue.queues = draw(prng, 1, 2);
    any.queue.concurrency = draw(prng, 3, 6);
    any.queue.batch = draw(prng, 1, 2);
    any.queue.visibility_ms = draw(prng, 500, 1'000);
    any.queue.extend = draw(prng, 0, 1);
    any.queue.work_ms = draw(prng, 5, 20);
    any.queue.slow_percent = draw(prng, 0, 1);
    any.queue.fail_percent = draw(prng, 1, 3);
    any.queue.poison_percent = 0;
    any.queue.delay_percent = 0;
    any.queue.ask_percent = 0;
    any.queue.max_queue_length = Config().max_queue_length;
    return any;
  }

  /// These plans have so many requests that nearly every worker would soon be told to rest.
  static Work draw_work(const AnyOptions& options, sim::ClientId client, core::Prng& prng) {
    while (true) {
      Work work = AnySystem::draw_work(options, client, prng);
      if (!std::holds_alternative<Rest>(work)) return work;
    }
  }

  static torture::Flags flags(const AnyOptions& options, const torture::Launch& launch) {
    return server_flags(launch, {{"--max-queue-length", options.queue.max_queue_length}});
  }
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): lab_torture() generates its caller
torture::System torture_system(const torture::Variant&) {
  return declare(RealBroker(),
                 {.name = std::string(AnySystem::name),
                  .node = torture::find_program(TORTURE_NODE),
                  .slowdown = 4,
                  .simulator_flags = " --promises " + std::to_string(all_promises.size())});
}

}  // namespace queue
