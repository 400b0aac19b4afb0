#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "query/positions/sources.h"

namespace diagon {

// A range of positions in a document.
struct Interval {
  int32_t start;
  int32_t end;    // the last position of an interval, or the position after a span
  int32_t gaps;   // intervals: positions inside that no part of the interval covers
  int32_t width;  // intervals: positions that count as covered by it; spans: the distance of its parts
};

// Ascending.
using Intervals = std::vector<Interval>;
using IntervalInputs = std::span<const Intervals* const>;

// Computes the intervals of a source in one document. inputs[i]: those of its inputs. `out` is empty.
// Results are those of Lucene's intervals, including the gaps.
void combine_intervals(const PositionSource& source, IntervalInputs inputs, Intervals& out);
// The same for spans.
void combine_spans(const PositionSource& source, IntervalInputs inputs, Intervals& out);

}  // namespace diagon
