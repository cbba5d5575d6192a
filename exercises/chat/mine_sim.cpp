// The simulator of the chat with a reader's own core: "chat.hpp" is that of my/NAME.
#include "chat.hpp"

#include "mine_main.hpp"
#include "promises.hpp"
#include "system.hpp"

int main(int argc, char** argv) {
  chat::AnyChat::use(chat::AnyChat::maker_of<chat::Chat>());
  return run_mine(argc, argv, chat::all_promises.size(), chat::Definition::simulator);
}
