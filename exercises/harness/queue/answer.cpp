// "queue.hpp" is the reader's. After their `using namespace std;`, a plain `queue` is ambiguous.
#include "answer.hpp"

#include "queue.hpp"
#include "system.hpp"

void exercise::use_answer() { use_class<::queue::Definition, ::queue::Queue>(); }
