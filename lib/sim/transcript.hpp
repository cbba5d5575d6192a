// A run as a text to be read: one line a thing. `1.250300s  node 1    receives  ...`
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/time.hpp"

namespace sim {

class Transcript {
 public:
  using Sink = std::function<void(std::string_view)>;  // takes one line with its line break

  /// As JSON: {"at_us":"1250300","who":"node 1","does":"receives","what":"..."}
  Transcript(bool json, Sink sink) : json_(json), sink_(std::move(sink)) {}

  /// Writes structured events (events.hpp), which include details that the other formats omit.
  /// After `until`, a World reports only its findings.
  static Transcript of_events(Sink sink, core::Instant until = core::Instant::max());
  core::Instant until() const { return until_; }
  bool has_events() const { return events_; }

  /// Like line(), but only if `what` differs from last time or `who` has stopped since.
  void line_if_changed(core::Instant at, const std::string& who, const std::string& does,
                       const std::string& what);

  void line(core::Instant at, std::string_view who, std::string_view does, std::string_view what);

 private:
  bool json_;
  bool events_ = false;
  core::Instant until_ = core::Instant::max();
  Sink sink_;
  std::map<std::string, std::map<std::string, std::string>> last_;  // by `who`, then `does`
};

/// As a transcript shows true time: seconds with six decimals.
std::string seconds(core::Instant at);

}  // namespace sim
