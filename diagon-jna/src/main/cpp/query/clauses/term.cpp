#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/roaring_bitmap.h"
#include "query/scorers/column_scorer.h"
#include "query/scorers/term_scorer.h"
#include "values/number.h"

namespace diagon {
namespace {

class TermWeight final : public Weight {
 public:
  TermWeight(const Snapshot& snapshot, const FieldDef& field, const std::string& term,
             std::shared_ptr<const Bm25> similarity)
      : field_(field.name), term_(term), similarity_(std::move(similarity)), found_(snapshot.segment_count()) {
    for (size_t i = 0; i < found_.size(); ++i) found_[i].field = snapshot.segment(i).inverted(field.name);
  }

  bool look_up() {
    bool any = false;
    for (Found& found : found_) {
      if (found.field != nullptr) found.postings = found.field->find(term_);
      any |= found.postings.has_value();
    }
    return any;
  }

  // doc_freq: that the idf comes from.
  void set_boost(float boost, uint64_t doc_freq) {
    boost_ = boost;
    doc_freq_ = doc_freq;
    weight_ = doc_freq == 0 ? boost : boost * similarity_->idf(doc_freq);
  }
  // The document frequency in this shard.
  uint64_t doc_freq() const {
    uint64_t sum = 0;
    for (const Found& found : found_) sum += found.postings ? found.postings->doc_freq : 0;
    return sum;
  }

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const Found& found = found_[segment];
    if (!found.postings) return nullptr;
    return std::make_unique<TermScorer>(found.field->postings(*found.postings), found.field->norms(), *similarity_,
                                        weight_);
  }
  std::optional<uint64_t> count(size_t segment) const override {
    const auto& postings = found_[segment].postings;
    return postings ? postings->doc_freq + postings->hidden_docs : 0;
  }
  bool can_prune() const override { return true; }
  float max_score() const override {
    return similarity_->is_constant && !similarity_->feature ? weight_ : Weight::max_score();
  }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    const InvertedField& field = *found_[segment].field;
    auto cursor = field.postings(*found_[segment].postings);
    cursor->advance(doc);
    if (similarity_->feature) {
      out.set_description("function of the feature " + term_ + " in " + field_ + ", computed from:");
      add_detail(out, boost_, "boost");
      add_detail(out, FeatureFunction::value_of(cursor->freq()), "value of the feature");
      return;
    }
    explain_bm25(*similarity_,
                 {field_ + ":" + term_,
                  boost_,
                  {doc_freq_},
                  static_cast<float>(cursor->freq()),
                  field.norms() == nullptr ? kNoNorm : field.norms()[doc]},
                 doc, out);
  }

 private:
  struct Found {
    const InvertedField* field = nullptr;
    std::optional<TermPostings> postings;
  };

  const std::string& field_;
  std::string term_;
  std::shared_ptr<const Bm25> similarity_;
  float boost_ = 1, weight_ = 1;
  uint64_t doc_freq_ = 0;
  std::vector<Found> found_;
};

}  // namespace

WeightPtr term_weight(const Snapshot& snapshot, const FieldDef& field, const std::string& term,
                      std::shared_ptr<const Bm25> similarity, float weight) {
  auto result = std::make_unique<TermWeight>(snapshot, field, term, std::move(similarity));
  if (!result->look_up()) return match_none_weight();
  result->set_boost(weight, 0);
  return result;
}

WeightPtr term_weight(Compiler& compiler, const FieldDef& field, const std::string& term, float boost,
                      uint64_t doc_freq, uint64_t total_term_freq) {
  if (QueryVisitor* visitor = compiler.visitor())
    boost == 0 ? visitor->visit_unscored_term(field, term) : visitor->visit_term(field, term);
  auto result = std::make_unique<TermWeight>(compiler.snapshot(), field, term, compiler.similarity(field));
  if (!result->look_up()) return match_none_weight();
  if (doc_freq == 0 && compiler.scores())
    doc_freq = compiler.context().statistics == nullptr ? result->doc_freq() : compiler.doc_freq(field, term);
  result->set_boost(boost, compiler.scores() ? doc_freq : 0);
  if (!scores_by_model(compiler, field)) return result;
  if (total_term_freq == 0) total_term_freq = compiler.statistics(field, term).total_term_freq;
  return model_weight(compiler, field, std::move(result), {{doc_freq, total_term_freq}}, boost);
}

WeightPtr field_term_weight(Compiler& compiler, const FieldDef& field, const std::string& term, float boost,
                            uint64_t doc_freq, uint64_t total_term_freq) {
  boost *= field.boost;
  if (field.scores_terms || !compiler.scores())
    return term_weight(compiler, field, term, boost, doc_freq, total_term_freq);
  if (QueryVisitor* visitor = compiler.visitor())
    boost == 0 ? visitor->visit_unscored_term(field, term) : visitor->visit_term(field, term);
  return constant_score_weight(term_weight(compiler.snapshot(), field, term, Bm25::constant(), 1), boost);
}

WeightPtr compile_term(Compiler& compiler, const v1::TermQuery& query, float boost) {
  if (query.field() == "_index" && query.case_insensitive())
    return index_name_weight(compiler, std::array{text_of(query.value())}, true, boost);
  if (query.case_insensitive()) reject_if_computed(query.field(), "case insensitive term");
  if (is_computed(query.field())) return computed_values_weight(compiler, query.field(), {{&query.value()}}, boost);
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  if (!query.case_insensitive()) return exact_value_weight(compiler, *field, query.value(), boost);
  if (!field->is_text() && !field->is_keyword()) {
    throw Error(ErrorCode::kQueryShard, "[" + field->name + "] field which is of type [" + field->type_name() +
                                            "], does not support case insensitive term queries");
  }
  PatternPtr pattern = case_insensitive_pattern(term_of(*field, query.value()).substr(field->path.size()));
  return multi_term_weight(compiler, *field, std::move(pattern), boost * field->boost);
}

namespace {

WeightPtr number_set_weight(Compiler& compiler, const FieldDef& field, std::vector<int64_t> values, float boost) {
  std::ranges::sort(values);  // once, and not for each segment
  auto scorer = [values = std::move(values)](const Column& column) { return in_set_scorer(column, values); };
  return constant_score_weight(column_filter_weight(compiler, field, std::move(scorer)), boost);
}

// Documents with an integer of the bitmap.
WeightPtr bitmap_weight(Compiler& compiler, const FieldDef& field, const std::string& bytes, float boost) {
  if (!field.is_numeric() || field.is_hash) return match_none_weight();
  int bits = field.type == v1::INTEGER ? 32 : 64;
  if (bits == 64 && field.type != v1::LONG)
    throw Error(ErrorCode::kIllegalState,
                "Field [" + field.name + "] of type [" + field.type_name() + "] does not support bitmap queries");
  auto bitmap = RoaringBitmap::parse(bytes, bits);
  if (!bitmap)
    throw Error(ErrorCode::kIllegalState,
                std::string("Failed to deserialize the ") + (bits == 64 ? "64-bit " : "") + "bitmap.");
  if (!field.has_column()) fail_not_indexed(field);
  constexpr size_t kMaxListed = 1 << 14;
  if (auto values = bitmap->values(kMaxListed)) {
    for (int64_t& value : *values) value = bits == 32 ? static_cast<int32_t>(value) : value;
    return number_set_weight(compiler, field, std::move(*values), boost);
  }
  auto scorer =
      [&snapshot = compiler.snapshot(), name = field.name, bits,
       values = std::make_shared<const RoaringBitmap>(std::move(*bitmap))](size_t segment) -> std::unique_ptr<Scorer> {
    const Column* column = snapshot.segment(segment).column(name);
    if (column == nullptr) return nullptr;
    uint64_t base = static_cast<uint64_t>(column->base), mask = bits == 32 ? UINT32_MAX : UINT64_MAX;
    return column_scorer(
        *column, [values, base, mask](uint64_t code) { return values->contains((base + code) & mask); },
        column->docs_with_value);
  };
  return constant_score_weight(filter_weight(compiler, std::move(scorer)), boost);
}

}  // namespace

WeightPtr compile_terms(Compiler& compiler, const v1::TermsQuery& query, float boost) {
  if (is_computed(query.field())) {
    std::vector<const v1::Value*> values(query.values().pointer_begin(), query.values().pointer_end());
    return computed_values_weight(compiler, query.field(), values, boost);
  }
  const FieldDef* field = compiler.field(query.field());
  if (field != nullptr && query.has_bitmap()) return bitmap_weight(compiler, *field, query.bitmap(), boost);
  if (field == nullptr || query.values_size() == 0) return match_none_weight();
  bool single_terms = field->is_text() || field->is_keyword();
  if (single_terms && field->has_terms()) {
    std::vector<std::string> terms;
    for (const auto& value : query.values()) terms.push_back(term_of(*field, value));
    return term_in_set_weight(compiler, *field, std::move(terms), boost);
  }
  // These values are no single numbers in a column: a date or a network, for example, stands for a range.
  if (single_terms || field->type == v1::IP || field->is_date() || field->is_range() || field->is_feature() ||
      field->vector || field->is_hash) {
    std::vector<WeightPtr> values;
    for (const auto& value : query.values()) values.push_back(exact_value_weight(compiler, *field, value, 0));
    return constant_score_weight(disjunction_weight(compiler, std::move(values)), boost);
  }
  std::vector<int64_t> points;
  for (const auto& value : query.values()) {
    if (auto point = point_of(*field, value)) points.push_back(*point);
  }
  if (points.empty()) return match_none_weight();
  if (field->type == v1::BOOLEAN)
    return boolean_weight(compiler, *field, std::ranges::min(points), std::ranges::max(points), boost);
  if (!field->has_column()) fail_not_indexed(*field);
  return number_set_weight(compiler, *field, std::move(points), boost * field->boost);
}

}  // namespace diagon
