#include "alone.hpp"

#include <utility>
#include <vector>

#include "disk/typed.hpp"
#include "messages_wire.hpp"
#include "net/host.hpp"
#include "raft.hpp"
#include "wire/wire.hpp"

namespace raft {

/// The core makes one step, its start, and what it writes in it is all.
std::expected<void, std::string> go_on_alone(Config config, const net::NodeOptions& options) {
  if (options.data_dir.empty()) return std::unexpected("--go-on-alone excludes --in-memory");
  auto folder = net::open_folder(options);
  if (!folder) return std::unexpected(std::move(folder).error());
  auto recovered = disk::from_raw<Protocol>(folder->recovered);
  if (!recovered) return std::unexpected(std::move(recovered).error().what);
  config.alone = true;
  Raft core(config, 0);
  Ready ready;
  core.step({}, core::Start<Protocol>{std::move(*recovered), folder->incarnation, folder->disk},
            ready);
  std::vector<disk::RawWrite> writes;
  for (const auto& write : ready.writes) writes.push_back(disk::to_raw(write));
  if (writes.empty()) return std::unexpected("no Raft log to recover in " + options.data_dir);
  auto written = folder->store->append(writes);
  if (written) written = folder->store->sync();
  if (!written) return std::unexpected(written.error().what);
  return {};
}

}  // namespace raft
