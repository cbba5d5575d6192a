// One Raft node as a server. Asio and Beast compile slowly, so no other .cpp file includes them.
#include "host.hpp"

int main(int argc, char** argv) {
  using namespace small_host;
  const Options options = parse_options({argv + 1, argv + argc});
  figure2::AnyNode::use(figure2::node_maker());
  asio::io_context loop;
  try {
    Log log;
    const Log::Start start = log.open(options);
    Host host(loop, options, log);
    print_line("Listening on http://" + options.for_clients.text() + ", with data in " +
               options.data_dir + " (incarnation " + std::to_string(start.incarnation) + ")");
    const std::string last_write = std::to_string(start.recovered.last_control.value);
    const bool is_empty = start.recovered.log.empty() && start.recovered.snapshot.empty();
    print_line(is_empty ? "Started empty: the log has no writes"
                        : "Recovered the log up to write " + last_write);
    print_line(limitations);
    if (const std::string notice = log.waiting_notice(); !notice.empty()) print_line(notice);
    host.step(start);
    loop.run();
  } catch (const std::exception& error) {
    stop(std::string("The node has stopped: ") + error.what());
  }
}
