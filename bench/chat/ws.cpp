// A plain server on Node with the library ws: ws_server.cjs.
#include "rival.hpp"

namespace bench {

namespace {

class WsMember : public Member {
 public:
  explicit WsMember(std::uint16_t port) : socket_(port, "/") {}
  void say(const std::string& text) override { socket_.send(text); }
  void hear(std::uint32_t count) override {
    for (; count > 0; --count) socket_.next();
  }

 private:
  WebSocket socket_;
};

class Ws : public Rival {
 public:
  Ws(const std::string& program, const std::string& folder) : port_(free_port()) {
    const std::vector<std::string> command = {program, WS_SERVER, std::to_string(port_)};
    servers_.push_back(std::make_unique<Server>("ws", folder, command));
    servers_.back()->wait_for(port_);
  }
  std::unique_ptr<Member> member() override { return std::make_unique<WsMember>(port_); }

 private:
  std::uint16_t port_;
};

}  // namespace

std::unique_ptr<Rival> start_ws(const std::string& program, const std::string& folder) {
  return std::make_unique<Ws>(program, folder);
}

}  // namespace bench
