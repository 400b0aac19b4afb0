#include <algorithm>
#include <array>
#include <bit>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/nested_batches.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

using v1::NestedQuery;

// The documents that have a nested document with a match. The nested documents of a window of documents follow each
// other, so their matches are read in batches and added to the window, whose bits and scores are then read like those
// of any other query. For few candidates, only their own nested documents are tested.
class NestedScorer final : public Scorer {
 public:
  // mode: SCORE_NONE if scores are not needed.
  NestedScorer(std::unique_ptr<Scorer> matches, CandidateFilter filter, NestedParents parents,
               NestedQuery::ScoreMode mode, uint32_t max_doc, uint32_t max_nested)
      : matches_(std::move(matches)),
        filter_(std::move(filter)),
        parents_(std::move(parents)),
        mode_(mode),
        max_doc_(max_doc),
        max_nested_(max_nested),
        reads_ahead_(matches_->cost() < max_doc / kBatch * 4) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    for (; (target = next_candidate(target)) < max_doc_; target = window_to_) {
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
  Work work() const override {
    const Work inner = matches_->work();
    const Work own = own_work();
    return {inner.setup, inner.list + own.list, inner.test * max_nested_ / max_doc_ + own.test};
  }

  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if ((from = next_candidate(from)) >= std::min(limit, max_doc_)) {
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

  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    DIAGON_ASSERT(is_batch(docs, count));
    // In a test, the inner query still lists its matches if that is cheaper.
    if (runs_scripts() || WayChooser().should_test(own_work(), docs, count, kBatch, max_doc_) ||
        chooser_.should_test(work(), docs, count, kBatch, max_doc_))
      return test(occur, docs, scores, count);
    return keep_if(docs, scores, count, [&](uint32_t i) {
      load(docs[i]);
      const bool hit = docs[i] >= window_ && (words_[(docs[i] - window_) / 64] >> (docs[i] % 64) & 1) != 0;
      if (scores != nullptr && hit) scores[i] += static_cast<float>(score_at(docs[i]));
      return occur != (hit ? Occur::kMustNot : Occur::kMust);
    });
  }

  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    DIAGON_ASSERT(from % 64 == 0);
    to = std::min(to, max_doc_);
    for (uint32_t at = from; (at = next_candidate(at)) < to; at = window_to_) {
      at &= ~63u;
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
  // Without that of the inner query.
  Work own_work() const {
    return {.list = static_cast<double>(std::min<uint64_t>(cost(), max_nested_)) * 6 * kPostingWork,
            .test = (6 + 2.0 * max_nested_ / max_doc_) * kPostingWork};
  }

  uint32_t test(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
    struct Found {
      double score = 0;
      uint32_t count = 0;
    };
    std::vector<Found> found(count);
    const bool has_scores = scores != nullptr && mode_ != NestedQuery::SCORE_NONE;
    for_each_nested(parents_, {docs, count}, nullptr, &filter_, has_scores, [&](const NestedBatch& batch) {
      for (size_t i = 0; i < batch.docs.size(); ++i) {
        Found& each = found[batch.labels[i]];
        if (has_scores) each.score = combine_scores(mode_, each.score, each.count, batch.scores[i]);
        ++each.count;
      }
    });
    return keep_if(docs, scores, count, [&](uint32_t i) {
      const bool hit = found[i].count != 0;
      if (scores != nullptr && hit) scores[i] += static_cast<float>(final_score(found[i].score, found[i].count));
      return occur != (hit ? Occur::kMustNot : Occur::kMust);
    });
  }

  // No document in [from, result) matches.
  uint32_t next_candidate(uint32_t from) const {
    if (from < window_to_) return std::max(from, window_);
    const uint32_t nested = next_ < count_ ? nested_[next_] : read_to_;
    return nested >= max_nested_ ? kNoMoreDocs : std::max(from, parents_.parent_of(nested));
  }

  // Makes the window contain the document. Windows only move forward.
  void load(uint32_t doc) {
    if (doc < window_to_) return;
    // The window starts at a multiple of 64, so into_bit_set copies words without shifting them.
    window_ = doc & ~63u;
    window_to_ = std::min(window_ + kBatch, max_doc_);
    words_.fill(0);
    const auto [from, to] = parents_.nested_of({window_, window_to_});
    const uint32_t limit = reads_ahead_ ? max_nested_ : to;
    for (read_to_ = std::max(read_to_, from);; read_to_ = std::min(read_to_, limit)) {
      uint32_t i = next_;
      for (; i < count_ && nested_[i] < to; ++i) {
        if (nested_[i] >= from) add(parents_.parent_of(nested_[i]) - window_, nested_scores_[i]);
      }
      next_ = i;
      if (next_ < count_ || read_to_ >= to) return;
      count_ = matches_->next_batch(read_to_, limit, nested_.data(),
                                    mode_ == NestedQuery::SCORE_NONE ? nullptr : nested_scores_.data());
      next_ = 0;
    }
  }

  void add(uint32_t at, const double& score) {
    uint64_t bit = uint64_t{1} << (at % 64);
    bool first = (words_[at / 64] & bit) == 0;
    words_[at / 64] |= bit;
    if (mode_ == NestedQuery::SCORE_NONE) return;
    if (first) counts_[at] = 0;
    scores_[at] = combine_scores(mode_, scores_[at], counts_[at]++, score);
  }

  double score_at(uint32_t doc) const {
    if (mode_ == NestedQuery::SCORE_NONE) return 0;
    return final_score(scores_[doc - window_], counts_[doc - window_]);
  }
  double final_score(double combined, uint32_t count) const {
    return mode_ == NestedQuery::SCORE_AVG ? combined / count : combined;
  }

  std::unique_ptr<Scorer> matches_;  // of nested documents
  CandidateFilter filter_;
  WayChooser chooser_;
  NestedParents parents_;
  NestedQuery::ScoreMode mode_;
  uint32_t max_doc_, max_nested_;
  bool reads_ahead_;  // matches are rare, so they tell which windows to skip
  uint32_t window_ = 0, window_to_ = 0;
  // The matches before read_to_ are read. Those at [next_, count_) belong to later windows.
  uint32_t read_to_ = 0, next_ = 0, count_ = 0;
  std::array<uint32_t, kBatch> nested_;
  std::array<double, kBatch> nested_scores_;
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
    return std::make_unique<NestedScorer>(std::move(matches), CandidateFilter(*query_, segment),
                                          NestedParents(inner_.snapshot, segment, *inner_.nested, outer_.nested), mode_,
                                          outer_.snapshot.segment(segment).max_doc(),
                                          inner_.snapshot.segment(segment).max_doc());
  }
  uint64_t max_count(size_t segment) const override { return query_->max_count(segment); }
  bool cheap_to_count() const override { return query_->cheap_to_count(); }
  bool matches_nothing() const override { return query_->matches_nothing(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    NestedParents parents(inner_.snapshot, segment, *inner_.nested, outer_.nested);
    BestMatch best;
    for (auto [at, end] = parents.nested_of(doc); at < end; ++at) best.add(*query_, segment, at);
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
