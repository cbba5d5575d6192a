#include "subject.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <thread>

#include "rig/http.hpp"
#include "rig/times.hpp"
#include "rig/wrong.hpp"

namespace bench {

Subject::Subject(const Setup& setup, const std::string& program, std::uint32_t capacity)
    : program_(std::filesystem::absolute(setup.build) / "examples" / program),
      folder_(setup.folder),
      items_(static_cast<std::uint32_t>(capacity * setup.percent / 100)) {}

void Subject::start(std::uint32_t node) {
  const std::string name = fmt::format("node-{}", node);
  std::vector<std::string> command = flags(node);
  command.insert(command.begin(),
                 {program_, fmt::format("--port={}", port(node)), "--data-dir=" + name});
  servers_.try_emplace(node, name, folder_, command).first->second.wait_for(port(node));
}

void Subject::start_cluster(std::uint32_t nodes) {
  // The store elects its highest node, so that node starts first.
  for (std::uint32_t node = nodes; node > 0; --node) start(node);
  for (std::uint32_t node = 1; node <= nodes; ++node) {
    wait_until("the nodes to start", [&] { return is_ready(node); });
    if (metric(node, "lab_is_leader") > 0) primary_ = node;
  }
}

void Subject::restart() {
  kill(primary_);
  start(primary_);
  wait_until("the restart", [&] { return is_ready(primary_) && has_all_items(primary_); });
}

void Subject::wait_until(const std::string& what, const std::function<bool()>& is_true) const {
  const Clock::time_point deadline = Clock::now() + std::chrono::minutes(10);
  while (!is_true()) {
    for (const auto& [node, server] : servers_) server.require_running();
    if (Clock::now() > deadline) throw Wrong("timed out waiting for " + what);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

bool Subject::is_ready(std::uint32_t node) const { return metric(node, "lab_ready") > 0; }

double Subject::metric(std::uint32_t node, const std::string& name) const {
  const std::string text(HttpConnection(port(node)).ask("GET", "/metrics").body);
  const std::size_t at = text.find("\n" + name + " ");
  return at == std::string::npos ? 0 : std::stod(text.substr(at + name.size() + 2));
}

std::vector<std::string> Subject::cluster_flags(std::uint32_t node, std::uint32_t nodes) const {
  std::string peers = "--peers";
  for (std::uint32_t peer = 1; peer <= nodes; ++peer) {
    peers += fmt::format("{}{}=127.0.0.1:{}", peer == 1 ? '=' : ',', peer, peer_port(peer));
  }
  return {fmt::format("--id={}", node), peers};
}

}  // namespace bench
