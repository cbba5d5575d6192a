// The simulator for any core, compiled once.
#include <utility>

#include "client_wire.hpp"
#include "narrator.hpp"
#include "promises.hpp"
#include "scripts.hpp"
#include "system.hpp"
#include "system/narrate.hpp"
#include "system/simulator.hpp"
#include "work.hpp"

namespace store {

namespace {

struct AnySystem : Workload {
  using Core = AnyStore;
  using Checker = store::Checker<AnyStore>;
};

}  // namespace

const std::uint32_t Definition::promises = all_promises.size();

sim::Program Definition::simulator(std::uint32_t checked, std::string flags) {
  Promises::judge(checked);
  sim::Program program = sys::simulator<AnySystem>(all_promises, checked, std::move(flags));
  program.narrate = sys::narrate<AnySystem, Narrator>;
  return with_scripts(program);
}

}  // namespace store
