// The simulator of the shipped chat: chat_sim sim|replay|hashes. See lib/sim/README.md.
#include "chat.hpp"
#include "simulator.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  sys::use_class<chat::Definition, chat::Chat>();
  return sim::run_program(chat::full_simulator(), argc, argv);
}
