#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/explain.h"

namespace diagon {
namespace {

// Scores the terms as one term whose frequency is the sum of theirs.
class SynonymScorer final : public Scorer {
 public:
  SynonymScorer(std::vector<std::unique_ptr<PostingsCursor>> cursors, uint64_t cost, const uint8_t* norms,
                const Bm25& similarity, float weight)
      : cursors_(std::move(cursors)),
        cost_(cost),
        norms_(norms),
        norm_inverse_(similarity.norm_inverse.data()),
        weight_(weight) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    uint32_t min_doc = kNoMoreDocs;
    for (auto& cursor : cursors_) {
      uint32_t doc = cursor->doc();
      // kNoMoreDocs means a new cursor here, because exhausted cursors are removed below.
      if (doc < target || doc == kNoMoreDocs) doc = cursor->advance(target);
      min_doc = std::min(min_doc, doc);
    }
    std::erase_if(cursors_, [](const auto& cursor) { return cursor->doc() == kNoMoreDocs; });
    return doc_ = min_doc;
  }
  float frequency() const override {
    uint32_t freq = 0;
    for (const auto& cursor : cursors_) freq += cursor->doc() == doc_ ? cursor->freq() : 0;
    return static_cast<float>(freq);
  }
  float score() override {
    return Bm25::score(weight_, frequency(), norm_inverse_[norms_ == nullptr ? kNoNorm : norms_[doc_]]);
  }
  uint64_t cost() const override { return cost_; }
  // No frequency scores more.
  float max_score(uint32_t) override { return weight_; }

 private:
  std::vector<std::unique_ptr<PostingsCursor>> cursors_;
  uint64_t cost_;
  const uint8_t* norms_;
  const float* norm_inverse_;
  float weight_;
};

class SynonymWeight final : public Weight {
 public:
  SynonymWeight(const Snapshot& snapshot, std::string field, std::vector<std::string> terms,
                std::shared_ptr<const Bm25> similarity, float boost, uint64_t doc_freq)
      : snapshot_(snapshot),
        field_(std::move(field)),
        terms_(std::move(terms)),
        similarity_(std::move(similarity)),
        boost_(boost),
        doc_freq_(doc_freq) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const InvertedField* inverted = snapshot_.segment(segment).inverted(field_);
    if (inverted == nullptr) return nullptr;
    std::vector<std::unique_ptr<PostingsCursor>> cursors;
    uint64_t cost = 0;
    for (const std::string& term : terms_) {
      auto postings = inverted->find(term);
      if (!postings) continue;
      cursors.push_back(inverted->postings(*postings));
      cost += postings->doc_freq;
    }
    if (cursors.empty()) return nullptr;
    return std::make_unique<SynonymScorer>(std::move(cursors), cost, inverted->norms(), *similarity_,
                                           boost_ * similarity_->idf(doc_freq_));
  }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    auto matches = scorer(segment);
    matches->seek(doc);
    std::string terms;
    for (const std::string& term : terms_) terms += (terms.empty() ? "" : " ") + term;
    const uint8_t* norms = snapshot_.segment(segment).inverted(field_)->norms();
    explain_bm25(*similarity_,
                 {"Synonym(" + field_ + ":" + terms + ")",
                  boost_,
                  {doc_freq_},
                  matches->frequency(),
                  norms == nullptr ? kNoNorm : norms[doc]},
                 doc, out);
  }

 private:
  const Snapshot& snapshot_;
  std::string field_;
  std::vector<std::string> terms_;
  std::shared_ptr<const Bm25> similarity_;
  float boost_;
  uint64_t doc_freq_;
};

}  // namespace

WeightPtr synonym_weight(Compiler& compiler, const FieldDef& field, const std::vector<std::string>& terms,
                         float boost) {
  TermStatistics all;
  for (const std::string& term : terms) {
    if (compiler.visitor() != nullptr) compiler.visitor()->visit_term(field, term);
    const auto [doc_freq, total_term_freq] = compiler.statistics(field, term);
    // Synonyms may share documents, so a sum of their document frequencies could exceed the number of documents.
    all = {std::max(all.doc_freq, doc_freq), all.total_term_freq + total_term_freq};
  }
  if (all.doc_freq == 0) return match_none_weight();
  WeightPtr matches = std::make_unique<SynonymWeight>(compiler.snapshot(), field.name, terms,
                                                      compiler.similarity(field), boost, all.doc_freq);
  if (!scores_by_model(compiler, field)) return matches;
  return model_weight(compiler, field, std::move(matches), {all}, boost);
}

}  // namespace diagon
