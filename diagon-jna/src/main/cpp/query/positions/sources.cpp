#include "query/positions/sources.h"

#include <algorithm>

#include "base/error.h"

namespace diagon {

uint32_t PositionSources::add(PositionSource source) {
  constexpr size_t kMaxInputs = 100'000;
  // Evaluation recurses. Each span_gap and each input of unordered_no_overlap adds a level, however flat the query is.
  constexpr uint32_t kMaxLevels = 400;
  uint32_t depth = 0;
  for (uint32_t input : source.inputs) depth = std::max(depth, depths_[input] + 1);
  if (depth > kMaxLevels)
    throw Error(ErrorCode::kTooManyClauses,
                "too many levels of intervals or spans, more than [" + std::to_string(kMaxLevels) + "]");
  auto [at, added] = numbers_.try_emplace(std::move(source), size());
  if (!added) return at->second;
  sources_.push_back(&at->first);
  depths_.push_back(depth);
  inputs_ += at->first.inputs.size() + 1;
  if (inputs_ > kMaxInputs)
    throw Error(ErrorCode::kTooManyClauses,
                "too many combinations of intervals, more than [" + std::to_string(kMaxInputs) + "]");
  return at->second;
}

}  // namespace diagon
