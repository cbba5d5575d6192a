// What the exercise asks for, tried by hand on one server. What is written is on the disk at once.
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "system.hpp"

namespace chat {

namespace {

constexpr core::SessionId ann{1};
constexpr core::SessionId bob{2};

using Request = core::Request<Protocol>;
using Numbers = std::vector<Number>;

class Server {
 public:
  Server() { step(core::Start<Protocol>{{}, 1}); }

  void step(const Input& input) {
    Ready ready;
    chat_.step({}, input, ready);
    for (const auto& push : ready.pushes) {
      const auto* message = std::get_if<Message>(&push.event);
      if (message == nullptr) continue;
      for (const core::SessionId session : push.sessions)
        heard_[session].push_back(message->number);
    }
    for (const auto& write : ready.writes) step(core::Persisted{write.lane, write.seq});
  }

  void join(core::SessionId who, std::optional<Number> after = {}) {
    step(Request{who, {++last_request_}, Join{"darkroom", "somebody", {}, after}});
  }
  void say(core::SessionId who, const std::string& text) {
    step(Request{who, {++last_request_}, Say{"darkroom", text, 0, text}});
  }
  void line_is_full(core::SessionId who, bool full) { step(core::Backlog{who, 0, full}); }

  /// The numbers of all messages that were sent there so far.
  Numbers heard(core::SessionId who) { return heard_[who]; }

 private:
  AnyChat chat_{Config{}, 0};
  std::uint64_t last_request_ = 0;
  std::map<core::SessionId, Numbers> heard_;
};

}  // namespace

TEST(Chat, WhoeverIsThereHearsWhatIsSaid) {
  Server server;
  server.join(ann);
  server.join(bob);
  server.say(ann, "Who has the lake?");
  server.say(bob, "Pat has it.");
  EXPECT_EQ(server.heard(ann), (Numbers{1, 2}));
  EXPECT_EQ(server.heard(bob), (Numbers{1, 2}));
}

TEST(Chat, WhoeverComesBackGetsWhatIsMissing) {
  Server server;
  server.join(ann);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.say(ann, "Hello?");
  server.join(bob, 1);
  EXPECT_EQ(server.heard(bob), (Numbers{2, 3}));
}

TEST(Chat, ASlowLineGetsItLater) {
  Server server;
  server.join(ann);
  server.join(bob);
  server.line_is_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  EXPECT_EQ(server.heard(bob), Numbers{});
  server.line_is_full(bob, false);
  EXPECT_EQ(server.heard(bob), (Numbers{1, 2}));
}

TEST(Chat, BobCatchingUpSendsAnnNoDuplicates) {
  Server server;
  server.join(ann);
  server.join(bob);
  server.line_is_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.line_is_full(bob, false);
  EXPECT_EQ(server.heard(ann), (Numbers{1, 2}));
}

}  // namespace chat
