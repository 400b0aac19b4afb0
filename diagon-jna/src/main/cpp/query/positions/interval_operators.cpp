#include <algorithm>
#include <limits>

#include "base/cancellation.h"
#include "query/positions/heap.h"
#include "query/positions/operators.h"

namespace diagon {
namespace {

constexpr int32_t kLastPosition = std::numeric_limits<int32_t>::max() - 1;

int32_t length_of(const Interval& interval) noexcept { return interval.end - interval.start + 1; }

void add(int32_t start, int32_t end, int32_t gaps, Intervals& out) {
  out.push_back({start, end, gaps, end - start + 1});
}

// All intervals that contain no other one.
void any_of(IntervalInputs inputs, Intervals& out) {
  for (const Intervals* input : inputs) out.insert(out.end(), input->begin(), input->end());
  // In this order an interval follows all intervals that it contains. The kept starts ascend, so a comparison with the
  // last kept interval is enough.
  auto before = [](const Interval& a, const Interval& b) { return a.end != b.end ? a.end < b.end : a.start > b.start; };
  if (!std::ranges::is_sorted(out, before)) std::ranges::stable_sort(out, before);  // which allocates
  size_t kept = 0;
  for (const Interval& interval : out) {
    if (kept > 0 && interval.start <= out[kept - 1].start) continue;
    out[kept] = interval;
    out[kept++].width = length_of(interval);
  }
  out.resize(kept);
}

// Moves the inputs behind the first one forward until each begins after the end of the one before it.
bool follow(IntervalInputs inputs, SmallArray<size_t>& at) {
  CancellationScope::spend(inputs.size());

  for (size_t i = 1; i < inputs.size(); ++i) {
    int32_t end = (*inputs[i - 1])[at[i - 1]].end;
    while (at[i] < inputs[i]->size() && (*inputs[i])[at[i]].start <= end) ++at[i];
    if (at[i] == inputs[i]->size()) return false;
  }
  return true;
}

void ordered(IntervalInputs inputs, Intervals& out) {
  SmallArray<size_t> at(inputs.size());
  const Intervals& first = *inputs.front();
  IntervalInputs others = inputs.first(inputs.size() - 1);
  while (at[0] < first.size() && follow(inputs, at)) {
    const Interval& last = (*inputs.back())[at[inputs.size() - 1]];
    Interval best;
    do {  // the latest start for this end is the shortest
      int32_t start = first[at[0]].start, gaps = last.end - start + 1;
      for (size_t i = 0; i < inputs.size(); ++i) gaps -= (*inputs[i])[at[i]].width;
      best = {start, last.end, gaps, last.end - start + 1};
      ++at[0];
    } while (at[0] < first.size() && follow(others, at) && (*others.back())[at[others.size() - 1]].end < last.start);
    out.push_back(best);
  }
}

// The current intervals of the inputs form a candidate, from their least start to their greatest end. Only the input
// with the least start can shorten it, so that input moves.
void unordered(IntervalInputs inputs, Intervals& out) {
  struct Cursor {
    const Interval* at;
    const Interval* end;
  };
  auto before = [](const Cursor& a, const Cursor& b) {
    return a.at->start != b.at->start ? a.at->start < b.at->start : a.at->end > b.at->end;
  };
  PositionHeap<Cursor, decltype(before)> heap(inputs.size(), before);
  int32_t end = -1, covered = 0;
  auto enter = [&](const Interval& interval) {
    end = std::max(end, interval.end);
    covered += interval.width;
  };
  for (const Intervals* input : inputs) {
    heap.push({input->data(), input->data() + input->size()});
    enter(input->front());
  }
  auto advance = [&] {
    Cursor& top = heap.top();
    covered -= top.at->width;
    if (++top.at == top.end) return false;
    enter(*top.at);
    heap.update_top();
    return true;
  };
  for (int32_t done = -1;;) {
    // Another candidate with the start of the last result would contain that result.
    while (heap.top().at->start == done) {
      if (!advance()) return;
    }
    Interval best;
    bool more = true;
    do {  // the latest start for this end is the shortest
      int32_t start = heap.top().at->start;
      best = {start, end, end - start + 1 - covered, end - start + 1};
      // One input spans the whole candidate. Its next interval ends later, so this candidate is minimal.
      if (heap.top().at->end == end) break;
      more = advance();
    } while (more && best.end == end);
    out.push_back(best);
    if (!more) return;
    done = best.start;
  }
}

void phrase(IntervalInputs inputs, Intervals& out) {
  SmallArray<size_t> at(inputs.size());
  for (const Interval& first : *inputs[0]) {
    int32_t end = first.end;
    bool all = true;
    for (size_t i = 1; i < inputs.size() && all; ++i) {
      const Intervals& input = *inputs[i];
      while (at[i] < input.size() && input[at[i]].start <= end) ++at[i];
      if (at[i] == input.size()) return;
      all = input[at[i]].start == end + 1;
      end = input[at[i]].end;
    }
    if (all) add(first.start, end, 0, out);
  }
}

void repeat(const Intervals& input, size_t times, Intervals& out) {
  for (size_t i = 0; i + times <= input.size(); ++i) {
    CancellationScope::spend(times);

    int32_t start = input[i].start, end = input[i + times - 1].end, width = 0;
    // Lucene's RepeatingIntervalsSource also subtracts the end from the start. A single term has width 1 either way.
    for (size_t k = i; k < i + times; ++k) width += input[k].start - input[k].end + 1;
    out.push_back({start, end, end - start + 1 - width, width});
  }
}

// Filters intervals by those of the reference. `is_behind` says whether a reference interval is too early for an
// interval, and for all later ones. After the last reference interval, the rest is accepted or not.
template <typename IsBehind, typename Accepts>
void filter(IntervalInputs inputs, bool accepts_rest, IsBehind is_behind, Accepts accepts, Intervals& out) {
  const Intervals& reference = *inputs[1];
  size_t at = 0;
  for (const Interval& interval : *inputs[0]) {
    while (at < reference.size() && is_behind(reference[at], interval)) ++at;
    if (at == reference.size() && !accepts_rest) return;
    if (at == reference.size() || accepts(reference[at], interval))
      add(interval.start, interval.end, interval.gaps, out);
  }
}

bool ends_before_end(const Interval& a, const Interval& b) { return a.end < b.end; }
bool ends_before_start(const Interval& a, const Interval& b) { return a.end < b.start; }
bool starts_and_ends_before(const Interval& a, const Interval& b) { return a.start < b.start && a.end < b.end; }

}  // namespace

void combine_intervals(const PositionSource& source, IntervalInputs inputs, Intervals& out) {
  switch (source.op) {
    case PositionOperator::kAnyOf: return any_of(inputs, out);
    case PositionOperator::kOrdered: return ordered(inputs, out);
    case PositionOperator::kUnordered: return unordered(inputs, out);
    case PositionOperator::kPhrase: return phrase(inputs, out);
    case PositionOperator::kRepeat: return repeat(*inputs[0], static_cast<size_t>(source.a), out);
    case PositionOperator::kExtend:
      for (const Interval& interval : *inputs[0]) {
        int32_t start = std::max(0, interval.start - source.a);
        add(start, interval.end > kLastPosition - source.b ? kLastPosition : interval.end + source.b, interval.gaps,
            out);
      }
      return;
    case PositionOperator::kPreceding:
      for (const Interval& interval : *inputs[0]) {
        int32_t position = std::max(0, interval.start - 1);
        add(position, position, 0, out);
      }
      return;
    case PositionOperator::kFollowing:
      for (const Interval& interval : *inputs[0]) add(interval.end + 1, interval.end + 1, 0, out);
      return;
    case PositionOperator::kMaxGaps:
      for (const Interval& interval : *inputs[0]) {
        if (interval.gaps <= source.a) add(interval.start, interval.end, interval.gaps, out);
      }
      return;
    case PositionOperator::kFixedField: out = *inputs[0]; return;
    case PositionOperator::kContaining:
      return filter(
          inputs, false, starts_and_ends_before,
          [](const Interval& a, const Interval& b) { return a.start >= b.start && a.end <= b.end; }, out);
    case PositionOperator::kContainedBy:
      return filter(
          inputs, false, ends_before_end, [](const Interval& a, const Interval& b) { return a.start <= b.start; }, out);
    case PositionOperator::kOverlapping:
      return filter(
          inputs, false, ends_before_start, [](const Interval& a, const Interval& b) { return a.start <= b.end; }, out);
    case PositionOperator::kNotContaining:
      return filter(
          inputs, true, starts_and_ends_before, [](const Interval& a, const Interval& b) { return a.start > b.end; },
          out);
    case PositionOperator::kNotContainedBy:
      return filter(
          inputs, true, ends_before_end, [](const Interval& a, const Interval& b) { return a.start > b.start; }, out);
    case PositionOperator::kNotOverlapping:
      return filter(
          inputs, true, ends_before_start, [](const Interval& a, const Interval& b) { return a.start > b.end; }, out);
    default: return;
  }
}

}  // namespace diagon
