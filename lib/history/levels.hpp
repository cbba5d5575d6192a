// From the content of a history file to the isolation levels that it satisfies.
#pragma once

#include "report.hpp"

namespace isolation {

/// `level` decides the report's status, and which anomalies it explains. The picture
/// shows `file_name`.
linearize::Report check_file(
    std::string_view content, std::string_view file_name, std::string_view level,
    const linearize::Progress& progress = [](std::string_view) {});

/// From the weakest to the strongest, with commas.
std::string level_names();

}  // namespace isolation
