#include <array>
#include <optional>

#include "aggregate/aggregator.h"
#include "base/error.h"
#include "query/compiler.h"
#include "search/inner_hits_collector.h"

namespace diagon {
namespace {

v1::InnerHits parse(const std::string& bytes) {
  v1::InnerHits hits;
  if (!hits.ParseFromString(bytes)) throw Error(ErrorCode::kIllegalArgument, "top_hits aggregation is malformed");
  return hits;
}

// Documents are scored again here, because most aggregations do not need scores. A nested document has the score of the
// hit around it.
class TopHitsAggregator final : public Aggregator {
 public:
  TopHitsAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        hits_(parse(aggregation.top_hits())),
        collector_(context, hits_, context.hits->query == nullptr ? v1::Query() : *context.hits->query) {
    const v1::Query* query = context.hits->query;
    if (collector_.needs_scores() && !context.joined && query != nullptr &&
        query->kind_case() != v1::Query::KIND_NOT_SET)
      weight_ = compile(*query, *context.hits, true);
  }

  void begin_segment(size_t segment) override {
    segment_ = segment;
    last_ = 0;
    collector_.begin_segment(segment);
    if (weight_ != nullptr) scorer_ = weight_->scorer(segment);
    if (context_.nested != nullptr) parents_.emplace(context_.snapshot, segment, *context_.nested, nullptr);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    for (size_t i = 0; i < docs.size() && collector_.needs_scores(); ++i) scores_[i] = score(docs[i]);
    collector_.collect(docs, scores_.data(), owners);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::FetchedHits hits;
    collector_.result(owner, 0, hits);
    for (auto& document : *hits.mutable_documents())
      document.set_index_name(context_.snapshot.name().index);
    out.set_top_hits(hits.SerializeAsString());
  }

  double metric(uint32_t, std::string_view) const override {
    throw Error(ErrorCode::kIllegalArgument, "buckets cannot be ordered by a top_hits aggregation");
  }

 private:
  double score(uint32_t doc) {
    if (weight_ == nullptr) return 1;
    if (parents_) doc = parents_->parent_of(doc);
    if (doc < last_) scorer_ = weight_->scorer(segment_);
    last_ = doc;
    return scorer_ != nullptr && scorer_->seek(doc) == doc ? scorer_->score() : 0;
  }

  const AggregationContext& context_;
  const v1::InnerHits hits_;
  InnerHitsCollector collector_;
  std::unique_ptr<Weight> weight_;  // null: every document scores 1
  std::unique_ptr<Scorer> scorer_;
  std::optional<NestedParents> parents_;
  size_t segment_ = 0;
  uint32_t last_ = 0;
  std::array<double, kBatch> scores_{};
};

}  // namespace

std::unique_ptr<Aggregator> make_top_hits(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<TopHitsAggregator>(aggregation, context);
}

}  // namespace diagon
