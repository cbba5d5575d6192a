// Connects the Narrator to a simulated run.
#pragma once

#include "client.hpp"
#include "narrator.hpp"
#include "sim/main.hpp"
#include "sim/sentences.hpp"

namespace raft {

/// sim::Program::narrate for the simulated system `S`.
template <class S>
sim::Account narrate_plan(const sim::Plan& plan, const sim::Finding& finding) {
  using Base = sim::Observer<typename S::Core, Client>;
  struct Listener : Base {
    Narrator narrator;

    void on_step(core::Instant at, core::NodeId node, const core::Now&,
                 const core::Input<Protocol>& input, const core::Ready<Protocol>&,
                 typename Base::Cores) override {
      narrator.on_input(at, node, input);
    }
    void on_ready(core::Instant at, core::NodeId node, const core::Ready<Protocol>& ready,
                  typename Base::Cores) override {
      narrator.on_output(at, node, ready);
    }
    void on_node_down(core::Instant at, core::NodeId node) override {
      narrator.note(at, label(node) + " crashed");
    }
    void on_fault(core::Instant at, const sim::Line& line) override {
      if (std::holds_alternative<sim::Crash>(line.action)) return;  // noted when it takes effect
      narrator.note(at, sim::sentence_of(line.action));
    }
    void on_heal(core::Instant at, std::span<const core::NodeId> nodes) override {
      narrator.note(at, sim::sentence_of(sim::Heal{{nodes.begin(), nodes.end()}}));
    }
  } listener;
  sim::observe_plan<S>(plan, listener);
  return listener.narrator.account(finding);
}

}  // namespace raft
