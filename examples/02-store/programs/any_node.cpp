#include "any_node.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "api/answer.hpp"
#include "catch_up.hpp"
#include "http.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"
#include "net/program.hpp"
#include "system.hpp"

namespace store {

namespace {

/// A core as the others hear it: who leads, by its last heartbeat.
class HeardStore : public AnyStore {
 public:
  HeardStore(const Config& config, std::uint64_t seed) : AnyStore(config, seed), id_(config.self) {}

  void step(const core::Now& now, const core::Input<Protocol>& input,
            core::Ready<Protocol>& ready) noexcept {
    if (const auto line = catch_up_.see(now.mono, input)) net::log_info(*line);
    const std::size_t first = ready.messages.size();
    AnyStore::step(now, input, ready);
    for (std::size_t i = first; i < ready.messages.size(); ++i) {
      const auto* heartbeat = std::get_if<Heartbeat>(&ready.messages[i].message);
      if (heartbeat != nullptr) hear(*heartbeat);
    }
  }

  core::NodeId leader() const { return said_.leader; }
  Epoch epoch() const { return said_.epoch; }
  NotReady not_ready() const { return has_spoken_ ? why_not_ready(said_, true) : std::nullopt; }
  std::uint64_t fingerprint() const { return said_.copies; }

  std::string cluster_json() const {
    net::ObjectText out;
    out.number("id", id_.value).text("role", leader() == id_ ? "leader" : "follower");
    out.number("epoch", said_.epoch);
    if (leader() != core::NodeId{}) out.number("leader", leader().value);
    return out.json("hears_majority", said_.hears_majority ? "true" : "false").take();
  }

 private:
  void hear(const Heartbeat& heartbeat) {
    if (heartbeat.leader != leader() && heartbeat.leader != core::NodeId{}) {
      const std::string what = heartbeat.leader == id_ ? "leads" : "follows node ";
      const std::string whom =
          heartbeat.leader == id_ ? "" : std::to_string(heartbeat.leader.value);
      net::log_info("epoch " + std::to_string(heartbeat.epoch) + "  " + what + whom);
    }
    said_ = heartbeat;
    has_spoken_ = true;
  }

  core::NodeId id_;
  Heartbeat said_;
  bool has_spoken_ = false;  // a single node, or an early stage, sends no heartbeats
  CatchUpProgress catch_up_;
};

/// What the shipped Api asks of a core to answer for a key, it asks of one that knows nothing.
class AnyApi {
 public:
  Asking command(const HeardStore& core, const net::HttpRequest& request) const {
    if (request.path.starts_with("/kv/") || request.path == "/openapi.yaml") {
      return api_.command(nobody_, request);
    }
    if (request.path == "/cluster" && request.method == "GET") {
      return std::unexpected(net::json_response(200, core.cluster_json() + "\n"));
    }
    return std::unexpected(api::not_done(404, "not_here",
                                         "With --core, a node serves /kv/{key}, /cluster and "
                                         "/openapi.yaml, but has no dashboard and no /copies."));
  }
  Version asked(const Command& command) const { return api_.asked(command); }
  net::HttpResponse response(const HeardStore& core, const Version& at_least,
                             const Result& result) const {
    return response_to(result, at_least, core.epoch(), core.leader());
  }
  NotReady not_ready(const HeardStore& core) const { return core.not_ready(); }
  std::string state(const HeardStore& core) const {
    return net::ObjectText()
        .json("cluster", core.cluster_json())
        .number("fingerprint", core.fingerprint())
        .take();
  }

 private:
  Api api_;
  ToldStore nobody_{Config{}, 0};
};

}  // namespace

int run_any_node(const Config& config, const net::NodeOptions& options) {
  return net::run_node<HeardStore>(config, options, AnyApi());
}

}  // namespace store
