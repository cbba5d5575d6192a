// Each rule on scripted exchanges: one that violates it, and the nearest ones that do not.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <optional>
#include <string>

#include "any_system.hpp"
#include "promises.hpp"
#include "queue.hpp"

namespace queue {
namespace {

using namespace std::chrono_literals;

/// Task 1 is stored, with two attempts. Leases last 1 s, and the first backoff at most 100 ms.
class ReplyRules : public testing::Test {
 protected:
  static constexpr TaskId id{1};

  ReplyRules() {
    AnyQueue::use(AnyQueue::maker_of<Queue>());
    cores_[0].emplace(Config(), 0);  // it gets no input, so it has no timer
    restart();
    exchange(Enqueue{"mail", {NewTask{core::Bytes("owl"), 0, 2}}}, Enqueued{{id}});
  }

  void step(const Input& input, const Ready& ready = {}) {
    promises_.on_step(now_.mono, {}, now_, input, ready, cores_);
    promises_.on_ready(now_.mono, {}, ready, cores_);
  }

  void restart() { step(core::Start<Protocol>{{}, ++incarnation_}); }

  void pass(core::Duration time) {
    now_.mono += time;
    now_.wall += time;
  }

  /// The broker starts a write, and holds its reply.
  core::SessionId send(const Command& command) {
    Ready ready;
    ready.writes.emplace_back().seq = core::WriteSeq{++requests_};
    const core::SessionId session{requests_};
    step(core::Request<Protocol>{session, {}, command}, ready);
    return session;
  }

  void reply(core::SessionId session, const Result& result) {
    Ready ready;
    ready.replies.push_back({session, {}, result});
    step(core::Timeout{}, ready);
  }

  void exchange(const Command& command, const Result& result) { reply(send(command), result); }
  void lose(const Command& command) { step(core::Closed{send(command)}); }

  static Lease poll() { return {"mail", "ann", 1, 1'000, 0}; }

  Holding deliver(std::uint32_t attempt) {
    const LeaseToken token{incarnation_, requests_};
    exchange(poll(), Leased{{{id, token, attempt, 2, now_.wall + 1s, core::Bytes("owl")}}});
    return {id, token};
  }

  void fail(std::uint32_t attempt) { exchange(Nack{"mail", deliver(attempt)}, Done{}); }

  static DeadLetters listing(std::uint32_t max_attempts = 2) {
    TaskInfo letter;
    letter.task = id;
    letter.queue = "mail";
    letter.state = TaskState::failed;
    letter.attempts = 2;
    letter.max_attempts = max_attempts;
    letter.payload = core::Bytes("owl");
    return {{letter}, false};
  }

  void list(const DeadLetters& letters) { exchange(ListDead{"mail", {}, 10}, letters); }

  void make_dead_letter() {
    fail(1);
    pass(100ms);
    fail(2);
    list(listing());
  }

  /// "CHECKER: RULE" of the first finding.
  std::string verdict() const {
    if (promises_.noted().empty()) return "";
    const sim::Finding& first = promises_.noted().front();
    return first.checker + ": " + first.what.substr(0, first.what.find(':'));
  }

  Promises promises_{AnyOptions()};
  std::array<std::optional<AnyQueue>, 1> cores_;
  core::Now now_;
  std::uint64_t incarnation_ = 0;
  std::uint64_t requests_ = 0;
};

TEST_F(ReplyRules, AValidNackMustNotBeRejected) {
  const Holding held = deliver(1);
  pass(900ms);
  exchange(Nack{"mail", held}, Refused{Refusal::stale_lease});
  EXPECT_EQ(verdict(), "stale-lease-refused: Valid Lease Accepted");
}

TEST_F(ReplyRules, ALeaseStaysValidAcrossARestart) {
  const Holding held = deliver(1);
  restart();
  exchange(AckMany{"mail", {held}}, Acked{{}, {{id, Refusal::no_such_task}}});
  EXPECT_EQ(verdict(), "survives-restart: Valid Lease Accepted");
}

TEST_F(ReplyRules, ALeaseMayExpireBeforeTheBrokerDecides) {
  const core::SessionId ack = send(Ack{"mail", deliver(1)});
  pass(1s);
  reply(ack, Refused{Refusal::stale_lease});
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, ARepeatedAckAndAnUnsupportedRequestMayBeRejected) {
  const Holding held = deliver(1);
  exchange(Extend{"mail", held, 1'000}, Refused{Refusal::bad_request});
  lose(Ack{"mail", held});
  exchange(Ack{"mail", held}, Refused{Refusal::stale_lease});
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, AnAttemptNeedsADelivery) {
  exchange(poll(), Leased{});
  deliver(2);
  EXPECT_EQ(verdict(), "attempts-bounded: One Attempt per Delivery");
}

TEST_F(ReplyRules, APollWithoutAReplyMayUseAnAttempt) {
  lose(poll());
  send(poll());
  list(listing());
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, ANackedTaskIsAvailableAfterItsBackoff) {
  fail(1);
  pass(100ms);
  exchange(poll(), Leased{});
  EXPECT_EQ(verdict(), "");
  pass(2ms);
  exchange(poll(), Leased{});
  EXPECT_EQ(verdict(), "attempts-bounded: Bounded Backoff");
}

TEST_F(ReplyRules, AnotherPollMayHaveTakenANackedTask) {
  fail(1);
  pass(200ms);
  const core::SessionId other = send(poll());
  exchange(poll(), Leased{});
  step(core::Closed{other});
  exchange(poll(), Leased{});
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, ARetriedDeadLetterIsAvailableAtOnce) {
  make_dead_letter();
  exchange(RetryDead{"mail", id}, Done{});
  pass(2ms);
  exchange(poll(), Leased{});
  EXPECT_EQ(verdict(), "attempts-bounded: Bounded Backoff");
}

TEST_F(ReplyRules, ARetrySurvivesARestart) {
  make_dead_letter();
  exchange(RetryDead{"mail", id}, Done{});
  restart();
  list(listing());
  EXPECT_EQ(verdict(), "survives-restart: One Attempt per Delivery");
}

TEST_F(ReplyRules, ARetryMayTakeEffectWithoutAReply) {
  make_dead_letter();
  lose(RetryDead{"mail", id});
  list({});
  deliver(1);
  exchange(DropDead{"mail", id}, Refused{Refusal::not_failed});
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, RepliesAroundARetryMayComeInAnyOrder) {
  make_dead_letter();
  const core::SessionId earlier_listing = send(ListDead{"mail", {}, 10});
  const core::SessionId retry = send(RetryDead{"mail", id});
  const Holding held = deliver(1);
  reply(retry, Done{});
  reply(earlier_listing, listing());
  exchange(Ack{"mail", held}, Done{});
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, ADropWithoutAReplyMayEndATask) {
  fail(1);
  pass(100ms);
  fail(2);
  EXPECT_TRUE(promises_.unserved());
  lose(DropDead{"mail", id});
  EXPECT_EQ(promises_.unserved(), std::nullopt);
}

TEST_F(ReplyRules, AListedDeadLetterCanBeDropped) {
  make_dead_letter();
  exchange(DropDead{"mail", id}, Refused{Refusal::not_failed});
  EXPECT_EQ(verdict(), "attempts-bounded: Dead Letter Retention");
}

TEST_F(ReplyRules, ADropSurvivesARestart) {
  make_dead_letter();
  exchange(DropDead{"mail", id}, Done{});
  restart();
  list(listing());
  EXPECT_EQ(verdict(), "survives-restart: Dead Letter Retention");
}

TEST_F(ReplyRules, ADeadLetterStaysListed) {
  make_dead_letter();
  exchange(ListDead{"mail", id, 10}, DeadLetters{});
  exchange(ListDead{"other", {}, 10}, DeadLetters{});
  EXPECT_EQ(verdict(), "");
  list({});
  EXPECT_EQ(verdict(), "attempts-bounded: Dead Letter Retention");
}

TEST_F(ReplyRules, AListingBeginsAfterTheGivenId) {
  make_dead_letter();
  exchange(ListDead{"mail", id, 10}, listing());
  EXPECT_EQ(verdict(), "attempts-bounded: Dead Letter Listing");
}

TEST_F(ReplyRules, AListingReportsTheAttemptLimit) {
  make_dead_letter();
  list(listing(0));
  EXPECT_EQ(verdict(), "attempts-bounded: Dead Letter Listing");
}

TEST_F(ReplyRules, AReplyIsDueOnceAllWritesAreDurable) {
  send(poll());
  step(core::Persisted{core::Lane::control, core::WriteSeq{requests_ - 1}});
  EXPECT_EQ(verdict(), "");
  step(core::Persisted{core::Lane::control, core::WriteSeq{requests_}});
  EXPECT_EQ(verdict(), "contract: Every Request Answered");
}

TEST_F(ReplyRules, ALongPollMayWaitAndSoMayARequestForAFullDisk) {
  send(Lease{"mail", "ann", 1, 1'000, 500});
  step(core::Persisted{core::Lane::control, core::WriteSeq{requests_}});
  step(core::Room{false});
  step(core::Request<Protocol>{core::SessionId{99}, {}, poll()});
  EXPECT_EQ(verdict(), "");
}

TEST_F(ReplyRules, DoNotApplyToWhatClientsObserve) {
  promises_ = Promises(AnyOptions(), Vantage::clients);
  restart();
  exchange(Enqueue{"mail", {NewTask{core::Bytes("owl"), 0, 2}}}, Enqueued{{id}});
  deliver(2);
  EXPECT_EQ(verdict(), "");
}

}  // namespace
}  // namespace queue
