// exercises/harness/queue/broker.hpp drives the broker. Leases last ten seconds by default.
#include "broker.hpp"
#include "inherited_name.hpp"

namespace queue {

TEST(HandOut, TheOldestPhotoComesFirst) {
  Broker broker({}, Tokens::hidden);
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.enqueue("wren.jpg");
  broker.gets("Ann", owl, "The oldest task comes first.");
}

TEST(HandOut, TheNextWorkerGetsTheNextPhoto) {
  Broker broker({}, Tokens::hidden);
  const TaskId owl = broker.enqueue("owl.jpg");
  const TaskId wren = broker.enqueue("wren.jpg");
  broker.gets("Ann", owl);
  broker.gets("Bob", wren, "A task that has been handed out must leave the queue.");
  broker.gets_nothing("Ann", "Both tasks have been handed out.");
}

TEST(HandOut, AWorkerCanLeaseSeveralPhotos) {
  Broker broker({}, Tokens::hidden);
  const TaskIds ids = broker.enqueue_photos(7);
  broker.gets_in_order("Ann", {ids[0], ids[1], ids[2]}, {.max = 3},
                       "A worker gets the oldest tasks, in order, up to the command's max.");
  broker.gets_in_order("Ann", {ids[3], ids[4]}, {.max = 2, .visibility_ms = 2'500},
                       "All the tasks that have been handed out must leave the queue.");
  broker.gets_in_order("Bob", {ids[5], ids[6]}, {.max = 5},
                       "If fewer tasks than max are waiting, the worker gets them all.");
  broker.gets_nothing("Bob", "All the tasks have been handed out.", {.max = 5});
}

TEST(HandOut, ALargeRequestIsFilledCompletely) {
  Broker broker({}, Tokens::hidden);
  const TaskIds ids = broker.enqueue_photos(2 * many);
  broker.gets_in_order("Ann", {ids.begin(), ids.begin() + many}, {.max = many},
                       "Only the command's max limits how many tasks a worker gets.");
  broker.gets_in_order("Bob", {ids.begin() + many, ids.end()}, {.max = many},
                       "Bob gets exactly the tasks that Ann did not get.");
  broker.gets_nothing("Ann", "All the tasks have been handed out.");
}

TEST(HandOut, ANewPhotoWaitsBehindTheOlderOnes) {
  Broker broker({}, Tokens::hidden);
  broker.gets_nothing("Ann", "Nothing has been enqueued yet.");
  broker.gets("Ann", broker.enqueue("lake.jpg"));
  const TaskIds ids = broker.enqueue_photos(3);
  broker.gets("Bob", ids[0], "A queue that was empty must work again.");
  const TaskId owl = broker.enqueue("owl.jpg");
  broker.gets_in_order("Ann", {ids[1], ids[2], owl}, {.max = 4}, "The oldest task comes first.");
}

TEST(HandOut, EachQueueHasItsOwnPhotos) {
  Broker broker({}, Tokens::hidden);
  const TaskId letter = broker.enqueue("Dear Bob", "mail");
  const TaskIds ids = broker.enqueue_photos(2);
  const TaskId reply = broker.enqueue("Dear Pat", "mail");
  broker.gets_nothing("Ann", "That queue has no task.", {.queue = "videos"});
  broker.gets_in_order("Ann", ids, {.max = 5}, R"(Ann asked the queue "photos".)");
  broker.gets_in_order("Bob", {letter, reply}, {.max = 5, .queue = "mail"},
                       "Handing out the tasks of one queue must not change another queue.");
  const char* name = exercise::inherited_name();
  broker.gets_nothing("Ann", "That queue has no task.", {.queue = name});
  broker.gets("Ann", broker.enqueue("lake.jpg", name), "", {.queue = name});
}

TEST(HandOut, AnAckLeavesTheWaitingPhotosAlone) {
  Broker broker({}, Tokens::hidden);
  const TaskIds ids = broker.enqueue_photos(3);
  broker.ack(broker.gets("Ann", ids[0]));
  broker.gets_in_order("Bob", {ids[1], ids[2]}, {.max = 5}, "Ann's ack concerns only her task.");
}

TEST(HandOut, EveryPayloadArrivesUnchanged) {
  Broker broker({}, Tokens::hidden);
  TaskIds ids;
  for (const std::string& payload : {std::string("owl.jpg"), std::string(), std::string("owl.jpg"),
                                     std::string(" \0\xff\n", 4), std::string(20'000, 'x')}) {
    ids.push_back(broker.enqueue(payload));
  }
  broker.gets_in_order("Ann", ids, {.max = 9}, "Each upload is a task, whatever its payload is.");
}

}  // namespace queue
