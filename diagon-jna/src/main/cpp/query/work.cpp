#include "query/work.h"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <string_view>

namespace diagon {
namespace {

std::atomic<Way> way_of_process = [] {
  const char* variable = std::getenv("DIAGON_CLAUSE_WAY");
  const std::string_view name = variable == nullptr ? "" : variable;
  return name == "list" ? Way::kList : name == "test" ? Way::kTest : Way::kCheapest;
}();

}  // namespace

Way forced_way() noexcept { return way_of_process.load(std::memory_order_relaxed); }
void force_way(Way way) noexcept { way_of_process.store(way, std::memory_order_relaxed); }

bool WayChooser::should_test(const Work& work, const uint32_t* docs, uint32_t count, uint32_t width,
                             uint32_t max_doc) noexcept {
  if (forced_way() != Way::kCheapest) return forced_way() == Way::kTest;
  if (count == 0) return true;
  const double windows = std::min(count, (docs[count - 1] - docs[0]) / width + 1);
  constexpr double kWindowWork = 40;  // even if it has no match
  const double saving =
      count * work.test - windows * kWindowWork - work.list * std::min(windows * width / max_doc, 1.0);
  if (saving <= 0) return true;
  // The setup pays if the rest of the segment has candidates as the part so far. But a search may stop early, so the
  // forecast is limited.
  constexpr double kMaxForecast = 8;
  lost_ += saving;
  return lost_ * std::min(max_doc / (docs[count - 1] + 1.0), kMaxForecast) < work.setup;
}

}  // namespace diagon
