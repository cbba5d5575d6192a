// "room.hpp" is the reader's.
#include "answer.hpp"

#include "interface.hpp"
#include "room.hpp"

void exercise::use_answer() {
  linked<Replay>() = [](const Replay& replay) {
    club::Room room;
    Presence presence;
    for (const Event& event : replay.events) {
      if (event.action == Action::join) room.join(event.connection, event.name);
      if (event.action == Action::closed) room.closed(event.connection, event.name);
      presence = {room.listeners(), room.people()};
    }
    return presence;
  };
}
