#include <algorithm>

#include "aggregate/aggregator.h"
#include "aggregate/alias_docs.h"
#include "aggregate/bucket_order.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/composite_keys.h"

namespace diagon {
namespace {

class MultiTermsAggregator final : public Aggregator {
 public:
  MultiTermsAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        spec_(aggregation.terms()),
        keys_(spec_.key_sources(), "multi_terms", context),
        table_(keys_.words(), context),
        buckets_(context),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    constexpr uint64_t kKeysInArray = 16 * 1024;
    if (context.is_top_level(aggregation)) buckets_.use_range(0, std::min(kKeysInArray, context.max_matches));
  }

  void begin_segment(size_t segment) override {
    keys_.begin_segment(segment);
    sub_aggregators_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (owners == nullptr && sub_aggregators_.empty()) {
      return keys_.count_keys(docs, nullptr, [this](const uint64_t* key, uint32_t documents) {
        buckets_.counts[buckets_.find_or_add(0, table_.find_or_add(key))] += documents;
      });
    }
    matched_.clear();
    matched_buckets_.clear();
    keys_.each_key(docs, nullptr, [&](size_t i, const uint64_t* key) {
      uint32_t bucket = buckets_.find_or_add(owner_at(owners, i), table_.find_or_add(key));
      ++buckets_.counts[bucket];
      if (sub_aggregators_.empty()) return;
      matched_.push_back(docs[i]);
      matched_buckets_.push_back(bucket);
      if (matched_.size() >= kMostDocs) flush();
    });
    flush();
  }

  bool can_merge() const override { return sub_aggregators_.can_merge(); }
  void merge(Aggregator& aggregator, std::span<const uint32_t> owners) override {
    auto& other = static_cast<MultiTermsAggregator&>(aggregator);
    auto key_of = [&](int64_t key) { return table_.find_or_add(other.table_.key(static_cast<uint32_t>(key))); };
    sub_aggregators_.merge(other.sub_aggregators_, buckets_.merge(other.buckets_, owners, key_of));
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::TermsPartial& partial = *out.mutable_terms();
    keys_.write_formats(partial);
    std::vector<Candidate> all;
    uint64_t documents = 0;
    for (uint32_t bucket : buckets_.ords_of_owner(owner)) {
      uint64_t count = sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]);
      if (count < spec_.shard_min_doc_count()) continue;
      all.push_back({buckets_.key(bucket), count, bucket});
      documents += count;
    }
    if (spec_.min_doc_count() == 0 && spec_.shard_min_doc_count() == 0) add_empty_buckets(all);
    size_t wanted = std::min<size_t>(spec_.shard_size(), all.size());
    order_buckets(all, wanted, spec_, sub_aggregators_, [this](int64_t a, int64_t b) {
      return compare_keys(table_.key(static_cast<uint32_t>(a)), table_.key(static_cast<uint32_t>(b)), keys_.words());
    });
    for (const Candidate& each : all) documents -= each.count;
    partial.set_sum_other_doc_count(documents);
    consume_buckets(context_, wanted);
    reserve_memory(context_, wanted * sizeof(v1::TermsPartial::Bucket));
    for (const Candidate& each : all) {
      auto* bucket = partial.add_buckets();
      keys_.write(table_.key(static_cast<uint32_t>(each.key)), *bucket);
      bucket->set_doc_count(each.count);
      sub_aggregators_.result(each.bucket, *bucket->mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a multi_terms aggregation"); }

 private:
  // Limits the buffer, because a document may have any number of keys.
  static constexpr size_t kMostDocs = 1 << 16;

  // For min_doc_count 0: adds the keys that live documents have, but none of this owner's.
  void add_empty_buckets(std::vector<Candidate>& all) {
    if (!has_live_keys_) find_live_keys();
    std::vector<bool> matched(table_.size());
    for (const Candidate& candidate : all) matched[static_cast<size_t>(candidate.key)] = true;
    for (uint32_t key = 0; key < table_.size(); ++key) {
      if (!matched[key]) all.push_back({key, 0, kNoBucket});
    }
  }
  void find_live_keys() {
    AliasDocs aliases(context_);
    has_live_keys_ = true;
    for (size_t segment = 0; segment < context_.snapshot.segment_count(); ++segment) {
      const SegmentReader& reader = context_.snapshot.segment(segment);
      const BitSet* live = aliases.live_docs(segment);
      keys_.begin_segment(segment);
      each_live_batch(live, reader.max_doc(), *context_.deadline, [&](std::span<const uint32_t> docs) {
        keys_.each_key(docs, nullptr, [&](size_t, const uint64_t* key) { table_.find_or_add(key); });
      });
    }
  }

  void flush() {
    sub_aggregators_.collect(matched_, matched_buckets_.data());
    matched_.clear();
    matched_buckets_.clear();
  }

  const AggregationContext& context_;
  v1::TermsAggregation spec_;
  CompositeKeys keys_;
  KeyTable table_;
  BucketOrds buckets_;  // by number of the key
  SubAggregators sub_aggregators_;
  bool has_live_keys_ = false;
  std::vector<uint32_t> matched_, matched_buckets_;
};

}  // namespace

std::unique_ptr<Aggregator> make_multi_terms(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<MultiTermsAggregator>(aggregation, context);
}

}  // namespace diagon
