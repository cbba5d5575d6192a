// The broker: the queue's core on real sockets and a real disk.
#include "any_broker.hpp"
#include "http.hpp"
#include "messages_wire.hpp"
#include "net/program.hpp"
#include "story.hpp"
#include "system.hpp"
#include "system/node_main.hpp"
#include "watch.hpp"

int main(int argc, char** argv) {
  flags::Flags flags("The queue's broker: stores tasks until a worker acknowledges them");
  net::NodeOptions options;
  queue::Config config;
  queue::add_broker_flags(flags, options, config);

  const auto run = [&](const auto& serve) {
    if (const auto fits = net::fit_into_open_files(options); !fits) return net::exit_code(fits);
    config.max_waiting = options.http_limits.max_connections / queue::connections_per_long_poll;
    return serve();
  };
  const auto run_shipped = [&] {
    queue::ToldQueue::tell([](const std::string& line) { net::log_info(line); });
    return net::run_node<queue::Watched<queue::ToldQueue>>(config, options, queue::Api());
  };
  const auto run_any = [&] { return queue::run_any_broker(config, options); };
  return sys::node_main<queue::Definition>(
      flags, argc, argv, [&] { return run(run_shipped); }, [&] { return run(run_any); });
}
