// Declares the queue to lib/system, which builds its simulator and its broker around any core.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "messages.hpp"
#include "messages_wire.hpp"
#include "system/definition.hpp"

namespace queue {

/// What the dashboard shows. Without queue_infos() and first_tasks() it is empty.
struct View {
  static constexpr std::size_t most_tasks = 100;

  std::vector<QueueInfo> queues;
  std::vector<TaskInfo> tasks;

  template <class C>
  static View of(const C& core) {
    View view;
    if constexpr (requires { core.queue_infos(); }) view.queues = core.queue_infos();
    if constexpr (requires { core.first_tasks(most_tasks); }) {
      view.tasks = core.first_tasks(most_tasks);
    }
    return view;
  }
};

/// For the `state` events of a replay, which would be too large with the tasks.
constexpr auto describe(wire::Type<View>) {
  return wire::record<122>("view", wire::field<1>("queues", &View::queues));
}

class AnyQueue : public core::Any<Protocol, View> {
 public:
  using core::Any<Protocol, View>::Any;

  std::vector<QueueInfo> queue_infos() const { return view().queues; }
  std::vector<TaskInfo> first_tasks(std::size_t most) const {
    std::vector<TaskInfo> tasks = view().tasks;
    if (tasks.size() > most) tasks.resize(most);
    return tasks;
  }
};

/// A child::CoreAnswer with what the dashboard shows.
struct CoreAnswer {
  core::Ready<Protocol> ready;
  std::optional<core::Instant> next_timeout;
  std::optional<std::uint64_t> digest;
  std::optional<std::vector<QueueInfo>> queues;  // as in the reply to list_queues
  std::optional<child::OutputPlaces> places = {};
};

constexpr auto describe(wire::Type<CoreAnswer>) {
  return wire::record<121>("core_answer", wire::field<1>("ready", &CoreAnswer::ready),
                           wire::field<2>("next_timeout", &CoreAnswer::next_timeout),
                           wire::field<3>("digest", &CoreAnswer::digest),
                           wire::field<4>("queues", &CoreAnswer::queues),
                           wire::field<5>("places", &CoreAnswer::places));
}

struct Definition : sys::Defaults<Protocol, View> {
  using Answer = CoreAnswer;

  static const std::uint32_t promises;
  /// Checks the first `checked` promises of proof/promises.hpp. Without the last one, the broker
  /// never crashes.
  static sim::Program simulator(std::uint32_t checked, std::string flags);

  static std::string objection(const core::Ready<Protocol>& ready) {
    const bool sends = !ready.messages.empty() || !ready.pushes.empty() || ready.peers;
    return sends ? "has messages, pushes or peers: a queue has none" : "";
  }
  static void show(View view, Answer& answer) { answer.queues = std::move(view.queues); }
  static void see(Answer& answer, View& view) {
    if (answer.queues) view.queues = std::move(*answer.queues);
  }
};

}  // namespace queue
