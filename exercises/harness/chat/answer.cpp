// "chat.hpp" is the reader's.
#include "answer.hpp"

#include "chat.hpp"
#include "system.hpp"
#include "system/cores.hpp"

void exercise::use_answer() { sys::use_class<chat::Definition, chat::Chat>(); }
