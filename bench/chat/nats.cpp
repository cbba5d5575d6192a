// NATS, whose text protocol goes over a WebSocket in binary frames, cut anywhere. It keeps nothing.
#include <fstream>

#include "rig/wrong.hpp"
#include "rival.hpp"

namespace bench {

namespace {

class NatsMember : public Member {
 public:
  explicit NatsMember(std::uint16_t port) : socket_(port, "/") {
    socket_.send("CONNECT {\"verbose\":false,\"pedantic\":false}\r\nSUB bench 1\r\nPING\r\n", true);
    while (!line().starts_with("PONG")) {
    }
  }

  void say(const std::string& text) override {
    socket_.send("PUB bench " + std::to_string(text.size()) + "\r\n" + text + "\r\n", true);
  }

  void hear(std::uint32_t count) override {
    while (count > 0) {
      const std::string head = line();
      if (head.starts_with("-ERR")) throw Wrong("NATS says " + head);
      if (head.starts_with("PING")) socket_.send("PONG\r\n", true);
      if (!head.starts_with("MSG ")) continue;
      const std::size_t size = std::stoul(head.substr(head.rfind(' ')));
      while (waiting_.size() - begin_ < size + 2) receive();
      begin_ += size + 2;
      --count;
    }
  }

 private:
  std::string line() {
    std::size_t end = waiting_.find("\r\n", begin_);
    while (end == std::string::npos) {
      receive();
      end = waiting_.find("\r\n", begin_);
    }
    const std::string text = waiting_.substr(begin_, end - begin_);
    begin_ = end + 2;
    return text;
  }

  void receive() {
    waiting_.erase(0, begin_);
    begin_ = 0;
    waiting_ += socket_.next();
  }

  WebSocket socket_;
  std::string waiting_;
  std::size_t begin_ = 0;  // of what has not been read
};

class Nats : public Rival {
 public:
  Nats(const std::string& program, const std::string& folder) {
    const std::vector<std::uint16_t> ports = free_ports(2);
    port_ = ports[1];
    const std::string settings = folder + "/nats.conf";
    std::ofstream(settings) << "listen: 127.0.0.1:" << ports[0]
                            << "\nwebsocket { listen: \"127.0.0.1:" << port_
                            << "\", no_tls: true }\n";
    const std::vector<std::string> command = {program, "--config", settings};
    servers_.push_back(std::make_unique<Server>("nats", folder, command));
    servers_.back()->wait_for(port_);
  }
  std::unique_ptr<Member> member() override { return std::make_unique<NatsMember>(port_); }

 private:
  std::uint16_t port_ = 0;
};

}  // namespace

std::unique_ptr<Rival> start_nats(const std::string& program, const std::string& folder) {
  return std::make_unique<Nats>(program, folder);
}

}  // namespace bench
