#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <tuple>
#include <vector>

namespace diagon {

// How a source of positions is computed from others. See operators.h.
enum class PositionOperator : uint8_t {
  kTerms,    // parameter a: the index of the terms
  kNothing,  // of a text without tokens
  // Intervals: minimal ranges of positions (Vigna, "Efficient Optimally Lazy Algorithms for Minimal-Interval
  // Semantics").
  kAnyOf,
  kOrdered,
  kUnordered,
  kPhrase,
  kRepeat,      // a: how often the input occurs
  kExtend,      // a, b: positions before and after
  kPreceding,   // the position before each interval
  kFollowing,   // the position after each interval
  kMaxGaps,     // a: the limit
  kFixedField,  // the input, which is in another field
  kContaining,
  kContainedBy,
  kNotContaining,
  kNotContainedBy,
  kOverlapping,
  kNotOverlapping,
  kFilter,  // a: see PositionSources::filter
  // Spans: all ranges of positions that match, also those that contain others.
  kSpanTerms,       // a: the index of the terms
  kSpanGap,         // the input and the positions after it; a: their number
  kSpanLeadingGap,  // a positions that end at most b positions before a span of the input
  kSpanOr,
  kSpanNear,         // a: slop
  kSpanNearInOrder,  // a: slop
  kSpanFirst,        // a: end
  kSpanNot,          // a, b: positions before and after
  kSpanContaining,
  kSpanWithin,
};

struct PositionSource {
  PositionOperator op;
  int32_t a = 0, b = 0;
  std::vector<uint32_t> inputs;  // other sources, all of them added before

  auto operator<=>(const PositionSource&) const = default;
};

// The sources of one query. Equal sources are the same one, so a document computes each only once.
class PositionSources {
 public:
  PositionSources() = default;
  PositionSources(const PositionSources&) = delete;
  PositionSources& operator=(const PositionSources&) = delete;

  // Fails with kTooManyClauses if there are too many sources, or too many levels.
  uint32_t add(PositionSource source);
  uint32_t add(PositionOperator op, std::vector<uint32_t> inputs, int32_t a = 0, int32_t b = 0) {
    return add(PositionSource{op, a, b, std::move(inputs)});
  }
  // Returns for each interval, given by its start, end and gaps, whether it stays: 0 or 1.
  using Filter = std::function<std::vector<double>(std::span<const double> intervals)>;
  uint32_t add(Filter filter, uint32_t input) {
    filters_.push_back(std::move(filter));
    return add(PositionOperator::kFilter, {input}, static_cast<int32_t>(filters_.size() - 1));
  }
  const Filter& filter(const PositionSource& source) const { return filters_[static_cast<size_t>(source.a)]; }

  const PositionSource& operator[](uint32_t source) const noexcept { return *sources_[source]; }
  uint32_t size() const noexcept { return static_cast<uint32_t>(sources_.size()); }

 private:
  std::map<PositionSource, uint32_t> numbers_;
  std::vector<const PositionSource*> sources_;
  std::vector<uint32_t> depths_;  // by source
  std::vector<Filter> filters_;
  size_t inputs_ = 0;
};

}  // namespace diagon
