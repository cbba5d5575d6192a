// ./lab isolation for the book's figure of PostgreSQL. The argument is the text of a history, and
// the output has one line for each anomaly that serializability forbids.

#include <cstdio>

#include "history/transaction_file.hpp"

int main(int argc, char** argv) {
  const auto history = isolation::read_transactions(argc > 1 ? argv[1] : "");
  const auto anomalies =
      history ? check::find_anomalies(history->transactions) : std::unexpected(history.error());
  if (!anomalies) {
    std::fputs(anomalies.error().c_str(), stderr);
    return 1;
  }
  for (const check::Anomaly& anomaly : *anomalies) {
    if (anomaly.violates <= check::Isolation::serializable) {
      std::puts(check::summary(anomaly).c_str());
    }
  }
}
