#include <algorithm>
#include <numeric>

#include "aggregate/aggregator.h"
#include "aggregate/composite_keys.h"
#include "aggregate/deferred_docs.h"
#include "base/error.h"

namespace diagon {
namespace {

// Keeps the lowest keys after the last page. When there are twice as many as the page needs, drops the higher half;
// from then on, greater keys are ignored. Sub-aggregations need a second pass over the documents, because only at the
// end it is known which keys are returned.
class CompositeAggregator final : public Aggregator {
 public:
  CompositeAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        is_top_level_(context.is_top_level(aggregation)),
        size_(aggregation.composite().size()),
        keys_(aggregation.composite().sources(), "terms", context),
        table_(keys_.words(), context),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    const v1::CompositeAggregation& spec = aggregation.composite();
    if (context.max_buckets != 0 && size_ > context.max_buckets) consume_buckets(context, size_);
    if (size_ == 0) throw Error(ErrorCode::kIllegalArgument, "[size] must be greater than 0 for composite aggregation");
    if (spec.after_size() == 0) return;
    if (spec.after_size() != spec.sources_size()) {
      throw Error(ErrorCode::kIllegalArgument, "[after] has " + std::to_string(spec.after_size()) +
                                                   " value(s) but [sources] has " +
                                                   std::to_string(spec.sources_size()));
    }
    after_ = keys_.after(spec.after());
  }

  void begin_segment(size_t segment) override {
    segment_ = segment;
    keys_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (docs.empty()) return;
    if (owners != nullptr && std::any_of(owners, owners + docs.size(), [](uint32_t owner) { return owner != 0; }))
      throw Error(ErrorCode::kIllegalArgument, "a composite aggregation cannot be in an aggregation with many buckets");
    if (!keys_.may_have_between(docs.front(), docs.back(), least(), greatest())) return;
    docs = keys_.competitive(docs, greatest());
    if (docs.empty()) return;
    if (sub_aggregators_.empty())
      return keys_.count_keys(docs, greatest(),
                              [this](const uint64_t* key, uint32_t documents) { count(key, documents); });
    size_t last = SIZE_MAX;
    keys_.each_key(docs, greatest(), [&](size_t i, const uint64_t* key) {
      if (count(key, 1) && std::exchange(last, i) != i) deferred_.add(segment_, docs[i]);
    });
  }

  // A window needs no documents if its zones show that it has no competitive key, or only one key.
  bool try_collect_window(const DocWindow& window) override {
    const uint32_t last = window.from + window.size - 1;
    if (!keys_.may_have_between(window.from, last, least(), greatest())) return true;
    const uint64_t* key = keys_.only_key(window.from, last);
    if (key != nullptr && count(key, window.count) && !sub_aggregators_.empty()) deferred_.add(segment_, window);
    if (key != nullptr || window.size <= ZoneMap::kDocs) return key != nullptr;
    // In logs, the key changes in few of the zones.
    if (keys_.only_key(window.from, window.from + ZoneMap::kDocs - 1) == nullptr) {
      const auto docs = keys_.competitive(window, least(), greatest());
      if (docs) collect(*docs, nullptr);
      return docs.has_value();
    }
    window.each_zone_or_list([this](const DocWindow& zone) { return try_collect_window(zone); },
                             [this](std::span<const uint32_t> docs) { collect(docs, nullptr); });
    return true;
  }

  // A key that one aggregator has dropped is behind a whole page of its other keys, so its count is not needed.
  bool can_merge() const override { return is_top_level_; }
  void merge(Aggregator& aggregator, std::span<const uint32_t>) override {
    auto& other = static_cast<CompositeAggregator&>(aggregator);
    for (uint32_t i = 0; i < other.counts_.size(); ++i) count(other.table_.key(i), other.counts_[i]);
    deferred_.merge(other.deferred_);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::TermsPartial& partial = *out.mutable_terms();
    keys_.write_formats(partial);
    if (owner != 0) return;
    prune();
    if (!sub_aggregators_.empty()) collect_again();
    consume_buckets(context_, counts_.size());
    reserve_memory(context_, counts_.size() * sizeof(v1::TermsPartial::Bucket));
    for (uint32_t bucket = 0; bucket < counts_.size(); ++bucket) {
      auto* added = partial.add_buckets();
      keys_.write(table_.key(bucket), *added);
      added->set_doc_count(sub_aggregators_.doc_count(bucket, counts_[bucket]));
      if (!sub_aggregators_.empty()) sub_aggregators_.result(bucket, *added->mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a composite aggregation"); }

 private:
  // Small pages would prune too often.
  static constexpr uint32_t kMinPrune = 512;
  // A first pruning follows after this many competitive documents, even if there are few keys.
  static constexpr uint64_t kMaxUnpruned = 2 * kBatch;

  const uint64_t* least() const noexcept { return after_.key.empty() ? nullptr : after_.key.data(); }
  const uint64_t* greatest() const noexcept { return greatest_.empty() ? nullptr : greatest_.data(); }

  bool competes(const uint64_t* key) const noexcept {
    // greatest_ only decreases. So a dropped key never returns, and the counts of the kept keys are complete.
    if (!greatest_.empty() && compare_keys(key, greatest_.data(), keys_.words()) > 0) return false;
    if (after_.key.empty()) return true;
    int compared = compare_keys(key, after_.key.data(), keys_.words());
    return compared > 0 || (compared == 0 && after_.is_included);
  }

  // Returns false if the key is not competitive.
  bool count(const uint64_t* key, uint64_t documents) {
    if (!competes(key)) return false;
    const uint32_t bucket = table_.find_or_add(key);
    if (bucket == counts_.size()) counts_.push_back(0);
    counts_[bucket] += documents;
    // The first pruning comes as soon as the page is full, so that the next documents have a bound.
    if (counts_.size() >= 2 * (greatest_.empty() ? size_ : std::max(size_, kMinPrune)) ||
        (unpruned_ < kMaxUnpruned && (unpruned_ += documents) >= kMaxUnpruned))
      prune();
    return true;
  }

  // Sorts the buckets and keeps the first `size_`.
  void prune() {
    std::vector<uint32_t> order(counts_.size());
    std::iota(order.begin(), order.end(), 0);
    size_t kept = std::min<size_t>(size_, order.size());
    std::partial_sort(
        order.begin(), order.begin() + static_cast<std::ptrdiff_t>(kept), order.end(),
        [&](uint32_t a, uint32_t b) { return compare_keys(table_.key(a), table_.key(b), keys_.words()) < 0; });
    std::vector<uint64_t> keys, counts;
    for (size_t i = 0; i < kept; ++i) {
      keys.insert(keys.end(), table_.key(order[i]), table_.key(order[i]) + keys_.words());
      counts.push_back(counts_[order[i]]);
    }
    table_.clear();
    for (size_t i = 0; i < kept; ++i) table_.find_or_add(keys.data() + i * keys_.words());
    counts_ = std::move(counts);
    if (kept == size_) greatest_.assign(keys.end() - static_cast<std::ptrdiff_t>(keys_.words()), keys.end());
  }

  // Passes the documents of the remaining buckets to the sub-aggregations.
  void collect_again() {
    std::vector<uint32_t> matched, buckets;
    auto begin = [this](size_t segment) {
      keys_.begin_segment(segment);
      sub_aggregators_.begin_segment(segment);
    };
    deferred_.replay(begin, [&](const DocWindow& window) {
      std::array<uint32_t, kBatch> listed;
      const std::span<const uint32_t> docs = window.list(listed);
      matched.clear();
      buckets.clear();
      keys_.each_key(docs, greatest(), [&](size_t i, const uint64_t* key) {
        uint32_t bucket = table_.find(key);
        if (bucket == table_.size()) return;
        matched.push_back(docs[i]);
        buckets.push_back(bucket);
      });
      sub_aggregators_.collect(matched, buckets.data());
    });
  }

  const AggregationContext& context_;
  const bool is_top_level_;
  uint32_t size_;
  CompositeKeys keys_;
  CompositeKeys::After after_;  // its key is empty on the first page
  KeyTable table_;
  std::vector<uint64_t> counts_;    // by number of the key
  std::vector<uint64_t> greatest_;  // the greatest key that can still be returned; empty: any
  SubAggregators sub_aggregators_;
  uint64_t unpruned_ = 0;
  size_t segment_ = 0;
  DeferredDocs deferred_{context_};
};

}  // namespace

std::unique_ptr<Aggregator> make_composite(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<CompositeAggregator>(aggregation, context);
}

}  // namespace diagon
