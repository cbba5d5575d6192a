// Writes and reads at quorum: the course's store beside etcd, which run at the same time and are
// loaded in turn. Then what each level costs when one node is far.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "etcd.hpp"
#include "levels.hpp"
#include "measure.hpp"
#include "new_disk.hpp"
#include "report.hpp"
#include "rig/place.hpp"
#include "rig/program.hpp"
#include "rig/rounds.hpp"
#include "store.hpp"

namespace {

namespace fs = std::filesystem;
using bench::Cell;
using bench::Kind;

constexpr std::uint32_t nodes = 3;

struct StoreAsked : bench::Asked {
  std::uint32_t clients = 64;
  std::uint32_t operations = 0;
  std::string etcd = CURRENT_ETCD;
  std::uint32_t pairs = 30;
  std::uint32_t new_disk_keys = 100'000;
};

const bench::Listed our_store{bench::our_name, NODE};

struct Running {
  std::string name;
  bench::Cluster* cluster = nullptr;
  bench::Keys keys;
};

bench::Setting setting_of(const bench::Place& place, const std::string& name) {
  const fs::path folder = fs::path(place.path()) / name;
  fs::create_directories(folder);
  return {folder, nodes};
}

bench::Table measure_kind(std::vector<Running>& all, Kind kind, const StoreAsked& asked) {
  const Cell cell{nodes, asked.clients, kind};
  std::vector<std::string> names;
  for (const Running& one : all) names.push_back(one.name);
  const bench::Amount amount{asked.operations, asked.clients, asked.rounds};
  const auto measure = [&](std::size_t system, std::uint32_t operations) {
    const bench::Load load{kind, operations, asked.clients};
    return bench::round_of(bench::measure(*all[system].cluster, all[system].keys, load));
  };
  return {bench::title(cell), bench::json_of(cell),
          bench::measure_in_turn(bench::title(cell), names, amount, measure)};
}

void run(const StoreAsked& asked) {
  const bench::Place place(asked.folder, "bench-store");
  const bench::Disk disk = place.disk();
  bench::show_disk(asked.folder, disk);
  bench::Store store(our_store.program, setting_of(place, our_store.name));
  std::vector<Running> all;
  all.push_back({our_store.name, &store, {}});
  std::vector<std::unique_ptr<bench::Cluster>> rivals;
  for (const bench::System& etcd : bench::etcd_systems(fs::absolute(asked.etcd))) {
    if (!bench::is_to_run(etcd, asked.rivals)) continue;
    rivals.push_back(etcd.start(etcd.program, setting_of(place, etcd.name)));
    all.push_back({etcd.name, rivals.back().get(), {}});
  }

  bench::show_legend(asked.rounds);
  std::vector<bench::Table> tables;
  for (const Kind kind : {Kind::put, Kind::get}) {
    tables.push_back(measure_kind(all, kind, asked));
    bench::show(bench::columns(), tables.back());
    fmt::print("\n");
  }
  rivals.clear();
  bench::show_levels(store, asked.pairs);
  bench::show_new_disk(our_store.program, setting_of(place, "new-disk"), asked.new_disk_keys);
  if (!asked.json.empty()) bench::write_json(asked.json, disk, bench::columns(), tables);
}

void add_flags(CLI::App& app, StoreAsked& asked) {
  app.add_option("--clients", asked.clients, "Concurrent clients, one request in flight each")
      ->check(CLI::Range(1u, 400u))
      ->capture_default_str();
  app.add_option("--operations", asked.operations,
                 "Operations per round; by default, enough for about a second")
      ->check(CLI::Range(1u, 1'000'000u));
  app.add_option("--pairs", asked.pairs, "Write-read pairs per consistency level")
      ->check(CLI::Range(1u, 100'000u))
      ->capture_default_str();
  app.add_option("--new-disk-keys", asked.new_disk_keys,
                 "Number of 1 kB keys to store before replacing a disk")
      ->check(CLI::Range(1u, 200'000u))
      ->capture_default_str();
  app.add_option("--etcd", asked.etcd, "The etcd program to compare with")
      ->check(CLI::ExistingFile)
      ->capture_default_str();
  bench::add_flags(app, asked, bench::rivals_among(bench::etcd_systems(asked.etcd)));
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("Compares the course's store with etcd, and measures each consistency level");
  StoreAsked asked;
  add_flags(app, asked);
  return bench::run_program(app, argc, argv, [&] { run(asked); });
}
