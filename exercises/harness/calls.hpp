// Calls an answer that consists of functions instead of a core. A `Call` is a described struct with
// the arguments, the function's `name` and its `Result` type. A linked answer is called directly.
// A process gets one JSON line per call, which calls.py, calls.ts or serve_calls() serves.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "child/call_limit.hpp"
#include "child/prints.hpp"
#include "core/require.hpp"
#include "system/cores.hpp"
#include "wire/json.hpp"

namespace exercise {

/// Selects an answer that runs as a process.
void call_process(const child::Options& process, sys::Host host);

/// Replaces that process, so the next call finds nothing of the earlier ones in memory. It does
/// nothing for a linked answer.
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

/// By name. Each takes its arguments as JSON, and returns its result as JSON.
using Functions = std::map<std::string_view, std::function<std::string(std::string_view)>>;
int serve_functions(const Functions& functions);

/// The other end of call(): serves the linked answer until the input ends. Returns the exit code.
template <class... Calls>
int serve_calls() {
  return serve_functions({{Calls::name, [](std::string_view arguments) {
                             const auto call = wire::from_json<Calls>(arguments);
                             core::require(call.has_value(), "the checker sends valid arguments");
                             const child::TimedCall timed;
                             return wire::to_json(linked<Calls>()(*call));
                           }}...});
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
