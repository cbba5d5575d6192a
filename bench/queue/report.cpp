#include "report.hpp"

#include <fmt/format.h>

#include <array>

namespace bench {

namespace {

constexpr std::array fields = {
    Field<Measured>{"jobs_a_second", "jobs/s", &Measured::jobs_a_second},
    Field<Measured>{"seconds", "", &Measured::seconds},
    Field<Measured>{"put_median_us", "put p50", &Measured::put_median},
    Field<Measured>{"put_p99_us", "put p99", &Measured::put_p99},
    Field<Measured>{"taken_median_us", "taken p50", &Measured::taken_median},
    Field<Measured>{"taken_p99_us", "taken p99", &Measured::taken_p99},
    Field<Measured>{"server_us_a_job", "server cpu", &Measured::server_us},
    Field<Measured>{"bench_us_a_job", "bench cpu", &Measured::bench_us},
};

}  // namespace

std::string title(const Cell& cell) {
  return fmt::format("{}, {} and {}, {}", cell.mode, cell.clients, cell.clients,
                     cell.batch == 1 ? "one by one" : fmt::format("batches of {}", cell.batch));
}

std::vector<Column> columns() { return columns_of<Measured>(fields); }

void show_legend(int rounds) {
  fmt::print(
      "Medians of {} rounds, jobs/s with minimum and maximum. Times in microseconds:\n"
      "  put    from the call until the server acknowledges the batch\n"
      "  taken  from the call until a worker has the job, most of it time in the queue\n"
      "  cpu    CPU time per job\n"
      "keyed is ours with an idempotency key per job; floor is HTTP and syncs without a queue.\n\n",
      rounds);
}

Round round_of(const Measured& measured) { return round_of<Measured>(fields, measured); }

std::string json_of(const Cell& cell) {
  return fmt::format(R"("mode": "{}", "clients": {}, "batch": {})", cell.mode, cell.clients,
                     cell.batch);
}

}  // namespace bench
