// exercises/harness/queue/broker.hpp drives the broker. Leases last ten seconds by default.
#include "broker.hpp"

namespace queue {

namespace {

TaskId dead_letter_in(Broker& broker, const std::string& payload) {
  const TaskId task = broker.enqueue(NewTask{core::Bytes(payload), 0, 1});
  broker.nack(broker.gets("Ann", task));
  return task;
}

}  // namespace

TEST(Log, AReplyWaitsUntilItsWriteIsDurable) {
  Broker broker;
  const Enqueue command{photos, {NewTask{core::Bytes("owl.jpg")}}};
  broker.expect(broker.ask(R"(Pat enqueues "owl.jpg")", command) == 0, "no reply yet",
                "A crash could still lose the task. Write it, and reply once that is durable.");
  broker.expect(broker.persist() == 1, "Enqueued", "The write is durable, so Pat's reply is due.");
}

TEST(Log, ARejectionWaitsForTheWriteThatCausedIt) {
  Broker broker;
  const Ack ack{photos, held(broker.gets("Ann", broker.enqueue("owl.jpg")))};
  broker.ask("Ann acks the task", ack);
  broker.expect(
      broker.ask("Ann repeats the ack", ack) == 0, "no reply yet",
      "The reply to a repeated ack reveals that the task is completed, which a crash can still "
      "undo. Hold a reply for earlier writes even if its own step wrote nothing.");
}

TEST(Log, AnEmptyLeaseWaitsForTheWriteThatEmptiedTheQueue) {
  Broker broker;
  broker.enqueue("owl.jpg");
  broker.ask("Ann asks for a task", Lease{photos, "Ann", 1, 10'000, 0});
  broker.expect(broker.ask("Bob asks for a task", Lease{photos, "Bob", 1, 10'000, 0}) == 0,
                "no reply yet",
                "Bob's empty reply reveals that the task is leased, which a crash can still undo.");
  broker.expect_replies(broker.persist(), 2, "two replies", "Both replies waited for this write.");
}

TEST(Log, EveryKindOfChangeIsDurableBeforeItsReply) {
  Broker broker;
  std::vector<std::pair<std::string, Command>> requests;
  broker.summarize("Ann holds three tasks, two are dead letters, and one is waiting", [&] {
    const auto leased = broker.gets_in_order("Ann", broker.enqueue_photos(3), {.max = 3});
    requests = {{"Ann extends a lease", Extend{photos, held(leased[0]), 20'000}},
                {"Ann nacks a task", Nack{photos, held(leased[1])}},
                {"Ann acks a task", Ack{photos, held(leased[2])}},
                {"Pat retries a dead letter", RetryDead{photos, dead_letter_in(broker, "a.jpg")}},
                {"Pat drops a dead letter", DropDead{photos, dead_letter_in(broker, "b.jpg")}},
                {"Bob asks for a task", Lease{photos, "Bob", 1, 10'000, 0}}};
    broker.enqueue("owl.jpg");
  });
  broker.summarize("each kind of request follows, and then its write becomes durable", [&] {
    for (const auto& [event, command] : requests) {
      broker.expect(broker.ask(event, command) == 0, "no reply yet",
                    "A crash could still undo this change. Log it, and reply once it is durable.");
      broker.expect(broker.persist() == 1, "one reply", "The write is durable.");
    }
  });
}

TEST(Log, AListOfDeadLettersWaitsForTheWriteThatAddedOne) {
  Broker broker;
  const TaskId owl = broker.enqueue(NewTask{core::Bytes("owl.jpg"), 0, 1});
  broker.ask("Ann nacks its only attempt", Nack{photos, held(broker.gets("Ann", owl))});
  broker.expect(broker.ask("Pat lists the dead letters", ListDead{photos, {}, 10}) == 0,
                "no reply yet", "A crash could still undo the nack, so even a read must wait.");
  broker.expect_replies(broker.persist(), 2, "two replies", "Both replies waited for this write.");
}

TEST(Log, ADurableWriteReleasesOnlyItsOwnReplies) {
  Broker broker;
  broker.enqueue("lake.jpg");
  broker.crash();
  broker.persist();
  const Enqueue command{photos, {NewTask{core::Bytes("owl.jpg")}}};
  broker.summarize("Pat sends 1100 enqueue requests while the disk finishes no write", [&] {
    for (unsigned sent = 0; sent < many; ++sent) {
      broker.expect(broker.ask(R"(Pat enqueues "owl.jpg")", command) == 0, "no reply yet",
                    "None of the writes since the restart is durable.");
    }
  });
  std::size_t replies = broker.persist_oldest();
  broker.expect(replies <= 1, "at most one reply", "The later writes can still be lost.");
  replies += broker.persist();
  broker.expect_replies(replies, many, "the replies to all the remaining requests",
                        "One report covers every write up to its number.");
}

TEST(Log, AnAcknowledgedTaskSurvivesACrash) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.crash();
  broker.gets("Ann", owl, "Rebuild the tasks from the log at the start.");
}

TEST(Log, ATaskKeepsItsQueueAndItsLimitOnAttempts) {
  Broker broker;
  const TaskId letter =
      broker.enqueue(NewTask{core::Bytes(std::string("\0\xff", 2)), 0, 7}, "mail");
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.crash();
  broker.expect(broker.gets("Ann", owl, "A task stays in its queue.").max_attempts == 5,
                "attempt 1 of 5", "The task has the default limit.");
  const Delivery delivery = broker.gets("Bob", letter, "", {.queue = "mail"});
  broker.expect(delivery.attempt == 1 && delivery.max_attempts == 7, "attempt 1 of 7");
}

TEST(Log, ALongLogIsReplayedCompletelyAndInOrder) {
  Broker broker;
  TaskIds ids = broker.enqueue_photos(many);
  broker.summarize("Pat enqueues 1100 more, one at a time", [&] {
    for (unsigned sent = 0; sent < many; ++sent) ids.push_back(broker.enqueue("owl.jpg"));
  });
  broker.crash();
  const auto leased = broker.gets_in_order("Ann", ids, {.max = 2 * many},
                                           "Every task must be back, with the oldest first.");
  broker.crash();
  broker.gets_nothing("Bob", "Ann holds every task. Log each lease of a request.");
  broker.ack(leased.front(), "Ann's lease and its token must survive the crash.");
  broker.ack(leased.back(), "Ann's lease and its token must survive the crash.");
}

TEST(Log, IdsAndTokensAreNotReusedAfterACrash) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery first = broker.gets("Ann", owl);
  broker.ack(first);
  broker.crash();
  const TaskId wren = broker.enqueue("wren.jpg");
  broker.expect(wren > owl, "an ID above " + std::to_string(owl.value),
                "Recovery must also restore the last ID, even if that task is completed.");
  const TaskId lake = broker.enqueue("lake.jpg");
  broker.expect(broker.gets("Ann", wren).lease != first.lease, "a new token",
                "A token must differ from all the tokens before the restart.");
  broker.crash();
  broker.expect(broker.enqueue("pier.jpg") > lake, "an ID above " + std::to_string(lake.value),
                "Recovery must restore the highest ID, which need not be in the last record.");
}

TEST(Log, ACompletedTaskStaysCompleted) {
  Broker broker;
  broker.ack(broker.gets("Ann", broker.enqueue("owl.jpg")));
  broker.crash(60'000ms);
  broker.has_dead_letters({}, "The task was completed before the crash.");
  broker.pass(60'000ms);
  broker.gets_nothing("Ann", "The task was completed before the crash.");
}

TEST(Log, AWorkerKeepsItsTaskWhileTheBrokerIsDown) {
  Broker broker;
  const Delivery delivery = broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.crash(4'000ms);
  broker.gets_nothing("Bob", "Ann's lease lasts another 6000 ms.");
  broker.ack(delivery, "Ann's lease and its token must survive the crash.");
}

TEST(Log, ALeaseEndsOnTimeDespiteCrashes) {
  Broker broker;
  const TaskIds ids = broker.enqueue_photos(2);
  broker.pass(20'000ms);
  const Delivery first = broker.gets("Ann", ids[0], "", {.visibility_ms = 45'000});
  const Delivery second = broker.gets("Bob", ids[1], "", {.visibility_ms = 45'001});
  broker.pass(1'000ms);
  broker.crash(4'000ms);
  broker.crash(30'000ms);
  broker.pass(10'000ms);
  broker.ack_is_refused(first, Refusal::stale_lease,
                        "Ann's lease began 45000 ms ago. The time during a crash counts too.");
  broker.ack(second, "Bob's lease lasts another millisecond.");
}

TEST(Log, ALeaseCanEndWhileTheBrokerIsDown) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery late = broker.gets("Ann", owl);
  broker.crash(10'000ms);
  broker.ack_is_refused(late, Refusal::stale_lease, "Ann's lease ended during the crash.");
  broker.pass(1'000ms);
  const Delivery current = broker.gets("Bob", owl, "The backoff is over.");
  broker.ack_is_refused(late, Refusal::stale_lease,
                        "Bob holds the task now. A token must differ from all the tokens before "
                        "the restart, so include the incarnation.");
  broker.crash();
  broker.ack(current, "Bob's lease is the task's latest, and must survive the second crash.");
}

TEST(Log, AnExtensionSurvivesACrash) {
  Broker broker;
  const auto leased = broker.gets_in_order("Ann", broker.enqueue_photos(2), {.max = 2});
  broker.pass(2'000ms);
  broker.extend(leased[0], 25'001);
  broker.extend(leased[1], 3'000);
  broker.crash(3'000ms);
  broker.ack_is_refused(leased[1], Refusal::stale_lease,
                        "That lease ended 3000 ms after Ann set it.");
  broker.pass(22'000ms);
  broker.ack(leased[0], "The extended lease lasts another millisecond.");
}

TEST(Log, ALeaseThatHasEndedStaysEnded) {
  Broker broker;
  const Delivery late = broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.pass(10'000ms);
  broker.ack_is_refused(late, Refusal::stale_lease, "Ann's lease has ended.");
  broker.set_wall_clock(-1h);
  broker.crash();
  broker.ack_is_refused(late, Refusal::stale_lease,
                        "Ann was told that her lease had ended. An expiry is a change, so log it.");
}

TEST(Log, AWallClockThatWentBackLengthensNoWaitBeyondItsFullTime) {
  constexpr std::string_view advice =
      "After a restart, what remains of a lease, a delay or a backoff is at most its full length, "
      "whatever the wall clock says.";
  Broker broker;
  const TaskIds ids = broker.enqueue_photos(2);
  const auto leased = broker.gets_in_order("Ann", ids, {.max = 2});
  broker.nack(leased[1]);
  const TaskId delayed = broker.enqueue(NewTask{core::Bytes("owl.jpg"), 5'000}, "mail");
  broker.set_wall_clock(-1h);
  broker.crash();
  broker.pass(5'000ms);
  broker.gets("Bob", ids[1], advice);
  broker.gets("Bob", delayed, advice, {.queue = "mail"});
  broker.pass(5'000ms);
  broker.ack_is_refused(leased[0], Refusal::stale_lease, advice);
}

TEST(Log, ANackAndItsBackoffSurviveACrash) {
  Config config;
  config.backoff_ms = 8'000;
  Broker broker(config);
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery first = broker.gets("Ann", owl);
  broker.nack(first);
  broker.crash(3'999ms);
  broker.ack_is_refused(first, Refusal::stale_lease, "Ann gave the task back before the crash.");
  broker.gets_nothing("Ann", "With backoff_ms 8000, the first backoff is at least 4000 ms.");
  broker.crash(4'001ms);
  broker.gets("Ann", owl, "The nack was 8000 ms ago, so the backoff is over.");
}

TEST(Log, TheAttemptCountSurvivesACrash) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.summarize("5 times, Ann leases the task and nacks it, and the broker crashes", [&] {
    for (std::uint32_t attempt = 1; attempt <= 5; ++attempt) {
      const Delivery delivery = broker.gets("Ann", owl, "The backoff is over.");
      broker.expect(delivery.attempt == attempt, "attempt " + std::to_string(attempt));
      broker.nack(delivery);
      broker.crash(30'000ms);
    }
  });
  broker.has_dead_letters({owl}, "All 5 attempts have failed.");
}

TEST(Log, ADelayedTaskStaysDelayedAcrossACrash) {
  Broker broker;
  const TaskId owl = broker.enqueue(NewTask{core::Bytes("owl.jpg"), 5'000});
  broker.crash(1'000ms);
  broker.pass(3'999ms);
  broker.gets_nothing("Ann", "The delay lasts another millisecond.");
  broker.pass(1ms);
  broker.gets("Ann", owl, "The delay is over. The time during a crash counts too.");
}

TEST(Log, ADeadLetterSurvivesACrash) {
  Broker broker;
  const TaskId owl = dead_letter_in(broker, "owl.jpg");
  broker.crash();
  broker.gets_nothing("Ann", "The task became a dead letter before the crash.");
  broker.has_dead_letters({owl}, "The task became a dead letter before the crash.");
}

TEST(Log, RetryingOrDroppingADeadLetterSurvivesACrash) {
  Broker broker;
  const TaskId owl = dead_letter_in(broker, "owl.jpg");
  broker.drop_dead(dead_letter_in(broker, "wren.jpg"));
  broker.retry_dead(owl);
  broker.crash();
  broker.has_dead_letters({}, "Pat has dropped one dead letter and retried the other.");
  const Delivery again = broker.gets("Ann", owl, "Only the retried task is back.");
  broker.expect(again.attempt == 1, "attempt 1", "A retried dead letter starts over.");
  broker.gets_nothing("Bob", "A dropped task is gone.");
}

TEST(Log, SettingTheWallClockStillDoesNotChangeALease) {
  constexpr std::string_view advice =
      "Use the wall clock only to get across a restart, and otherwise the monotonic clock.";
  Broker broker;
  const TaskIds ids = broker.enqueue_photos(3);
  const Delivery recovered = broker.gets("Ann", ids[0]);
  broker.crash();
  const auto leased = broker.gets_in_order("Bob", {ids[1], ids[2]}, {.max = 2});
  broker.set_wall_clock(1h);
  broker.ack(recovered, advice);
  broker.ack(leased[0], advice);
  broker.set_wall_clock(-2h);
  broker.pass(10'000ms);
  broker.ack_is_refused(leased[1], Refusal::stale_lease, advice);
}

}  // namespace queue
