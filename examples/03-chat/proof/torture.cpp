// The chat under ./lab torture, checked against the promises that clients can observe.
#include <string>
#include <string_view>
#include <variant>

#include "client_wire.hpp"
#include "messages_wire.hpp"
#include "promises.hpp"
#include "torture/declare.hpp"
#include "wire/json.hpp"
#include "work.hpp"

namespace chat {

namespace {

struct WebSocketApi {
  net::HttpRequest request(const Command& command) const {
    net::HttpRequest request;
    request.body = core::Bytes(wire::to_json(command));
    return request;
  }

  std::expected<Result, core::CallError> result(const Command&,
                                                const net::HttpResponse& response) const {
    const auto result = wire::from_json<Result>(response.body.view());
    if (!result) return std::unexpected(core::CallError::unknown);
    return *result;
  }

  std::expected<Event, wire::Error> event(std::string_view text) const {
    return wire::from_json<Event>(text);
  }
};

/// Shows the simulator's checker what the clients see. It learns nothing about the nodes.
class ClientChecker final : public torture::Checker<ClientProtocol> {
 public:
  explicit ClientChecker(const Options& options) : promises_(options) {}

  void on_submit(sim::ClientId client, const ClientProtocol::Work& work) override {
    promises_.on_submit(client, work);
  }

  void on_outcome(const core::Now&, sim::ClientId client, const Heard& heard) override {
    promises_.on_outcome(client, heard);
    if (std::holds_alternative<Said>(heard.told)) ++tally.ok;
    if (std::holds_alternative<Refused>(heard.told)) ++tally.fail;
    if (std::holds_alternative<Unknown>(heard.told)) ++tally.info;
  }

  void on_client_crash(const core::Now&, sim::ClientId client) override {
    promises_.on_client_crash(client);
  }

  std::optional<sim::Finding> violation() const override {
    if (promises_.noted().empty()) return {};
    return promises_.noted().front();
  }
  std::optional<std::string> pending() const override { return promises_.unserved(); }
  void give_up() override { promises_.on_overdue(); }

 private:
  Promises promises_;
};

struct RealNodes : torture::Defaults<Workload> {
  using Checker = ClientChecker;
  using Api = WebSocketApi;
  using Loop = torture::WebSocketLoop;

  bool any_core = false;  // then there is one server, because the core may not use the broker

  static Api api(const torture::Surroundings&) { return {}; }
  static Loop loop(const net::ClientOptions& options, torture::PushDriver& driver) {
    return {options, "/chat", driver};
  }

  Options draw_options(core::Prng& prng) const {
    const Config defaults;
    Options options;
    options.servers = any_core ? 1 : 3;
    options.clients = draw(prng, 4, 6);
    options.rooms = draw(prng, 1, 3);
    options.speak_percent = draw(prng, 80, 95);
    options.long_percent = draw(prng, 0, 10);
    options.silence_ms = draw(prng, 1'000, 2'000);
    options.report_ms = defaults.report_ms;
    options.ask_again_ms = defaults.ask_again_ms;
    options.kept_messages = defaults.kept_messages;
    options.shown_messages = defaults.shown_messages;
    return options;
  }

  /// Clients cannot tell an expired message from a lost one.
  static std::string unsupported_options(const Options& options) {
    const std::uint32_t kept = Config().kept_messages;
    if (options.kept_messages == kept) return {};
    return "real nodes keep every message of a round; use kept_messages=" + std::to_string(kept);
  }

  static torture::Flags flags(const Options& options, const torture::Launch& launch) {
    return cluster_flags(launch, config(options, launch.node).members,
                         {{"--silence-ms", options.silence_ms}, {"--max-says-a-second", 1'000}});
  }
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): lab_torture() generates its caller
torture::System torture_system(const torture::Variant& variant) {
  return declare(RealNodes{{}, variant.any_core}, {.name = std::string(Workload::name),
                                                   .node = torture::find_program(TORTURE_NODE),
                                                   .slowdown = 3});
}

}  // namespace chat
