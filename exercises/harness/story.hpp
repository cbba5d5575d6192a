// How a unit test reports a failure to a reader in any language: what was sent and what came back,
// in order with the answer's own prints, and then what was expected.
//
// The story goes to standard output as it happens, so that it survives a crash. Each of its lines
// begins with "| ". `./lab exercise check` and the book's editor show the first failing test's.
// With `test --events`, a failing test also prints its story as a sim::Report, for the diagram.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "sim/outputs.hpp"

namespace sim {
struct Moment;
struct Report;
}  // namespace sim

namespace exercise {

/// Adds an event, such as "Ann asks for a task", after whatever was printed before it.
void tell(std::string_view event);
/// An event without a text is only drawn.
void tell(sim::Moment event);
/// An event on that actor's lane.
void tell_at(const std::string& actor, const std::string& event);
/// An event that is drawn as an arrow between two actors (sim::Arrow).
void tell_arrow(const std::string& from, const std::string& to, const std::string& label,
                const std::string& event);
/// Tells "  -> REPLY", and returns its ID. By default, it is a new output from an unknown line.
sim::OutputId tell_reply(const std::string& from, const std::string& to, const std::string& reply,
                         sim::Origin origin = {});
void tell_no_reply(const std::string& from);

/// The base of every fixture.
struct Fixture {
  /// Tells `summary` instead of the events of `steps`, and if they fail, their last events too.
  static void summarize(std::string_view summary, const std::function<void()>& steps);
  /// Numbers the answer's outputs in the current test.
  static sim::Outputs& outputs();
};

/// For the failure that follows: the output that is wrong, whether or not the story has told it.
/// Without an arrow, `event` is instead what the test has observed.
void mark(const sim::Moment& event);

/// Of the current test. A fixture may set its names and its state.
sim::Report& report();

/// Adds what the answer has printed since the last event, attributed to `who`.
void tell_prints(std::string_view who = "your code");

/// Fails the test unless `holds`. Returns `holds`. `advice` is one or more sentences. `rejected`
/// is the output that `got` describes, if there is one.
bool expect(bool holds, std::string_view expected, std::string_view got,
            std::string_view advice = "", sim::OutputId rejected = {});

inline bool expect_text(std::string_view got, std::string_view expected,
                        std::string_view advice = "", sim::OutputId rejected = {}) {
  return expect(got == expected, expected, got, advice, rejected);
}

/// Makes every test's failure show its prints. Call it after InitGoogleTest().
void show_prints_in_tests(bool prints_reports = false);

inline std::string in_quotes(std::string_view text) { return "\"" + std::string(text) + "\""; }

/// "[1, 2]" for numbers, and "[Ann, Pat]" for strings.
template <class Items>
std::string listed(const Items& items) {
  std::string text;
  for (const auto& item : items) {
    text += text.empty() ? "[" : ", ";
    if constexpr (requires { std::to_string(item); }) {
      text += std::to_string(item);
    } else {
      text += item;
    }
  }
  return text.empty() ? "[]" : text + "]";
}

}  // namespace exercise
