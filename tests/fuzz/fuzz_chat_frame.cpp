// The text of a WebSocket frame from a chat client.
#include "03-chat/core/messages_wire.hpp"
#include "entry.hpp"
#include "wire/fuzz/json_round_trip.hpp"

void check_input(std::string_view input) { wire::check_json_round_trip<chat::Command>(input); }
