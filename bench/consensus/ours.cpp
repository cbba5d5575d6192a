#include "ours.hpp"

namespace bench {

namespace {

class OurClient : public Client {
 public:
  OurClient(std::uint16_t port, std::string query) : connection_(port), query_(std::move(query)) {}

  void send_put(const std::string& key, std::string_view value) override {
    connection_.send("PUT", "/kv/" + key + query_, value);
  }

  Outcome receive_put() override { return outcome_of(connection_.receive(), 204); }

  void send_get(const std::string& key) override { connection_.send("GET", "/kv/" + key + query_); }

  Outcome receive_get(std::string& value) override {
    const HttpConnection::Answer answer = connection_.receive();
    if (answer.status == 404) return Outcome::no_such_key;
    const Outcome outcome = outcome_of(answer, 200);
    if (outcome == Outcome::done) value = answer.body;
    return outcome;
  }

  int descriptor() const override { return connection_.descriptor(); }

 private:
  HttpConnection connection_;
  std::string query_;
};

}  // namespace

Ours::Ours(const std::vector<std::string>& program, const Setting& setting) : Nodes(setting) {
  std::string peers;
  for (std::size_t node = 1; node <= ports().size(); ++node) {
    peers += (node == 1 ? "" : ",") + std::to_string(node) +
             "=127.0.0.1:" + std::to_string(ports()[node - 1].peers);
  }
  for (std::size_t node = 1; node <= ports().size(); ++node) {
    std::vector<std::string> command = program;
    command.insert(command.end(), {"--id", std::to_string(node), "--port",
                                   std::to_string(ports()[node - 1].clients), "--peers", peers,
                                   "--data-dir", setting.folder + "/" + name_of(node)});
    start(name_of(node), command);
  }
  wait_for_all();
}

bool Ours::leads(HttpConnection& node) const {
  return node.ask("GET", "/cluster").body.contains(R"("role":"leader")");
}

std::unique_ptr<Client> Ours::client_of(std::uint16_t port) const {
  return std::make_unique<OurClient>(port, query_);
}

std::unique_ptr<Cluster> start_ours(const std::string& program, const Setting& setting) {
  return std::make_unique<Ours>(std::vector{program}, setting);
}

}  // namespace bench
