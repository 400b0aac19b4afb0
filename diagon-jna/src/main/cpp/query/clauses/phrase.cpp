#include <algorithm>
#include <map>
#include <numeric>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/exact_phrase_scorer.h"
#include "query/scorers/phrase_scorer.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/source_positions.h"

namespace diagon {
namespace {

// Sloppy matching compares the repeated terms of a phrase in pairs, and can not be cancelled within a document.
constexpr size_t kMaxPhraseTerms = 10'000;

class PhraseWeight final : public Weight {
 public:
  // terms[i]: the alternatives at positions[i].
  // Without a snapshot, only scorer_in() may be used.
  PhraseWeight(const Snapshot* snapshot, const std::string& field, const std::vector<std::vector<std::string>>& terms,
               std::vector<uint32_t> positions, uint32_t slop, std::shared_ptr<const Bm25> similarity,
               bool needs_frequency)
      : snapshot_(snapshot),
        terms_(terms),
        found_(snapshot == nullptr ? 0 : snapshot->segment_count()),
        positions_(std::move(positions)),
        slop_(slop),
        similarity_(std::move(similarity)) {
    for (const auto& alternatives : terms) {
      for (size_t i = 0; i < alternatives.size(); ++i)
        text_ += (i > 0 ? "|" : text_.empty() ? "" : " ") + alternatives[i];
    }
    text_ = field + ":\"" + text_ + "\"";
    exact_ = !needs_frequency && slop == 0 &&
             std::all_of(terms.begin(), terms.end(), [](const auto& t) { return t.size() == 1; });
    for (size_t s = 0; s < found_.size(); ++s) {
      found_[s] = look_up(snapshot->segment(s).inverted(field));
      if (found_[s].field != nullptr && !found_[s].field->has_positions)
        fail_corrupt("the segment has no positions for field [" + field + "], but its mapping requires them");
    }
    for (const auto& alternatives : terms) alternatives_.push_back(alternatives.size());
    if (!exact_) group(terms);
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
    return exact_ && !found.field->repeats_positions ? exact_scorer(found, segment) : scorer_with_frequency(found);
  }
  std::unique_ptr<Scorer> scorer_in(const InvertedField* field) const {
    return field == nullptr ? nullptr : scorer_with_frequency(look_up(field));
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
    for (size_t i = 0, term = 0; i < alternatives_.size(); ++i) {
      PhrasePosition position;
      position.offset = positions_[i];
      if (!groups_.empty()) position.repeat_group = groups_[i];
      position.has_alternatives = alternatives_[i] > 1;
      for (size_t end = term + alternatives_[i]; term < end; ++term) {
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

  std::unique_ptr<Scorer> exact_scorer(const Found& found, size_t segment) const {
    std::vector<PhraseTerm> terms;
    terms.reserve(found.terms.size());
    for (size_t i = 0; i < found.terms.size(); ++i) {
      if (!found.terms[i]) return nullptr;
      terms.push_back({found.field->list(*found.terms[i], InvertedField::Reads::kPositions), positions_[i]});
    }
    std::stable_sort(terms.begin(), terms.end(),
                     [](const auto& a, const auto& b) { return a.list.doc_freq < b.list.doc_freq; });
    return std::make_unique<ExactPhraseScorer>(terms, snapshot_->segment(segment).max_doc(), found.field->norms(),
                                               *similarity_, weight_);
  }

  // Assigns the same group to positions that have a term in common, directly or through other positions. Only sloppy
  // matching needs it.
  void group(const std::vector<std::vector<std::string>>& terms) {
    std::map<std::string, size_t> first;
    std::vector<size_t> parents(terms.size()), sizes(terms.size());
    std::iota(parents.begin(), parents.end(), 0);
    auto root = [&parents](size_t i) {
      while (parents[i] != i) i = parents[i] = parents[parents[i]];
      return i;
    };
    for (size_t i = 0; i < terms.size(); ++i) {
      for (const std::string& term : terms[i]) parents[root(i)] = root(first.emplace(term, i).first->second);
    }
    for (size_t i = 0; i < terms.size(); ++i) ++sizes[root(i)];
    for (size_t i = 0; i < terms.size(); ++i) groups_.push_back(sizes[root(i)] > 1 ? static_cast<int>(root(i)) : -1);
  }

  const Snapshot* snapshot_;
  std::vector<std::vector<std::string>> terms_;
  std::vector<Found> found_;          // by segment
  std::vector<size_t> alternatives_;  // the number of alternatives at each position
  std::vector<uint32_t> positions_;
  uint32_t slop_;
  std::shared_ptr<const Bm25> similarity_;
  std::string text_;
  float boost_ = 1, weight_ = 0;
  std::vector<uint64_t> doc_freqs_;
  bool exact_;  // one term per position, and slop 0
  std::vector<int> groups_;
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
  const auto phrase = std::make_shared<const PhraseWeight>(nullptr, field.name, terms, std::move(positions), slop,
                                                           Bm25::constant(), true);
  return filter_weight(
      [&context = compiler.context(), &field, candidates, phrase](size_t segment) -> std::unique_ptr<Scorer> {
        auto approximation = candidates->scorer(segment);
        if (approximation == nullptr) return nullptr;
        auto verify = [&context, &field, phrase, segment](uint32_t* docs, double*, uint32_t count) {
          const SourcePositions sources(context, field, segment, {docs, count});
          const auto matches = phrase->scorer_in(sources.field());
          uint32_t kept = 0;
          for (uint32_t i = matches == nullptr ? count : matches->seek(0); i < count; i = matches->advance(i + 1))
            docs[kept++] = docs[i];
          return kept;
        };
        return std::make_unique<TwoPhaseScorer>(context.snapshot.segment(segment), std::move(approximation),
                                                TwoPhaseScorer::Scores::kNone, verify);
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
  auto result = std::make_unique<PhraseWeight>(&compiler.snapshot(), field.name, terms, std::move(positions), slop,
                                               similarity, scores_by_model(compiler, field));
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
