// The simulator for any core, compiled once.
#include <utility>

#include "client_wire.hpp"
#include "messages_wire.hpp"
#include "narrator.hpp"
#include "promises.hpp"
#include "raft_sim.hpp"
#include "scripts.hpp"
#include "system.hpp"
#include "system/narrate.hpp"
#include "system/simulator.hpp"

namespace raft {

namespace {

/// What clients ask is as in raft_sim.hpp, without what small cores lack: sessions, snapshots and
/// other members. And nobody empties a disk, or moves a node.
struct AnySystem : System {
  using Core = AnyRaft;
  using Checker = raft::Checker<AnyRaft>;

  static Options draw_options(core::Prng& prng) {
    Options options;
    options.nodes = 3 + 2 * draw(prng, 0, 1);
    options.clients = draw(prng, 3, 5);
    options.keys = draw(prng, 1, 2);
    options.stale_percent = 0;
    options.sessions = 0;
    options.election_timeout_ms = draw(prng, 60, 250);
    options.heartbeat_ms = draw(prng, 10, 40);
    options.request_timeout_ms = draw(prng, 300, 1'000);
    options.max_entries = draw(prng, 1, 5);
    options.short_cuts = draw(prng, 0, 60);
    options.power_cuts = draw(prng, 20, 60);
    options.late_messages = prng.below(3) == 0 ? 1 : 0;
    return options;
  }

  static sim::Cluster cluster(const Options& options) {
    sim::Cluster cluster = System::cluster(options);
    cluster.without = sim::mistakes | sim::store_faults;
    if (Promises::judged() == all_promises.size()) return cluster;
    cluster.without = cluster.without | sim::disk_faults | sim::FaultSet{sim::Fault::crash};
    cluster.power_cuts = 0;
    return cluster;
  }

  static Ask draw_work(const Options& options, sim::ClientId id, core::Prng& prng) {
    Ask ask = System::draw_work(options, id, prng);
    ClientRequest* request = std::get_if<ClientRequest>(&ask.command);
    if (request == nullptr) return ask;
    request->once.reset();
    const bool is_valid = kv::is_valid(request->operation, {});
    if (!is_valid) request->operation = kv::Delete{key_name(0), {}};
    return ask;
  }
};

}  // namespace

const std::uint32_t Definition::promises = all_promises.size();

sim::Program Definition::simulator(std::uint32_t checked, std::string flags) {
  Promises::judge(checked);
  sim::Program program = sys::simulator<AnySystem>(all_promises, checked, std::move(flags));
  program.narrate = sys::narrate<AnySystem, Narrator>;
  return with_scripts(program);
}

}  // namespace raft
