// Each rule must catch its mistake, which is made by changing what the shipped core receives or
// sends. Mistakes that need a change of its code are in bugs/chat and in the exercises.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <sstream>

#include "chat.hpp"
#include "client_rules.hpp"
#include "rule.hpp"
#include "sim/explain.hpp"
#include "simulator.hpp"
#include "storage.hpp"
#include "system.hpp"
#include "system/cores.hpp"

namespace chat {
namespace {

struct Mistake {
  std::function<void(Input&)> before = [](Input&) {};
  std::function<void(const Input&, Ready&)> after = [](const Input&, Ready&) {};
};

class MistakenChat {
 public:
  static Mistake& mistake() {
    static Mistake current;
    return current;
  }

  MistakenChat(const Config& config, std::uint64_t seed) : chat_(config, seed) {}

  void step(const core::Now& now, Input input, Ready& ready) {
    mistake().before(input);
    chat_.step(now, input, ready);
    mistake().after(input, ready);
  }
  std::optional<core::Instant> next_timeout() const { return chat_.next_timeout(); }

 private:
  Chat chat_;
};

template <class C>
Mistake on_command(const std::function<void(C&)>& change) {
  return {.before = [change](Input& input) {
    auto* request = std::get_if<core::Request<Protocol>>(&input);
    if (auto* command = request == nullptr ? nullptr : std::get_if<C>(&request->command)) {
      change(*command);
    }
  }};
}

template <class E>
Mistake on_pushed(const std::function<void(E&, std::vector<core::SessionId>&)>& change) {
  return {.after = [change](const Input&, Ready& ready) {
    for (auto& push : ready.pushes) {
      if (auto* event = std::get_if<E>(&push.event)) change(*event, push.sessions);
    }
  }};
}

/// Leaves these records out of every snapshot.
Mistake in_snapshots(const std::function<bool(const Record&)>& is_left_out) {
  return {.after = [is_left_out](const Input&, Ready& ready) {
    for (auto& write : ready.writes) {
      if (write.lane == core::Lane::bulk) std::erase_if(write.records, is_left_out);
    }
  }};
}

/// The explanation of the first script that fails.
std::string explained(const Mistake& mistake) {
  constexpr std::uint64_t scripts = 26;
  constexpr std::uint32_t max_seconds = 120;
  MistakenChat::mistake() = mistake;
  sys::use_class<Definition, MistakenChat>();
  const sim::Program program = full_simulator();
  for (std::uint64_t seed = 0; seed < scripts; ++seed) {
    const sim::Plan plan = program.draw_plan(seed, {}).value();
    const sim::RunResult result = program.run(plan, nullptr, sim::Hashing::without).value();
    if (result.violated()) return sim::explain(program, plan, {plan, result}, max_seconds);
  }
  return {};
}

void expect_broken(const std::string& promise_and_rule, const Mistake& mistake) {
  const std::string text = explained(mistake);
  EXPECT_TRUE(text.contains("\nbroken: " + promise_and_rule + ": ")) << text;
  EXPECT_TRUE(text.contains("\nread: src/real-time/")) << text;
  EXPECT_LE(std::ranges::count(text, '\n'), 40) << text;
}

using SessionList = std::vector<core::SessionId>;

TEST(ChatRules, AcceptTheShippedCore) { EXPECT_EQ(explained({}), ""); }

TEST(ChatRules, CatchAChangedText) {
  expect_broken("said-once: Message Integrity",
                on_pushed<Message>([](Message& message, SessionList&) { message.text += "!"; }));
}

TEST(ChatRules, CatchAMessageThatIsNeverWritten) {
  expect_broken("said-once: Persist Before Delivering", {.after = [](const Input&, Ready& ready) {
                  for (auto& write : ready.writes) {
                    const auto* message = std::get_if<Message>(&write.records.front());
                    if (message != nullptr && message->number == 2) write.records.clear();
                  }
                }});
}

TEST(ChatRules, CatchASnapshotThatSkipsAMessage) {
  expect_broken("said-once: Durability", in_snapshots([](const Record& record) {
                  const auto* message = std::get_if<Message>(&record);
                  return message != nullptr && message->room == "alps" && message->number == 2;
                }));
}

TEST(ChatRules, CatchASnapshotThatForgetsADeletion) {
  expect_broken("said-once: Durability", in_snapshots([](const Record& record) {
                  const auto* opened = std::get_if<Opened>(&record);
                  return opened != nullptr && opened->room;
                }));
}

TEST(ChatRules, CatchADeletionThatIsAcknowledgedEarly) {
  expect_broken("said-once: Clean Reset", {.after = [](const Input& input, Ready& ready) {
                  const auto* request = std::get_if<core::Request<Protocol>>(&input);
                  if (request == nullptr || ready.writes.empty()) return;
                  ready.replies.push_back({request->session, request->request, Left{"darkroom"}});
                }});
}

TEST(ChatRules, CatchWhatOutlivesADeletion) {
  const core::NodeId broker{1};
  Storage storage{Config{}};
  core::WriteSeq seq;
  const auto store = [&](const Record& record) {
    ++seq.value;
    auto wrong = storage.on_write(broker, {core::Lane::control, seq, {}, {}, {record}});
    storage.on_persisted(broker, {core::Lane::control, seq});
    return wrong;
  };
  EXPECT_FALSE(store(Message{"alps", 1, "old", "Ann", "Hi", 0}));
  EXPECT_FALSE(storage.check_at_broker("alps", 1, "old"));
  EXPECT_FALSE(store(Opened{7, "alps"}));
  EXPECT_TRUE(storage.check_at_broker("alps", 1, "old"));
  EXPECT_FALSE(store(Message{"alps", 1, "new", "Ann", "Hi", 0}));
  EXPECT_TRUE(storage.check_at_broker("alps", 1, "old"));
  EXPECT_FALSE(store(Opened{8, "alps"}));
  EXPECT_TRUE(store(Message{"alps", 2, "late", "Ann", "Hi", 0}));
}

TEST(ChatRules, NoticeARestoreThatInterruptsAReset) {
  const core::NodeId broker{1};
  core::Recovered<Protocol> backup;
  backup.snapshot = {Opened{7}};
  Storage storage{Config{}};
  storage.on_start(broker, {});
  const auto write = [&](std::uint64_t seq, const Record& record) {
    storage.on_write(broker, {core::Lane::control, {seq}, {}, {}, {record}});
  };
  write(1, Opened{7});
  write(2, Message{"alps", 1, "old", "Ann", "Hi", 0});
  storage.on_persisted(broker, {core::Lane::control, {2}});
  write(3, Opened{8});
  EXPECT_TRUE(storage.on_start(broker, backup));
  EXPECT_TRUE(storage.is_rolled_back());
  write(2, Opened{9});
  storage.on_persisted(broker, {core::Lane::control, {2}});
  EXPECT_FALSE(storage.is_rolled_back());
  EXPECT_TRUE(storage.check_at_broker("alps", 1, "old"));
}

TEST(ChatRules, CatchAnUnjustifiedRejection) {
  expect_broken("said-once: Truthful Responses", on_command<Say>([](Say& say) { say.text = ""; }));
}

TEST(ChatRules, ARejectedJoinEndangersDelivery) {
  expect_broken("nothing-missed: Truthful Responses",
                on_command<Join>([](Join& join) { join.name = ""; }));
}

TEST(ChatRules, AStartBeyondTheLastMessageIsExplainedWithTheRightOne) {
  std::optional<Number> after;  // of the latest join, whose reply comes in a later step
  const std::string text = explained({.after = [&after](const Input& input, Ready& ready) {
    const auto* request = std::get_if<core::Request<Protocol>>(&input);
    const auto* join = request == nullptr ? nullptr : std::get_if<Join>(&request->command);
    if (join != nullptr) after = join->after;
    for (auto& reply : ready.replies) {
      auto* joined = std::get_if<Joined>(&reply.result);
      if (joined != nullptr && after == 99U) joined->first = 100;
    }
  }});
  MistakenChat::mistake() = {};  // it refers to a local variable
  EXPECT_TRUE(text.contains(", although the room's last")) << text;
}

TEST(ChatRules, CatchAnIgnoredLimit) {
  expect_broken("said-once: Limits", on_command<Say>([](Say& say) {
                  if (say.text.size() == 101) say.text.pop_back();
                }));
}

TEST(ChatRules, CatchAnUnjustifiedTooBusy) {
  const auto from_broker = [](const Input&, Ready& ready) {
    for (auto& sent : ready.messages) {
      auto* answer = std::get_if<Answer>(&sent.message);
      const auto* said = answer == nullptr ? nullptr : std::get_if<Said>(&answer->result);
      if (said != nullptr) answer->result = Refused{said->room, "other", Refusal::too_busy};
    }
  };
  const auto from_server = [](const Input&, Ready& ready) {
    for (auto& reply : ready.replies) {
      const auto* said = std::get_if<Said>(&reply.result);
      if (said != nullptr) reply.result = Refused{said->room, said->id, Refusal::too_busy};
    }
  };
  EXPECT_TRUE(explained({.after = from_broker}).contains("the broker rejected ID other"));
  expect_broken("said-once: Truthful Responses", {.after = from_server});
}

TEST(ChatRules, CatchADuplicateThatClientsWouldDrop) {
  expect_broken("nothing-missed: No Duplicate Delivery",
                on_pushed<Message>([](Message&, SessionList& to) { to.push_back(to.front()); }));
}

TEST(ChatRules, CatchAGap) {
  expect_broken("nothing-missed: Gapless Delivery",
                on_pushed<Message>([](Message& message, SessionList& to) {
                  if (message.number == 1) to.clear();
                }));
}

TEST(ChatRules, CatchALostLastMessage) {
  expect_broken("nothing-missed: Complete Fan-Out",
                on_pushed<Message>([](Message& message, SessionList& to) {
                  if (message.number == 2) to.clear();
                }));
}

TEST(ChatRules, CatchAnIgnoredOffset) {
  expect_broken("nothing-missed: Resume From Offset",
                on_command<Join>([](Join& join) { join.after.reset(); }));
}

TEST(ChatRules, CatchALeakBetweenRooms) {
  expect_broken("nothing-missed: Topic Isolation",
                on_pushed<Message>([](Message& message, SessionList& to) {
                  if (message.room == "alps") to.push_back({2});
                }));
}

TEST(ChatRules, CatchAShiftedPage) {
  expect_broken("nothing-missed: History Paging", on_command<Read>([](Read& read) {
                  if (read.before == 5U) read.before = 4;
                }));
}

TEST(ChatRules, CatchIgnoredBackpressure) {
  expect_broken("slow-ones-wait: Backpressure", {.before = [](Input& input) {
                  if (auto* backlog = std::get_if<core::Backlog>(&input)) backlog->full = false;
                }});
}

TEST(ChatRules, CatchEveryoneWaitingForASlowClient) {
  bool is_blocked = false;
  expect_broken("slow-ones-wait: No Head-of-Line Blocking",
                {.after = [&](const Input& input, Ready& ready) {
                  if (std::holds_alternative<core::Start<Protocol>>(input)) is_blocked = false;
                  if (const auto* one = std::get_if<core::Backlog>(&input)) is_blocked = one->full;
                  if (is_blocked) ready.pushes.clear();
                }});
}

TEST(ChatRules, CatchAnIncompleteUserList) {
  expect_broken("who-is-there: Accurate Presence",
                on_pushed<Presence>([](Presence& list, SessionList&) { list.people.resize(1); }));
}

TEST(ChatRules, CatchAnExtraHeartbeat) {
  expect_broken("slow-ones-wait: Bounded Resources", {.after = [](const Input&, Ready& ready) {
                  if (ready.messages.empty()) return;
                  const auto first = ready.messages.front();
                  if (std::holds_alternative<Report>(first.message))
                    ready.messages.push_back(first);
                }});
}

TEST(ChatRules, CatchAServerThatNeverProbesTheBroker) {
  expect_broken("heard-by-all: Prompt Delivery", {.after = [](const Input&, Ready& ready) {
                  std::erase_if(ready.messages, [](const auto& sent) {
                    const Forward* forward = std::get_if<Forward>(&sent.message);
                    return forward != nullptr && forward->question == 0;
                  });
                }});
}

TEST(ChatRules, CatchAClientThatRaisesSeen) {
  ClientRules rules;
  ClientReady first;
  first.outcomes = {{Joined{"alps", 1, 1, 5}, {}}};
  first.calls = {{{1}, Say{"alps", std::string(32, 'a'), 3, "Hi"}}};
  EXPECT_FALSE(rules.on_step(core::Connected{}, first));
  ClientReady retry;
  retry.calls = {{{2}, Say{"alps", std::string(32, 'a'), 4, "Hi"}}};
  EXPECT_EQ(rules.on_step(core::Timeout{}, retry).value_or(Violation{}).what,
            "posted in alps with seen=4, but its previous attempt had 3");
}

TEST(ChatRules, CatchAClientThatKeepsSeenAfterAReset) {
  ClientRules rules;
  ClientReady ready;
  ready.outcomes = {{Joined{"alps", 1, 1, 5}, {}}};
  ready.calls = {{{1}, Say{"alps", std::string(32, 'a'), 3, "Hi"}}};
  EXPECT_FALSE(rules.on_step(core::Connected{}, ready));
  ready.outcomes = {{Joined{"alps", 2, 1, 5}, {}}};
  EXPECT_EQ(rules.on_step(core::Timeout{}, ready).value_or(Violation{}).what,
            "posted in alps with seen=3, but a retry after a reset must have 0");
}

TEST(ChatExplanations, NameTheServerAndSummarizeOtherMessages) {
  const std::string text = explained(on_pushed<Message>([](Message& message, SessionList& to) {
    if (message.number == 8) to.clear();
  }));
  EXPECT_TRUE(text.contains("Pat (connection 1) on server 1 was never sent message 8")) << text;
  EXPECT_TRUE(text.contains("(clients posted messages 2-7)")) << text;
  EXPECT_TRUE(text.contains("began writing ID m8 as message 8\n")) << text;
  EXPECT_TRUE(text.contains("has messages 1-8 on disk\n")) << text;
}

TEST(ChatExplanations, ShowOnlyTheDuplicatedMessage) {
  const std::string text = explained(on_command<Say>([](Say& say) {
    if (say.id == "m1") say.seen = 99;
  }));
  EXPECT_TRUE(text.contains("broken: said-once: Deduplication")) << text;
  EXPECT_TRUE(text.contains("began writing ID m1 as message 1\n")) << text;
  EXPECT_FALSE(text.contains("ID m2")) << text;
}

TEST(ChatExplanations, ShowNoPostsForAWrongUserList) {
  const std::string text =
      explained(on_pushed<Presence>([](Presence& list, SessionList&) { list.people.resize(1); }));
  EXPECT_TRUE(text.contains("received the user list [Ann, Pat] from the broker")) << text;
  EXPECT_FALSE(text.contains("posted")) << text;
}

TEST(ChatRules, CiteSectionsThatExist) {
  for (const sim::RuleText& rule : rule_texts()) {
    std::stringstream page;
    page << std::ifstream(LAB_ROOT "/" + std::string(rule.page)).rdbuf();
    EXPECT_TRUE(page.str().contains("\n## " + std::string(rule.section) + "\n")) << rule.name;
  }
}

}  // namespace
}  // namespace chat
