#include <algorithm>
#include <cmath>

#include "postings/norm.h"
#include "query/clauses/text.h"
#include "query/explain.h"

namespace diagon {
namespace {

struct WeightedField {
  const FieldDef* field;
  float weight;
};

// Scores a term as if the fields were one: frequencies and lengths are summed up by the weights of the fields (BM25F).
// The arithmetic is that of Lucene's CombinedFieldQuery.
class CombinedFieldsScorer final : public Scorer {
 public:
  struct Field {
    float weight;
    const uint8_t* norms;
    std::unique_ptr<PostingsCursor> cursor;  // null if the term is not in the field
  };

  CombinedFieldsScorer(std::vector<Field> fields, uint64_t cost, const Bm25& similarity, float weight)
      : fields_(std::move(fields)), cost_(cost), similarity_(similarity), weight_(weight) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    uint32_t next = kNoMoreDocs;
    for (Field& field : fields_) {
      if (field.cursor == nullptr) continue;
      uint32_t doc = field.cursor->doc();
      // A new cursor also reports kNoMoreDocs. Only its block distinguishes it from an exhausted one.
      if (doc < target || field.cursor->block() == UINT32_MAX) doc = field.cursor->advance(target);
      next = std::min(next, doc);
    }
    return doc_ = next;
  }
  float score() override { return Bm25::score(weight_, freq(), similarity_.norm_inverse[norm()]); }
  uint64_t cost() const override { return cost_; }
  // No frequency scores more.
  float max_score(uint32_t) override { return weight_; }

  float freq() const {
    float sum = 0;
    for (const Field& field : fields_) {
      if (field.cursor != nullptr && field.cursor->doc() == doc_)
        sum += static_cast<float>(field.cursor->freq()) * field.weight;
    }
    return sum;
  }
  uint8_t norm() const {
    float length = 0;
    for (const Field& field : fields_) {
      if (field.norms != nullptr) length += field.weight * static_cast<float>(decode_length(field.norms[doc_]));
    }
    return length == 0 ? kNoNorm : encode_length(static_cast<uint32_t>(std::floor(length + 0.5f)));
  }

 private:
  std::vector<Field> fields_;
  uint64_t cost_;
  const Bm25& similarity_;
  float weight_;
};

class CombinedFieldsWeight final : public Weight {
 public:
  CombinedFieldsWeight(const Snapshot& snapshot, std::vector<WeightedField> fields, std::string term,
                       std::shared_ptr<const Bm25> similarity, float boost, uint64_t doc_freq)
      : snapshot_(snapshot),
        fields_(std::move(fields)),
        term_(std::move(term)),
        similarity_(std::move(similarity)),
        boost_(boost),
        doc_freq_(doc_freq) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    std::vector<CombinedFieldsScorer::Field> fields;
    uint64_t cost = 0;
    for (const auto& [field, weight] : fields_) {
      const InvertedField* inverted = snapshot_.segment(segment).inverted(field->name);
      if (inverted == nullptr) continue;
      auto found = inverted->find(term_);
      // A field without the term still adds to the combined length.
      fields.push_back({weight, inverted->norms(), found ? inverted->postings(*found) : nullptr});
      cost += found ? found->doc_freq : 0;
    }
    if (cost == 0) return nullptr;
    return std::make_unique<CombinedFieldsScorer>(std::move(fields), cost, *similarity_,
                                                  boost_ * similarity_->idf(doc_freq_));
  }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    auto matches = scorer(segment);
    matches->seek(doc);
    const auto& found = static_cast<const CombinedFieldsScorer&>(*matches);
    std::string fields;
    for (const auto& [field, weight] : fields_) fields += (fields.empty() ? "" : " ") + field->name;
    explain_bm25(*similarity_, {"(" + fields + "):" + term_, boost_, {doc_freq_}, found.freq(), found.norm()}, doc,
                 out);
  }

 private:
  const Snapshot& snapshot_;
  std::vector<WeightedField> fields_;
  std::string term_;
  std::shared_ptr<const Bm25> similarity_;
  float boost_;
  uint64_t doc_freq_;
};

std::vector<WeightedField> find_fields(const Compiler& compiler, const v1::CombinedFieldsQuery& query) {
  std::vector<WeightedField> fields;
  for (const auto& given : query.fields()) {
    float weight = given.has_boost() ? given.boost() : 1;
    for (const FieldDef* field : compiler.context().schema().expand(given.field())) {
      if (field->type != v1::TEXT)
        reject_query("Field [" + field->name + "] of type [" + field->type_name() +
                     "] does not support [combined_fields] queries");
      if (!field->indexed) fail_not_indexed(*field);
      if (!(weight >= 1)) reject_query("weight must be greater or equal to 1");
      if (field->search_analyzer != (fields.empty() ? field : fields[0].field)->search_analyzer)
        reject_query("All fields in [combined_fields] query must have the same search analyzer");
      fields.push_back({field, weight});
    }
  }
  check_clause_count(fields.size(), compiler.max_clauses());
  return fields;
}

}  // namespace

WeightPtr compile_combined_fields(Compiler& compiler, const v1::CombinedFieldsQuery& query, float boost) {
  std::vector<WeightedField> fields = find_fields(compiler, query);
  if (fields.empty()) return match_none_weight();
  Compiler::FieldStatistics sum;
  for (const auto& [field, weight] : fields) {
    Compiler::FieldStatistics own = compiler.statistics(*field);
    // The fields share documents, so a sum would count them several times. The same holds for doc_freq below.
    sum.doc_count = std::max(sum.doc_count, own.doc_count);
    sum.token_count += static_cast<uint64_t>(static_cast<double>(weight) * static_cast<double>(own.token_count));
  }
  auto similarity =
      std::make_shared<const Bm25>(sum.doc_count, sum.token_count, compiler.context().schema().similarity());
  AnalyzedText text = analyze_query(compiler, *fields[0].field, "", query.query());
  if (text.terms.empty()) return no_tokens_weight();
  check_clause_count(text.terms.size(), compiler.max_clauses());
  std::vector<WeightPtr> positions;
  for (const auto& terms : text.terms) {
    std::vector<WeightPtr> alternatives;
    for (const std::string& term : terms) {
      uint64_t doc_freq = 0;
      for (const auto& [field, weight] : fields) {
        if (compiler.visitor() != nullptr) compiler.visitor()->visit_term(*field, term);
        doc_freq = std::max(doc_freq, compiler.doc_freq(*field, term));
      }
      if (doc_freq > 0)
        alternatives.push_back(
            std::make_unique<CombinedFieldsWeight>(compiler.snapshot(), fields, term, similarity, boost, doc_freq));
    }
    positions.push_back(disjunction_weight(compiler, std::move(alternatives)));
  }
  // Unlike that of a match query, the minimum also applies to a single term.
  int optional = query.operator_() == v1::AND ? 0 : 1;
  if (positions.size() == 1 && !query.minimum_should_match().empty() &&
      resolve_minimum_should_match(query.minimum_should_match(), optional) > optional)
    return match_none_weight();
  return position_clauses(std::move(positions), query.operator_()).join(compiler, query.minimum_should_match());
}

}  // namespace diagon
