#include "transaction_file.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "events.hpp"
#include "wire/json_value.hpp"

namespace isolation {

namespace {

using wire::JsonArray;
using wire::JsonValue;
using Problem = std::unexpected<std::string>;
using Done = std::expected<void, std::string>;

template <class Type>
const Type* field(const wire::JsonObject& event, std::string_view name) {
  const auto found = std::ranges::find(event, name, &wire::JsonMember::name);
  return found == event.end() ? nullptr : std::get_if<Type>(&found->value.held);
}

bool is_printable(const std::string& text) {
  return std::ranges::none_of(text, [](unsigned char letter) { return letter < ' '; });
}

/// A read may leave out its list unless the event `has_results`.
std::expected<check::ListAccess, std::string> access_of(const JsonValue& value, bool has_results) {
  const auto* parts = std::get_if<JsonArray>(&value.held);
  const std::size_t size = parts != nullptr ? parts->size() : 0;
  const auto* kind = size > 0 ? std::get_if<std::string>(&parts->front().held) : nullptr;
  const bool is_bare_read = kind != nullptr && *kind == "r" && size == 2 && !has_results;
  if (!is_bare_read && (kind == nullptr || size != 3 || (*kind != "append" && *kind != "r"))) {
    return Problem(R"(each step must be ["append", KEY, ELEMENT] or ["r", KEY, LIST])");
  }
  check::ListAccess access;
  if (const auto* name = std::get_if<std::string>(&(*parts)[1].held)) {
    access.key = *name;
    if (!is_printable(*name)) return Problem("a key must not contain control characters");
  } else if (const auto* number = std::get_if<std::int64_t>(&(*parts)[1].held)) {
    access.key = "key " + std::to_string(*number);
  } else {
    return Problem("a key must be a string or an integer");
  }
  const auto& last = parts->back().held;
  if (*kind == "append") {
    if (!std::holds_alternative<std::int64_t>(last))
      return Problem("an appended element must be an integer");
    access.appended = std::get<std::int64_t>(last);
    return access;
  }
  if (is_bare_read || std::holds_alternative<wire::JsonNull>(last)) return access;
  if (!std::holds_alternative<JsonArray>(last)) return Problem("a read must return a list or null");
  for (const JsonValue& element : std::get<JsonArray>(last)) {
    if (!std::holds_alternative<std::int64_t>(element.held))
      return Problem("a list must hold integers");
    access.found.push_back(std::get<std::int64_t>(element.held));
  }
  return access;
}

/// Pairs each completion with its process's invocation. The order of the events is the clock.
class TransactionReader {
 public:
  Done take(const JsonValue& value, linearize::Place place) {
    const auto* event = std::get_if<wire::JsonObject>(&value.held);
    if (event == nullptr) return Problem(R"(an event must be an object with "type" and "value")");
    const core::Instant now{core::Duration(++events_)};
    if (field<wire::JsonObject>(*event, "request") != nullptr) return take_request(*event, place);
    if (const auto* name = field<std::string>(*event, "process")) {
      if (*name == "nemesis") return {};
      return Problem(R"("process" must be an integer, or "nemesis")");
    }
    const auto* held = field<std::string>(*event, "type");
    const std::string type = held != nullptr ? *held : "";
    if (type != "invoke" && type != "ok" && type != "fail" && type != "info") {
      return Problem(R"("type" must be "invoke", "ok", "fail" or "info")");
    }
    const auto* number = field<std::int64_t>(*event, "process");
    const std::int64_t process = number != nullptr ? *number : 0;
    const auto [open, is_new] = open_.try_emplace(process, history_.size());
    if (!is_new && type == "invoke") {
      return Problem("process " + std::to_string(process) + " already has a transaction in flight");
    }
    if (is_new) history_.emplace_back();  // without an invocation, it may have begun at any time
    check::Transaction& transaction = history_[open->second];
    locations_.resize(history_.size());
    locations_[open->second].add(place, *event);
    const auto* index = field<std::int64_t>(*event, "index");
    transaction.name = "T" + std::to_string(index != nullptr ? *index : events_ - 1);
    const auto* name = field<std::string>(*event, "name");
    if (name != nullptr && !name->empty() && is_printable(*name)) transaction.name = *name;
    (type == "invoke" ? transaction.called : transaction.returned) = now;
    using enum check::Ending;
    transaction.ending = type == "fail" ? aborted : unknown;
    if (type == "ok") transaction.ending = committed;
    if (type != "invoke") open_.erase(open);
    return is_new || type == "ok" ? read_accesses(*event, "value", transaction) : Done{};
  }

  TransactionFile finish() { return {std::move(history_), std::move(locations_)}; }

 private:
  /// A line of the history.jsonl of ./lab maelstrom, which has a whole transaction and its times.
  Done take_request(const wire::JsonObject& line, linearize::Place place) {
    const auto time = [&](std::string_view name) {
      const auto* us = field<std::int64_t>(line, name);
      return core::Instant(core::Duration(us != nullptr ? *us : 0));
    };
    const auto is = [](const wire::JsonObject* object, std::string_view name, const char* text) {
      const auto* found = object != nullptr ? field<std::string>(*object, name) : nullptr;
      return found != nullptr && *found == text;
    };
    const auto* reply = field<wire::JsonObject>(line, "reply");
    const bool is_committed = is(reply, "type", "txn_ok");
    using enum check::Ending;
    check::Transaction transaction{"T" + std::to_string(events_),
                                   is(&line, "outcome", "fail") ? aborted : unknown,
                                   time("called_us"),
                                   time("returned_us"),
                                   {}};
    if (is_committed) transaction.ending = committed;
    const auto* body = is_committed ? reply : field<wire::JsonObject>(line, "request");
    if (const Done done = read_accesses(*body, "txn", transaction); !done) {
      return Problem(done.error() + "; of ./lab maelstrom's runs, only -w txn-list-append fits");
    }
    // A final append only tests progress: it may be repeated, and nobody reads its key.
    const auto* is_final = field<bool>(line, "final");
    const bool appends = !transaction.accesses.empty() && transaction.accesses.front().appended;
    if (is_final != nullptr && *is_final && appends) return {};
    history_.push_back(std::move(transaction));
    locations_.emplace_back().add(place, line);
    return {};
  }

  static Done read_accesses(const wire::JsonObject& event, const std::string& name,
                            check::Transaction& transaction) {
    const auto* steps = field<JsonArray>(event, name);
    if (steps == nullptr) {
      return Problem('"' + name + R"(" must be the list of the transaction's steps)");
    }
    transaction.accesses.clear();
    for (const JsonValue& step : *steps) {
      auto access = access_of(step, transaction.ending == check::Ending::committed);
      if (!access) return Problem(access.error());
      transaction.accesses.push_back(std::move(*access));
    }
    return {};
  }

  std::vector<check::Transaction> history_;
  std::vector<linearize::Location> locations_;
  std::map<std::int64_t, std::uint64_t> open_;  // by process
  std::int64_t events_ = 0;
};

}  // namespace

std::expected<TransactionFile, std::string> read_transactions(std::string_view text) {
  TransactionReader reader;
  const Done done =
      linearize::read_events(text, std::bind_front(&TransactionReader::take, &reader));
  if (!done) return Problem(done.error());
  return reader.finish();
}

}  // namespace isolation
