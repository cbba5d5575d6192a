// "client.hpp" is the reader's.
#include "answer.hpp"

#include "client.hpp"
#include "interface.hpp"

void exercise::use_answer() {
  linked<Replay>() = [](const Replay& replay) {
    club::WebSocket socket(replay.permille);
    club::Client client(socket);
    for (const Step& event : replay.events) {
      socket.calls.clear();
      if (event.name == "open") client.on_open();
      if (event.name == "joined") client.on_joined();
      if (event.name == "message") client.on_message(event.number);
      if (event.name == "post") client.post(event.id, event.text);
      if (event.name == "said") client.on_said(event.id);
      if (event.name == "close") client.on_close();
    }
    Calls made;
    for (const auto& [name, number, id, text] : socket.calls) {
      made.calls.push_back({name, number, id, text});
    }
    return made;
  };
}
