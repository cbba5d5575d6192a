#include "page/ports.hpp"

#include <cstdint>
#include <ranges>
#include <utility>

#include "net/json_object.hpp"
#include "net/text.hpp"

namespace page {

namespace {

constexpr std::size_t max_ports = 16;

std::vector<std::string>& shared_ports() {
  static std::vector<std::string> ports;
  return ports;
}

std::vector<std::string> origins() {
  std::vector<std::string> all;
  for (const std::string& port : shared_ports()) {
    all.push_back("http://127.0.0.1:" + port);
    all.push_back("http://localhost:" + port);
  }
  return all;
}

}  // namespace

std::string share_between(std::string_view ports, std::vector<std::string>& allowed_origins) {
  std::vector<std::string> parsed;
  for (const auto word : std::views::split(ports, ',')) {
    const auto port = net::parse_number(std::string_view(word.begin(), word.end()));
    if (!port || *port == 0 || *port > UINT16_MAX || parsed.size() == max_ports) {
      return "--dashboard-ports takes up to 16 ports from 1 to 65535, such as 4401,4402,4403";
    }
    parsed.push_back(std::to_string(*port));
  }
  shared_ports() = std::move(parsed);
  for (std::string& origin : origins()) allowed_origins.push_back(std::move(origin));
  return {};
}

std::string ports_json() {
  return net::array_text(shared_ports(), [](const std::string& port) { return port; });
}

std::string shared_origins() {
  std::string text;
  for (const std::string& origin : origins()) text += " " + origin;
  return text;
}

}  // namespace page
