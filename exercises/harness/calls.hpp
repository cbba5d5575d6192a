// Calls an answer that consists of functions instead of a core. A `Call` is a described struct with
// the arguments, the function's `name` and its `Result` type. A C++ answer is called directly. Any
// other gets one JSON line per call, which calls.py or calls.ts serves.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "child/prints.hpp"
#include "system/cores.hpp"
#include "wire/json.hpp"

namespace exercise {

/// Selects an answer that runs as a process.
void call_process(const child::Options& process, sys::Host host);

/// Replaces that process, so the next call finds nothing of the earlier ones in memory. It does
/// nothing for a C++ answer.
void restart_process();

/// Sends a line to that process and returns its reply. Exits if there is none.
std::string exchange(const std::string& line);
[[noreturn]] void reject_reply(const std::string& error, const std::string& line,
                               const std::string& reply);

/// The C++ answer's implementation, which use_answer() sets.
template <class Call>
auto& linked() {
  static typename Call::Result (*function)(const Call&) = nullptr;
  return function;
}

template <class Call>
typename Call::Result call(const Call& arguments) {
  if (linked<Call>() != nullptr) {
    const child::CapturePrints capture;
    return linked<Call>()(arguments);
  }
  const std::string line = "[\"" + std::string(Call::name) + "\"," + wire::to_json(arguments) + "]";
  const std::string reply = exchange(line);
  auto result = wire::from_json<typename Call::Result>(reply);
  if (!result) reject_reply(result.error().what, line, reply);
  return std::move(*result);
}

/// For calls that each replay all earlier events before a new one. The answer then repeats its
/// earlier prints too, and this drops them.
class Replayer {
 public:
  template <class Call>
  typename Call::Result operator()(const Call& arguments) {
    const std::string pending = child::take_prints();
    auto result = call(arguments);
    const std::string before = std::exchange(printed_, child::take_prints());
    child::add_prints(pending + printed_.substr(printed_.starts_with(before) ? before.size() : 0));
    return result;
  }

 private:
  std::string printed_;
};

}  // namespace exercise
