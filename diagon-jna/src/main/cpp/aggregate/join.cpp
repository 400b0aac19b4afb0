#include <algorithm>
#include <numeric>
#include <optional>
#include <vector>

#include "aggregate/aggregator.h"
#include "aggregate/fixed_buckets.h"
#include "query/clauses/clauses.h"
#include "query/parent_ids.h"

namespace diagon {
namespace {

// The documents of some kinds, such as answers.
WeightPtr documents_of(const AggregationContext& context, std::vector<std::string> kinds) {
  Compiler compiler(context, false);
  return term_in_set_weight(compiler, *context.schema().join()->field, std::move(kinds), 0);
}

// Collects the parent ids of the documents of each owner. When the first result is asked for, it passes the documents
// of the other side with these ids to the sub-aggregations: they may be in any segment.
class JoinAggregator final : public Aggregator {
 public:
  JoinAggregator(const v1::Aggregation& aggregation, const AggregationContext& context,
                 const JoinDef::Relation& relation)
      : context_(context),
        parent_id_(*relation.parent_id),
        children_(documents_of(context, {aggregation.join().type()})),
        parents_(documents_of(context, {relation.parent})),
        to_parents_(aggregation.join().parent()),
        joined_context_(without_query(context)),
        buckets_(aggregation.sub_aggregations(), joined_context_, 1) {}

  void begin_segment(size_t segment) override {
    ids_.emplace(context_.snapshot, parent_id_, segment);
    from_ = matching_docs(to_parents_ ? *children_ : *parents_, context_.snapshot.segment(segment), segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    size_t before = found_.size();
    for (size_t i = 0; i < docs.size(); ++i) {
      if (!from_.get(docs[i])) continue;
      if (uint32_t id = ids_->of(docs[i]); id != ParentIds::kNone) found_.push_back({id, owner_at(owners, i)});
    }
    reserve_memory(context_, (found_.size() - before) * 3 * sizeof(uint32_t));
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (!joined_) join();
    buckets_.result(owner, *out.mutable_filters());
  }
  double metric(uint32_t owner, std::string_view path) const override {
    if (!joined_) const_cast<JoinAggregator*>(this)->join();  // all documents are collected by now
    return buckets_.metric(owner, path);
  }

 private:
  struct Found {
    uint32_t id, owner;
  };

  static AggregationContext without_query(AggregationContext context) {
    context.query = nullptr;
    context.joined = true;
    return context;
  }

  void join() {
    joined_ = true;
    sort_owners();
    for (size_t i = 0; i < context_.snapshot.segment_count() && !owners_.empty(); ++i) {
      const SegmentReader& reader = context_.snapshot.segment(i);
      ParentIds ids(context_.snapshot, parent_id_, i);
      BitSet to = matching_docs(to_parents_ ? *parents_ : *children_, reader, i);
      buckets_.begin_segment(i);
      for (uint32_t from = 0; from < reader.max_doc() && !context_.deadline->expired(); from += kBatch) {
        uint32_t end = std::min(from + kBatch, reader.max_doc());
        for (uint32_t doc = to.next_set(from); doc < end; doc = to.next_set(doc + 1)) {
          uint32_t id = ids.of(doc);
          if (id == ParentIds::kNone || !reader.is_live(doc)) continue;
          auto begin = owners_.begin() + ends_[id], end_of_owners = owners_.begin() + ends_[id + 1];
          if (to_parents_) {  // an owner may have several children of one parent
            std::sort(begin, end_of_owners);
            end_of_owners = std::unique(begin, end_of_owners);
          }
          for (auto owner = begin; owner != end_of_owners; ++owner) buckets_.add(doc, *owner, 0);
        }
        buckets_.flush();
      }
    }
  }

  // Sorts the owners by parent id.
  void sort_owners() {
    uint32_t size = context_.snapshot.ordinals(parent_id_.name).size();
    reserve_memory(context_, (size + uint64_t{2}) * sizeof(uint32_t));
    ends_.assign(size + size_t{2}, 0);
    for (const Found& found : found_) ++ends_[found.id + 2];
    std::partial_sum(ends_.begin(), ends_.end(), ends_.begin());
    owners_.resize(found_.size());
    for (const Found& found : found_) owners_[ends_[found.id + 1]++] = found.owner;
  }

  const AggregationContext& context_;
  const FieldDef& parent_id_;
  WeightPtr children_, parents_;
  bool to_parents_;
  const AggregationContext joined_context_;
  FixedBuckets buckets_;
  std::optional<ParentIds> ids_;  // of the current segment
  BitSet from_;                   // its documents of the side that is collected
  std::vector<Found> found_;
  std::vector<uint32_t> owners_, ends_;  // the owners with parent id i are owners_[ends_[i], ends_[i + 1])
  bool joined_ = false;
};

}  // namespace

std::unique_ptr<Aggregator> make_join(const v1::Aggregation& aggregation, const AggregationContext& context) {
  const JoinDef* join = context.schema().join();
  const JoinDef::Relation* relation = join == nullptr ? nullptr : join->of_child(aggregation.join().type());
  if (relation == nullptr || context.nested != nullptr) return make_empty(aggregation, context);
  return std::make_unique<JoinAggregator>(aggregation, context, *relation);
}

}  // namespace diagon
