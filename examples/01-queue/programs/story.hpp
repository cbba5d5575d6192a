// The broker's log, told task by task. A line is told once its record is durable: the log never
// says what a crash could undo.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "net/story.hpp"
#include "queue.hpp"

namespace queue {

/// The core, with its story told on the side. It is a core to its host, and steps exactly as Queue
/// does.
class ToldQueue : public Queue, net::Story {
 public:
  using net::Story::tell;

  ToldQueue(const Config& config, std::uint64_t seed) : Queue(config, seed) {}

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;

 private:
  void remember(const Record& record);
  std::string in_vain(TaskId task, ReturnReason reason) const;
  /// Nothing: the record is not about what happens to a task or a queue.
  std::optional<std::string> line_of(const Record& record) const;

  std::map<TaskId, std::string> holders_;  // the workers of the tasks that are processing
};

}  // namespace queue
