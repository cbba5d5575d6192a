#include "request_labels.hpp"

#include <algorithm>

#include "core/overloaded.hpp"
#include "messages_wire.hpp"

namespace raft {

namespace {

/// A simulated value is a number, padded with dots and ended by a semicolon.
std::string shortened(std::string_view text) {
  constexpr std::size_t max_part = 8;
  constexpr std::size_t kept_of_part = 5;
  constexpr std::size_t max_length = 28;
  std::string parts;
  while (!text.empty()) {
    std::string part(text.substr(0, std::min(text.find(';'), text.size()) + 1));
    text.remove_prefix(part.size());
    std::erase(part, '.');
    parts += part.size() > max_part ? ".." + part.substr(part.size() - kept_of_part) : part;
  }
  // A faulty core may return any bytes.
  std::ranges::replace_if(parts, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return parts.size() > max_length ? "." + parts.substr(parts.size() - max_length) : parts;
}

std::string operation_label(const Operation& operation) {
  const std::string key = shortened(kv::key_of(operation));
  const auto ending = [](std::optional<kv::Version> expected) -> std::string {
    return expected ? ", if version " + std::to_string(*expected) + ")" : ")";
  };
  if (const auto* put = std::get_if<kv::Put>(&operation)) {
    return "put(" + key + ", " + value_label(put->value.view()) + ending(put->expected);
  }
  if (const auto* append = std::get_if<kv::Append>(&operation)) {
    return "append(" + key + ", " + value_label(append->value.view()) + ")";
  }
  return "delete(" + key + ending(std::get<kv::Delete>(operation).expected);
}

}  // namespace

std::string value_label(std::string_view value) { return '"' + shortened(value) + '"'; }

std::string command_label(const Command& command) {
  return std::visit(core::Overloaded{
                        [](const ClientRequest& request) {
                          if (!request.once) return operation_label(request.operation);
                          return operation_label(request.operation) + " as write " +
                                 std::to_string(request.once->sequence) + " of session " +
                                 std::to_string(request.once->session.value);
                        },
                        [](const ClientQuery& read) {
                          const bool is_stale = read.consistency == Consistency::stale;
                          return "get(" + shortened(read.query.key) + (is_stale ? ", stale)" : ")");
                        },
                        [](const OpenSession&) { return std::string("a request for a session"); },
                        [](const ChangeMembers&) { return std::string("a membership change"); },
                        [](const TransferLeadership& move) {
                          return "a leadership transfer to node " + std::to_string(move.to.value);
                        },
                    },
                    command);
}

std::string answer_label(const Answer& answer) {
  if (const auto* stored = std::get_if<kv::Stored>(&answer)) {
    return "\"stored as version " + std::to_string(stored->version) + "\"";
  }
  if (const auto* found = std::get_if<kv::Found>(&answer)) {
    return value_label(found->value.view()) + " (version " + std::to_string(found->version) + ")";
  }
  if (const auto* conflict = std::get_if<kv::Conflict>(&answer)) {
    return "\"conflict with version " + std::to_string(conflict->version) + "\"";
  }
  return std::holds_alternative<kv::Missing>(answer) ? "\"missing\"" : "\"too large\"";
}

std::string result_label(const Result& result) {
  if (const auto* executed = std::get_if<Executed>(&result)) return answer_label(executed->answer);
  if (const auto* refused = std::get_if<Refused>(&result)) {
    return "a rejection (" + std::string(wire::name_of(refused->reason)) + ")";
  }
  if (const auto* opened = std::get_if<SessionOpened>(&result)) {
    return "session " + std::to_string(opened->session.value);
  }
  return std::holds_alternative<Unknown>(result) ? "\"outcome unknown\"" : "\"done\"";
}

}  // namespace raft
