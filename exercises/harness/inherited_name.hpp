// Clients choose the names of queues, rooms and keys, so an answer must handle any name.
#pragma once

#include "story.hpp"

namespace exercise {

/// Explains the name in the test's story, because a wrong answer often crashes before any advice.
inline const char* inherited_name() {
  tell(R"(any name is valid, even "constructor" (in TypeScript, use a Map: {} inherits that key))");
  return "constructor";
}

}  // namespace exercise
