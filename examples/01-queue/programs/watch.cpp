#include "watch.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include "core/overloaded.hpp"

namespace queue {

namespace {

constexpr std::size_t most_workers = 100;  // beyond: the one heard longest ago is forgotten
constexpr std::size_t most_incidents = 30;
constexpr std::size_t most_completed = 20;
constexpr core::Duration heard_late = std::chrono::milliseconds(100);  // an answer after its step

template <class Item>
void push(std::deque<Item>& ring, std::type_identity_t<Item> item, std::size_t most) {
  ring.push_back(std::move(item));
  if (ring.size() > most) ring.pop_front();
}

/// What a worker says about a task in its hands; nothing for other commands.
std::optional<Holding> holding_of(const Command& command) {
  return std::visit(core::Overloaded{
                        [](const Ack& ack) { return std::optional(ack.held); },
                        [](const Nack& nack) { return std::optional(nack.held); },
                        [](const Extend& extend) { return std::optional(extend.held); },
                        [](const auto&) { return std::optional<Holding>(); },
                    },
                    command);
}

bool is_stale(const Result& result) {
  const auto* refused = std::get_if<Refused>(&result);
  return refused != nullptr && refused->reason == Refusal::stale_lease;
}

}  // namespace

void Watch::on_request(const core::Now& now, const Request& request) {
  const Command& command = request.command;
  if (const auto* lease = std::get_if<Lease>(&command)) {
    KnownWorker& asking = worker(lease->worker);
    asking.queue = lease->queue;
    asking.heard_at = now.wall;
    ++asking.asking;
  } else if (const auto holding = holding_of(command)) {
    const auto held = find(*holding);
    if (held != held_.end() && held->second.lease == holding->lease) {
      worker(held->second.worker).heard_at = now.wall;
    }
  } else if (!std::holds_alternative<AckMany>(command)) {
    return;
  }
  questions_.insert({{request.session, request.request}, command});
}

void Watch::on_reply(const core::Now& now, const Reply& reply) {
  const auto question = questions_.extract({reply.session, reply.request});
  if (question.empty()) return;
  std::visit(
      [&](const auto& command) {
        if constexpr (requires { told(now, command, reply.result); }) {
          told(now, command, reply.result);
        }
      },
      question.mapped());
}

void Watch::on_closed(core::SessionId session) {
  const auto first = questions_.lower_bound({session, core::RequestId{}});
  auto last = first;
  for (; last != questions_.end() && last->first.first == session; ++last) {
    if (const auto* lease = std::get_if<Lease>(&last->second)) stop_asking(lease->worker);
  }
  questions_.erase(first, last);
}

/// A task of which its worker has just said something is not judged before that is answered.
void Watch::on_time(const core::Now& now) {
  if (held_.empty() || now.mono < look_at_) return;
  look_at_ = core::Instant::max();
  for (auto held = held_.begin(); held != held_.end();) {
    const auto next = std::next(held);
    if (held->second.until > now.mono || is_asked_about(held->first)) {
      look_at_ = std::min(look_at_, held->second.until);
    } else {
      end(now, Turn::expired, held);
    }
    held = next;
  }
}

// ---- What workers are told ----------------------------------------------------------------------

void Watch::told(const core::Now& now, const Lease& command, const Result& result) {
  stop_asking(command.worker);
  const auto* leased = std::get_if<Leased>(&result);
  if (leased == nullptr) return;
  for (const LeasedTask& task : leased->tasks) take(now, command, task);
}

void Watch::told(const core::Now& now, const Ack& command, const Result& result) {
  if (std::holds_alternative<Done>(result)) complete(now, command.held);
  if (is_stale(result)) refuse(now, command.held);
}

void Watch::told(const core::Now& now, const AckMany& command, const Result& result) {
  const auto* acked = std::get_if<Acked>(&result);
  if (acked == nullptr) return;
  for (const Holding& held : command.held) {
    const bool is_done = std::ranges::find(acked->done, held.task) != acked->done.end();
    is_done ? complete(now, held) : refuse(now, held);
  }
}

void Watch::told(const core::Now& now, const Nack& command, const Result& result) {
  if (!std::holds_alternative<Done>(result)) return;
  const auto held = find(command.held);
  if (held != held_.end()) end(now, Turn::returned, held);
}

void Watch::told(const core::Now& now, const Extend& command, const Result& result) {
  const auto held = find(command.held);
  if (held == held_.end() || !std::holds_alternative<Done>(result)) return;
  const std::chrono::milliseconds lease(command.visibility_ms);
  held->second.heard_at = now.wall;
  held->second.expires_at = now.wall + lease;
  held->second.until = now.mono + lease;
}

// ---- What follows from it -----------------------------------------------------------------------

KnownWorker& Watch::worker(const std::string& name) {
  const auto known = workers_.find(name);
  if (known != workers_.end()) return known->second;
  if (workers_.size() == most_workers) {
    workers_.erase(std::ranges::min_element(workers_, {}, [](const auto& entry) {
      return std::pair(entry.second.asking, entry.second.heard_at);
    }));
  }
  KnownWorker& made = workers_[name];
  made.name = name;
  return made;
}

void Watch::stop_asking(const std::string& worker) {
  const auto known = workers_.find(worker);
  if (known != workers_.end() && known->second.asking > 0) --known->second.asking;
}

void Watch::take(const core::Now& now, const Lease& command, const LeasedTask& task) {
  bool is_shared = false;
  const auto [first, last] = held_.equal_range(task.task);
  for (auto other = first; other != last;) {
    const auto next = std::next(other);
    if (other->second.until > now.mono + heard_late) {
      is_shared = true;
    } else {
      end(now, Turn::expired, other);
    }
    other = next;
  }
  HeldTask held;
  held.task = task.task;
  held.queue = command.queue;
  held.worker = command.worker;
  held.lease = task.lease;
  held.attempt = task.attempt;
  held.max_attempts = task.max_attempts;
  held.heard_at = task.expires_at - std::chrono::milliseconds(command.visibility_ms);
  held.expires_at = task.expires_at;
  held.until = now.mono + (task.expires_at - now.wall);
  held.payload = task.payload;
  look_at_ = std::min(look_at_, held.until);
  if (is_shared || task.attempt > 1) add(now, is_shared ? Turn::shared : Turn::leased, held);
  held_.insert({task.task, std::move(held)});
}

void Watch::complete(const core::Now& now, const Holding& holding) {
  const auto found = find(holding);
  if (found == held_.end()) return;
  HeldTask held = std::move(held_.extract(found).mapped());
  if (held.attempt > 1) add(now, Turn::completed, held);
  push(completed_, std::move(held), most_completed);
}

/// Said once: who is late may say it several times.
void Watch::refuse(const core::Now& now, const Holding& holding) {
  const auto is_its = [&](const HeldTask& held) { return held.lease == holding.lease; };
  const auto held = find(holding);
  if (held != held_.end() && is_its(held->second)) end(now, Turn::expired, held);
  const auto of_this = [&](const Incident& incident) {
    return incident.held.task == holding.task && is_its(incident.held);
  };
  const auto last = std::ranges::find_if(incidents_.rbegin(), incidents_.rend(), of_this);
  if (last == incidents_.rend() || last->turn != Turn::expired) return;
  add(now, Turn::late, last->held);
}

/// Who has the task under this lease: of several, the first. If nobody does, whoever has it.
Watch::Held::iterator Watch::find(const Holding& holding) {
  const auto [first, last] = held_.equal_range(holding.task);
  const auto found = std::find_if(
      first, last, [&](const auto& entry) { return entry.second.lease == holding.lease; });
  return found == last ? held_.find(holding.task) : found;
}

bool Watch::is_asked_about(TaskId task) const {
  return std::ranges::any_of(questions_, [&](const auto& entry) {
    const auto holding = holding_of(entry.second);
    return holding && holding->task == task;
  });
}

void Watch::end(const core::Now& now, Turn turn, Held::iterator held) {
  add(now, turn, std::move(held_.extract(held).mapped()));
}

void Watch::add(const core::Now& now, Turn turn, HeldTask held) {
  push(incidents_, {now.wall, turn, std::move(held)}, most_incidents);
}

}  // namespace queue
