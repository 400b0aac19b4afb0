#include <algorithm>
#include <optional>
#include <tuple>
#include <vector>

#include "aggregate/aggregator.h"
#include "aggregate/fixed_buckets.h"
#include "aggregate/key_counts.h"
#include "aggregate/values_source.h"
#include "base/error.h"
#include "base/hash_map.h"
#include "query/compiler.h"

namespace diagon {
namespace {

// Keeps the best documents of each owner in a heap, and passes them to the sub-aggregations when the first result is
// asked for: only then is it known which documents they are.
class SamplerAggregator final : public Aggregator {
 public:
  SamplerAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        size_(aggregation.sampler().shard_size()),
        buckets_(aggregation.sub_aggregations(), context, 1) {
    if (aggregation.sampler().has_source()) {
      values_.emplace(aggregation.sampler().source(), context, "diversified_sampler", Accepts::kKeys);
      keys_.emplace(*values_, context, context.max_matches);
      per_value_ = aggregation.sampler().max_docs_per_value();
    }
    if (context.has_query()) weight_ = compile(*context.query, context, true);
  }

  void begin_segment(size_t segment) override {
    segment_ = static_cast<uint32_t>(segment);
    scorer_ = weight_ == nullptr ? nullptr : weight_->scorer(segment);
    if (!values_) return;
    keys_->begin_segment(segment);
    column_ = values_->column(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    for (size_t i = 0; i < docs.size(); ++i) {
      bool scored = scorer_ != nullptr && scorer_->seek(docs[i]) == docs[i];
      add({scored ? scorer_->score() : 0, segment_, docs[i], key_of(docs[i])}, owner_at(owners, i));
    }
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (!aggregated_) aggregate();
    buckets_.result(owner, *out.mutable_filters());
    // Without _doc_count, as in OpenSearch.
    out.mutable_filters()->set_doc_counts(0, owner < samples_.size() ? samples_[owner].size() : 0);
  }

  double metric(uint32_t owner, std::string_view path) override {
    if (!aggregated_) aggregate();  // all documents are collected by now
    return buckets_.metric(owner, path);
  }

 private:
  struct Sample {
    float score;
    uint32_t segment, doc;
    int64_t key;  // the value that the sample has a limited number of documents of
  };
  // Small samples would be diversified too often.
  static constexpr uint32_t kMinDiversified = 64;

  // Of documents with the same score, the first ones are better.
  static bool better(const Sample& a, const Sample& b) noexcept {
    return std::tie(b.score, a.segment, a.doc) < std::tie(a.score, b.segment, b.doc);
  }

  int64_t key_of(uint32_t doc) {
    const auto [begin, end] = column_ == nullptr ? Column::Indexes{0, 0} : column_->indexes_of(doc);
    if (end - begin > 1) reject_argument("Sample diversifying key must be a single valued-field");
    if (begin != end) return keys_->key_of(column_->value_at(begin));
    return keys_ && keys_->missing() ? *keys_->missing() : values_ && values_->is_string() ? -1 : 0;
  }

  // Keeps the best documents of each value, then the best of those.
  void diversify(std::vector<Sample>& best) const {
    std::sort(best.begin(), best.end(), better);
    HashMap<int64_t, uint32_t> counts;
    std::erase_if(best, [&](const Sample& sample) { return ++counts[sample.key] > per_value_; });
    if (best.size() > size_) best.resize(size_);
  }

  void add(Sample sample, uint32_t owner) {
    make_room(samples_, owner, context_);
    std::vector<Sample>& best = samples_[owner];
    if (values_) {
      reserve_memory(context_, best.size() == best.capacity() ? sizeof(Sample) * (best.size() + 1) : 0);
      best.push_back(sample);
      if (best.size() >= 2 * uint64_t{size_} + kMinDiversified) diversify(best);
      return;
    }
    if (best.size() == size_) {
      if (size_ == 0 || !better(sample, best.front())) return;
      std::pop_heap(best.begin(), best.end(), better);
      best.back() = sample;
    } else {
      reserve_memory(context_, sizeof(Sample));
      best.push_back(sample);
    }
    std::push_heap(best.begin(), best.end(), better);
  }

  void aggregate() {
    aggregated_ = true;
    struct Owned {
      uint32_t segment, doc, owner;
      bool operator<(const Owned& other) const noexcept {
        return std::tie(segment, doc, owner) < std::tie(other.segment, other.doc, other.owner);
      }
    };
    std::vector<Owned> all;
    for (uint32_t owner = 0; owner < samples_.size(); ++owner) {
      if (values_) diversify(samples_[owner]);
      for (const Sample& sample : samples_[owner]) all.push_back({sample.segment, sample.doc, owner});
    }
    std::sort(all.begin(), all.end());
    for (size_t i = 0; i < all.size(); ++i) {
      if (i == 0 || all[i].segment != all[i - 1].segment) {
        buckets_.flush();
        buckets_.begin_segment(all[i].segment);
      }
      buckets_.add(all[i].doc, all[i].owner, 0);
    }
    buckets_.flush();
  }

  const AggregationContext& context_;
  uint32_t size_;
  FixedBuckets buckets_;
  std::unique_ptr<Weight> weight_;
  std::unique_ptr<Scorer> scorer_;
  std::optional<ValuesSource> values_;  // for diversified_sampler
  std::optional<BucketKeys> keys_;
  uint32_t per_value_ = 0;
  const Column* column_ = nullptr;
  uint32_t segment_ = 0;
  std::vector<std::vector<Sample>> samples_;  // by owner: a heap with the worst sample in front
  bool aggregated_ = false;
};

}  // namespace

std::unique_ptr<Aggregator> make_sampler(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<SamplerAggregator>(aggregation, context);
}

}  // namespace diagon
