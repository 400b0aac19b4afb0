#include "base/scheduler.h"

#include <cstdint>
#include <optional>

#include "base/clock.h"
#include "base/depth_guard.h"

namespace diagon::scheduler {
namespace {

diagon_group_source group_source = nullptr;
diagon_await_turn turn_source = nullptr;
thread_local std::optional<diagon_group> adopted;
thread_local int64_t last_turn_nanos = -1;

}  // namespace

void set(diagon_group_source group, diagon_await_turn await_turn) noexcept {
  group_source = group;
  turn_source = await_turn;
}

diagon_group group() noexcept {
  if (adopted) return *adopted;
  diagon_group found{};
  if (group_source != nullptr && DepthGuard::is_shallow()) group_source(&found);
  return found;
}

bool await_turn() noexcept {
  if (turn_source == nullptr) return true;
  const int64_t now = coarse_nanos();
  if (now == last_turn_nanos || adopted || !DepthGuard::is_shallow()) return true;
  if (turn_source() == 0) return false;
  last_turn_nanos = now;
  return true;
}

void adopt(const diagon_group& group) noexcept { adopted = group; }

}  // namespace diagon::scheduler
