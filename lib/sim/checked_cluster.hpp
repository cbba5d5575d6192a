// The nodes of a scripted scenario (scripts.hpp). Every step is checked by the system's promises,
// described by its narrator, hashed, and written to the transcript.
//
// A system derives from this and decides what happens next: when a message arrives, when a write
// becomes durable, and when a timer fires.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/digest.hpp"
#include "sim/report.hpp"
#include "sim/scripted_host.hpp"
#include "sim/scripts.hpp"
#include "sim/sentences.hpp"
#include "sim/text.hpp"
#include "sim/transcript.hpp"
#include "wire/contract.hpp"

namespace sim {

struct ScriptSettings {
  std::uint64_t max_steps = 0;            // ends an endless exchange of messages
  std::uint64_t max_string = UINT64_MAX;  // in a line of the transcript, in bytes
  bool continues_after_violation = false;
};

/// `Host` derives from ScriptedHost.
template <class P, class Host, class SystemPromises, class Narrator>
class CheckedCluster {
 public:
  using Id = std::uint32_t;  // from 1

  struct Packet {
    Id from = 0;
    Id to = 0;
    P::Message message;
  };

  /// Tells the reader what the script does.
  void note(const std::string& sentence, Moment::Kind kind = Moment::Kind::fault, Id node = 0) {
    if (is_over() && !settings_.continues_after_violation) return;
    narrator_.note({time_, sentence, kind, {}, node == 0 ? "" : id_of(core::NodeId{node})});
    if (transcript_ != nullptr) transcript_->line(time_, "script", "says", sentence);
  }

  ScriptedRun result() const {
    RunResult result;
    if (failure_) result.noted.push_back(*failure_);
    result.noted.insert(result.noted.end(), promises_.noted().begin(), promises_.noted().end());
    result.events = steps_;
    result.simulated = time_.time_since_epoch();
    result.hash = hash_.value();
    result.tallies = promises_.tallies();
    if (result.noted.empty()) return {result, {}};
    return {result, account_ ? *account_ : narrator_.account(result.noted.front())};
  }

 protected:
  /// No node runs yet. `transcript` may be null.
  CheckedCluster(const auto& options, const ScriptSettings& settings, Transcript* transcript)
      : promises_(options), settings_(settings), transcript_(transcript) {}

  /// From then on, no node may take a step.
  bool is_over() const {
    const bool has_violation = failure_ || !promises_.noted().empty();
    return steps_ >= settings_.max_steps || (has_violation && !settings_.continues_after_violation);
  }

  /// The caller carries out what is returned. `now` is the node's own clock.
  core::Ready<P> checked_step(Id node, const core::Now& now, const core::Input<P>& input) {
    ++steps_;
    trace(node, "takes", input);
    core::Ready<P> ready = hosts_.at(node).step(now, input);
    promises_.on_step({node}, input, ready);
    narrator_.on_input(time_, {node}, input);
    const auto noted = promises_.noted();  // the account must include a rejected output
    if (!noted.empty() && noted.front().evidence.rejected == OutputId{}) keep_first_account();
    promises_.on_ready({node}, ready);
    narrator_.on_output(time_, {node}, ready);
    keep_first_account();
    for (const auto& write : ready.writes) trace(node, "writes", write);
    for (const auto& sent : ready.messages) {
      trace(node, "sends", sent);
      sent_.push_back({node, sent.to.value, sent.message});
    }
    for (const auto& reply : ready.replies) trace(node, "replies", reply);
    for (const auto& push : ready.pushes) trace(node, "pushes", push);
    return ready;
  }

  /// For what the promises do not check. It is ignored after a violation, which may explain it.
  void fail(const Finding& finding) {
    if (failure_ || !promises_.noted().empty()) return;
    failure_ = finding;
    account_ = narrator_.account(finding);
  }

  /// Even if the script continues, its account must end at the first violation.
  void keep_first_account() {
    if (account_ || promises_.noted().empty()) return;
    account_ = narrator_.account(promises_.noted().front());
  }

  SystemPromises promises_;
  Narrator narrator_;
  std::map<Id, Host> hosts_;
  std::vector<Packet> sent_;  // in order, including those that were lost
  core::Instant time_;        // as the reader sees it
  std::uint64_t steps_ = 0;

 private:
  void trace(Id node, std::string_view does, const auto& value) {
    const std::string what = to_text(value, settings_.max_string);
    hash_.add(std::uint64_t{node}).add(what);
    if (transcript_ != nullptr)
      transcript_->line(time_, node_list({core::NodeId{node}}), does, what);
  }

  ScriptSettings settings_;
  Transcript* transcript_;
  std::optional<Finding> failure_;
  std::optional<Account> account_;
  core::Digest hash_;
};

}  // namespace sim
