#include <utility>

#include "any_store.hpp"
#include "child/child_core.hpp"
#include "messages_wire.hpp"

namespace store {

CoreMaker child_maker(child::CoreOptions options) {
  return child::maker_of<child::PlainLines<Protocol>>(std::move(options));
}

}  // namespace store
