#include <algorithm>

#include "mapping/value_range.h"
#include "query/clauses/text.h"
#include "query/scorers/batch.h"
#include "query/scorers/column_scorer.h"
#include "query/scorers/window_scorer.h"
#include "values/number.h"

namespace diagon {
namespace {

class SeqNoScorer final : public WindowScorer {
 public:
  // low, high: both inclusive
  SeqNoScorer(const SegmentReader& reader, int64_t low, int64_t high)
      : WindowScorer(reader.max_doc(), reader.max_doc()), reader_(reader), low_(low), high_(high) {}
  Work work() const override { return {.list = max_doc() * kLookupWork, .test = kLookupWork}; }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    for (uint32_t doc = from; doc < to; ++doc) words[(doc - from) >> 6] |= uint64_t{is_in_range(doc)} << (doc & 63);
  }
  uint32_t keep_matches(uint32_t* docs, uint32_t count) override {
    return keep_if(docs, nullptr, count, [&](uint32_t i) { return is_in_range(docs[i]); });
  }

 private:
  bool is_in_range(uint32_t doc) const {
    const int64_t seq_no = reader_.seq_no_of(doc);
    return seq_no >= low_ && seq_no <= high_;
  }

  const SegmentReader& reader_;
  int64_t low_, high_;
};

const FieldDef& seq_no_field() {
  static const FieldDef field = [] {
    FieldDef def;
    def.name = "_seq_no";
    def.type = v1::LONG;
    return def;
  }();
  return field;
}

WeightPtr seq_no_weight(const Compiler& compiler, int64_t low, int64_t high) {
  return filter_weight(
      compiler, [&snapshot = compiler.snapshot(), low, high](size_t segment) -> std::unique_ptr<Scorer> {
        // A sort has loaded this column. With its zone map, reading a shard page by page takes linear time.
        if (const Column* column = snapshot.segment(segment).column("_seq_no"); column != nullptr && low <= high)
          return range_scorer(*column, low, high);
        return std::make_unique<SeqNoScorer>(snapshot.segment(segment), low, high);
      });
}

// Nested documents have the id of the document around them.
WeightPtr ids_weight(Compiler& compiler, std::vector<std::string> ids, float boost) {
  return constant_score_weight(
      filter_weight(compiler,
                    [&snapshot = compiler.snapshot(), nested = compiler.context().nested,
                     ids = std::move(ids)](size_t segment) -> std::unique_ptr<Scorer> {
                      const SegmentReader& documents =
                          (nested == nullptr ? snapshot : *snapshot.nested("")).segment(segment);
                      std::optional<NestedParents> parents;
                      if (nested != nullptr) parents.emplace(snapshot, segment, *nested, nullptr);
                      auto found = std::make_shared<DocSet>(snapshot.segment(segment).max_doc());
                      for (const std::string& id : ids) {
                        auto doc = documents.find_id(id);
                        if (!doc) continue;
                        const NestedParents::Range own{*doc, *doc + 1};
                        for (auto [each, end] = parents ? parents->nested_of(own) : own; each < end; ++each)
                          found->add(each);
                      }
                      found->finish();
                      return doc_set_scorer(std::move(found));
                    }),
      boost);
}

}  // namespace

WeightPtr compile_ids(Compiler& compiler, const v1::IdsQuery& query, float boost) {
  return ids_weight(compiler, {query.ids().begin(), query.ids().end()}, boost);
}

bool is_computed(std::string_view field) noexcept { return field == "_id" || field == "_index" || field == "_seq_no"; }

void reject_if_computed(const std::string& field, const char* kind) {
  if (!is_computed(field)) return;
  throw Error(ErrorCode::kQueryShard,
              "Field [" + field + "] of type [" + field + "] does not support " + kind + " queries");
}

WeightPtr index_name_weight(Compiler& compiler, std::span<const std::string> patterns, bool case_insensitive,
                            float boost) {
  bool is_named = false;
  for (const std::string& pattern : patterns) {
    if (pattern.starts_with('_') && pattern != "_all")
      throw Error(ErrorCode::kInvalidIndexName, "Invalid index name [" + pattern + "], must not start with '_'.");
    const PatternPtr names = wildcard_pattern(pattern == "_all" ? "*" : pattern, case_insensitive);
    auto matches = [&](std::string_view name) { return names->matches(name); };
    is_named |= matches(compiler.snapshot().name().index) ||
                std::ranges::any_of(compiler.context().schema().settings().aliases(), matches);
  }
  return is_named ? match_all_weight(compiler.snapshot(), boost) : match_none_weight();
}

WeightPtr computed_values_weight(Compiler& compiler, const std::string& field, std::span<const v1::Value* const> values,
                                 float boost) {
  if (field != "_seq_no") {
    std::vector<std::string> names;
    for (const v1::Value* value : values) names.push_back(text_of(*value));
    return field == "_id" ? ids_weight(compiler, std::move(names), boost)
                          : index_name_weight(compiler, names, false, boost);
  }
  std::vector<WeightPtr> matching;
  for (const v1::Value* value : values) {
    if (auto seq_no = point_of(seq_no_field(), *value)) matching.push_back(seq_no_weight(compiler, *seq_no, *seq_no));
  }
  if (matching.empty()) return match_none_weight();
  return constant_score_weight(disjunction_weight(compiler, std::move(matching)), boost);
}

WeightPtr match_computed(Compiler& compiler, const std::string& field, const v1::Value& text, bool lenient,
                         float boost) {
  return leniently(lenient, [&] { return computed_values_weight(compiler, field, {{&text}}, boost); });
}

WeightPtr seq_no_range_weight(Compiler& compiler, const v1::RangeQuery& query, float boost) {
  ValueRange bounds = value_range(seq_no_field(), query, compiler.context().now_millis);
  if (bounds.empty) bounds = {0, -1, true};
  return constant_score_weight(seq_no_weight(compiler, bounds.low, bounds.high), boost);
}

}  // namespace diagon
