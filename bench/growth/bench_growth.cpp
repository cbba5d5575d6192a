// What each system costs when it is nearly empty and nearly full. README.md explains the columns.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "rig/http.hpp"
#include "rig/program.hpp"
#include "rig/report.hpp"
#include "rig/times.hpp"
#include "rig/wrong.hpp"
#include "subject.hpp"

namespace bench {

namespace {

/// The number after `label` in a file of /proc.
double read_proc(pid_t pid, const std::string& name, const std::string& label) {
  const std::string path = fmt::format("/proc/{}/{}", pid, name);
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(label)) return std::stod(line.substr(label.size()));
  }
  throw Wrong("cannot read " + path);
}

/// The most processor time that a node's main thread used between two responses to /health.
double longest_pause_ms(const std::stop_token& stop, pid_t pid, std::uint16_t port) {
  HttpConnection node(port);
  double longest_ns = 0;
  double before_ns = read_proc(pid, "schedstat", "");
  while (!stop.stop_requested()) {
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
    node.ask("GET", "/health");
    const double after_ns = read_proc(pid, "schedstat", "");
    longest_ns = std::max(longest_ns, after_ns - before_ns);
    before_ns = after_ns;
  }
  return longest_ns / 1e6;
}

double peak_mib(const Subject& subject) {
  double kib = 0;
  for (const auto& [node, server] : subject.servers())
    kib = std::max(kib, read_proc(server.pid(), "status", "VmHWM:"));
  return kib / 1024;
}

double processor_seconds(const Subject& subject) {
  double seconds = 0;
  for (const auto& [node, server] : subject.servers()) seconds += server.processor_seconds();
  return seconds;
}

double seconds_of(const std::function<void()>& work) {
  const Clock::time_point start = Clock::now();
  work();
  return microseconds(Clock::now() - start) / 1e6;
}

void measure(const std::string& system, const Subject::Setup& setup) {
  fmt::print("{:<10}{:>4}%", system, setup.percent);
  std::fflush(stdout);
  const std::unique_ptr<Subject> subject = start_subject(system, setup);
  const std::uint32_t primary = subject->primary();
  const auto leader_changes = [&] { return subject->metric(primary, "lab_leader_changes_total"); };
  const double changes_at_start = leader_changes();
  const double seconds_at_start = processor_seconds(*subject);
  std::packaged_task watch(longest_pause_ms);
  std::future<double> pause_ms = watch.get_future();
  std::jthread watcher(std::move(watch), subject->servers().at(primary).pid(),
                       subject->port(primary));

  double writes = 0;
  const double fill_s = seconds_of([&] { writes = subject->fill(); });
  fmt::print("{:>9}{:>10.0f}{:>10.1f}", subject->items(), writes / fill_s,
             (processor_seconds(*subject) - seconds_at_start) * 1e6 / writes);
  std::fflush(stdout);

  const double catch_up_s = seconds_of([&] { subject->catch_up(); });
  watcher.request_stop();
  fmt::print("{:>12.1f}{:>10.0f}{:>11}", catch_up_s, pause_ms.get(),
             leader_changes() - changes_at_start);
  const double running_mib = peak_mib(*subject);
  const double restart_s = seconds_of([&] { subject->restart(); });
  fmt::print("{:>6.0f}{:>11.1f}{:>10.0f}\n", running_mib, restart_s,
             std::max(running_mib, peak_mib(*subject)));
}

}  // namespace

}  // namespace bench

int main(int argc, char** argv) {
  CLI::App app("Fills each system to a share of its limit, and measures what that costs.");
  std::vector<std::string> systems = {"queue", "store", "chat", "consensus"};
  std::vector<double> percents = {10, 90};
  std::string folder = bench::Asked().folder;
  std::string build = BUILD;
  app.option_defaults()->always_capture_default();
  app.add_option("--systems", systems, "The systems to measure")
      ->check(CLI::IsMember(systems))
      ->delimiter(',');
  app.add_option("--percent", percents, "How full to make each system")
      ->check(CLI::Range(0.1, 100.0))
      ->delimiter(',');
  app.add_option("--folder", folder, "Where to create the servers' data directory")
      ->check(CLI::ExistingDirectory);
  app.add_option("--build", build, "The build directory whose servers are measured")
      ->check(CLI::ExistingDirectory);
  return bench::run_program(app, argc, argv, [&] {
    const bench::Place place(folder, "bench-growth");
    bench::show_disk(folder, place.disk());
    fmt::print(
        "{:>15}    items  writes/s  us/write  catch-up s  pause ms  elections   MiB  restart s  "
        "peak MiB\n",
        "full");
    const std::string data = place.path() + "/data";
    for (const std::string& system : systems) {
      for (const double percent : percents) {
        std::filesystem::create_directory(data);
        bench::measure(system, {build, data, percent});
        std::filesystem::remove_all(data);
      }
    }
  });
}
