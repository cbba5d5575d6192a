#include "history_file.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "events.hpp"
#include "text.hpp"
#include "wire/file_text.hpp"
#include "wire/json_value.hpp"

namespace linearize {

namespace {

using wire::JsonObject;
using wire::JsonValue;

std::string in_quotes(const std::string& text) {
  std::string out = "\"";
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') out += '\\';
    if (static_cast<unsigned char>(letter) < 0x20) {
      out += concat("\\u00", letter / 16) + "0123456789abcdef"[letter % 16];
    } else {
      out += letter;
    }
  }
  return out + "\"";
}

/// The one text of a value, however it was written. The error says what cannot be compared.
std::expected<std::string, std::string> canonical(const JsonValue& value);

std::expected<std::string, std::string> canonical_object(JsonObject object) {
  std::ranges::sort(object, {}, &wire::JsonMember::name);
  std::string out;
  for (const wire::JsonMember& member : object) {
    const auto text = canonical(member.value);
    if (!text) return text;
    out += (out.empty() ? "" : ",") + in_quotes(member.name) + ":" + *text;
  }
  return "{" + out + "}";
}

std::expected<std::string, std::string> canonical_array(const wire::JsonArray& array) {
  std::string out;
  for (const JsonValue& element : array) {
    const auto text = canonical(element);
    if (!text) return text;
    out += (out.empty() ? "" : ",") + *text;
  }
  return "[" + out + "]";
}

std::expected<std::string, std::string> canonical(const JsonValue& value) {
  if (std::holds_alternative<wire::JsonNull>(value.held)) return "null";
  if (const bool* truth = std::get_if<bool>(&value.held)) return *truth ? "true" : "false";
  if (const auto* number = std::get_if<std::int64_t>(&value.held)) return std::to_string(*number);
  if (const auto* text = std::get_if<std::string>(&value.held)) return in_quotes(*text);
  if (const auto* array = std::get_if<wire::JsonArray>(&value.held)) return canonical_array(*array);
  if (const auto* object = std::get_if<JsonObject>(&value.held)) return canonical_object(*object);
  return std::unexpected("a number is not a 64-bit integer; write it as a string");
}

std::expected<Value, std::string> one_value(const JsonValue* value, ModelName model) {
  if (value == nullptr || std::holds_alternative<wire::JsonNull>(value->held)) return Value();
  if (model == ModelName::kv) {
    const auto* held = std::get_if<std::string>(&value->held);
    if (held == nullptr)
      return std::unexpected(R"("value" must be a string or null with --model kv)");
    return Value(*held);
  }
  auto text = canonical(*value);
  if (!text) return std::unexpected("\"value\": " + text.error());
  return Value(std::move(*text));
}

class HistoryReader {
 public:
  explicit HistoryReader(ModelName model) : model_(model) {}

  // The error lacks only the number of the line.
  std::expected<void, std::string> read_event(const JsonObject& object, Place place) {
    object_ = &object;
    place_ = place;
    if (text("process") == "nemesis") return {};  // what was done to the system, and by no client
    const auto process = number("process", "it tells the clients apart");
    if (!process) return std::unexpected(process.error());
    const auto time = number("time", "nanoseconds from any beginning");
    if (!time) return std::unexpected(time.error());
    const std::string type = text("type").value_or("");
    if (type == "invoke") return invoke(*process, *time);
    if (type == "ok" || type == "fail" || type == "info") return complete(*process, *time, type);
    return std::unexpected(R"("type" must be "invoke", "ok", "fail" or "info")");
  }

  std::vector<Entry> take() { return std::move(entries_); }

 private:
  using Problem = std::unexpected<std::string>;

  const JsonValue* member(std::string_view name) const {
    const auto found = std::ranges::find(*object_, name, &wire::JsonMember::name);
    return found == object_->end() ? nullptr : &found->value;
  }

  std::optional<std::string> text(std::string_view name) const {
    const JsonValue* value = member(name);
    const auto* held = value != nullptr ? std::get_if<std::string>(&value->held) : nullptr;
    return held != nullptr ? std::optional(*held) : std::nullopt;
  }

  std::expected<std::int64_t, std::string> number(std::string_view name,
                                                  std::string_view meaning) const {
    const JsonValue* value = member(name);
    const auto* held = value != nullptr ? std::get_if<std::int64_t>(&value->held) : nullptr;
    if (held != nullptr && *held >= 0) return *held;
    return Problem(concat("\"", name, "\" must be a whole number from 0: ", meaning));
  }

  std::expected<Function, std::string> function() const {
    const std::string name = text("f").value_or("");
    if (name == "acquire" || name == "release") {
      if (model_ == ModelName::lock) return Function::cas;
      return Problem(concat(R"("f" is ")", name, R"(": that needs --model lock)"));
    }
    if (model_ == ModelName::lock)
      return Problem(R"("f" must be "acquire" or "release" with --model lock)");
    if (model_ == ModelName::kv) {
      if (name == "get") return Function::read;
      if (name == "put") return Function::write;
      if (name == "append") return Function::append;
      if (name == "cas") return Function::cas;
      return Problem(R"("f" must be "get", "put", "append" or "cas" with --model kv)");
    }
    if (name == "read") return Function::read;
    if (name == "write") return Function::write;
    if (name == "cas" && model_ == ModelName::cas) return Function::cas;
    if (name == "cas") return Problem(R"("f" is "cas": that needs --model cas)");
    return Problem(model_ == ModelName::cas
                       ? R"("f" must be "read", "write" or "cas" with --model cas)"
                       : R"("f" must be "read" or "write" with --model register)");
  }

  std::expected<void, std::string> read_key(Entry& entry) const {
    const JsonValue* key = member("key");
    if (key == nullptr || std::holds_alternative<wire::JsonNull>(key->held)) {
      if (model_ != ModelName::kv) return {};
      return Problem(R"("key" is missing: with --model kv each operation names one)");
    }
    auto text = canonical(*key);
    if (!text) return Problem("\"key\": " + text.error());
    entry.key = std::move(*text);
    return {};
  }

  std::expected<void, std::string> read_value(Entry& entry) const {
    if (model_ == ModelName::lock) {
      (text("f") == "acquire" ? entry.value : entry.from) = std::to_string(entry.process);
      return {};
    }
    const JsonValue* value = member("value");
    if (entry.function != Function::cas) {
      auto one = one_value(value, model_);
      if (!one) return Problem(one.error());
      entry.value = std::move(*one);
      if (entry.function == Function::append && !entry.value) {
        return Problem(R"("value" of an append must be a string)");
      }
      return {};
    }
    const auto* pair = value != nullptr ? std::get_if<wire::JsonArray>(&value->held) : nullptr;
    if (pair == nullptr || pair->size() != 2) {
      return Problem(R"("value" of a cas must be [from, to])");
    }
    auto from = one_value(&pair->front(), model_);
    auto to = one_value(&pair->back(), model_);
    if (!from || !to) return Problem(from ? to.error() : from.error());
    entry.from = std::move(*from);
    entry.value = std::move(*to);
    return {};
  }

  std::expected<void, std::string> invoke(std::int64_t process, std::int64_t time) {
    if (open_.contains(process)) {
      return Problem(concat("process ", process,
                            " has an operation open already; it must complete first, "
                            "as \"info\" if nobody knows how"));
    }
    const auto before = free_since_.find(process);
    if (before != free_since_.end() && time < before->second) {
      return Problem(
          concat("\"time\" is before the end of process ", process, "'s last operation"));
    }
    Entry entry;
    entry.process = process;
    entry.called = time;
    entry.location.add(place_, *object_);
    const auto f = function();
    if (!f) return Problem(f.error());
    entry.function = *f;
    if (auto good = read_key(entry); !good) return good;
    if (auto good = read_value(entry); !good && *f != Function::read) return good;
    open_[process] = entries_.size();
    entries_.push_back(std::move(entry));
    return {};
  }

  std::expected<void, std::string> complete(std::int64_t process, std::int64_t time,
                                            const std::string& type) {
    const auto open = open_.find(process);
    if (open == open_.end()) {
      return Problem(concat("process ", process,
                            " completes what it did not invoke; a line with "
                            "\"invoke\" comes first"));
    }
    Entry& entry = entries_[open->second];
    open_.erase(open);
    if (time < entry.called) return Problem("\"time\" is before the invocation's");
    const auto f = function();
    if (!f) return Problem(f.error());
    const bool is_other =
        model_ == ModelName::lock && (text("f") == "acquire") != entry.value.has_value();
    if (*f != entry.function || is_other) return Problem("\"f\" is not that of the invocation");
    free_since_[process] = time;
    entry.has_failed = type == "fail";
    entry.returned = time;
    entry.location.add(place_, *object_);
    if (type != "ok") return {};
    entry.is_answered = true;
    const JsonValue* value = member("value");
    const bool is_null = value == nullptr || std::holds_alternative<wire::JsonNull>(value->held);
    if (entry.function == Function::read || !is_null) return read_value(entry);
    return {};
  }

  ModelName model_;
  const JsonObject* object_ = nullptr;
  Place place_;
  std::vector<Entry> entries_;
  std::map<std::int64_t, std::uint64_t> open_;       // by process: its entry
  std::map<std::int64_t, std::int64_t> free_since_;  // by process
};

JsonValue* field_of(JsonValue& event, std::string_view name) {
  auto* object = std::get_if<JsonObject>(&event.held);
  if (object == nullptr) return nullptr;
  const auto found = std::ranges::find(*object, name, &wire::JsonMember::name);
  return found == object->end() ? nullptr : &found->value;
}

bool has_text(JsonValue& event, std::string_view name, std::string_view text) {
  const JsonValue* value = field_of(event, name);
  const auto* held = value != nullptr ? std::get_if<std::string>(&value->held) : nullptr;
  return held != nullptr && *held == text;
}

/// The event's value, if that has two elements.
wire::JsonArray* pair_in(JsonValue& event) {
  JsonValue* value = field_of(event, "value");
  auto* array = value != nullptr ? std::get_if<wire::JsonArray>(&value->held) : nullptr;
  return array != nullptr && array->size() == 2 ? array : nullptr;
}

/// Jepsen's conventions, which only the whole history reveals.
struct Conventions {
  bool has_times = false;
  bool has_keys_in_values = false;  // [key value], as jepsen.independent writes them
};

std::expected<Conventions, std::string> conventions_of(std::string_view text,
                                                       const auto& read_all) {
  Conventions found;
  const bool in_edn = is_edn(text);
  const auto inspect = [&](JsonValue event, Place) -> std::expected<void, std::string> {
    if (!std::holds_alternative<JsonObject>(event.held)) {
      return std::unexpected(
          in_edn ? "an event in EDN is a map, such as {:process 0, :type :invoke, ...}"
                 : "this is no JSON object; each event is one");
    }
    if (!has_text(event, "type", "invoke")) return {};
    found.has_times |= field_of(event, "time") != nullptr;
    const wire::JsonArray* pair = pair_in(event);
    if (pair == nullptr || field_of(event, "key") != nullptr) return {};
    // In JSON, a recorder may repeat a read's result in its call, and that may be a pair too.
    const bool is_read = (has_text(event, "f", "read") || has_text(event, "f", "get")) &&
                         (in_edn || std::holds_alternative<wire::JsonNull>(pair->back().held));
    const bool is_keyed_cas = has_text(event, "f", "cas") &&
                              std::holds_alternative<std::int64_t>(pair->front().held) &&
                              std::holds_alternative<wire::JsonArray>(pair->back().held);
    found.has_keys_in_values |= is_read || is_keyed_cas;
    return {};
  };
  if (const auto read = read_all(inspect); !read) return std::unexpected(read.error());
  return found;
}

}  // namespace

std::expected<std::vector<Entry>, std::string> read_history(std::string_view content,
                                                            ModelName model,
                                                            const std::function<bool()>& go_on) {
  const auto text = wire::file_text(content);
  if (!text) return std::unexpected(concat(text.error(), "."));
  const auto read_all = [&](const TakeValue& take) {
    return read_events(*text, [&](JsonValue event, Place place) {
      return !go_on || go_on() ? take(std::move(event), place)
                               : std::unexpected("reading was stopped");
    });
  };
  const auto conventions = conventions_of(*text, read_all);
  if (!conventions) return std::unexpected(conventions.error() + ".");
  HistoryReader reader(model);
  std::int64_t position = 0;
  const auto read = read_all([&](JsonValue event, Place place) {
    JsonObject added;  // these come first, so they replace the event's own
    if (!conventions->has_times) added.push_back({"time", {++position}});
    if (wire::JsonArray* pair = pair_in(event); pair && conventions->has_keys_in_values) {
      added.push_back({"key", std::move(pair->front())});
      added.push_back({"value", std::move(pair->back())});
    }
    std::ranges::move(std::get<JsonObject>(event.held), std::back_inserter(added));
    return reader.read_event(added, place);
  });
  if (!read) return std::unexpected(read.error() + ".");
  std::vector<Entry> entries = reader.take();
  for (Entry& entry : entries) entry.has_times = conventions->has_times;
  return entries;
}

std::expected<Value, std::string> read_initial(std::string_view json, ModelName model) {
  if (model == ModelName::lock)
    return std::unexpected("a lock has no initial value: it starts free.");
  const auto parsed = wire::parse_json(json, {.zero_fractions = true});
  if (!parsed)
    return std::unexpected(R"(the initial value must be JSON, such as 0, or "a" with its quotes.)");
  auto value = one_value(&*parsed, model);
  if (!value) return std::unexpected("the initial " + value.error() + ".");
  return value;
}

}  // namespace linearize
