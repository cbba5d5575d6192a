// The page has no sanitizer, so it fills memory that an answer must not read. A pointer that is made of the pattern
// lies beyond the end of WebAssembly's memory, and using it stops the program.
const PATTERN = "0xDD";

/** C++ that fills new and freed blocks. The library's other forms of new and delete call these two. */
export const FILLING_ALLOCATOR = `#include <malloc.h>
void* operator new(size_t size) {
  void* block = malloc(size);
  if (!block) __builtin_trap();
  return __builtin_memset(block, ${PATTERN}, size);
}
void operator delete(void* block) noexcept {
  if (block) free(__builtin_memset(block, ${PATTERN}, malloc_usable_size(block)));
}
`;

export const ALLOCATOR_TRAITS = "__memory/allocator_traits.h";
const DESTRUCTION = "std::__destroy_at(__p);";

/** Makes libc++'s containers fill each element that they destroy, because pop_front() rarely frees any memory. */
export function withElementFill(allocatorTraits: string): string {
  if (!allocatorTraits.includes(DESTRUCTION)) throw new Error(`the patch for ${ALLOCATOR_TRAITS} no longer applies`);
  const fill = `if !consteval { if (!__is_empty(_Tp)) __builtin_memset((void*)__p, ${PATTERN}, sizeof(_Tp)); }`;
  return allocatorTraits.replace(DESTRUCTION, `$& ${fill}`);
}
