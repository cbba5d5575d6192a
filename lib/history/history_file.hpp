// A history as a file: Jepsen's events, in JSON or EDN. tools/linearize/README.md describes it.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "location.hpp"

namespace linearize {

// A value of a register, or of a key: the canonical text of its JSON; nothing for null.
using Value = std::optional<std::string>;

enum class Function : std::uint8_t { read, write, cas, append };

struct Entry {
  std::int64_t process = 0;
  std::string key;
  Function function = Function::read;
  bool is_answered = false;  // if not, its outcome is unknown
  bool has_failed = false;   // it had no effect
  Value value;               // what was read, written, appended
  Value from = {};           // of a cas; `value` is what it writes
  std::int64_t called = 0;   // nanoseconds
  std::int64_t returned = 0;
  bool has_times = true;  // if not, those two count the file's events from 1
  Location location = {};

  bool has_ended() const { return is_answered || has_failed; }
  /// Whether this is the write that represents the key's initial value.
  bool is_initial() const { return process < 0; }
};

/// A lock is a register that holds its owner's process: acquiring and releasing are both a cas.
enum class ModelName : std::uint8_t { reg, cas, kv, lock };

/// The error names the line, what is wrong, and what to do. It also fails once `go_on` is false.
std::expected<std::vector<Entry>, std::string> read_history(
    std::string_view content, ModelName model, const std::function<bool()>& go_on = {});

/// The value of --initial.
std::expected<Value, std::string> read_initial(std::string_view json, ModelName model);

}  // namespace linearize
