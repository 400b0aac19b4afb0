#include "aggregate/aggregator.h"
#include "aggregate/alias_docs.h"

namespace diagon {
namespace {

// The bucket has all documents of the shard or of the aliases: the query does not filter them. They are collected when
// the result is asked for.
class GlobalAggregator final : public Aggregator {
 public:
  GlobalAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(without_query(context)), all_(aggregation.sub_aggregations(), context_, context.make_top_hits) {}

  void begin_segment(size_t) override {}
  void collect(std::span<const uint32_t>, const uint32_t*) override {}
  bool try_collect_window(const DocWindow&) override { return true; }
  bool can_precompute_segment() const override { return true; }

  void result(uint32_t, v1::PartialAggregation& out) override {
    uint64_t documents = 0;
    AliasDocs aliases(context_);
    for (size_t segment = 0; segment < context_.snapshot.segment_count(); ++segment) {
      constexpr uint32_t kDocsPerDeadlineCheck = 16 * kBatch;
      const uint32_t max_doc = context_.snapshot.segment(segment).max_doc();
      const BitSet* live = aliases.live_docs(segment);
      for (uint32_t from = 0; from < max_doc && !context_.deadline->expired(); from += kDocsPerDeadlineCheck)
        all_.collect_live(segment, live, from, std::min(from + kDocsPerDeadlineCheck, max_doc));
      if (context_.deadline->was_noticed()) break;
      documents += doc_count(context_.snapshot.segment(segment), live);
    }
    consume_buckets(context_, 1);
    out.mutable_filters()->add_doc_counts(documents);
    all_.result(*out.mutable_filters()->mutable_sub_aggregations());
  }

  double metric(uint32_t, std::string_view) override { return 0; }  // never in another aggregation

 private:
  // A document with _doc_count stands for several.
  static uint64_t doc_count(const SegmentReader& reader, const BitSet* live) {
    uint64_t documents = live == nullptr ? reader.max_doc() : live->count();
    const Column* counts = reader.column("_doc_count");
    for (uint32_t doc = 0; counts != nullptr && doc < reader.max_doc(); ++doc) {
      if ((live == nullptr || live->get(doc)) && counts->has_value(doc))
        documents += static_cast<uint64_t>(counts->first_value(doc)) - 1;
    }
    return documents;
  }
  static AggregationContext without_query(AggregationContext context) {
    context.query = nullptr;
    return context;
  }

  const AggregationContext context_;
  ShardAggregator all_;
};

}  // namespace

std::unique_ptr<Aggregator> make_global(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<GlobalAggregator>(aggregation, context);
}

}  // namespace diagon
