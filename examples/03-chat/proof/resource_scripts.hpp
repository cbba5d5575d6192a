// Scripted scenarios that hold the shipped core to its bounds on traffic, delay, queues and disk
// space. scripts.cpp chooses their options.
#pragma once

#include <vector>

#include "scripted_chat.hpp"

namespace chat::resources {

void idle_traffic(ScriptedChat& chat);
/// Needs report_ms=1000, and batches of about four messages.
void prompt_delivery(ScriptedChat& chat);
/// Needs max_waiting=2.
void overload(ScriptedChat& chat);
/// Needs kept_messages=8, and a snapshot_bytes of about four messages.
void compaction(ScriptedChat& chat);
void full_room(ScriptedChat& chat);
void crowded_room(ScriptedChat& chat);
void late_heartbeat(ScriptedChat& chat);
/// Timeouts and sizes that are reached exactly. These cases choose their own options.
std::vector<ScriptCase> boundary_cases();

}  // namespace chat::resources
