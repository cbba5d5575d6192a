// Requests, replies and log records in English, for timelines and violation messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "messages.hpp"

namespace queue {

/// "1 task", "2 tasks".
std::string counted(std::uint64_t count, const std::string& noun);

/// What a client does by sending it: "acks task 7 with lease 1-1".
std::string phrase_of(const Command& command);

/// "stored as task 7", "refused, queue_full".
std::string phrase_of(const Result& result);

/// Its name and its meaning: "task_moved: task 7 moves to queue-1".
std::string phrase_of(const Record& record);

/// The task that it is about, if it is about exactly one.
std::optional<TaskId> task_in(const Command& command);
std::optional<TaskId> task_in(const Record& record);

}  // namespace queue
