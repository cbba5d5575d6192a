#include "any_node.hpp"

#include <string>

#include "http.hpp"
#include "inspect.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"
#include "net/program.hpp"
#include "observed_store.hpp"

namespace store {

namespace {

/// Only three routes depend on the core's state. The shipped Api handles the rest.
class AnyApi {
 public:
  Asking command(const ObservedStore& core, const net::HttpRequest& request) const {
    if (request.method == "GET") {
      if (request.path == "/cluster") return look_at_cluster(core, {}, request);
      if (request.path == "/copies") return look_at_copies(core, {}, request);
      if (request.path == "/events") return look_at_events(core, {}, request);
    }
    return api_.command(unused_, request);
  }
  Version asked(const Command& command) const { return api_.asked(command); }
  net::HttpResponse response(const ObservedStore& core, const Version& at_least,
                             const Result& result) const {
    return response_to(result, at_least, core.epoch(), core.leader());
  }
  std::vector<std::string> routes() const { return api_.routes(); }
  NotReady not_ready(const ObservedStore& core) const { return core.not_ready(); }
  std::string state(const ObservedStore& core) const {
    return net::ObjectText()
        .json("cluster", cluster_json(core))
        .number("fingerprint", core.fingerprint())
        .take();
  }

 private:
  Api api_;
  ToldStore unused_{Config{}, 0};
};

}  // namespace

int run_any_node(const Config& config, const net::NodeOptions& options) {
  return net::run_node<ObservedStore>(config, options, AnyApi());
}

}  // namespace store
