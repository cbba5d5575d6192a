// A history of transactions as a file, in Elle's EDN or JSON, or as ./lab maelstrom saves it.
// tools/isolation/README.md describes it.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "check/transactions.hpp"
#include "location.hpp"

namespace isolation {

struct TransactionFile {
  std::vector<check::Transaction> transactions;
  std::vector<linearize::Location> locations;  // one for each transaction
};

/// The error says where the problem is, and what belongs there.
std::expected<TransactionFile, std::string> read_transactions(std::string_view text);

}  // namespace isolation
