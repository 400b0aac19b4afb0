#include "search/top_hits.h"

#include <algorithm>

#include "base/error.h"
#include "query/hit_scores.h"
#include "search/inner_hits_collector.h"

namespace diagon {
namespace {

v1::InnerHits parse(const std::string& bytes) {
  v1::InnerHits hits;
  if (!hits.ParseFromString(bytes)) throw Error(ErrorCode::kIllegalArgument, "top_hits aggregation is malformed");
  return hits;
}

class TopHitsAggregator final : public Aggregator {
 public:
  TopHitsAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        hits_(parse(aggregation.top_hits())),
        collector_(context, hits_, context.hits->query == nullptr ? v1::Query() : *context.hits->query,
                   context.nested == nullptr ? context.hits->search : nullptr),
        scores_(context, context.scored_hits(collector_.needs_scores())) {}

  void begin_segment(size_t segment) override {
    collector_.begin_segment(segment);
    scores_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    collector_.collect(docs, scores_.of(docs), owners);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::FetchedHits hits;
    collector_.result(owner, 0, hits);
    const ShardName& shard = context_.snapshot.name();
    for (auto& document : *hits.mutable_documents()) {
      document.set_index_name(shard.index);
      hits.mutable_top_hits()->add_docs(static_cast<uint32_t>(shard.number));
    }
    out.set_top_hits(hits.SerializeAsString());
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a top_hits aggregation"); }

 private:
  const AggregationContext& context_;
  const v1::InnerHits hits_;
  InnerHitsCollector collector_;
  HitScores scores_;
};

}  // namespace

bool top_hits_have_scores(const v1::Aggregation& aggregation) {
  const v1::InnerHits hits = parse(aggregation.top_hits());
  return hits.sort().empty() || hits.track_scores() || std::ranges::any_of(hits.sort(), &v1::SortField::score);
}

std::unique_ptr<Aggregator> make_top_hits(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<TopHitsAggregator>(aggregation, context);
}

}  // namespace diagon
