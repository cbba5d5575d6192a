// Checks one promise that a small store can keep, and then those of the shipped store.
#include "harness.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "client_wire.hpp"
#include "promises.hpp"
#include "sim/main.hpp"
#include "system.hpp"
#include "work.hpp"

namespace store {

namespace {

constexpr sim::Promise served = {
    "writes-served", "Soon after faults have ended, the nodes that are left serve writes again."};

constexpr std::uint32_t most_promises = 1 + all_promises.size();
std::uint32_t judged_promises = most_promises;

bool is_judged(const sim::Finding& finding) {
  return std::ranges::count(std::span(all_promises).first(judged_promises - 1), finding.checker,
                            &sim::Promise::name) > 0;
}

class Judge final : public Checker<AnyStore> {
 public:
  using Base = Checker<AnyStore>;
  using Base::Base;

  void on_submit(core::Instant at, sim::ClientId client, const Asked& asked) override {
    if (asked.number >= first_fresh_number) fresh_.insert({client, asked.number});
    Base::on_submit(at, client, asked);
  }
  void on_outcome(core::Instant at, sim::ClientId client, const Learned& learned) override {
    if (is_served(learned.result)) fresh_.erase({client, learned.number});
    Base::on_outcome(at, client, learned);
  }
  /// Only who promises equal copies is given the time to make them equal.
  std::optional<std::string> unserved() const override {
    if (fresh_.empty()) return judged_promises == most_promises ? Base::unserved() : std::nullopt;
    return "client " + std::to_string(fresh_.begin()->first.value) +
           " asks again and again, and nobody serves it";
  }
  void on_overdue(core::Instant at) override {
    if (!fresh_.empty()) unserved_ = {{std::string(served.name), *unserved()}};
    Base::on_overdue(at);
  }

  /// What the shipped store promises comes first: it was found earlier.
  std::span<const sim::Finding> noted() const override {
    noted_.clear();
    std::ranges::copy_if(Base::noted(), std::back_inserter(noted_), is_judged);
    noted_.insert(noted_.end(), unserved_.begin(), unserved_.end());
    return noted_;
  }

 private:
  std::set<std::pair<sim::ClientId, std::uint64_t>> fresh_;  // work that is not served yet
  std::vector<sim::Finding> unserved_;                       // one at most
  mutable std::vector<sim::Finding> noted_;                  // all, for noted()
};

struct System : Workload {
  using Core = AnyStore;
  using Checker = Judge;
};

sim::Program judge(std::uint32_t judged, std::string flags) {
  judged_promises = judged;
  sim::Program program = sim::program_of<System>();
  program.promises = {served};
  program.promises.insert(program.promises.end(), all_promises.begin(),
                          all_promises.begin() + static_cast<int>(judged - 1));
  program.flags = std::move(flags);
  return program;
}

}  // namespace

}  // namespace store

exercise::Harness exercise::harness() {
  return {store::most_promises, store::judge, sys::use_process<store::Definition>,
          sys::answer_lines<store::Definition>};
}
