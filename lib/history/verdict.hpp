// From the content of a history file to the verdict on its linearizability.
#pragma once

#include <cstdint>
#include <optional>

#include "report.hpp"

namespace linearize {

struct Options {
  std::string model;                   // as for --model
  std::optional<std::string> initial;  // JSON
  std::uint32_t timeout_s = 60;        // for everything, from reading to explaining
  Progress progress = [](std::string_view) {};
  std::string file_name = {};  // for the picture
};

Report check_file(std::string_view content, const Options& options);

}  // namespace linearize
