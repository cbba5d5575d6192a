// The fixture in queue_test.hpp drives the class Queue of "queue.hpp". With this header in its
// place, it drives any core.
#pragma once

#include "system.hpp"

namespace queue {

using Queue = AnyQueue;
using Input = core::Input<Protocol>;
using Ready = core::Ready<Protocol>;
using Reply = core::Reply<Protocol>;

}  // namespace queue
