// A history of transactions as a file, in Elle's EDN or JSON, or as ./lab maelstrom saves it.
// tools/isolation/README.md describes it.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "check/transactions.hpp"

namespace isolation {

/// The error says where the problem is, and what belongs there.
std::expected<std::vector<check::Transaction>, std::string> read_transactions(
    std::string_view text);

}  // namespace isolation
