// Memory for small objects, with one free list per size. A run allocates and frees several blocks
// per event, and this takes a few instructions for each.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <new>

namespace sim {

/// Owns `Pages` pages, and divides each into blocks of one size when it is first needed. It is for
/// one thread, and a page never changes its block size.
template <std::size_t Pages>
class BlockPool {
 public:
  static constexpr std::size_t alignment = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
  static constexpr std::size_t max_block_bytes = 2 << 10;
  static constexpr std::size_t page_bytes = 16 << 10;

  /// Null if `bytes` is 0 or above `max_block_bytes`, or if no block of that size is left.
  void* allocate(std::size_t bytes) {
    const std::size_t size_class = (bytes - 1) / alignment;
    if (size_class >= free_.size()) return nullptr;
    if (free_[size_class] == nullptr && !add_page(size_class)) return nullptr;
    FreeBlock* const block = free_[size_class];
    free_[size_class] = block->next;
    return block;
  }

  /// Returns false, and does nothing, if `block` is not from this pool.
  bool release(void* block) {
    const std::byte* const byte = static_cast<std::byte*>(block);
    // tidy: allow pointer-order because it only tells which allocator owns the block
    const std::less<const std::byte*> is_below;
    if (is_below(byte, memory_.data()) || !is_below(byte, memory_.data() + memory_.size()))
      return false;
    const auto offset = static_cast<std::size_t>(byte - memory_.data());
    FreeBlock*& first = free_[class_of_page_[offset / page_bytes]];
    first = new (block) FreeBlock{first};
    return true;
  }

 private:
  struct FreeBlock {
    FreeBlock* next;
  };

  [[gnu::noinline]] bool add_page(std::size_t size_class) {
    if (used_pages_ == Pages) return false;
    const std::size_t page = used_pages_++;
    const std::size_t block_bytes = (size_class + 1) * alignment;
    class_of_page_[page] = static_cast<std::uint8_t>(size_class);
    for (std::size_t count = page_bytes / block_bytes; count > 0; --count) {
      release(&memory_[page * page_bytes + (count - 1) * block_bytes]);
    }
    return true;
  }

  std::array<FreeBlock*, max_block_bytes / alignment> free_{};
  std::size_t used_pages_ = 0;
  std::array<std::uint8_t, Pages> class_of_page_{};
  alignas(64) std::array<std::byte, Pages * page_bytes> memory_{};  // starts at a cache line
};

}  // namespace sim
