#include <algorithm>
#include <limits>

#include "base/cancellation.h"
#include "query/positions/heap.h"
#include "query/positions/operators.h"

namespace diagon {
namespace {

bool starts_before(const Interval& a, const Interval& b) noexcept {
  return a.start != b.start ? a.start < b.start : a.end < b.end;
}

// Spans that do not overlap, in the order of the inputs. The width is the number of positions between them.
void near_in_order(IntervalInputs inputs, int32_t slop, Intervals& out) {
  SmallArray<size_t> at(inputs.size());
  for (const Interval& first : *inputs[0]) {
    int32_t end = first.end;
    int64_t width = 0;
    CancellationScope::spend(inputs.size());

    for (size_t i = 1; i < inputs.size(); ++i) {
      const Intervals& input = *inputs[i];
      // As in Lucene's NearSpansOrdered, an input never moves back and offers only its first span that fits. This takes
      // linear time, but it does not try every combination of spans.
      while (at[i] < input.size() && input[at[i]].start < end) ++at[i];
      if (at[i] == input.size()) return;
      width += int64_t{input[at[i]].start} - end;
      end = input[at[i]].end;
    }
    if (width <= slop) out.push_back({first.start, end, 0, static_cast<int32_t>(width)});
  }
}

// Spans in any order, which may overlap. The width is the whole length.
void near(IntervalInputs inputs, int32_t slop, Intervals& out) {
  struct Cursor {
    const Interval* at;
    const Interval* end;
  };
  auto before = [](const Cursor& a, const Cursor& b) { return starts_before(*a.at, *b.at); };
  PositionHeap<Cursor, decltype(before)> heap(inputs.size(), before);
  int32_t end = -1;
  int64_t covered = 0;
  auto enter = [&](const Interval& span) {
    end = std::max(end, span.end);
    covered += span.end - span.start;
  };
  for (const Intervals* input : inputs) {
    heap.push({input->data(), input->data() + input->size()});
    enter(input->front());
  }
  for (;;) {
    Cursor& top = heap.top();
    int32_t width = end - top.at->start;
    if (width - covered <= slop) out.push_back({top.at->start, end, 0, width});
    covered -= top.at->end - top.at->start;
    if (++top.at == top.end) return;
    enter(*top.at);
    heap.update_top();
  }
}

void without(int64_t before, int64_t after, const Intervals& included, const Intervals& excluded, Intervals& out) {
  size_t at = 0;
  for (const Interval& span : included) {
    while (at < excluded.size() && excluded[at].end <= span.start - before) ++at;
    if (at == excluded.size() || excluded[at].start - after >= span.end) out.push_back(span);
  }
}

void containing(const Intervals& big, const Intervals& little, Intervals& out) {
  size_t at = 0;
  for (const Interval& span : big) {
    while (at < little.size() && little[at].start < span.start) ++at;
    if (at == little.size()) return;
    if (little[at].end <= span.end) out.push_back(span);
  }
}

void within(const Intervals& big, const Intervals& little, Intervals& out) {
  size_t at = 0;
  for (const Interval& span : little) {
    while (at < big.size() && big[at].end < span.end) ++at;
    if (at == big.size()) return;
    if (big[at].start <= span.start) out.push_back(span);
  }
}

}  // namespace

void combine_spans(const PositionSource& source, IntervalInputs inputs, Intervals& out) {
  switch (source.op) {
    case PositionOperator::kSpanGap:
      out = *inputs[0];
      for (Interval& span : out) {
        span.end = static_cast<int32_t>(
            std::clamp<int64_t>(int64_t{span.end} + source.a, 0, std::numeric_limits<int32_t>::max()));
      }
      return;
    case PositionOperator::kSpanLeadingGap:
      for (const Interval& span : *inputs[0]) {
        // The gaps before neighbouring spans may coincide. `next` keeps the starts distinct and ascending.
        const int64_t last = int64_t{span.start} - source.a, next = out.empty() ? 0 : out.back().start + 1;
        for (int64_t start = std::max(next, last - source.b); start <= last; ++start)
          out.push_back({static_cast<int32_t>(start), static_cast<int32_t>(start + source.a), 0, 0});
      }
      return;
    case PositionOperator::kSpanOr:
      for (const Intervals* input : inputs) out.insert(out.end(), input->begin(), input->end());
      if (!std::ranges::is_sorted(out, starts_before)) std::ranges::stable_sort(out, starts_before);
      return;
    case PositionOperator::kSpanNear: return near(inputs, source.a, out);
    case PositionOperator::kSpanNearInOrder: return near_in_order(inputs, source.a, out);
    case PositionOperator::kSpanFirst:
      for (const Interval& span : *inputs[0]) {
        if (span.start >= source.a) return;
        if (span.end <= source.a) out.push_back(span);
      }
      return;
    case PositionOperator::kSpanNot: return without(source.a, source.b, *inputs[0], *inputs[1], out);
    case PositionOperator::kSpanContaining: return containing(*inputs[0], *inputs[1], out);
    case PositionOperator::kSpanWithin: return within(*inputs[0], *inputs[1], out);
    default: return;
  }
}

}  // namespace diagon
