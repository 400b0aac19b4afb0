#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

class BoostingScorer final : public Scorer {
 public:
  BoostingScorer(std::unique_ptr<Scorer> positive, std::unique_ptr<Scorer> negative, float factor, float boost)
      : positive_(std::move(positive)), negative_(std::move(negative)), factor_(factor), boost_(boost) {}

  uint32_t advance(uint32_t target) override { return doc_ = positive_->seek(target); }
  float score() override {
    const float score = positive_->score();
    return (negative_ != nullptr && negative_->seek(doc_) == doc_ ? score * factor_ : score) * boost_;
  }
  uint64_t cost() const override { return positive_->cost(); }
  Work work() const override { return positive_->work(); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    const uint32_t count = positive_->next_batch(from, limit, docs, scores);
    if (scores != nullptr) demote(docs, scores, count);
    return count;
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    if (scores == nullptr || occur == Occur::kMustNot || count == 0)
      return positive_->apply(occur, docs, scores, count);
    std::vector<uint32_t> matches(docs, docs + count);
    std::vector<double> own(count);
    const uint32_t matching = positive_->apply(Occur::kMust, matches.data(), own.data(), count);
    demote(matches.data(), own.data(), matching);
    return apply_matches(occur, docs, scores, count, matches.data(), own.data(), matching);
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override { positive_->into_bit_set(from, to, words); }

 private:
  // Turns the scores of the positive query into the final ones.
  void demote(const uint32_t* docs, double* scores, uint32_t count) {
    if (negative_ != nullptr && count != 0) {
      std::vector<uint32_t> demoted(docs, docs + count);
      for_each_kept(docs, demoted.data(), negative_->apply(Occur::kMust, demoted.data(), nullptr, count),
                    [&](uint32_t, uint32_t i) { scores[i] = static_cast<float>(scores[i]) * factor_; });
    }
    for (uint32_t i = 0; i < count; ++i) scores[i] = static_cast<float>(scores[i]) * boost_;
  }

  std::unique_ptr<Scorer> positive_;
  std::unique_ptr<Scorer> negative_;  // null: it matches nothing
  float factor_, boost_;
};

class BoostingWeight final : public Weight {
 public:
  BoostingWeight(WeightPtr positive, WeightPtr negative, float factor, float boost)
      : positive_(std::move(positive)), negative_(std::move(negative)), factor_(factor), boost_(boost) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto positive = positive_->scorer(segment);
    if (positive == nullptr) return nullptr;
    auto negative = negative_->scorer(segment);
    if (negative == nullptr && boost_ == 1) return positive;
    return std::make_unique<BoostingScorer>(std::move(positive), std::move(negative), factor_, boost_);
  }
  std::optional<uint64_t> count(size_t segment) const override { return positive_->count(segment); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    out.set_description(out.match() ? "boosting, product of:" : "no match on the positive query");
    diagon::explain(*positive_, segment, doc, *out.add_details());
    auto negative = negative_->scorer(segment);
    if (out.match() && negative != nullptr && negative->seek(doc) == doc) add_detail(out, factor_, "negative_boost");
    if (out.match() && boost_ != 1) add_detail(out, boost_, "boost");
  }

 private:
  WeightPtr positive_;
  WeightPtr negative_;
  float factor_, boost_;
};

}  // namespace

WeightPtr compile_boosting(Compiler& compiler, const v1::BoostingQuery& query, float boost) {
  // The boost multiplies the result. A function_score in the positive query would apply it to its inner query only.
  WeightPtr positive = compiler.compile(query.positive(), 1);
  WeightPtr negative = compiler.compile_filter(query.negative(), Compiler::Boosts::kKeep);
  if (!compiler.scores() || positive->matches_nothing() || (negative->matches_nothing() && boost == 1)) return positive;
  return std::make_unique<BoostingWeight>(std::move(positive), std::move(negative), query.negative_boost(), boost);
}

}  // namespace diagon
