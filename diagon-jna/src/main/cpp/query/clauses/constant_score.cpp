#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

class MatchNoneWeight final : public Weight {
 public:
  explicit MatchNoneWeight(bool has_no_tokens) : has_no_tokens_(has_no_tokens) {}
  std::unique_ptr<Scorer> scorer(size_t) const override { return nullptr; }
  std::optional<uint64_t> count(size_t) const override { return 0; }
  bool matches_nothing() const override { return true; }
  bool has_no_tokens() const override { return has_no_tokens_; }

 private:
  bool has_no_tokens_;
};

class FilterWeight final : public Weight {
 public:
  FilterWeight(MakeScorer make, CountMatches count, bool is_cheap)
      : make_(std::move(make)), count_(std::move(count)), is_cheap_(is_cheap) {}
  std::unique_ptr<Scorer> scorer(size_t segment) const override { return make_(segment); }
  std::optional<uint64_t> count(size_t segment) const override {
    // A search asks several times, and the count of a range takes two binary searches.
    if (count_ && counted_.first != segment) counted_ = {segment, count_(segment)};
    return counted_.second;
  }
  bool cheap_to_count() const override { return is_cheap_; }

 private:
  MakeScorer make_;
  CountMatches count_;
  bool is_cheap_;
  mutable std::pair<size_t, std::optional<uint64_t>> counted_{SIZE_MAX, std::nullopt};  // the last segment
};

class MatchAllWeight final : public Weight {
 public:
  explicit MatchAllWeight(const Snapshot& snapshot) : snapshot_(snapshot) {}
  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    return std::make_unique<MatchAllScorer>(snapshot_.segment(segment).max_doc());
  }
  bool can_prune() const override { return true; }
  std::optional<uint64_t> count(size_t segment) const override { return snapshot_.segment(segment).max_doc(); }

 private:
  const Snapshot& snapshot_;
};

class ConstantScoreScorer final : public Scorer {
 public:
  ConstantScoreScorer(std::unique_ptr<Scorer> filter, float score) : filter_(std::move(filter)), score_(score) {}
  Scorer& filter() const noexcept { return *filter_; }

  uint32_t advance(uint32_t target) override { return doc_ = filter_->seek(target); }
  float score() override { return score_; }
  uint64_t cost() const override { return filter_->cost(); }
  Work work() const override { return filter_->work(); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (scores != nullptr && score_ <= min_competitive_score_) {
      from = kNoMoreDocs;
      return 0;
    }
    uint32_t count = filter_->next_batch(from, limit, docs, nullptr);
    if (scores != nullptr) std::fill_n(scores, count, static_cast<double>(score_));
    return count;
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    DIAGON_ASSERT(is_batch(docs, count));
    if (scores == nullptr || occur == Occur::kMustNot) return filter_->apply(occur, docs, scores, count);
    // The filter runs on a copy without scores: its own scores must not count, and kShould keeps all documents.
    std::vector<uint32_t> matches(docs, docs + count);
    uint32_t matching = filter_->apply(Occur::kMust, matches.data(), nullptr, count);
    for_each_kept(docs, matches.data(), matching, [&](uint32_t k, uint32_t i) {
      if (occur == Occur::kShould) {
        scores[i] += score_;
      } else {
        docs[k] = matches[k];
        scores[k] = scores[i] + score_;
      }
    });
    return occur == Occur::kShould ? count : matching;
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override { filter_->into_bit_set(from, to, words); }
  bool can_reread_window() const override { return filter_->can_reread_window(); }
  void set_min_competitive_score(float score) override { min_competitive_score_ = score; }
  float max_score(uint32_t) override { return score_; }

 private:
  std::unique_ptr<Scorer> filter_;
  float score_;
  float min_competitive_score_ = -1;
};

class ConstantScoreWeight final : public Weight {
 public:
  ConstantScoreWeight(WeightPtr filter, float score) : filter_(std::move(filter)), score_(score) {}
  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto filter = filter_->scorer(segment);
    return filter == nullptr ? nullptr : std::make_unique<ConstantScoreScorer>(std::move(filter), score_);
  }
  std::optional<uint64_t> count(size_t segment) const override { return filter_->count(segment); }
  uint64_t min_count(size_t segment) const override { return filter_->min_count(segment); }
  uint64_t max_count(size_t segment) const override { return filter_->max_count(segment); }
  // All scores are equal, so the search can stop once it has enough hits.
  bool can_prune() const override { return true; }
  bool cheap_to_count() const override { return filter_->cheap_to_count(); }
  float max_score() const override { return score_; }
  bool has_constant_score() const override { return true; }
  bool matches_nothing() const override { return filter_->matches_nothing(); }
  bool has_no_tokens() const override { return filter_->has_no_tokens(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    out.set_description("ConstantScore(" + description() + ")");
    if (score_ != 1) add_detail(out, score_, "boost");
  }

 private:
  WeightPtr filter_;
  float score_;
};

}  // namespace

WeightPtr match_none_weight() { return std::make_unique<MatchNoneWeight>(false); }
WeightPtr no_tokens_weight() { return std::make_unique<MatchNoneWeight>(true); }
WeightPtr match_all_weight(const Snapshot& snapshot, float score) {
  return constant_score_weight(std::make_unique<MatchAllWeight>(snapshot), score);
}
WeightPtr filter_weight(const Compiler& compiler, MakeScorer make, CountMatches count, bool cheap_to_count) {
  return visible_matches_weight(Compiler(compiler.context(), false),
                                std::make_unique<FilterWeight>(std::move(make), std::move(count), cheap_to_count));
}

Scorer& without_constant_score(Scorer& scorer) {
  const auto* constant = dynamic_cast<const ConstantScoreScorer*>(&scorer);
  return constant == nullptr ? scorer : constant->filter();
}

WeightPtr constant_score_weight(WeightPtr filter, float score) {
  if (filter->matches_nothing()) return filter;
  return std::make_unique<ConstantScoreWeight>(std::move(filter), score);
}

}  // namespace diagon
