// The core that an exercise's unit tests try when it runs in a process of its own. They are written
// for a class named Queue, as a reader's own "queue.hpp" has it.
#pragma once

#include "system.hpp"

namespace queue {

using Queue = AnyQueue;
using Input = core::Input<Protocol>;
using Ready = core::Ready<Protocol>;
using Reply = core::Reply<Protocol>;

}  // namespace queue
