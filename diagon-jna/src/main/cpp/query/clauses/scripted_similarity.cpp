#include "postings/norm.h"
#include "query/clauses/clauses.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/script/script.h"

namespace diagon {
namespace {

// Scores each match with its frequency.
class FrequencyScorer final : public Scorer {
 public:
  explicit FrequencyScorer(std::unique_ptr<Scorer> matches) : matches_(std::move(matches)) {}

  uint32_t advance(uint32_t target) override { return doc_ = matches_->advance(target); }
  uint64_t cost() const override { return matches_->cost(); }
  float score() override { return matches_->frequency(); }

 private:
  std::unique_ptr<Scorer> matches_;
};

class ScriptedSimilarityWeight final : public Weight {
 public:
  // The arguments of a script with the context SIMILARITY.
  using Arguments = std::array<double, 9>;
  static constexpr size_t kWeight = 0, kFreq = 7, kLength = 8;

  ScriptedSimilarityWeight(const QueryContext& context, const FieldDef& field, WeightPtr matches,
                           std::vector<Arguments> terms)
      : context_(context),
        field_(field),
        matches_(std::move(matches)),
        script_(field.similarity->script(), context),
        terms_(std::move(terms)),
        lacks_weights_(field.similarity->has_weight_script()) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto matches = matches_->scorer(segment);
    if (matches == nullptr) return nullptr;
    const SegmentReader& reader = context_.snapshot.segment(segment);
    const InvertedField* inverted = reader.inverted(field_.name);
    auto verify = [this, norms = inverted == nullptr ? nullptr : inverted->norms()](uint32_t* docs, double* scores,
                                                                                    uint32_t count) {
      if (scores != nullptr) score(norms, {docs, count}, scores);
      return count;
    };
    return std::make_unique<TwoPhaseScorer>(reader, std::make_unique<FrequencyScorer>(std::move(matches)),
                                            TwoPhaseScorer::Scores::kOnRequest, verify);
  }
  std::optional<uint64_t> count(size_t segment) const override { return matches_->count(segment); }

 private:
  // Replaces the frequencies in `scores`.
  void score(const uint8_t* norms, std::span<const uint32_t> docs, double* scores) const {
    if (std::exchange(lacks_weights_, false)) {
      const Script weight(field_.similarity->weight_script(), context_);
      for (Arguments& term : terms_) term[kWeight] = weight.evaluate(term, term.size())[0];
    }
    const std::vector<double> freqs(scores, scores + docs.size());
    std::fill_n(scores, docs.size(), 0.0);
    for (Arguments term : terms_) {
      std::vector<double> arguments;
      for (size_t i = 0; i < docs.size(); ++i) {
        term[kFreq] = freqs[i];
        term[kLength] = decode_length(norms == nullptr || norms[docs[i]] == 0 ? kNoNorm : norms[docs[i]]);
        arguments.insert(arguments.end(), term.begin(), term.end());
      }
      const std::vector<double> results = script_.evaluate(arguments, term.size());
      for (size_t i = 0; i < docs.size(); ++i) {
        if (!(results[i] >= 0)) reject_argument("the similarity of [" + field_.name + "] returned a negative score");
        scores[i] += static_cast<float>(results[i]);
      }
    }
  }

  const QueryContext& context_;
  const FieldDef& field_;
  WeightPtr matches_;
  Script script_;
  // The weight script runs with the first score, because some callers compile a query on threads without scripts.
  mutable std::vector<Arguments> terms_;
  mutable bool lacks_weights_;
};

}  // namespace

WeightPtr scripted_similarity_weight(Compiler& compiler, const FieldDef& field, WeightPtr matches,
                                     const std::vector<TermStatistics>& terms, float boost) {
  const Compiler::FieldStatistics all = compiler.statistics(field);
  auto real = [](uint64_t count) { return static_cast<double>(count); };
  std::vector<ScriptedSimilarityWeight::Arguments> arguments;
  for (const auto& term : terms) {
    if (term.doc_freq == 0) continue;
    arguments.push_back({1, boost, real(all.doc_count), real(all.sum_doc_freq), real(all.token_count),
                         real(term.doc_freq), real(term.total_term_freq), 0, 0});
  }
  return std::make_unique<ScriptedSimilarityWeight>(compiler.context(), field, std::move(matches),
                                                    std::move(arguments));
}

}  // namespace diagon
