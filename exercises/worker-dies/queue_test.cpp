// exercises/harness/queue/broker.hpp drives the broker. Leases last ten seconds by default.
#include "broker.hpp"
#include "inherited_name.hpp"

namespace queue {

TEST(WorkerDies, TheOldestTaskComesFirst) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const TaskId wren = broker.enqueue("wren.jpg");
  broker.gets("Ann", owl, "The oldest task comes first.");
  broker.gets("Bob", wren);
}

TEST(WorkerDies, NobodyElseGetsATaskWhileItIsHeld) {
  Broker broker;
  broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.pass(9'999ms);
  broker.gets_nothing("Bob", "Ann's lease lasts another millisecond.");
}

TEST(WorkerDies, AnotherWorkerGetsTheTaskWhenTheLeaseExpires) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery first = broker.gets("Ann", owl);
  broker.pass(10'000ms);
  const Delivery again = broker.gets(
      "Bob", owl, "Ann's lease has just ended without an ack, so the task is free again.");
  broker.expect(again.lease != first.lease, "a new token", "Each lease needs its own number.");
}

TEST(WorkerDies, ALeasedTaskDoesNotBlockTheNext) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const TaskId wren = broker.enqueue("wren.jpg");
  broker.gets("Ann", owl);
  broker.gets("Bob", wren, "Ann holds the oldest task, but the next one is free.");
}

TEST(WorkerDies, NobodyGetsATaskThatIsDone) {
  Broker broker;
  broker.ack(broker.gets("Ann", broker.enqueue("owl.jpg")),
             "Ann holds this task, and her ack has the ID that the enqueue returned.");
  broker.pass(10'000ms);
  broker.gets_nothing("Bob", "An acknowledged task must be removed.");
}

TEST(WorkerDies, AWorkerGetsTasksOfItsOwnQueueOnly) {
  Broker broker;
  const TaskId letter = broker.enqueue("Dear Bob", "mail");
  broker.gets_nothing("Ann", R"(Ann asked the queue "photos". Compare the command's queue name.)");
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.gets("Ann", owl, "A task of another queue must not block this one.");
  broker.gets("Bob", letter, "", {.visibility_ms = 3'000, .queue = "mail"});
  broker.pass(3'000ms);
  broker.gets_nothing("Ann", R"(The task whose lease has expired belongs to "mail".)");
  broker.ack(broker.gets("Bob", letter,
                         "The first lease on this task has ended, so it is free again.",
                         {.queue = "mail"}));
  const char* name = exercise::inherited_name();
  broker.gets_nothing("Ann", "That queue has no task.", {.queue = name});
  broker.gets("Ann", broker.enqueue("lake.jpg", name), "", {.queue = name});
}

TEST(WorkerDies, EachLeaseLastsAsLongAsItsWorkerAsked) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.pass(60'000ms);
  broker.summarize("workers lease the task for different times, and never ack it", [&] {
    for (const std::uint32_t ms : {2'500U, 3'600'000U, 7U, 45'001U}) {
      broker.gets("Ann", owl, "No lease is running.", {.visibility_ms = ms});
      broker.pass(std::chrono::milliseconds(ms - 1));
      broker.gets_nothing("Bob", "Ann's lease lasts another millisecond.", {.visibility_ms = 1});
      broker.pass(1ms);
    }
    broker.gets("Bob", owl, "Ann's lease has just ended.");
  });
}

TEST(WorkerDies, AShortLeaseEndsBeforeAnOlderLongLease) {
  Broker broker;
  const TaskIds ids = broker.enqueue_photos(3);
  broker.gets("Ann", ids[0], "", {.visibility_ms = 30'000});
  broker.gets("Ann", ids[1], "", {.visibility_ms = 2'000});
  broker.gets("Ann", ids[2], "", {.visibility_ms = 5'000});
  broker.pass(2'000ms);
  broker.gets_only("Bob", {ids[1]}, "Each lease has its own expiry time.");
  broker.pass(3'000ms);
  broker.gets_only("Bob", {ids[2]}, "Each lease has its own expiry time.");
}

TEST(WorkerDies, AllTheTasksOfADeadWorkerComeBack) {
  Broker broker;
  const TaskIds ids = broker.enqueue_photos(many);
  broker.gets_in_order("Ann", {ids.begin(), ids.end() - 1}, {.max = many - 1},
                       "A worker gets the oldest tasks, in order, up to the command's max.");
  broker.gets_only("Bob", {ids.back()}, "Ann holds all the other tasks.");
  broker.pass(86'400'000ms);
  broker.expect(broker.lease("Bob", {.max = 2, .visibility_ms = 500}).size() == 2,
                "leases on two tasks", "The command's max also applies to tasks that return.");
  broker.pass(500ms);
  broker.gets_only("Ann", ids, "Every lease has ended without an ack.");
}

TEST(WorkerDies, ATaskComesBackAnyNumberOfTimes) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.summarize("Ann leases the task 1100 times, and lets each lease expire", [&] {
    for (unsigned round = 0; round < many; ++round) {
      broker.gets("Ann", owl, "A task stays until it is acknowledged.");
      broker.pass(10'000ms);
    }
  });
}

TEST(WorkerDies, AnAckRemovesOnlyItsOwnTask) {
  Broker broker;
  const TaskIds ids = broker.enqueue_photos(5);
  const auto leased = broker.gets_in_order("Ann", {ids.begin(), ids.end() - 1}, {.max = 4});
  broker.ack(leased[2]);
  broker.ack(leased[1]);
  broker.gets_only("Bob", {ids[4]}, "Ann still holds the tasks that she has not acknowledged.");
  broker.pass(10'000ms);
  broker.gets_only("Bob", {ids[0], ids[3], ids[4]}, "Only the acknowledged tasks are gone.");
}

TEST(WorkerDies, AnAckOfATaskThatDoesNotExistIsRejected) {
  Broker broker;
  Delivery delivery = broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.ack(delivery);
  broker.ack_is_refused(delivery, Refusal::no_such_task, "The first ack removed the task.");
  delivery.task.value += 70;
  broker.ack_is_refused(delivery, Refusal::no_such_task, "There has never been such a task.");
}

TEST(WorkerDies, AnAckToAQueueThatDoesNotExistIsRejected) {
  Broker broker;
  broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.is_refused("Bob acks task 70 of \"videos\"", Ack{"videos", {{70}, {1, 70}}},
                    Refusal::no_such_task, "Nobody has used that queue, so it has no tasks.");
}

TEST(WorkerDies, ALateAckStillFindsItsTask) {
  Broker broker;
  const auto leased = broker.gets_in_order("Ann", broker.enqueue_photos(2), {.max = 2});
  broker.pass(10'000ms);
  const auto again = broker.lease("Bob");
  if (!broker.expect(again.size() == 1, "a lease on one task", "Ann's leases have ended.")) return;
  const Delivery& late = leased[again[0].task == leased[0].task ? 1 : 0];
  const Result reply = broker.reply_to("Ann acks " + name_of(late.task) + ", which is waiting",
                                       Ack{photos, held(late)}, "Done");
  if (reply == Result(Refused{Refusal::stale_lease})) {  // as in the next exercise
    return broker.gets_only("Bob", {late.task}, "A rejected ack must change nothing.");
  }
  broker.expect(is_done(reply), "Done", "The task still exists, although its lease has ended.");
  broker.gets_nothing("Bob", "An acknowledged task must be removed, even while it is waiting.");
}

TEST(WorkerDies, SettingTheWallClockDoesNotChangeALease) {
  constexpr std::string_view advice = "Measure a lease with the monotonic clock.";
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.gets("Ann", owl);
  broker.set_wall_clock(1h);
  broker.gets_nothing("Bob", advice);
  broker.set_wall_clock(-2h);
  broker.pass(10'000ms);
  broker.gets("Bob", owl, advice);
}

}  // namespace queue
