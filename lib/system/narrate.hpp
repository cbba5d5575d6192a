// Connects a system's narrator to a simulated run.
#pragma once

#include <span>
#include <string>
#include <variant>

#include "sim/main.hpp"
#include "sim/sentences.hpp"

namespace sys {

/// Passes a run on to a Narrator, which has on_input(), on_output() and note(), and optionally
/// on_submit() and on_outcome().
template <class Core, class Client, class Narrator>
class Listener final : public sim::Observer<Core, Client> {
 public:
  using Cores = typename sim::Observer<Core, Client>::Cores;
  using Input = core::Input<typename Core::Protocol>;
  using Ready = core::Ready<typename Core::Protocol>;

  explicit Listener(Narrator& narrator) : narrator_(narrator) {}

  void on_step(core::Instant at, core::NodeId node, const core::Now&, const Input& input,
               const Ready&, Cores) override {
    narrator_.on_input(at, node, input);
  }
  void on_ready(core::Instant at, core::NodeId node, const Ready& ready, Cores) override {
    narrator_.on_output(at, node, ready);
  }
  void on_submit(core::Instant at, sim::ClientId client,
                 const typename Client::Protocol::Work& work) override {
    if constexpr (requires { narrator_.on_submit(at, client, work); }) {
      narrator_.on_submit(at, client, work);
    }
  }
  void on_outcome(core::Instant at, sim::ClientId client,
                  const typename Client::Protocol::Outcome& outcome) override {
    if constexpr (requires { narrator_.on_outcome(at, client, outcome); }) {
      narrator_.on_outcome(at, client, outcome);
    }
  }
  void on_node_down(core::Instant at, core::NodeId node) override {
    narrator_.note(at, "node " + std::to_string(node.value) + " crashed");
  }
  void on_fault(core::Instant at, const sim::Line& line) override {
    if (std::holds_alternative<sim::Crash>(line.action)) return;  // noted when it takes effect
    narrator_.note(at, sim::sentence_of(line.action));
  }
  void on_heal(core::Instant at, std::span<const core::NodeId> nodes) override {
    narrator_.note(at, sim::sentence_of(sim::Heal{{nodes.begin(), nodes.end()}}));
  }

 private:
  Narrator& narrator_;
};

/// A sim::Program::narrate that replays the plan to a Narrator and returns its account().
template <sim::System Simulated, class Narrator>
sim::Account narrate(const sim::Plan& plan, const sim::Finding& finding) {
  Narrator narrator;
  Listener<typename Simulated::Core, typename Simulated::Client, Narrator> listener(narrator);
  sim::observe_plan<Simulated>(plan, listener);
  return narrator.account(finding);
}

}  // namespace sys
