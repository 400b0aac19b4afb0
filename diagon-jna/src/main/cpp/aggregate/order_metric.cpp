#include "aggregate/order_metric.h"

namespace diagon {

std::unique_ptr<OrderMetric> OrderMetric::of(const v1::Aggregation& terms, const ValuesSource& source, BucketKeys& keys,
                                             const AggregationContext& context) {
  constexpr uint64_t kMaxKeysPerMatch = 8;  // for fewer matches, their buckets are smaller than the array
  if (terms.terms().order().empty() || terms.terms().shard_size() == 0 || terms.terms().max_doc_count() != 0 ||
      context.max_matches < keys.size() / kMaxKeysPerMatch || source.hides_documents())
    return nullptr;
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    if (const Column* column = source.column(segment); column != nullptr && column->multi_valued()) return nullptr;
  }
  const auto& order = terms.terms().order(0);
  for (const v1::Aggregation& sub : terms.sub_aggregations()) {
    if (order.path() != sub.name() && order.path() != sub.name() + ".value") continue;
    const auto& values = sub.has_sum() ? sub.sum() : sub.has_min() ? sub.min() : sub.has_max() ? sub.max() : sub.avg();
    if (values.field().empty() || !sub.script_fields().empty() || order.path().starts_with('_')) break;
    return std::make_unique<OrderMetric>(sub.kind_case(), values, order.ascending(), keys, context);
  }
  return nullptr;
}

OrderMetric::OrderMetric(v1::Aggregation::KindCase kind, const v1::ValueSource& values, bool ascending,
                         BucketKeys& keys, const AggregationContext& context)
    : kind_(kind), source_(values, context, "stats", Accepts::kNumbers), ascending_(ascending), keys_(keys) {
  reserve_memory(context, keys.size() * (sizeof(CompensatedSum) + sizeof(uint64_t)));
  const double none = kind == v1::Aggregation::kMin ? INFINITY : kind == v1::Aggregation::kMax ? -INFINITY : 0;
  values_.assign(keys.size() + 1, {none});
  if (kind == v1::Aggregation::kAvg) counts_.resize(values_.size());
}

inline void OrderMetric::add(size_t slot, double value, uint64_t count) noexcept {
  CompensatedSum& known = values_[slot];
  if (kind_ == v1::Aggregation::kMin)
    known.value = std::min(known.value, value);
  else if (kind_ == v1::Aggregation::kMax)
    known.value = std::max(known.value, value);
  else
    known.add(value);
  if (kind_ == v1::Aggregation::kAvg) counts_[slot] += count;
}

void OrderMetric::collect(size_t segment, const Column* key_column, std::span<const uint32_t> docs) {
  slots_.assign(docs.size(), keys_.missing() ? slot_of(*keys_.missing()) : keys_.size());
  auto find_slot = [this, map = keys_.map()](size_t i, int64_t value) {
    slots_[i] = slot_of(map == nullptr ? value : map[value]);
    __builtin_prefetch(&values_[slots_[i]]);
  };
  each_value(key_column, docs, find_slot, [](size_t) {});
  each_value_or(source_.column(segment), docs, source_.missing(),
                [&](size_t i, int64_t value) { add(slots_[i], source_.to_double(value), 1); });
}

void OrderMetric::merge(const OrderMetric& other) {
  for (size_t slot = 0; slot < values_.size(); ++slot)
    add(slot, other.values_[slot].value, counts_.empty() ? 0 : other.counts_[slot]);
}

double OrderMetric::rank_of(int64_t key) const noexcept {
  double value = values_[slot_of(key)].value;
  if (!counts_.empty()) value /= static_cast<double>(counts_[slot_of(key)]);
  return std::isnan(value) ? INFINITY : ascending_ ? value : -value;
}

void OrderMetric::offer(const Candidate& candidate, size_t wanted, std::vector<Candidate>& all) {
  const double rank = rank_of(candidate.key);
  if (best_.size() == wanted) {
    if (rank > best_.front()) return;
    std::ranges::pop_heap(best_);
    best_.pop_back();
  }
  best_.push_back(rank);
  std::ranges::push_heap(best_);
  all.push_back(candidate);
}

void OrderMetric::drop_displaced(std::vector<Candidate>& all) const {
  std::erase_if(all, [&](const Candidate& each) { return rank_of(each.key) > best_.front(); });
}

}  // namespace diagon
