// Replaces operator new in a simulator program, which must have only one thread. Small objects come
// from a BlockPool and the rest from malloc(). The array and nothrow forms call these functions.
#ifdef __linux__
#include <malloc.h>
#endif

#include <algorithm>
#include <cstdlib>
#include <new>

#include "core/require.hpp"
#include "sim/block_pool.hpp"

namespace {

// 64 MiB of addresses, of which only the pages in use take memory.
constinit sim::BlockPool<4096> pool;

#ifdef M_TOP_PAD
// Otherwise glibc shrinks its heap after each seed, and the next one faults the pages back in.
[[maybe_unused]] const int keeps_heap = mallopt(M_TOP_PAD, 64 << 20);
#endif

}  // namespace

// NOLINTBEGIN(cppcoreguidelines-no-malloc): these functions are what containers allocate with
void* operator new(std::size_t bytes) {
  if (void* const block = pool.allocate(bytes)) return block;
  void* const block = std::malloc(std::max<std::size_t>(bytes, 1));
  core::require(block != nullptr, "out of memory");
  return block;
}

void operator delete(void* block) noexcept {
  if (!pool.release(block)) std::free(block);
}
// NOLINTEND(cppcoreguidelines-no-malloc)

void operator delete(void* block, std::size_t) noexcept { operator delete(block); }
