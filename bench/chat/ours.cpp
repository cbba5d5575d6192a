// The course's chat: a broker that has each message on its disk before anybody gets it, and one
// server.
#include "rival.hpp"

namespace bench {

namespace {

class OurMember : public Member {
 public:
  OurMember(std::uint16_t port, std::uint32_t number)
      : socket_(port, "/chat"), name_("member-" + std::to_string(number)) {
    socket_.send(R"({"type":"join","room":"bench","name":")" + name_ + R"(","after":0})");
    while (!socket_.next().starts_with(R"({"type":"joined")")) {
    }
  }

  void say(const std::string& text) override {
    socket_.send(R"({"type":"say","room":"bench","id":")" + name_ + "-" + std::to_string(++said_) +
                 R"(","seen":)" + std::to_string(heard_) + R"(,"text":")" + text + R"("})");
  }

  void hear(std::uint32_t count) override {
    while (count > 0) {
      if (!socket_.next().starts_with(R"({"type":"message")")) continue;
      ++heard_;
      --count;
    }
  }

 private:
  WebSocket socket_;
  std::string name_;
  std::uint32_t said_ = 0;
  std::uint32_t heard_ = 0;
};

class Ours : public Rival {
 public:
  Ours(const std::string& program, const std::string& folder) {
    const std::vector<std::uint16_t> ports = free_ports(4);
    const std::string peers =
        "1=127.0.0.1:" + std::to_string(ports[2]) + ",2=127.0.0.1:" + std::to_string(ports[3]);
    port_ = ports[1];
    for (const int node : {0, 1}) {
      const std::vector<std::string> command = {
          program,
          "--id",
          std::to_string(node + 1),
          "--port",
          std::to_string(ports[static_cast<std::size_t>(node)]),
          "--peers",
          peers,
          "--data-dir",
          folder + "/" + std::to_string(node),
          "--max-says-a-second",
          "1000000"};
      const std::string name = node == 0 ? "broker" : "server";
      servers_.push_back(std::make_unique<Server>(name, folder, command));
      servers_.back()->wait_for(ports[static_cast<std::size_t>(node)]);
    }
  }

  std::unique_ptr<Member> member() override {
    return std::make_unique<OurMember>(port_, ++members_);
  }

 private:
  std::uint16_t port_ = 0;
  std::uint32_t members_ = 0;
};

}  // namespace

std::unique_ptr<Rival> start_ours(const std::string& program, const std::string& folder) {
  return std::make_unique<Ours>(program, folder);
}

}  // namespace bench
