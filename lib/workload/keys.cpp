#include "workload/keys.hpp"

#include <algorithm>
#include <map>
#include <variant>

#include "check/cas_register.hpp"
#include "check/offence.hpp"
#include "node/node_support.hpp"

namespace workload {
namespace {

using Register = check::CasRegister;

/// A compare-and-set that found any value but this one.
struct Mismatch {
  check::Value from;
  friend auto operator<=>(const Mismatch&, const Mismatch&) = default;
};

/// The search's hints assume that an operation accepts one value or all, so this model has none.
struct RegisterWithMismatches {
  using State = check::Value;
  using Action = std::variant<Register::Action, Mismatch>;

  static State initial() { return Register::initial(); }
  static bool step(State& state, const Action& action) {
    if (const auto* mismatch = std::get_if<Mismatch>(&action)) return state != mismatch->from;
    return Register::step(state, std::get<Register::Action>(action));
  }
};

/// Null stands for a missing key, as in Maelstrom.
check::Value value_of(const Json& json) {
  return json.is_null() ? check::Value() : check::Value{json.dump()};
}

bool is_about_the_data(const Operation& operation) {
  const Json& code = operation.reply["code"];
  return operation.outcome() == Outcome::failed &&
         (code == lab::not_found || code == lab::mismatch);
}

/// Nothing if the operation changed nothing, and says nothing about the value.
std::optional<RegisterWithMismatches::Action> action_of(const Operation& operation) {
  const Json& request = operation.request;
  if (operation.outcome() == Outcome::failed) {
    if (!is_about_the_data(operation)) return std::nullopt;
    if (operation.reply["code"] == lab::mismatch) return Mismatch{value_of(request["from"])};
    return check::Read{check::Value()};
  }
  if (request.type() == "write") return check::Write{value_of(request["value"])};
  if (request.type() == "cas") {
    return check::CompareAndSet{value_of(request["from"]), value_of(request["to"])};
  }
  if (operation.outcome() == Outcome::unknown) return std::nullopt;
  return check::Read{value_of(operation.reply["value"])};
}

template <class Model>
struct KeyHistory {
  check::History<Model> operations;
  std::vector<std::size_t> indexes;  // of the same in the whole history

  void add(std::size_t index, const Operation& operation, const Model::Action& action) {
    const bool is_known = operation.outcome() != Outcome::unknown;
    operations.push_back({check::ProcessId{index}, "", operation.called,
                          is_known ? operation.returned : std::nullopt, action});
    indexes.push_back(index);
  }
};

/// If the last operation saw a value that only a rejected request wrote, that is the whole story.
/// A missing value can have other causes, so a rejected deletion is only added to it.
void blame_rejected(const History& history, Violation& violation) {
  const Operation& last = history.operations[violation.operations.back()];
  if (last.outcome() != Outcome::ok || last.request.type() == "write") return;
  const Json& seen = last.request.type() == "read" ? last.reply["value"] : last.request["from"];
  std::optional<std::size_t> rejected;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& other = history.operations[i];
    const std::string& type = other.request.type();
    if (type != "write" && type != "cas") continue;
    const Json& written = other.request[type == "cas" ? "to" : "value"];
    if (written != seen || other.request["key"] != last.request["key"]) continue;
    if (other.outcome() != Outcome::failed && !seen.is_null()) return;
    if (other.outcome() == Outcome::failed && other.called <= *last.returned) rejected = i;
  }
  if (!rejected) return;
  const Operation& writer = history.operations[*rejected];
  const std::string rejection =
      writer.name() + " got " + writer.reply.brief() + ", which means that it had no effect";
  violation.what = seen.is_null()
                       ? violation.what + "; " + rejection
                       : last.name() + " saw " + seen.brief() + ", although " + rejection;
  violation.at = std::max(violation.at, *writer.returned);
  violation.operations.push_back(*rejected);
}

template <class Model>
std::optional<Violation> violation_of(const History& history, const KeyHistory<Model>& key) {
  const check::Verdict verdict = check::check_object(key.operations, {}).verdict;
  if (verdict == check::Verdict::linearizable) return std::nullopt;
  if (verdict == check::Verdict::undecided) {
    const Json& name = history.operations[key.indexes.front()].request["key"];
    return Violation{"undecided", "too many requests for key " + name.dump() + " overlap to decide",
                     history.end};
  }
  const check::Bounds each_step{.configurations = 100'000, .go_on = {}};  // of shortening it
  Violation violation{.promise = std::string(linearizable.name), .what = "", .at = {}};
  std::string before;
  for (const std::uint64_t number : check::find_offence(key.operations, each_step)) {
    violation.operations.push_back(key.indexes[number]);
    const Operation& operation = history.operations[key.indexes[number]];
    violation.at = std::max(violation.at, *operation.returned);
    violation.what = "no order of the requests explains that " + operation.name() + " got " +
                     operation.reply.brief() + before;
    before += (before.empty() ? ", given " : ", ") + operation.request.brief() + " -> " +
              operation.reply.brief();
  }
  violation.rejected_reply = violation.operations.back();
  violation.about = Json::object({{"key", history.operations[key.indexes.front()].request["key"]}});
  blame_rejected(history, violation);
  return violation;
}

}  // namespace

ResultErrors key_errors() {
  return {{"read", lab::not_found}, {"cas", lab::not_found}, {"cas", lab::mismatch}};
}

Violations check_keys(const History& history) {
  Violations found;
  std::map<Json, KeyHistory<Register>> without_mismatches;
  std::map<Json, KeyHistory<RegisterWithMismatches>> keys;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    const std::string& type = operation.request.type();
    if (type != "read" && type != "write" && type != "cas") continue;
    if (is_about_the_data(operation) &&
        !is_result(key_errors(), operation.request, operation.reply)) {
      found.push_back(rejecting({std::string(well_formed.name),
                                 operation.name() + " got " + operation.reply.brief() +
                                     ", which is no possible result of a " + type,
                                 *operation.returned,
                                 {i}}));
    } else if (const auto action = action_of(operation)) {
      keys[operation.request["key"]].add(i, operation, *action);
      const auto* plain = std::get_if<Register::Action>(&*action);
      if (plain != nullptr) without_mismatches[operation.request["key"]].add(i, operation, *plain);
    }
  }
  for (const auto& [name, key] : keys) {
    // The search with hints is faster, and finds most violations.
    std::optional<Violation> violation = violation_of(history, without_mismatches[name]);
    if (!violation && key.indexes != without_mismatches[name].indexes) {
      violation = violation_of(history, key);
    }
    if (violation) found.push_back(*violation);
  }
  return found;
}

}  // namespace workload
