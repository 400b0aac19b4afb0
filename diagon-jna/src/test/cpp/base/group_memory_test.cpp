#include "base/group_memory.h"

#include <gtest/gtest.h>

#include <future>
#include <latch>

#include "base/allocation_guard.h"
#include "base/memory.h"
#include "base/scheduler.h"
#include "query/context.h"

#ifndef DIAGON_SANITIZED

namespace diagon {
namespace {

class GroupMemoryTest : public testing::Test {
 protected:
  void SetUp() override { native_memory::set_limit(100 << 20); }
  void TearDown() override { native_memory::set_limit(0); }

  // Runs the work while a request holds the memory. The result says whether the request has succeeded.
  static std::future<bool> request(
      diagon_group group, size_t megabytes, std::function<void()> work = [] {}) {
    return std::async(std::launch::async, [=] {
      scheduler::adopt(group);
      try {
        const AllocationGuard guard;
        MemoryBudget budget;
        budget.reserve(megabytes << 20, "test");
        std::vector<char> held;
        held.reserve(megabytes << 20);
        [[maybe_unused]] char* volatile used = held.data();
        work();
        return true;
      } catch (const std::exception&) {
        return false;
      }
    });
  }

  // The first group holds 70 MB when the second asks for 40 MB. Returns whether each has succeeded.
  static std::pair<bool, bool> compete(diagon_group first, diagon_group second) {
    std::latch holds(1);
    std::atomic<bool> is_over{false};
    auto holder = request(first, 70, [&] {
      holds.count_down();
      const int32_t cancelled = 0;
      while (!is_over) Deadline(0, &cancelled).expired();
    });
    holds.wait();
    EXPECT_EQ(GroupMemory::bytes_of(first.key) / (10 << 20), 7);
    const bool has_succeeded = request(second, 40).get();
    is_over = true;
    return {holder.get(), has_succeeded};
  }

  static diagon_group group(int64_t key, double share, bool is_enforced = false) {
    return {key, share, is_enforced, 1};
  }
};

TEST_F(GroupMemoryTest, TheGroupFurthestAboveItsShareFails) {
  EXPECT_EQ(compete(group(1, 0), group(2, 0)), std::pair(false, true));
  EXPECT_EQ(compete(group(1, 0.75), group(2, 0.25)), std::pair(true, false));
  EXPECT_EQ(compete(group(1, 0), group(1, 0)), std::pair(true, false));
  EXPECT_FALSE(GroupMemory::is_any_open());
}

TEST_F(GroupMemoryTest, OnlyAnEnforcedShareLimitsAGroupWhileMemoryIsFree) {
  EXPECT_TRUE(request(group(1, 0.25), 40).get());
  EXPECT_FALSE(request(group(1, 0.25, true), 40).get());
}

TEST_F(GroupMemoryTest, FreedMemoryDoesNotCount) {
  auto churn = [] {
    for (int i = 0; i < 100; ++i) EXPECT_EQ(std::string(1 << 20, 'x').find('y'), std::string::npos);
  };
  EXPECT_TRUE(request(group(1, 0.25, true), 10, churn).get());
}

}  // namespace
}  // namespace diagon

#endif
