// "user_list.hpp" is the reader's.
#include "answer.hpp"

#include "interface.hpp"
#include "user_list.hpp"

void exercise::use_answer() {
  linked<Replay>() = [](const Replay& replay) {
    club::UserList list;
    Shown shown;
    for (const Event& event : replay.events) {
      if (event.server) {
        list.on_heartbeat(*event.server, event.people, event.now_ms);
      } else {
        shown.people = list.online(event.now_ms);
      }
    }
    return shown;
  };
}
