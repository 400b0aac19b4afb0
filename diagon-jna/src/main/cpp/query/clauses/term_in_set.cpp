// Documents that have one of a list of terms.
#include <algorithm>

#include "mapping/field_names.h"
#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

// The terms of a query in one segment. Lists their postings, which it looks up on first use.
struct SegmentTermSet {
  const std::vector<std::string>& terms;  // ascending
  const InvertedField& field;
  uint32_t max_doc;
  std::optional<TermUnion>& found;

  std::unique_ptr<Scorer> postings() const {
    if (found) return found->scorer();
    TermUnion all(field, max_doc);
    for (const std::string& term : terms) {
      if (auto each = field.find(term)) all.add(*each);
    }
    return found.emplace(std::move(all)).scorer();
  }
};

// Tests few candidates by their values in the column, without looking up any term.
class TermSetScorer final : public WindowScorer {
 public:
  TermSetScorer(const SegmentTermSet& set, const Column& column)
      : WindowScorer(set.max_doc, std::min<uint64_t>(column.docs_with_value,
                                                     set.terms.size() * (column.value_count / column.terms.size()))),
        set_(set),
        column_(column) {}

  Work work() const override {
    if (postings_) return *postings_ == nullptr ? Work{.test = 1} : (*postings_)->work();
    return {
        .setup = static_cast<double>(set_.terms.size()) * kTermSeekWork + static_cast<double>(cost()) * kPostingWork,
        .list = max_doc() / 64.0,
        .test = kTermSeekWork * static_cast<double>(column_.value_count) / max_doc() + kLookupWork};
  }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (postings() != nullptr) return postings()->next_batch(from, limit, docs, scores);
    from = kNoMoreDocs;
    return 0;
  }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    if (postings() != nullptr) postings()->into_bit_set(from, to, words);
  }
  uint32_t keep_matches(uint32_t* docs, uint32_t count) override {
    if (postings_) return *postings_ == nullptr ? 0 : (*postings_)->apply(Occur::kMust, docs, nullptr, count);
    std::string term;
    return keep_if(docs, nullptr, count, [&](uint32_t i) {
      for (auto [at, end] = column_.indexes_of(docs[i]); at < end; ++at) {
        term.clear();
        column_.terms.append_term(column_.terms.locate(static_cast<uint32_t>(column_.value_at(at))), term);
        if (std::ranges::binary_search(set_.terms, term)) return true;
      }
      return false;
    });
  }

 private:
  Scorer* postings() { return (postings_ ? *postings_ : postings_.emplace(set_.postings())).get(); }

  SegmentTermSet set_;
  const Column& column_;
  std::optional<std::unique_ptr<Scorer>> postings_;  // empty before the setup; null if nothing matches
};

class TermSetWeight final : public Weight {
 public:
  TermSetWeight(const Snapshot& snapshot, const FieldDef& field, std::vector<std::string> terms)
      : snapshot_(snapshot),
        field_(field.name),
        has_same_column_(!is_metadata(field.name) && (field.type == v1::KEYWORD || field.type == v1::IP)),
        terms_(std::move(terms)),
        found_(snapshot.segment_count()) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const SegmentReader& reader = snapshot_.segment(segment);
    const InvertedField* inverted = reader.inverted(field_);
    if (inverted == nullptr) return nullptr;
    const SegmentTermSet set{terms_, *inverted, reader.max_doc(), found_[segment]};
    const bool has_setup = terms_.size() > TermUnion::kMostLists || forced_way() == Way::kTest;
    const bool may_test = has_setup && !set.found && has_same_column_;
    const Column* column = may_test ? reader.column(field_) : nullptr;
    if (column == nullptr || column->terms.size() == 0 || column->value_count != inverted->sum_doc_freq)
      return set.postings();
    return std::make_unique<TermSetScorer>(set, *column);
  }

 private:
  const Snapshot& snapshot_;
  std::string field_;
  bool has_same_column_;  // a column of the field has the same terms as its postings
  std::vector<std::string> terms_;
  mutable std::vector<std::optional<TermUnion>> found_;  // by segment
};

}  // namespace

WeightPtr term_in_set_weight(Compiler& compiler, const FieldDef& field, std::vector<std::string> terms, float boost) {
  if (compiler.visitor() != nullptr) {
    for (const std::string& term : terms) compiler.visitor()->visit_term(field, term);
  }
  std::sort(terms.begin(), terms.end());
  terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
  if (terms.empty()) return match_none_weight();
  for (size_t i = 0; i < compiler.snapshot().segment_count(); ++i)
    compiler.context().memory->reserve(compiler.snapshot().segment(i).max_doc() / 8, "terms");
  return constant_score_weight(std::make_unique<TermSetWeight>(compiler.snapshot(), field, std::move(terms)), boost);
}

}  // namespace diagon
