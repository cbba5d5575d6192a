#include "any_api.hpp"

#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "core/overloaded.hpp"
#include "names.hpp"

namespace queue {

namespace {

/// Whether the command is within the ranges that the error for `bad_request` lists.
bool is_in_range(const Command& command, const Config& config) {
  const auto is_batch = [&](std::uint64_t size) { return size > 0 && size <= config.max_batch; };
  const auto is_visibility = [&](std::uint32_t ms) {
    return ms > 0 && ms <= config.max_visibility_ms;
  };
  const auto is_task = [&](const NewTask& task) {
    return task.delay_ms <= config.max_delay_ms && task.max_attempts <= config.max_attempts &&
           (task.key.empty() || is_valid_key(task.key, config.max_key_bytes));
  };
  return std::visit(core::Overloaded{
                        [&](const Enqueue& enqueue) {
                          return is_batch(enqueue.tasks.size()) &&
                                 std::ranges::all_of(enqueue.tasks, is_task);
                        },
                        [&](const Lease& lease) {
                          return is_batch(lease.max) && is_visibility(lease.visibility_ms) &&
                                 lease.wait_ms <= config.max_wait_ms;
                        },
                        [&](const AckMany& acks) { return is_batch(acks.held.size()); },
                        [&](const Extend& extend) { return is_visibility(extend.visibility_ms); },
                        [&](const ListDead& list) { return is_batch(list.max); },
                        [&](const SetQueue& set) {
                          return set.settings.max_length <= config.max_queue_length &&
                                 set.settings.max_attempts <= config.max_attempts;
                        },
                        [](const auto&) { return true; },
                    },
                    command);
}

bool is_enqueued(const core::Reply<Protocol>& reply) {
  return std::holds_alternative<Enqueued>(reply.result);
}

net::HttpResponse not_implemented() {
  return net::problem(400,
                      "this core does not implement that request; nothing was changed; a broker "
                      "without --core or --mine implements the whole API",
                      {{"reason", wire::name_of(Refusal::bad_request)}});
}

/// Whether a scratch instance of the core, on an empty disk, acknowledges a task without a write.
bool lacks_log(const Config& config) {
  AnyQueue scratch(config, 0);
  core::Ready<Protocol> ready;
  scratch.step({}, core::Start<Protocol>{{}, 1}, ready);
  NewTask task;
  task.payload = core::Bytes("0");
  scratch.step({}, core::Request<Protocol>{{1}, {1}, Enqueue{"probe", {task}}}, ready);
  if (const auto due = scratch.next_timeout()) scratch.step({*due, {}}, core::Timeout{}, ready);
  return ready.writes.empty() && std::ranges::any_of(ready.replies, is_enqueued);
}

}  // namespace

void PartialQueue::step(const core::Now& now, const core::Input<Protocol>& input,
                        core::Ready<Protocol>& ready) noexcept {
  Watched::step(now, input, ready);
  if (has_stored_) return;
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) {
    const auto has_records = [](const auto& write) { return !write.records.empty(); };
    has_stored_ = std::ranges::any_of(start->recovered.log, has_records);
    return;
  }
  has_stored_ = std::ranges::any_of(ready.replies, is_enqueued);
}

std::optional<std::string> AnyApi::refuses(const core::Recovered<Protocol>& recovered) const {
  if ((recovered.snapshot.empty() && recovered.log.empty()) || !lacks_log(config_)) return {};
  return "the data folder holds tasks, but this core has no log and would ignore them. No tasks "
         "were changed. Choose another --data-dir, or add --fresh to your ./lab up command";
}

AnyApi::Question AnyApi::asked(const Command& command) const {
  const auto* inspect = std::get_if<Inspect>(&command);
  return {.is_in_range = is_in_range(command, config_),
          .lists_queues = std::holds_alternative<ListQueues>(command),
          .inspect = inspect != nullptr ? std::optional(*inspect) : std::nullopt};
}

net::HttpResponse AnyApi::response(const PartialQueue& core, const Question& question,
                                   const Result& result) const {
  const bool is_missing = question.is_in_range && result == Result(Refused{Refusal::bad_request});
  if (!is_missing) return Api::response(result);
  if (!(question.lists_queues || question.inspect) || !core.counts_tasks()) {
    return not_implemented();
  }
  const std::vector<QueueInfo> queues = core.queue_infos();
  if (!question.inspect) return Api::response(Queues{queues});
  const auto found = std::ranges::find(queues, question.inspect->queue, &QueueInfo::queue);
  return Api::response(found != queues.end() ? Result(*found) : Refused{Refusal::no_such_queue});
}

}  // namespace queue
