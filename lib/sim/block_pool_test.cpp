#include "sim/block_pool.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <span>
#include <vector>

namespace sim {
namespace {

TEST(BlockPoolTest, BlocksAreAlignedAndDoNotOverlap) {
  const auto pool = std::make_unique<BlockPool<512>>();
  std::vector<std::span<std::uint8_t>> blocks;
  for (std::size_t bytes = 1; bytes <= pool->max_block_bytes; ++bytes) {
    auto* const block = static_cast<std::uint8_t*>(pool->allocate(bytes));
    ASSERT_NE(block, nullptr);
    EXPECT_EQ(reinterpret_cast<std::uintptr_t>(block) % pool->alignment, 0U);
    std::ranges::fill(blocks.emplace_back(block, bytes), static_cast<std::uint8_t>(bytes));
  }
  for (const auto block : blocks) {
    ASSERT_EQ(std::ranges::count(block, static_cast<std::uint8_t>(block.size())),
              std::ssize(block));
  }
}

TEST(BlockPoolTest, AFullPoolReusesAReleasedBlockOnlyForItsOwnSize) {
  BlockPool<2> pool;
  ASSERT_NE(pool.allocate(16), nullptr);
  void* last = nullptr;
  for (std::size_t i = 0; i < pool.page_bytes / 1024; ++i) last = pool.allocate(1024);
  EXPECT_EQ(pool.allocate(1024), nullptr);
  EXPECT_TRUE(pool.release(last));
  EXPECT_EQ(pool.allocate(1025), nullptr);
  EXPECT_EQ(pool.allocate(1024), last);
}

TEST(BlockPoolTest, RejectsOtherSizesAndForeignBlocks) {
  BlockPool<1> pool;
  EXPECT_EQ(pool.allocate(0), nullptr);
  EXPECT_EQ(pool.allocate(pool.max_block_bytes + 1), nullptr);
  std::uint64_t foreign = 0;
  EXPECT_FALSE(pool.release(&foreign));
  EXPECT_FALSE(pool.release(nullptr));
}

}  // namespace
}  // namespace sim
