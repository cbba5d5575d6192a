// The queue's HTTP API around a core that may implement only some commands, as the stages do.
// Such a core rejects the other commands with `bad_request`, which normally means "out of range".
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "http.hpp"
#include "system.hpp"
#include "watch.hpp"

namespace queue {

class PartialQueue : public Watched<AnyQueue> {
 public:
  using Watched<AnyQueue>::Watched;

  void step(const core::Now& now, const core::Input<Protocol>& input,
            core::Ready<Protocol>& ready) noexcept;

  /// False if the core has stored a task, but its queue_infos() lists no queue.
  bool counts_tasks() const { return !has_stored_ || !queue_infos().empty(); }

 private:
  bool has_stored_ = false;
};

class AnyApi : public Api {
 public:
  /// What the response to `bad_request` depends on.
  struct Question {
    bool is_in_range = true;
    bool lists_queues = false;
    std::optional<Inspect> inspect;
  };

  explicit AnyApi(const Config& config) : config_(config) {}

  std::expected<Command, net::HttpResponse> command(const PartialQueue& /*core*/,
                                                    const net::HttpRequest& request) const {
    return Api::command(request);
  }
  /// A core without a log would hide the stored tasks, and reuse their IDs.
  std::optional<std::string> refuses(const core::Recovered<Protocol>& recovered) const;
  Question asked(const Command& command) const;
  /// If the core lacks Inspect or ListQueues, this responds with the dashboard's counts.
  net::HttpResponse response(const PartialQueue& core, const Question& question,
                             const Result& result) const;

 private:
  Config config_;
};

}  // namespace queue
