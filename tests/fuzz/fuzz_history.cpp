// A history file is rejected with a reason, or gives operations that the checker can order.
#include <sstream>

#include "core/require.hpp"
#include "entry.hpp"
#include "linearize/history_file.hpp"

void check_input(std::string_view input) {
  using linearize::ModelName;
  for (const ModelName model : {ModelName::reg, ModelName::cas, ModelName::kv}) {
    std::istringstream file{std::string(input)};
    const auto history = linearize::read_history(file, model);
    if (!history) {
      core::require(!history.error().empty(), "a history is rejected without a reason");
      continue;
    }
    for (const linearize::Entry& entry : *history) {
      core::require(!entry.is_answered || entry.called <= entry.returned,
                    "an operation returns before it is called");
    }
  }
}
