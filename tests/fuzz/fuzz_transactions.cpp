// A file of transactions is rejected with a reason, or each of its anomalies can be explained.
#include "core/require.hpp"
#include "entry.hpp"
#include "history/transaction_file.hpp"

void check_input(std::string_view input) {
  const auto history = isolation::read_transactions(input);
  const auto anomalies =
      history ? check::find_anomalies(history->transactions) : std::unexpected(history.error());
  if (!anomalies) {
    core::require(!anomalies.error().empty(), "a history is rejected without a reason");
    return;
  }
  for (const check::Anomaly& anomaly : *anomalies) {
    core::require(check::explain(anomaly, history->transactions).size() > 2,
                  "an anomaly has no explanation");
  }
}
