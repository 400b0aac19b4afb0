#include "query/positions/evaluator.h"

#include "base/cancellation.h"
#include "query/positions/small_array.h"

namespace diagon {
namespace {

// Whether the source has no result if one of its inputs has none.
bool needs_all_inputs(PositionOperator op) noexcept {
  return op != PositionOperator::kAnyOf && op != PositionOperator::kSpanOr;
}

// Whether the last input only takes away from the result.
bool is_difference(PositionOperator op) noexcept {
  return op == PositionOperator::kNotContaining || op == PositionOperator::kNotContainedBy ||
         op == PositionOperator::kNotOverlapping || op == PositionOperator::kSpanNot;
}

}  // namespace

const Intervals& PositionEvaluator::evaluate(uint32_t source, PositionReader& reader) {
  Intervals& result = results_[source];
  if (documents_[source] != document_) {
    documents_[source] = document_;
    result.clear();
    CancellationScope::check();
    compute(sources_[source], reader, result);
  }
  return result;
}

void PositionEvaluator::compute(const PositionSource& source, PositionReader& reader, Intervals& out) {
  bool is_span = source.op >= PositionOperator::kSpanTerms;
  if (source.op == PositionOperator::kTerms || source.op == PositionOperator::kSpanTerms) {
    reader.read(static_cast<uint32_t>(source.a), positions_);
    for (uint32_t position : positions_) {
      auto start = static_cast<int32_t>(position);
      if (is_span)
        out.push_back({start, start + 1, 0, 0});
      else if (out.empty() || out.back().start != start)
        out.push_back({start, start, 0, 1});
    }
    return;
  }
  if (source.inputs.empty()) return;
  SmallArray<const Intervals*> found(source.inputs.size());
  for (size_t i = 0; i < source.inputs.size(); ++i) {
    found[i] = &evaluate(source.inputs[i], reader);
    if (found[i]->empty() && needs_all_inputs(source.op) && !(is_difference(source.op) && i > 0)) return;
  }
  const IntervalInputs inputs(&found[0], source.inputs.size());
  if (source.op == PositionOperator::kFilter) {
    std::vector<double> described;
    for (const Interval& each : *inputs[0])
      described.insert(described.end(), {1.0 * each.start, 1.0 * each.end, 1.0 * each.gaps});
    const std::vector<double> stays = sources_.filter(source)(described);
    for (size_t i = 0; i < stays.size(); ++i) {
      if (stays[i] != 0) out.push_back((*inputs[0])[i]);
    }
    return;
  }
  is_span ? combine_spans(source, inputs, out) : combine_intervals(source, inputs, out);
}

}  // namespace diagon
