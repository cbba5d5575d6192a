#include "rule.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace chat {

namespace {

constexpr std::string_view basics = "src/real-time/02-chat-basics.md";
constexpr std::string_view pub_sub = "src/real-time/03-pub-sub.md";
constexpr std::string_view ordering = "src/real-time/04-message-ordering.md";

constexpr std::array<sim::RuleText, 21> texts = {{
    {"Deduplication", "A retry with a known ID gets the original number, and is not stored again.",
     basics, "Broadcast"},
    {"Message Integrity", "A message keeps the room, sender and text with which it was posted.",
     basics, "Broadcast"},
    {"Persist Before Delivering",
     "A message is delivered or acknowledged only once it is durable, because a crash could "
     "otherwise take it back.",
     pub_sub, "Store first, then deliver"},
    {"Durability", "A durable message survives every restart.", pub_sub,
     "Store first, then deliver"},
    {"Clean Reset",
     "A deletion is acknowledged once it is durable, and the room then starts again at message 1. "
     "A new log never shows a message that it does not contain.",
     pub_sub, "Store first, then deliver"},
    {"Truthful Responses",
     "A response matches its request, and a request is rejected only for a reason that applies.",
     basics, "The message format"},
    {"Client Protocol",
     "A client reports one outcome for each post, retries temporary errors, and keeps `seen` in a "
     "retry, or sends 0 after a reset.",
     basics, "The message format"},
    {"Bounded Resources",
     "Batches, traffic and disk usage stay within the configured sizes and intervals.", pub_sub,
     "Topics"},
    {"Limits", "A request that exceeds a configured limit is rejected.", basics,
     "The message format"},
    {"Total Order", "Within a room, a sequence number identifies the same message for everyone.",
     ordering, "One counter"},
    {"Gapless Delivery", "Each connection is sent a room's messages in order, without gaps.",
     pub_sub, "History on join"},
    {"No Duplicate Delivery", "A connection is sent each message only once.", ordering,
     "One counter"},
    {"Resume From Offset",
     "A returning client resumes right after its last message, unless the room has dropped the "
     "next one. A new client starts with the recent history.",
     pub_sub, "History on join"},
    {"Topic Isolation", "A room's messages go only to connections that have joined it.", pub_sub,
     "Topics"},
    {"History Paging",
     "A read returns a full page of consecutive messages that ends right before the requested "
     "number.",
     pub_sub, "History on join"},
    {"Complete Fan-Out",
     "Every connection in the room, including the sender's, is sent every message without "
     "having to ask again.",
     basics, "Broadcast"},
    {"Backpressure", "Nothing is pushed to a connection while its send buffer is full.", ordering,
     "Slow consumers"},
    {"No Head-of-Line Blocking", "A slow client delays nobody else.", ordering, "Slow consumers"},
    {"Prompt Delivery", "A server does not wait for its next heartbeat to do what it can do now.",
     pub_sub, "Topics"},
    {"Eventual Delivery",
     "Once faults end, every request gets a response and every client gets every message.", pub_sub,
     "Topics"},
    {"Accurate Presence",
     "A user list is sorted and has no duplicates. Once faults end, it names exactly the users "
     "who have a connection in the room.",
     "src/real-time/05-presence.md", "Send the state, not the changes"},
}};
static_assert(texts.size() == std::to_underlying(Rule::presence) + 1U);

}  // namespace

std::span<const sim::RuleText> rule_texts() { return texts; }

Guarantee guarantee_of(Rule rule) {
  if (rule == Rule::bounded_resources) return Guarantee::slow_ones_wait;
  if (rule <= Rule::limits) return Guarantee::said_once;
  if (rule == Rule::total_order) return Guarantee::same_for_all;
  if (rule <= Rule::fan_out) return Guarantee::nothing_missed;
  if (rule <= Rule::head_of_line) return Guarantee::slow_ones_wait;
  return rule <= Rule::eventual_delivery ? Guarantee::heard_by_all : Guarantee::who_is_there;
}

sim::Finding finding_of(const Violation& violation) {
  return sim::finding_under(texts.at(std::to_underlying(violation.rule)), violation.what,
                            violation.evidence);
}

bool breaks(const sim::Finding& finding, Rule rule) {
  return finding.evidence.rule == texts.at(std::to_underlying(rule)).name;
}

std::string label(const std::string& room, Number number) {
  return "message " + std::to_string(number) + " of " + room;
}

std::string label(const std::string& name, core::SessionId session) {
  const std::string connection = "connection " + std::to_string(session.value);
  return name.empty() ? connection : name + " (" + connection + ")";
}

std::string label(core::NodeId node) {
  return node.value == 1 ? "the broker" : "server " + std::to_string(node.value - 1);
}

std::vector<Number> numbers_in(const std::vector<Message>& messages) {
  std::vector<Number> numbers(messages.size());
  std::ranges::transform(messages, numbers.begin(), &Message::number);
  return numbers;
}

std::string ranges_of(const std::vector<Number>& numbers) {
  std::string text;
  for (std::size_t first = 0, last = 0; first < numbers.size(); first = ++last) {
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    text += (first == 0 ? "" : ", ") + std::to_string(numbers[first]);
    if (last > first) text += "-" + std::to_string(numbers[last]);
  }
  return text.empty() ? "none" : text;
}

std::string messages_label(const std::vector<Number>& numbers) {
  if (numbers.empty()) return "no messages";
  return (numbers.size() == 1 ? "message " : "messages ") + ranges_of(numbers);
}

std::string id_label(const std::string& id) { return "ID " + id.substr(0, 6); }

std::string log_label(Log log) { return "log " + std::to_string(log); }

}  // namespace chat
