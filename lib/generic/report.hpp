// The chosen steps of a run as a sim::Report.
#pragma once

#include <string>
#include <vector>

#include "generic/causes.hpp"
#include "sim/report.hpp"

namespace generic {

/// One sentence of an explanation. It tells several steps if nodes reacted alike to a broadcast.
struct Sentence {
  std::vector<Cause> causes;
  std::string text;
  std::string label = {};  // for the diagram
};

inline constexpr std::size_t max_views = 7;

/// For sentences: "1.774s".
std::string time_text(core::Instant at);

/// Without the callers, which only route a reply, and without a type that repeats its field's name.
Json for_display(const Json& value, const std::string& field = "");

/// Trace::rejected, as the report's arrows know it.
sim::OutputId rejected_output(const Trace& trace);

sim::Report report_of(const Trace& trace, const std::vector<Sentence>& sentences);

}  // namespace generic
