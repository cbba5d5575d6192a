// The line with which a core in another language responds to its host. The queue's has replies and
// a view; the store's has peer messages and disk writes.
#include "01-queue/system.hpp"
#include "02-store/core/messages_wire.hpp"
#include "entry.hpp"
#include "wire/fuzz/json_round_trip.hpp"

void check_input(std::string_view input) {
  wire::check_json_round_trip<queue::CoreAnswer>(input);
  wire::check_json_round_trip<child::CoreAnswer<store::Protocol>>(input);
}
