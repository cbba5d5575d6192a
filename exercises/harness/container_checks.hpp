// Checks that neither the sanitizers nor libstdc++'s assertions make. ../answer.cmake inserts
// them into an answer's copy of the library's headers. They change no container's layout.
#pragma once

#include <cstddef>

namespace lab_checks {

/// Prints what the answer did, and aborts.
[[noreturn]] void undefined_behavior(const char* what);

/// For a node of a map or set. Only end() is red and either has no parent or is its own
/// grandparent. Reading the node also lets AddressSanitizer notice that it was erased.
template <class Node>
Node* require_element(Node* node) {
  const bool is_red = node->_M_color == 0;
  if (is_red && (node->_M_parent == nullptr || node->_M_parent->_M_parent == node)) {
    undefined_behavior("it uses the end() of a map or set as an element, as after a failed find()");
  }
  return node;
}

/// A vector keeps the memory of its removed elements, where they would still look valid.
template <class T>
constexpr void fill_removed(T* first, std::size_t count) {
  if !consteval {
    __builtin_memset(static_cast<void*>(first), 0x55, count * sizeof(T));
  }
}

}  // namespace lab_checks
