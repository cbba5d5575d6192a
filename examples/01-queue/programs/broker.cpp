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

  const auto run_shipped = [&] {
    queue::ToldQueue::tell([](const std::string& line) { net::log_info(line); });
    return net::run_node<queue::Watched<queue::ToldQueue>>(config, options, queue::Api());
  };
  const auto run_any = [&] { return queue::run_any_broker(config, options); };
  return sys::node_main<queue::Definition>(flags, argc, argv, run_shipped, run_any);
}
