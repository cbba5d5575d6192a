// One connection to a real node, through to the WebSocket upgrade: the node survives, its Api gets
// nothing beyond the limits, and the connection holds a bounded amount of memory.
//
// An input is the bytes to send, and the node reads everything before a '|' first. In one input of
// 16, a fragment is repeated until it is larger than the memory that a connection may hold.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <csignal>
#include <functional>
#include <string>
#include <vector>

#include "core/require.hpp"
#include "entry.hpp"
#include "net/test_node.hpp"

/// Of the whole process, as AddressSanitizer counts them.
extern "C" std::size_t allocated_bytes() asm("__sanitizer_get_current_allocated_bytes");

namespace {

constexpr std::uint32_t max_header_bytes = 200;
constexpr std::uint32_t max_body_bytes = 32;  // also of a WebSocket message
/// Read buffers of 16 KiB, and the inputs and responses of one turn's 1,024 events.
constexpr std::size_t max_held_bytes = 512 << 10;
constexpr std::size_t repeated_bytes = 1 << 20;
constexpr std::size_t max_fragments = 12;

/// Turns every command into an echo, so that the core keeps no state.
class CheckingApi : public net::toy::Api {
 public:
  std::expected<net::toy::Ask, net::HttpResponse> command(const net::HttpRequest& request) const {
    std::size_t bytes = request.method.size() + request.path.size() + request.query.size();
    for (const auto& [name, value] : request.headers) bytes += name.size() + value.size() + 3;
    core::require(bytes <= max_header_bytes, "headers beyond the limit were accepted");
    core::require(request.body.size() <= max_body_bytes, "a body beyond the limit was accepted");
    auto ask = Api::command(request);
    if (ask) ask->verb = net::toy::Verb::echo;
    return ask;
  }

  std::expected<net::toy::Ask, std::string> command(std::string_view text) const {
    core::require(text.size() <= max_body_bytes, "a message beyond the limit was accepted");
    return net::toy::Ask{net::toy::Verb::echo, std::string(text)};
  }
};

net::NodeOptions small_limits() {
  spdlog::set_level(spdlog::level::off);
  net::NodeOptions options;
  options.http_limits = {.max_header_bytes = max_header_bytes,
                         .max_body_bytes = max_body_bytes,
                         .max_outstanding = 2,
                         .send_high_bytes = 1'024,
                         .send_low_bytes = 256,
                         .idle_timeout_ms = UINT32_MAX,  // for the probe
                         .write_timeout_ms = 100};
  options.socket_limits = {.max_text_bytes = max_body_bytes,
                           .send_high_bytes = 1'024,
                           .send_low_bytes = 256,
                           .send_cap_bytes = 4'096,
                           .write_timeout_ms = 100};
  return options;
}

std::vector<std::string> fragments_of(std::string_view input) {
  const std::size_t hash = std::hash<std::string_view>()(input);
  std::vector<std::string> fragments;
  while (!input.empty() && fragments.size() < max_fragments) {
    const std::string& fragment = fragments.emplace_back(input.substr(0, input.find('|')));
    input.remove_prefix(std::min(fragment.size() + 1, input.size()));
  }
  if (hash % 16 != 0 || fragments.empty()) return fragments;
  std::string& repeated = fragments[hash / 16 % fragments.size()];
  while (!repeated.empty() && repeated.size() < repeated_bytes) repeated += repeated;
  return fragments;
}

/// The node has one thread, so by then it has also read what another connection sent before.
void require_health(net::RawSocket& probe) {
  probe.send(net::get("/health"));
  core::require(probe.read_response().starts_with("HTTP/1.1 200"), "the node stopped responding");
}

net::RawSocket connect_probe(std::uint16_t port) {
  net::RawSocket probe(port);
  require_health(probe);
  // The running node has taken these signals, but they must stop the whole fuzzer.
  for (const int number : {SIGINT, SIGTERM}) std::ignore = std::signal(number, SIG_DFL);
  return probe;
}

}  // namespace

void check_input(std::string_view input) {
  static const net::TestNodeWith<CheckingApi> node(small_limits());
  static net::RawSocket probe = connect_probe(node.port());
  const std::vector<std::string> fragments = fragments_of(input);
  const std::size_t held_before = allocated_bytes();
  {
    net::RawSocket client(node.port());
    client.reset_on_close();
    for (const std::string& fragment : fragments) {
      client.send(fragment);
      require_health(probe);
      core::require(allocated_bytes() <= held_before + max_held_bytes,
                    "one connection holds more memory than the limits allow");
    }
  }
  require_health(probe);
}
