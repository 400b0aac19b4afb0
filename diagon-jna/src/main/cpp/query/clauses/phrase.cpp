#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/batch_phrase_scorer.h"
#include "query/scorers/phrase_scorer.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/text_phrase.h"
#include "segment/field_texts.h"

namespace diagon {
namespace {

// Sloppy matching compares the repeated terms of a phrase in pairs, and can not be cancelled within a document.
constexpr size_t kMaxPhraseTerms = 10'000;

class PhraseWeight final : public Weight {
 public:
  // terms[i]: the alternatives at positions[i].
  PhraseWeight(const Snapshot& snapshot, const std::string& field, const std::vector<std::vector<std::string>>& terms,
               const std::vector<uint32_t>& positions, uint32_t slop, std::shared_ptr<const Bm25> similarity,
               bool needs_frequency)
      : snapshot_(snapshot),
        terms_(terms),
        found_(snapshot.segment_count()),
        slots_(phrase_slots(terms, positions, slop)),
        slop_(slop),
        similarity_(std::move(similarity)) {
    for (const auto& alternatives : terms) {
      for (size_t i = 0; i < alternatives.size(); ++i)
        text_ += (i > 0 ? "|" : text_.empty() ? "" : " ") + alternatives[i];
    }
    text_ = field + ":\"" + text_ + "\"";
    uses_batches_ =
        !needs_frequency && std::all_of(terms.begin(), terms.end(), [](const auto& t) { return t.size() == 1; });
    for (size_t s = 0; s < found_.size(); ++s) {
      found_[s] = look_up(snapshot.segment(s).inverted(field));
      if (found_[s].field != nullptr && !found_[s].field->has_positions)
        fail_corrupt("the segment has no positions for field [" + field + "], but its mapping requires them");
    }
  }

  // The document frequency in this shard. `term` counts the alternatives of all positions.
  uint64_t doc_freq(size_t term) const {
    uint64_t sum = 0;
    for (const Found& found : found_)
      sum += found.field != nullptr && found.terms[term] ? found.terms[term]->doc_freq : 0;
    return sum;
  }
  // doc_freqs: those of the terms that the idf comes from.
  void set_boost(float boost, std::vector<uint64_t> doc_freqs) {
    double idf = 0;
    for (uint64_t doc_freq : doc_freqs) idf += similarity_->idf(doc_freq);
    if (similarity_->is_constant) idf = 1;
    boost_ = boost;
    doc_freqs_ = std::move(doc_freqs);
    weight_ = boost * static_cast<float>(idf);
  }

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const Found& found = found_[segment];
    if (found.field == nullptr) return nullptr;
    // The faster scorer counts the tokens of the rarest term, and Lucene those of the first.
    return uses_batches_ && !found.field->repeats_positions ? batch_scorer(found, segment)
                                                            : scorer_with_frequency(found);
  }
  bool can_prune() const override { return true; }
  bool cheap_to_count() const override { return false; }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    const Found& found = found_[segment];
    auto matches = scorer_with_frequency(found);
    matches->seek(doc);
    explain_bm25(*similarity_,
                 {text_, boost_, doc_freqs_, matches->frequency(),
                  found.field->norms() == nullptr ? kNoNorm : found.field->norms()[doc]},
                 doc, out);
  }

 private:
  struct Found {
    const InvertedField* field = nullptr;
    std::vector<std::optional<TermPostings>> terms;
  };

  Found look_up(const InvertedField* field) const {
    Found found{field, {}};
    for (size_t i = 0; field != nullptr && i < terms_.size(); ++i) {
      for (const std::string& term : terms_[i]) found.terms.push_back(field->find(term));
    }
    return found;
  }

  std::unique_ptr<PhraseScorer> scorer_with_frequency(const Found& found) const {
    std::vector<PhrasePosition> positions;
    for (size_t i = 0, term = 0; i < slots_.size(); ++i) {
      PhrasePosition position{slots_[i]};
      for (size_t end = term + terms_[i].size(); term < end; ++term) {
        const auto& postings = found.terms[term];
        if (!postings) continue;
        position.cursors.push_back(found.field->postings(*postings, InvertedField::Reads::kPositions));
        position.cost += postings->doc_freq;
      }
      if (position.cursors.empty()) return nullptr;
      positions.push_back(std::move(position));
    }
    // The position with the fewest documents leads. The order does not change the score.
    std::stable_sort(positions.begin(), positions.end(), [](const auto& a, const auto& b) { return a.cost < b.cost; });
    return std::make_unique<PhraseScorer>(std::move(positions), slop_, found.field->norms(), *similarity_, weight_);
  }

  std::unique_ptr<Scorer> batch_scorer(const Found& found, size_t segment) const {
    std::vector<PhraseTerm> terms;
    terms.reserve(found.terms.size());
    for (size_t i = 0; i < found.terms.size(); ++i) {
      if (!found.terms[i]) return nullptr;
      terms.push_back({slots_[i], found.field->list(*found.terms[i], InvertedField::Reads::kPositions)});
    }
    std::stable_sort(terms.begin(), terms.end(),
                     [](const auto& a, const auto& b) { return a.list.doc_freq < b.list.doc_freq; });
    return std::make_unique<BatchPhraseScorer>(terms, slop_, snapshot_.segment(segment).max_doc(), found.field->norms(),
                                               *similarity_, weight_);
  }

  const Snapshot& snapshot_;
  std::vector<std::vector<std::string>> terms_;
  std::vector<Found> found_;  // by segment
  std::vector<PhraseSlot> slots_;
  uint32_t slop_;
  std::shared_ptr<const Bm25> similarity_;
  std::string text_;
  float boost_ = 1, weight_ = 0;
  std::vector<uint64_t> doc_freqs_;
  bool uses_batches_;
};

// Checks the sources of the documents that have all terms.
WeightPtr source_phrase_weight(Compiler& compiler, const FieldDef& field,
                               const std::vector<std::vector<std::string>>& terms, std::vector<uint32_t> positions,
                               uint32_t slop) {
  BoolClauses all;
  for (const auto& alternatives : terms) {
    std::vector<WeightPtr> any;
    for (const std::string& term : alternatives)
      any.push_back(term_weight(compiler.snapshot(), field, term, Bm25::constant(), 0));
    all.filter.push_back(disjunction_weight(compiler, std::move(any)));
  }
  const std::shared_ptr<const Weight> candidates = bool_weight(compiler, std::move(all));
  if (candidates->matches_nothing()) return match_none_weight();

  return filter_weight(
      compiler,
      [&context = compiler.context(), &field, candidates, terms, slots = phrase_slots(terms, positions, slop),
       slop](size_t segment) -> std::unique_ptr<Scorer> {
        auto approximation = candidates->scorer(segment);
        if (approximation == nullptr) return nullptr;
        const SegmentReader& reader = context.snapshot.segment(segment);
        auto texts = std::make_shared<FieldTexts>(context.schema(), field, reader);
        auto phrase = std::make_shared<TextPhrase>(field, terms, slots, slop);
        auto verify = [&context, texts, phrase](uint32_t* docs, double*, uint32_t count) {
          uint32_t kept = 0;
          for (uint32_t i = 0; i < count && (i % 64 != 0 || !context.deadline->expired()); ++i) {
            if (phrase->is_in(texts->of(docs[i]))) docs[kept++] = docs[i];
          }
          return kept;
        };
        return std::make_unique<TwoPhaseScorer>(reader, std::move(approximation), TwoPhaseScorer::Scores::kNone,
                                                verify);
      },
      nullptr, false);
}

}  // namespace

void require_positions(const FieldDef& field) {
  if (!field.positions && !field.positions_in_source) {
    throw Error(ErrorCode::kIllegalState,
                "field:[" + field.name + "] was indexed without position data; cannot run PhraseQuery");
  }
}

WeightPtr phrase_weight(Compiler& compiler, const FieldDef& field, std::vector<std::vector<std::string>> terms,
                        std::vector<uint32_t> positions, uint32_t slop, float boost) {
  require_positions(field);
  if (terms.size() > kMaxPhraseTerms)
    throw Error(ErrorCode::kTooManyClauses, "a phrase has at most [" + std::to_string(kMaxPhraseTerms) + "] terms");
  if (compiler.visitor() != nullptr) compiler.visitor()->visit_phrase(field, terms, positions, slop);
  if (field.positions_in_source)
    return constant_score_weight(source_phrase_weight(compiler, field, terms, std::move(positions), slop), boost);
  auto similarity = compiler.similarity(field);
  auto result = std::make_unique<PhraseWeight>(compiler.snapshot(), field.name, terms, positions, slop, similarity,
                                               scores_by_model(compiler, field));
  if (scores_by_model(compiler, field)) {
    std::vector<TermStatistics> statistics;
    for (const auto& alternatives : terms) {
      for (const std::string& term : alternatives) statistics.push_back(compiler.statistics(field, term));
    }
    return model_weight(compiler, field, std::move(result), statistics, boost);
  }
  std::vector<uint64_t> doc_freqs;
  size_t next = 0;
  for (const auto& alternatives : terms) {
    for (const std::string& term : alternatives) {
      if (!compiler.scores()) break;
      uint64_t doc_freq =
          compiler.context().statistics == nullptr ? result->doc_freq(next++) : compiler.doc_freq(field, term);
      if (doc_freq > 0) doc_freqs.push_back(doc_freq);
    }
  }
  result->set_boost(boost, std::move(doc_freqs));
  return result;
}

}  // namespace diagon
