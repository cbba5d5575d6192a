#include "any_broker.hpp"

#include "any_api.hpp"
#include "messages_wire.hpp"
#include "net/program.hpp"
#include "system/start_limit.hpp"

namespace queue {

namespace {

bool reject_enqueue(const core::Input<Protocol>& input, core::Ready<Protocol>& ready) {
  const auto* request = std::get_if<core::Request<Protocol>>(&input);
  if (request == nullptr || !std::holds_alternative<Enqueue>(request->command)) return false;
  ready.replies.push_back({request->session, request->request, Refused{Refusal::no_room}});
  return true;
}

}  // namespace

void add_broker_flags(flags::Flags& flags, net::NodeOptions& options, Config& config) {
  options.system = "queue";
  options.incarnation_follows_clock = true;  // lease tokens contain it
  options.http = {"127.0.0.1", 4100};
  options.http_limits.max_connections = connections_per_long_poll * config.max_waiting;
  net::add_node_flags(flags, options);
  flags.add("--max-queue-length", config.max_queue_length, {1, 10'000'000},
            "Maximum unfinished tasks per queue; further enqueues get 429");
  flags.add("--max-keys", config.max_keys, {config.max_batch, 100'000'000},
            "Maximum idempotency keys remembered, about 110 bytes each; new keys then get 429");
  flags.add("--key-window-ms", config.key_window_ms, {1'000, 604'800'000},
            "How long an idempotency key is remembered");
}

int run_any_broker(const Config& config, const net::NodeOptions& options) {
  return sys::run_with_start_limit<PartialQueue, reject_enqueue>(config, options, AnyApi(config));
}

}  // namespace queue
