#include "report.hpp"

#include <fmt/format.h>

#include <array>

namespace bench {

namespace {

constexpr std::array fields = {
    Field<Measured>{"a_second", "ops/s", &Measured::a_second},
    Field<Measured>{"seconds", "", &Measured::seconds},
    Field<Measured>{"median_us", "p50", &Measured::median},
    Field<Measured>{"p99_us", "p99", &Measured::p99},
    Field<Measured>{"server_us_each", "server cpu", &Measured::server_us},
    Field<Measured>{"bench_us_each", "bench cpu", &Measured::bench_us},
    Field<Measured>{"asked_again", "again", &Measured::asked_again},
};

}  // namespace

std::string title(const Cell& cell) {
  return fmt::format("{} nodes, {} client{}, {}", cell.nodes, cell.clients,
                     cell.clients == 1 ? "" : "s", cell.kind == Kind::put ? "puts" : "gets");
}

std::vector<Column> columns() { return columns_of<Measured>(fields); }

void show_legend(int rounds) {
  fmt::print(
      "Medians of {} rounds, operations/s with minimum and maximum. Times in microseconds:\n"
      "  p50, p99  latency from request to response\n"
      "  cpu       CPU time per operation; server is the sum over all nodes\n"
      "  again     requests that were retried because the cluster had no leader\n\n",
      rounds);
}

Round round_of(const Measured& measured) { return round_of<Measured>(fields, measured); }

std::string json_of(const Cell& cell) {
  return fmt::format(R"("nodes": {}, "clients": {}, "kind": "{}")", cell.nodes, cell.clients,
                     cell.kind == Kind::put ? "put" : "get");
}

}  // namespace bench
