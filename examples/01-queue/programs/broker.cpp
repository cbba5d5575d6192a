// The broker: the queue's core on real sockets and a real disk.
#include "any_broker.hpp"
#include "child_queue.hpp"
#include "http.hpp"
#include "messages_wire.hpp"
#include "net/program.hpp"
#include "story.hpp"
#include "watch.hpp"

int main(int argc, char** argv) {
  flags::Flags flags("The queue's broker: keeps tasks until a worker has done them");
  net::NodeOptions options;
  queue::Config config;
  queue::add_broker_flags(flags, options, config);
  std::string core;
  flags.add("--core", core, "Run this command as the core, over JSON lines");
  if (const auto ended = flags.parse(argc, argv)) return *ended;

  net::start_log();
  if (!core.empty()) {
    net::log_info("the core is another process: " + core);
    queue::AnyQueue::use(queue::child_maker({{.command = core}, true}));
    return queue::run_any_broker(config, options);
  }
  queue::ToldQueue::tell([](const std::string& line) { net::log_info(line); });
  return net::run_node<queue::Watched<queue::ToldQueue>>(config, options, queue::Api());
}
