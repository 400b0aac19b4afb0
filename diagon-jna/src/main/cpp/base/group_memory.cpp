#include "base/group_memory.h"

#include <chrono>
#include <mutex>
#include <thread>
#include <utility>

#include "base/memory.h"

namespace diagon {
namespace {

std::mutex group_list_mutex;
std::atomic<uint64_t> closed_requests{0};

}  // namespace

void GroupMemory::open(const diagon_group& group, bool is_revocable) noexcept {
  const std::lock_guard lock(group_list_mutex);
  group_ = group;
  is_open_ = true;
  is_revocable_ = is_revocable;
  next_ = first_.exchange(this);
}

void GroupMemory::close() noexcept {
  const std::lock_guard lock(group_list_mutex);
  auto* link = &first_;
  while (*link != this) link = &link->load()->next_;
  *link = next_.load();
  bytes_ = 0;
  is_open_ = false;
  if (is_revoked_.exchange(false)) ++closed_requests;
}

int64_t GroupMemory::sum_of(int64_t key) noexcept {
  int64_t sum = 0;
  for (const GroupMemory* each = first_; each != nullptr; each = each->next_) {
    if (each->group_.key == key) sum += each->bytes_;
  }
  return sum;
}

int64_t GroupMemory::bytes_of(int64_t key) noexcept {
  const std::lock_guard lock(group_list_mutex);
  return sum_of(key);
}

uint64_t GroupMemory::total(bool only_revocable) noexcept {
  const std::lock_guard lock(group_list_mutex);
  int64_t sum = 0;
  for (const GroupMemory* each = first_; each != nullptr; each = each->next_) {
    if (each->is_revocable_ || !only_revocable) sum += each->bytes_;
  }
  return static_cast<uint64_t>(sum);
}

void GroupMemory::revoke_largest() noexcept {
  const std::lock_guard lock(group_list_mutex);
  GroupMemory* victim = nullptr;
  for (GroupMemory* each = first_; each != nullptr; each = each->next_) {
    if (each->is_revocable_ && (victim == nullptr || each->bytes_ > victim->bytes_)) victim = each;
  }
  if (victim != nullptr) victim->is_revoked_ = true;
}

double GroupMemory::excess() const noexcept {
  return static_cast<double>(sum_of(group_.key)) - group_.memory_share * static_cast<double>(native_memory::limit());
}

bool GroupMemory::exceeds_enforced_share(uint64_t wanted) const noexcept {
  if (group_.is_enforced == 0 || !is_revocable_ || native_memory::limit() == 0) return false;
  const std::lock_guard lock(group_list_mutex);
  return excess() + static_cast<double>(wanted) > 0;
}

bool GroupMemory::reclaim(uint64_t wanted) noexcept {
  std::unique_lock lock(group_list_mutex);
  GroupMemory* victim = nullptr;
  std::pair<double, int64_t> worst{excess() + static_cast<double>(wanted), INT64_MAX};
  for (GroupMemory* each = first_; each != nullptr; each = each->next_) {
    if (!each->is_revocable_ || each->group_.key == group_.key) continue;
    if (const std::pair rank{each->excess(), each->bytes_.load()}; rank > worst) {
      worst = rank;
      victim = each;
    }
  }
  if (victim == nullptr || is_revoked()) return false;
  victim->is_revoked_ = true;
  const uint64_t closed = closed_requests;
  lock.unlock();
  for (int millis = 0; millis < 1000 && group_.may_wait != 0 && !is_revoked(); ++millis) {
    if (closed_requests != closed) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return false;
}

}  // namespace diagon
