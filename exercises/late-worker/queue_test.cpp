// exercises/harness/queue/broker.hpp drives the broker. Leases last ten seconds by default.
#include "broker.hpp"

namespace queue {

TEST(LateWorker, TheCurrentHolderCanAck) {
  Broker broker;
  broker.ack(broker.gets("Ann", broker.enqueue("owl.jpg")), "Ann holds this task.");
}

TEST(LateWorker, ThePreviousHoldersAckIsRejected) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery late = broker.gets("Ann", owl);
  broker.pass(10'000ms);
  const Delivery current = broker.gets("Bob", owl);
  broker.ack_is_refused(late, Refusal::stale_lease,
                        "Bob holds the task now. Only his token may complete it.");
  broker.ack(current, "Bob still holds the task, because Ann's ack changed nothing.");
}

TEST(LateWorker, ThePreviousHolderCannotNackOrExtendEither) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery late = broker.gets("Ann", owl);
  broker.pass(10'000ms);
  broker.gets("Bob", owl);
  broker.is_stale(late, "Bob holds the task now. Every request needs the current token.");
  broker.pass(9'999ms);
  broker.gets_nothing("Ann", "Rejected requests change nothing, so Bob still holds the task.");
  broker.pass(1ms);
  broker.gets("Ann", owl, "Bob's lease has ended, because Ann's extension was rejected.");
}

TEST(LateWorker, TheCurrentHolderKeepsItsTokenWhenItExtends) {
  Broker broker;
  const Delivery delivery = broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.extend(delivery, 25'000, "Ann holds this task.");
  broker.pass(24'999ms);
  broker.extend(delivery, 3'000, "Ann's extended lease lasts another millisecond.");
  broker.nack(delivery, "An extension does not change the token.");
}

TEST(LateWorker, AWorkersOwnOldTokensAreRejected) {
  Broker broker;
  const TaskId owl = broker.enqueue("owl.jpg");
  const Delivery first = broker.gets("Ann", owl);
  Delivery current = first;
  broker.summarize("300 times, Ann nacks the task, leases it again and tries old tokens", [&] {
    for (int round = 0; round < 300; ++round) {
      const Delivery previous = current;
      broker.nack(previous, "Ann holds the task under this token.");
      current = broker.gets("Ann", owl);
      for (const Delivery& old : {previous, first}) {
        broker.ack_is_refused(old, Refusal::stale_lease, "Only Ann's latest token is valid.");
      }
    }
  });
  broker.ack(current, "Ann holds the task under this token.");
}

TEST(LateWorker, ATokenEndsWithItsLease) {
  Broker broker;
  const auto leased = broker.gets_in_order("Ann", broker.enqueue_photos(2), {.max = 2});
  broker.nack(leased[0]);
  broker.is_stale(leased[0], "Ann has given the task back, so it has no current lease.");
  broker.pass(10'000ms);
  broker.is_stale(leased[1], "The lease has expired, although nobody else has the task yet.");
}

TEST(LateWorker, ACompletedTaskHasNoHolder) {
  Broker broker;
  const Delivery delivery = broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.ack(delivery);
  broker.send<Refused>("Ann repeats the ack", Ack{photos, held(delivery)}, "Refused",
                       "The task is gone, so it has no current lease.");
}

TEST(LateWorker, AQueueThatDoesNotExistHasNoHolders) {
  Broker broker;
  broker.send<Refused>("Bob acks task 70 of \"videos\"", Ack{"videos", {{70}, {1, 70}}}, "Refused",
                       "Nobody has used that queue, so it has no leases.");
}

TEST(LateWorker, ATokenFitsOnlyItsOwnTask) {
  Broker broker;
  auto leased = broker.gets_in_order("Ann", broker.enqueue_photos(2), {.max = 2});
  std::swap(leased[0].lease, leased[1].lease);
  for (const Delivery& swapped : leased) {
    broker.is_stale(swapped, "That token was issued for the other task. No two leases share one.");
  }
}

TEST(LateWorker, ManyLeasesAreValidAtOnce) {
  Broker broker;
  const auto leased = broker.gets_in_order("Ann", broker.enqueue_photos(many), {.max = many});
  broker.gets("Bob", broker.enqueue("owl.jpg"));
  for (const Delivery& delivery : {leased[many / 2], leased.front(), leased.back()}) {
    broker.ack(delivery, "Ann still holds this task. Each task has its own current token.");
  }
}

TEST(LateWorker, ATokenFromBeforeARestartIsRejected) {
  Broker broker;
  Delivery late = broker.gets("Ann", broker.enqueue("owl.jpg"));
  broker.crash();
  const Delivery current = broker.gets("Bob", broker.enqueue("wren.jpg"));
  late.task = current.task;
  broker.is_stale(late, "Bob holds this task. Compare the whole token, with its incarnation.");
  broker.ack(current, "Bob holds this task.");
}

}  // namespace queue
