#include "query/positions/query.h"

#include <algorithm>

#include "query/positions/proximity.h"
#include "query/scorers/batch.h"
#include "query/scorers/conjunction.h"
#include "query/scorers/disjunction.h"

namespace diagon {

PositionClause PositionsQuery::add(PositionOperator op, PositionTerms terms) {
  auto [at, added] = numbers_.try_emplace({terms.field, terms.key}, terms_.size());
  if (added) terms_.push_back(std::move(terms));
  check_clause_count(terms_.size(), max_clauses_);
  auto number = static_cast<int32_t>(at->second);
  return {sources_.add(op, {}, number), documents_.add(PositionOperator::kTerms, {}, number)};
}

uint32_t PositionsQuery::join(PositionOperator op, const std::vector<PositionClause>& clauses) {
  std::vector<uint32_t> inputs;
  for (const PositionClause& clause : clauses) inputs.push_back(clause.documents);
  std::sort(inputs.begin(), inputs.end());
  inputs.erase(std::unique(inputs.begin(), inputs.end()), inputs.end());
  return inputs.size() == 1 ? inputs[0] : documents_.add(op, std::move(inputs));
}

namespace {

// The candidates that a restricted user may see. The script of a filter would show the positions in the others.
class VisibleCandidates final : public Scorer {
 public:
  VisibleCandidates(std::unique_ptr<Scorer> all, const BitSet& live) : all_(std::move(all)), live_(live) {}

  uint32_t advance(uint32_t target) override {
    uint32_t found = all_->seek(target);
    while (found != kNoMoreDocs && !live_.get(found)) found = all_->advance(found + 1);
    return doc_ = found;
  }
  float score() override { return 0; }
  uint64_t cost() const override { return all_->cost(); }
  Work work() const override { return all_->work(); }

  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    return keep_live(docs, scores, all_->next_batch(from, limit, docs, scores));
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    return keep_live(docs, scores, all_->apply(occur, docs, scores, count));
  }

 private:
  uint32_t keep_live(uint32_t* docs, double* scores, uint32_t count) const {
    return keep_if(docs, scores, count, [&](uint32_t i) { return live_.get(docs[i]); });
  }

  const std::unique_ptr<Scorer> all_;
  const BitSet& live_;
};

// Opens the terms of a segment, and finds the documents that can match.
class SegmentTerms {
 public:
  SegmentTerms(const QueryContext& context, size_t segment, const PositionSources& documents,
               const std::vector<PositionTerms>& terms)
      : context_(context),
        reader_(context.snapshot.segment(segment)),
        documents_(documents),
        terms_(terms),
        is_open_(terms.size()),
        positions_(terms.size()) {}

  std::vector<std::unique_ptr<TermPositions>> take_positions() {
    for (size_t i = 0; i < terms_.size(); ++i) open(i);
    return std::move(positions_);
  }

  std::unique_ptr<Scorer> scorer(uint32_t documents) {
    const PositionSource& of = documents_[documents];
    if (of.op == PositionOperator::kTerms) {
      const TermPositions* found = open(static_cast<size_t>(of.a));
      return found == nullptr ? nullptr : found->documents();
    }
    std::vector<std::unique_ptr<Scorer>> clauses;
    for (uint32_t input : of.inputs) {
      if (auto clause = scorer(input))
        clauses.push_back(std::move(clause));
      else if (of.op == PositionOperator::kUnordered)
        return nullptr;
    }
    if (clauses.empty()) return nullptr;
    if (clauses.size() == 1) return std::move(clauses[0]);
    if (of.op == PositionOperator::kAnyOf)
      return std::make_unique<DisjunctionScorer>(std::move(clauses), 1, reader_.max_doc());
    std::vector<RequiredClause> required;
    for (auto& clause : clauses) required.push_back({std::move(clause), false});
    return std::make_unique<ConjunctionScorer>(std::move(required), nullptr, nullptr, reader_.max_doc());
  }

 private:
  TermPositions* open(size_t i) {
    if (is_open_[i]) return positions_[i].get();
    is_open_[i] = true;
    const PositionTerms& wanted = terms_[i];
    const InvertedField* field = reader_.inverted(wanted.field);
    if (field == nullptr) return nullptr;
    std::vector<TermPostings> found;
    if (wanted.expand)
      wanted.expand(*field, [&](std::string_view, const TermPostings& postings) { found.push_back(postings); });
    for (const std::string& term : wanted.terms) {
      if (auto postings = field->find(term)) found.push_back(*postings);
    }
    if (found.empty()) return nullptr;
    if (!field->has_positions) {
      reject_query("field \"" + wanted.field +
                   "\" was indexed without position data; cannot run SpanTermQuery (term=" + wanted.key + ")");
    }
    positions_[i] = std::make_unique<TermPositions>(*field, std::move(found), reader_.max_doc(), *context_.memory);
    return positions_[i].get();
  }

  const QueryContext& context_;
  const SegmentReader& reader_;
  const PositionSources& documents_;
  const std::vector<PositionTerms>& terms_;
  std::vector<bool> is_open_;
  std::vector<std::unique_ptr<TermPositions>> positions_;
};

}  // namespace

std::unique_ptr<Scorer> PositionsQuery::scorer(const QueryContext& context, size_t segment, PositionClause root,
                                               const PositionsScore& score) const {
  SegmentTerms terms(context, segment, documents_, terms_);
  auto approximation = terms.scorer(root.documents);
  if (approximation == nullptr) return nullptr;
  auto positions = terms.take_positions();
  if (auto near = near_terms_scorer(sources_, root.source, positions, context.snapshot.segment(segment).max_doc()))
    approximation = std::move(near);
  const SegmentReader& reader = context.snapshot.segment(segment);
  if (reader.hides_documents() && reader.live_docs() != nullptr)
    approximation = std::make_unique<VisibleCandidates>(std::move(approximation), *reader.live_docs());
  return std::make_unique<PositionsScorer>(sources_, root.source, std::move(positions), std::move(approximation),
                                           score);
}

namespace {

class PositionsWeight final : public Weight {
 public:
  PositionsWeight(const QueryContext& context, std::shared_ptr<const PositionsQuery> query, PositionClause root,
                  PositionsScore score, std::shared_ptr<const Bm25> similarity, std::string field)
      : context_(context),
        query_(std::move(query)),
        root_(root),
        score_(score),
        similarity_(std::move(similarity)),
        field_(std::move(field)) {
    score_.similarity = similarity_.get();
  }

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    PositionsScore score = score_;
    const InvertedField* inverted = context_.snapshot.segment(segment).inverted(field_);
    if (inverted != nullptr) score.norms = inverted->norms();
    return query_->scorer(context_, segment, root_, score);
  }
  bool cheap_to_count() const override { return false; }
  float max_score() const override { return score_.weight; }

 private:
  const QueryContext& context_;
  std::shared_ptr<const PositionsQuery> query_;
  PositionClause root_;
  PositionsScore score_;
  std::shared_ptr<const Bm25> similarity_;
  std::string field_;
};

}  // namespace

WeightPtr positions_weight(const QueryContext& context, std::shared_ptr<const PositionsQuery> query,
                           PositionClause root, PositionsScore score, std::shared_ptr<const Bm25> similarity,
                           std::string field) {
  return std::make_unique<PositionsWeight>(context, std::move(query), root, score, std::move(similarity),
                                           std::move(field));
}

}  // namespace diagon
