#include "explanation.hpp"

#include <algorithm>
#include <array>

namespace queue {

namespace {

constexpr std::string_view basics = "src/fundamentals/01-what-is-ds.md";
constexpr std::string_view messages = "src/fundamentals/02-message-passing.md";
constexpr std::string_view pattern = "src/fundamentals/03-queue-pattern.md";
constexpr std::string_view building = "src/fundamentals/04-queue-implementation.md";
constexpr std::string_view in_depth = "src/fundamentals/05-queue-in-depth.md";

constexpr auto rules = std::to_array<sim::RuleText>({
    {"payload-kept", "A task is delivered with the payload that it was enqueued with.", basics,
     "Five programs, one job"},
    {"one-holder", "A task has at most one valid lease, and none after it is completed.", basics,
     "A worker falls asleep"},
    {"one-live-lease", "A task is redelivered only after its lease, with any extension, has ended.",
     basics, "A worker falls asleep"},
    {"no-task-lost", "Every acknowledged task is eventually completed or becomes a dead letter.",
     building, "A worker dies, and a photo with it"},
    {"stale-lease-refused", "Only the current lease of a task can ack, nack or extend it.",
     building, "The worker that wasn't dead"},
    {"attempts-bounded", "A task is delivered at most max_attempts times.", building,
     "The photo that always fails"},
    {"pause-kept",
     "A task is not delivered during its delay or backoff. The backoff doubles with each attempt, "
     "up to max_backoff_ms, and half of it is random.",
     building, "The photo that always fails"},
    {"survives-restart", "Everything that the broker acknowledged still holds after a restart.",
     building, "The broker dies"},
    {"stored-once", "Enqueues with the same idempotency key create one task.", in_depth,
     "Uploads that may be sent twice"},
    {"told-as-it-is", "Every reply agrees with the records that the broker has logged.", building,
     "The broker dies"},
    {"state-as-logged", "The broker's memory holds exactly what its log records say.", building,
     "The broker dies"},
    {"written-as-told",
     "The broker logs exactly the changes that a request or an expired lease calls for, within "
     "its limits and in the same step.",
     building, "The broker dies"},
    {"answered-once",
     "Each request gets one reply, as soon as the writes before it are durable and no sooner.",
     building, "The broker dies"},
    {"woken-in-time",
     "next_timeout() is the earliest end of any lease, delay or long poll. After a restart, the "
     "time left comes from the wall clock, but never exceeds the full length.",
     building, "A broker is a function"},
    {"log-kept-short",
     "A snapshot begins once the log exceeds the live data by snapshot_bytes, and is written in "
     "chunks of chunk_bytes, one at a time.",
     in_depth, "A log that stays short"},
    {"snapshot-as-logged", "Replaying a snapshot gives the same state as the log that it replaces.",
     in_depth, "A log that stays short"},
    {"program-told", "A client reports each result to its program once, as the broker sent it.",
     building, "A producer and a worker"},
    {"client-asks",
     "A client sends exactly the requests that are due, and reconnects when one times out.",
     building, "A producer and a worker"},
    {"client-pauses", "A client retries with exponential backoff, and sets its timer accordingly.",
     messages, "An answer gets lost"},
    {"invariants", "The core's state is consistent after every step (check_invariants).", building,
     "A broker is a function"},
    {"contract", "A core replies to each request at most once, with the result type for it.",
     building, "A broker is a function"},
    {"disk", "After a crash, the log recovers every durable write. A snapshot frees the old log.",
     building, "The broker dies"},
    {"liveness", "Once the faults stop, new tasks are stored and all tasks are processed.", pattern,
     "Who notices, and when?"},
    {"Valid Lease Accepted",
     "Until a lease expires, the broker accepts an ack, nack or extension with its token.",
     building, "The worker that wasn't dead"},
    {"One Attempt per Delivery",
     "The attempt count rises by one with each lease that a reply contains. Retrying a dead "
     "letter resets it to 0.",
     building, "The photo that always fails"},
    {"Bounded Backoff",
     "A nacked task is available again within backoff_ms, doubled for each earlier attempt and "
     "capped at max_backoff_ms. A retried dead letter is available at once.",
     building, "The photo that always fails"},
    {"Dead Letter Retention",
     "A dead letter is listed, and can be retried or dropped, until one of those succeeds.",
     building, "The photo that always fails"},
    {"Dead Letter Listing",
     "list_dead returns at most max dead letters with IDs above after, each with its max_attempts.",
     building, "The photo that always fails"},
    {"Every Request Answered",
     "A request gets its reply once the writes before it are durable, unless its own session "
     "has closed.",
     building, "The broker dies"},
});

}  // namespace

std::span<const sim::RuleText> rule_texts() { return rules; }

sim::Account account_of(const sim::Finding& finding, sim::Account account,
                        std::span<const sim::Promise> promises) {
  const std::string& rule = finding.evidence.rule;
  sim::cite_rule(rules, rule.empty() ? finding.checker : rule, account);
  const bool is_promise = std::ranges::count(promises, finding.checker, &sim::Promise::name) > 0;
  if (rule.empty() && is_promise) account.rule.clear();
  return account;
}

}  // namespace queue
