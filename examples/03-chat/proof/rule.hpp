// The named rules into which the chat's promises break down. README.md lists them by promise.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages.hpp"
#include "sim/rule_text.hpp"

namespace chat {

enum class Guarantee : std::uint8_t {
  said_once,
  same_for_all,
  nothing_missed,
  slow_ones_wait,
  heard_by_all,
  who_is_there,
};

/// Grouped by promise, in the order of Guarantee.
enum class Rule : std::uint8_t {
  deduplication,
  integrity,
  persist_first,
  durability,
  clean_reset,
  truthful_responses,
  client_protocol,
  bounded_resources,
  limits,
  total_order,
  gapless,
  no_duplicates,
  resume,
  topic_isolation,
  paging,
  fan_out,
  backpressure,
  head_of_line,
  prompt_delivery,
  eventual_delivery,
  presence,
};

struct Violation {
  Rule rule = Rule::deduplication;
  std::string what;
  sim::Evidence evidence = {};
  std::optional<Guarantee> endangers = {};  // if that depends on the request, not only on the rule
};

/// In the order of Rule.
std::span<const sim::RuleText> rule_texts();
Guarantee guarantee_of(Rule rule);
/// The caller fills in its checker.
sim::Finding finding_of(const Violation& violation);
bool breaks(const sim::Finding& finding, Rule rule);

/// "message 3 of alps"
std::string label(const std::string& room, Number number);
/// "Ann (connection 4)"
std::string label(const std::string& name, core::SessionId session);
/// "the broker" or "server 1"
std::string label(core::NodeId node);
std::vector<Number> numbers_in(const std::vector<Message>& messages);
/// "1-3, 5, 2"
std::string ranges_of(const std::vector<Number>& numbers);
/// "messages 1-3, 5"
std::string messages_label(const std::vector<Number>& numbers);
/// "ID 3fa85f"
std::string id_label(const std::string& id);
/// "log 2718281828"
std::string log_label(Log log);

}  // namespace chat
