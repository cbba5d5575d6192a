// Invariants: a reply is true of the log, and is sent as soon as what it depends on is durable.
#include <algorithm>

#include "core/overloaded.hpp"
#include "difference.hpp"
#include "grounds.hpp"
#include "invariants.hpp"
#include "messages_wire.hpp"
#include "phrases.hpp"
#include "sim/text.hpp"
#include "wire/wire.hpp"
#include "words.hpp"

namespace queue {

std::string Invariants::Pending::name() const {
  const auto task = task_in(request.command);
  return "the " + std::string(wire::name_of(request.command)) + " request" +
         (task ? " for " + name_of(*task) : "");
}

QueueInfo Invariants::view_of(const std::string& queue) const {
  if (!log_.queues.contains(queue)) return {};
  QueueInfo info = log_.view(queue, now_);
  for (const Pending& poll : pending_) {
    if (poll.polls_until && std::get<Lease>(poll.request.command).queue == queue) {
      ++info.counts.waiting;
    }
  }
  return info;
}

/// The reply to a valid request. Its records add the IDs of an enqueue and the tasks of a lease.
Result Invariants::success_of(const Command& command) const {
  const auto ack_many = [&](const AckMany& one) -> Result {
    Acked acked;
    for (const Holding& held : one.held) {
      auto problem = problem_with(log_, now_.mono, one.queue, held);
      if (std::ranges::count(acked.done, held.task) > 0) problem = Refusal::stale_lease;
      if (problem) acked.refused.push_back({held.task, *problem});
      if (!problem) acked.done.push_back(held.task);
    }
    return acked;
  };
  const auto look = [&](const Look& one) -> Result {
    if (const LoggedTask* task = log_.find(one.task)) return task->view(now_.mono);
    return log_.completed.contains(one.task) ? log_.completed.at(one.task) : TaskInfo{};
  };
  const auto list_dead = [&](const ListDead& one) -> Result {
    DeadLetters letters;
    for (const auto& [id, task] : log_.tasks) {
      if (id <= one.after || task.info.state != TaskState::failed || task.info.queue != one.queue) {
        continue;
      }
      letters.more = letters.tasks.size() == one.max;
      if (!letters.more) letters.tasks.push_back(task.info);
    }
    return letters;
  };
  const auto list_queues = [&](const ListQueues&) -> Result {
    Queues all;
    for (const auto& [name, queue] : log_.queues) all.queues.push_back(view_of(name));
    return all;
  };
  return std::visit(
      core::Overloaded{ack_many, look, list_dead, list_queues,
                       [&](const Inspect& one) -> Result { return view_of(one.queue); },
                       [](const Enqueue&) -> Result { return Enqueued{}; },
                       [](const Lease&) -> Result { return Leased{}; },
                       [](const auto&) -> Result { return Done{}; }},
      command);
}

/// A poll ends when it has tasks or its time is up, and never passes over an available task.
void Invariants::decide_polls() {
  for (Pending& poll : pending_) {
    if (!poll.polls_until) continue;
    const auto& command = std::get<Lease>(poll.request.command);
    const auto task = log_.oldest_available(command.queue, now_.mono);
    if (task && can_take(poll, command.queue)) {
      broken("written-as-told",
             name_of(*task) + " is available and " + command.worker +
                 " asks for it, but the broker did not lease it",
             task);
    }
    if (poll.effects == 0 && now_.mono < *poll.polls_until) continue;
    poll.polls_until.reset();
    poll.after = last_write_;
  }
}

void Invariants::check_reply(const Reply& reply) {
  const auto one = std::ranges::find_if(pending_, [&](const Pending& other) {
    return other.request.session == reply.session && other.request.request == reply.request;
  });
  const auto untimely = [&](const std::string& to) {
    broken("answered-once", "the broker replied (" + phrase_of(reply.result) + ") to " + to);
  };
  if (one == pending_.end()) return untimely("a request that is answered, or whose client is gone");
  task_ = task_in(one->request.command);
  if (one->polls_until) {
    return untimely("a valid long poll with " + seconds(*one->polls_until - now_.mono) + " left");
  }
  if (one->after > last_durable_) {
    return untimely(one->name() + " before log write " + std::to_string(one->after.value) +
                    " was durable");
  }
  const auto* refused = std::get_if<Refused>(&reply.result);
  Result& expected = one->success;
  if (!one->grounds.empty()) {
    const bool is_true = refused != nullptr && one->grounds.contains(refused->reason);
    const Refusal reason = is_true ? refused->reason : *one->grounds.begin();
    expected = Refused{reason, reason == Refusal::too_many_keys ? one->key_wait_ms : std::nullopt};
    if (reason == Refusal::key_reused) expected = *one->reused;
  }
  if (reply.result != expected) {
    broken("told-as-it-is", "the reply to " + one->name() + " " +
                                contrast(sim::to_text(reply.result), sim::to_text(expected)));
  }
  pending_.erase(one);
  task_.reset();
}

void Invariants::check_replies(std::span<const Reply> replies) {
  outputs_.each(sim::OutputKind::reply, replies, [&](const Reply& reply) { check_reply(reply); });
  for (const Pending& one : pending_) {
    if (one.polls_until || one.after > last_durable_) continue;
    broken("answered-once",
           one.name() + " has no reply, although all that it depends on is durable");
  }
}

}  // namespace queue
