// What the client's core does with messages that wait in its queue.
#include "client.hpp"

#include <gtest/gtest.h>

namespace chat {
namespace {

class ChatClient : public testing::Test {
 protected:
  ChatClient() {
    step(core::Connected{});
    step(core::Submit<ClientProtocol>{Speak{"alps", "one"}});
    step(core::Submit<ClientProtocol>{Speak{"alps", "two"}});
  }

  ClientReady step(const ClientInput& input) {
    ClientReady ready;
    client_.step({}, input, ready);
    if (!ready.calls.empty()) request_ = ready.calls.back().request;
    return ready;
  }

  ClientReady respond(const Result& result) {
    return step(core::Answer<ClientProtocol>{request_, result});
  }
  Say sent_after(const Result& result) {
    return std::get<Say>(respond(result).calls.at(0).command);
  }

 private:
  Client client_{{.name = "Ann"}, 1};
  core::RequestId request_;
};

TEST_F(ChatClient, SetsSeenWhenAMessageIsFirstSent) {
  const Say one = sent_after(Joined{"alps", 7, 41, 40});
  EXPECT_EQ(one.seen, 40U);
  step(core::Pushed<ClientProtocol>{Message{"alps", 41, one.id, "Ann", "one", 0}});
  EXPECT_EQ(sent_after(Said{"alps", one.id, 41}).seen, 41U);
}

TEST_F(ChatClient, DoesNotRetryAPermanentRejection) {
  const Say one = sent_after(Joined{"alps", 7, 1, 0});
  EXPECT_EQ(sent_after(Refused{"alps", one.id, Refusal::too_many_rooms}).text, "two");
}

TEST_F(ChatClient, ReportsEachMessageForARoomThatItCannotJoin) {
  const ClientReady ready = respond(Refused{"alps", {}, Refusal::invalid});
  EXPECT_EQ(ready.outcomes.at(0).text, "one");
  EXPECT_EQ(ready.outcomes.at(1).text, "two");
}

}  // namespace
}  // namespace chat
