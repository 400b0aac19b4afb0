#include <algorithm>
#include <array>
#include <bit>

#include "query/clauses/clauses.h"
#include "query/explain.h"

namespace diagon {
namespace {

using v1::NestedQuery;

// The documents that have a nested document with a match. The nested documents of a window of documents follow each
// other, so their matches are read in batches and added to the window, whose bits and scores are then read like those
// of any other query.
class NestedScorer final : public Scorer {
 public:
  // mode: SCORE_NONE if scores are not needed.
  NestedScorer(std::unique_ptr<Scorer> matches, NestedParents parents, NestedQuery::ScoreMode mode, uint32_t max_doc)
      : matches_(std::move(matches)), parents_(std::move(parents)), mode_(mode), max_doc_(max_doc) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    for (; target < max_doc_; target = window_to_) {
      load(target);
      for (uint32_t w = (target - window_) / 64; w < words_.size(); ++w) {
        uint64_t word = words_[w];
        if (w == (target - window_) / 64) word &= ~uint64_t{0} << (target % 64);
        if (word != 0) return doc_ = window_ + w * 64 + static_cast<uint32_t>(std::countr_zero(word));
      }
    }
    return doc_ = kNoMoreDocs;
  }
  float score() override { return static_cast<float>(score_at(doc_)); }
  uint64_t cost() const override { return matches_->cost(); }

  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (from >= std::min(limit, max_doc_)) {
      from = limit;
      return 0;
    }
    load(from);
    uint32_t to = std::min({limit, max_doc_, window_to_}), count = 0;
    for (uint32_t w = (from - window_) / 64; w * 64 < to - window_; ++w) {
      for (uint64_t word = words_[w]; word != 0; word &= word - 1) {
        uint32_t doc = window_ + w * 64 + static_cast<uint32_t>(std::countr_zero(word));
        if (doc < from || doc >= to) continue;
        if (scores != nullptr) scores[count] = score_at(doc);
        docs[count++] = doc;
      }
    }
    from = to == max_doc_ ? limit : to;
    return count;
  }

  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    DIAGON_ASSERT(from % 64 == 0);
    to = std::min(to, max_doc_);
    for (uint32_t at = from; at < to; at = window_to_) {
      load(at);
      uint32_t end = std::min(to, window_to_), first = (at - window_) / 64;
      for (uint32_t w = 0; w * 64 < end - at; ++w) {
        uint64_t word = words_[first + w];
        if (end - at - w * 64 < 64) word &= (uint64_t{1} << (end - at - w * 64)) - 1;
        words[(at - from) / 64 + w] |= word;
      }
    }
  }

 private:
  // Makes the window contain the document. Windows only move forward.
  void load(uint32_t doc) {
    if (doc >= window_ && doc < window_to_) return;
    // The window starts at a multiple of 64, so into_bit_set copies words without shifting them.
    window_ = doc & ~63u;
    window_to_ = std::min(window_ + kBatch, max_doc_);
    words_.fill(0);
    uint32_t from = parents_.first_of(window_, read_to_), to = parents_.first_of(window_to_, from);
    read_to_ = to;
    std::array<uint32_t, kBatch> nested;
    std::array<double, kBatch> scores;
    while (from < to) {
      uint32_t count =
          matches_->next_batch(from, to, nested.data(), mode_ == NestedQuery::SCORE_NONE ? nullptr : scores.data());
      for (uint32_t i = 0; i < count; ++i) add(parents_.parent_of(nested[i]) - window_, scores[i]);
    }
  }

  void add(uint32_t at, double score) {
    uint64_t bit = uint64_t{1} << (at % 64);
    bool first = (words_[at / 64] & bit) == 0;
    words_[at / 64] |= bit;
    if (mode_ == NestedQuery::SCORE_NONE) return;
    if (first) counts_[at] = 0;
    scores_[at] = combine_scores(mode_, scores_[at], counts_[at]++, score);
  }

  double score_at(uint32_t doc) const {
    if (mode_ == NestedQuery::SCORE_NONE) return 0;
    uint32_t at = doc - window_;
    return mode_ == NestedQuery::SCORE_AVG ? scores_[at] / counts_[at] : scores_[at];
  }

  std::unique_ptr<Scorer> matches_;  // of nested documents
  NestedParents parents_;
  NestedQuery::ScoreMode mode_;
  uint32_t max_doc_;
  uint32_t window_ = 0, window_to_ = 0;
  uint32_t read_to_ = 0;  // the nested documents before this one belong to this window or earlier ones
  std::array<uint64_t, kBatch / 64> words_{};
  std::array<double, kBatch> scores_;    // by document of the window, if its bit is set
  std::array<uint32_t, kBatch> counts_;  // of matching nested documents
};

class NestedWeight final : public Weight {
 public:
  NestedWeight(Compiler& outer, const NestedDef& nested, const v1::NestedQuery& query, float boost)
      : outer_(outer.context()),
        inner_(outer_.at(&nested)),
        mode_(outer.scores() ? query.score_mode() : NestedQuery::SCORE_NONE),
        query_(Compiler(inner_, mode_ != NestedQuery::SCORE_NONE, outer.visitor()).compile(query.query(), boost)) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto matches = query_->scorer(segment);
    if (matches == nullptr) return nullptr;
    return std::make_unique<NestedScorer>(std::move(matches),
                                          NestedParents(inner_.snapshot, segment, *inner_.nested, outer_.nested), mode_,
                                          outer_.snapshot.segment(segment).max_doc());
  }
  uint64_t max_count(size_t segment) const override { return query_->max_count(segment); }
  bool cheap_to_count() const override { return query_->cheap_to_count(); }
  bool matches_nothing() const override { return query_->matches_nothing(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    NestedParents parents(inner_.snapshot, segment, *inner_.nested, outer_.nested);
    BestMatch best;
    for (uint32_t at = parents.first_of(doc), end = parents.first_of(doc + 1); at < end; ++at)
      best.add(*query_, segment, at);
    best.explain("nested", mode_, out);
  }

 private:
  const QueryContext& outer_;
  const QueryContext inner_;
  NestedQuery::ScoreMode mode_;
  WeightPtr query_;
};

}  // namespace

WeightPtr compile_nested(Compiler& compiler, const v1::NestedQuery& query, float boost) {
  const auto& all = compiler.context().schema().nested();
  auto found = all.find(query.path());
  if (found == all.end()) {
    if (query.ignore_unmapped()) return match_none_weight();
    throw Error(ErrorCode::kIllegalState, "[nested] failed to find nested object under path [" + query.path() + "]");
  }
  if (!found->second.is_within(compiler.context().nested)) return match_none_weight();
  return std::make_unique<NestedWeight>(compiler, found->second, query, boost);
}

}  // namespace diagon
