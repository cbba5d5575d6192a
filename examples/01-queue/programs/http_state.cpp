// GET /state, which the live page draws.
#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "http.hpp"
#include "http_bodies.hpp"
#include "net/clocks.hpp"
#include "net/json_object.hpp"

namespace queue {

namespace {

std::string_view name_of(Turn turn) {
  switch (turn) {
    case Turn::expired:
      return "expired";
    case Turn::returned:
      return "returned";
    case Turn::leased:
      return "leased";
    case Turn::completed:
      return "completed";
    case Turn::late:
      return "late";
    case Turn::shared:
      return "shared";
  }
  return "";
}

std::string json_of(const KnownWorker& worker) {
  return net::ObjectText()
      .text("worker", worker.name)
      .text("queue", worker.queue)
      .json("heard_at_ms", ms_text(worker.heard_at))
      .json("asking", worker.asking > 0 ? "true" : "false")
      .take();
}

net::ObjectText object_of(const HeldTask& held) {
  net::ObjectText object;
  object.text("id", text_of(held.task))
      .text("queue", held.queue)
      .text("worker", held.worker)
      .number("attempt", held.attempt)
      .number("max_attempts", held.max_attempts)
      .json("heard_at_ms", ms_text(held.heard_at))
      .json("expires_at_ms", ms_text(held.expires_at))
      .text("payload_text", beginning_of(held.payload));
  return object;
}

std::string json_of(const HeldTask& held) { return object_of(held).take(); }

/// Of each worker's leases in a queue, those that end first, so that no busy worker looks idle.
std::string json_of_leases(const Watch& watch) {
  constexpr std::size_t most_holders = 100;
  constexpr std::size_t most_of_one = 5;
  std::map<std::pair<std::string_view, std::string_view>, std::vector<const HeldTask*>> by_holder;
  for (const auto& [task, held] : watch.held())
    by_holder[{held.worker, held.queue}].push_back(&held);
  std::vector<std::string> shown;
  for (auto& leases : by_holder | std::views::values | std::views::take(most_holders)) {
    std::ranges::stable_sort(leases, {}, &HeldTask::until);
    for (const HeldTask* held : leases | std::views::take(most_of_one)) {
      net::ObjectText object = object_of(*held);
      if (leases.size() > most_of_one) object.number("leases_of_worker", leases.size());
      shown.push_back(object.take());
    }
  }
  return net::array_text(shown, std::identity());
}

std::string json_of(const Incident& incident) {
  return net::ObjectText()
      .json("at_ms", ms_text(incident.at))
      .text("turn", name_of(incident.turn))
      .json("task", json_of(incident.held))
      .take();
}

}  // namespace

std::string Api::state_of(const std::vector<QueueInfo>& queues, const std::vector<TaskInfo>& tasks,
                          const Watch& watch) {
  const auto json_of_one = [](const auto& shown) { return json_of(shown); };
  const auto json_of_task = [](const TaskInfo& task) {
    return object_of(task).text("payload_text", beginning_of(task.payload)).take();
  };
  return net::ObjectText()
      .json("queues", net::array_text(queues, json_of_one))
      .json("tasks", net::array_text(tasks, json_of_task))
      .json("workers", net::array_text(std::views::values(watch.workers()), json_of_one))
      .json("held", json_of_leases(watch))
      .json("completed", net::array_text(watch.completed(), json_of_one))
      .json("incidents", net::array_text(watch.incidents(), json_of_one))
      .json("now_ms", ms_text(net::read_clocks().wall))
      .take();
}

}  // namespace queue
