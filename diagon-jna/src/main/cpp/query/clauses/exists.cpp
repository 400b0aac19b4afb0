#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "query/scorers/column_scorer.h"
#include "query/scorers/term_scorer.h"

namespace diagon {
namespace {

// Documents with a norm other than 0, which are those that have the text field.
class NormScorer final : public WindowScorer {
 public:
  NormScorer(const uint8_t* norms, uint32_t max_doc, uint64_t cost) : WindowScorer(max_doc, cost), norms_(norms) {}

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    for (uint32_t doc = from; doc < to; ++doc)
      words[(doc - from) >> 6] |= uint64_t{norms_[doc] != 0} << ((doc - from) & 63);
  }
  uint32_t keep_matches(uint32_t* docs, uint32_t count) override {
    return keep_if(docs, nullptr, count, [&](uint32_t i) { return norms_[docs[i]] != 0; });
  }

 private:
  const uint8_t* norms_;
};

std::unique_ptr<Scorer> with_values(const SegmentReader& reader, const std::string& field) {
  if (const Column* column = reader.column(field)) return exists_scorer(*column);
  const InvertedField* inverted = reader.inverted(field);
  const uint8_t* norms = inverted == nullptr ? nullptr : inverted->norms();
  return norms == nullptr ? nullptr : std::make_unique<NormScorer>(norms, reader.max_doc(), inverted->doc_count);
}

std::unique_ptr<Scorer> with_name(const SegmentReader& reader, const std::string& field) {
  const InvertedField* names = reader.inverted("_field_names");
  if (names == nullptr) return nullptr;
  auto found = names->find(field);
  if (!found) return nullptr;
  static const Bm25 unused(1, 1);
  return std::make_unique<TermScorer>(names->postings(*found), nullptr, unused, 0.0f);
}

}  // namespace

WeightPtr compile_exists(Compiler& compiler, const v1::ExistsQuery& query, float boost) {
  if (is_computed(query.field()) || query.field() == "_version") return match_all_weight(compiler.snapshot(), boost);
  bool is_pattern = query.field().find('*') != std::string::npos;
  bool is_object = compiler.context().schema().object(query.field()) != nullptr;
  const FieldDef* single = is_pattern || is_object ? nullptr : compiler.context().field(query.field());
  bool is_metadata = single != nullptr && compiler.context().schema().find(single->name) == nullptr;
  if (is_metadata || (single != nullptr && !single->path.empty()))
    return multi_term_weight(compiler, *single, prefix_pattern(""), boost);
  const bool reads_fielddata = query.reads_fielddata() && single != nullptr && single->fielddata;
  std::vector<const FieldDef*> fields;
  if (is_pattern) {
    fields = compiler.context().schema().expand(query.field());
  } else if (single != nullptr) {
    fields.push_back(reads_fielddata ? &require_doc_values(compiler.context(), *single) : single);
  } else {
    fields = compiler.context().schema().expand(query.field() + ".*");
  }
  if (fields.size() == 1 && fields[0]->type == v1::RANK_FEATURES)
    reject_query("[rank_features] fields do not support [exists] queries");
  std::vector<WeightPtr> holding;
  for (const FieldDef* field : fields) {
    auto count = [&snapshot = compiler.snapshot(), name = field->name](size_t segment) -> std::optional<uint64_t> {
      const Column* column = snapshot.segment(segment).column(name);
      return column == nullptr ? std::nullopt : std::optional(column->docs_with_value);
    };
    for (auto* holders : {with_values, with_name}) {
      if (holders == with_name && (field->has_column() || reads_fielddata)) continue;
      holding.push_back(filter_weight(
          compiler,
          [&snapshot = compiler.snapshot(), name = field->name, holders](size_t segment) {
            return holders(snapshot.segment(segment), name);
          },
          field->has_column() ? count : CountMatches()));
    }
  }
  if (holding.empty()) return match_none_weight();
  return constant_score_weight(disjunction_weight(compiler, std::move(holding)), boost);
}

}  // namespace diagon
