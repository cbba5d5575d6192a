// Connects a system's narrator to a simulated run.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <variant>

#include "sim/main.hpp"
#include "sim/report.hpp"
#include "sim/sentences.hpp"

namespace sys {

/// Passes a run on to a Narrator, which has on_input(), on_output(), note() and name_of(), and
/// optionally on_connect().
template <class Core, class Client, class Narrator>
class Listener final : public sim::Observer<Core, Client> {
 public:
  using Cores = typename sim::Observer<Core, Client>::Cores;
  using Input = core::Input<typename Core::Protocol>;
  using Ready = core::Ready<typename Core::Protocol>;

  explicit Listener(Narrator& narrator) : narrator_(narrator) {}

  void on_step(core::Instant at, core::NodeId node, const core::Now&, const Input& input,
               const Ready&, Cores) override {
    if (!is_over_) narrator_.on_input(at, node, input);
  }
  void on_ready(core::Instant at, core::NodeId node, const Ready& ready, Cores) override {
    if (!is_over_) narrator_.on_output(at, node, ready);
  }
  void on_connect(core::Instant, sim::ClientId client, core::SessionId session) override {
    if constexpr (requires { narrator_.on_connect(client, session); }) {
      narrator_.on_connect(client, session);
    }
  }
  void on_node_down(core::Instant at, core::NodeId node) override {
    narrator_.note({at, sim::node_list({node}) + " crashed", Kind::crash, {}, sim::id_of(node)});
  }
  void on_fault_as_run(core::Instant at, const sim::Line& line) override {
    if (std::holds_alternative<sim::Crash>(line.action)) return;  // noted when it takes effect
    std::string sentence = sim::sentence_of(line.action);
    std::string lane;
    const auto name_actor = [&](const auto& fault) {
      if constexpr (requires { fault.node; }) lane = sim::id_of(fault.node);
      if constexpr (requires { fault.client; }) {  // the sentence begins with "client 3 "
        sentence.replace(0, sentence.find(' ', sentence.find(' ') + 1),
                         Narrator::name_of(fault.client));
      }
    };
    std::visit(name_actor, line.action);
    narrator_.note({at, sentence, Kind::fault, {}, lane});
  }
  void on_heal(core::Instant at, std::span<const core::NodeId> nodes) override {
    narrator_.note({at, sim::sentence_of(sim::Heal{{nodes.begin(), nodes.end()}}), Kind::heal});
  }
  /// The rest of the turn matters only if a rejected output is part of it.
  void on_finding(core::Instant, const sim::Finding& finding) override {
    if (!std::exchange(has_finding_, true)) is_over_ = finding.evidence.rejected == sim::OutputId{};
  }

 private:
  using Kind = sim::Moment::Kind;

  Narrator& narrator_;
  bool has_finding_ = false;
  bool is_over_ = false;
};

/// A sim::Program::narrate that replays the plan to a Narrator and returns its account().
template <sim::System Simulated, class Narrator>
sim::Account narrate(const sim::Plan& plan, const sim::Finding& finding) {
  Narrator narrator;
  Listener<typename Simulated::Core, typename Simulated::Client, Narrator> listener(narrator);
  return narrator.account(sim::observe_plan<Simulated>(plan, listener).value_or(finding));
}

}  // namespace sys
