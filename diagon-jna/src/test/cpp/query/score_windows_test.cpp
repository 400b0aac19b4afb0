#include <gtest/gtest.h>

#include <map>
#include <random>

#include "base/error.h"
#include "query/scorers/disjunction.h"
#include "query/scorers/score_windows.h"

#include "suite.h"

namespace diagon {
namespace {

using Scores = std::map<uint32_t, float>;

class ListScorer final : public Scorer {
 public:
  explicit ListScorer(const Scores& scores) : scores_(scores) {}
  uint32_t advance(uint32_t target) override {
    auto found = scores_.lower_bound(target);
    return doc_ = found == scores_.end() ? kNoMoreDocs : found->first;
  }
  float score() override { return scores_.at(doc_); }
  uint64_t cost() const override { return scores_.size(); }

 private:
  const Scores& scores_;
};

// Compares both kinds of score windows with a map.
class ScoreWindowsTest : public testing::Test {
 protected:
  void SetUp() override { random_.seed(test_seed()); }
  uint32_t pick(uint32_t limit) { return static_cast<uint32_t>(random_() % limit); }

  void compare(const std::vector<Scores>& clauses, uint32_t from, uint32_t to, double least,
               uint32_t minimum_should_match) {
    std::map<uint32_t, std::pair<double, uint32_t>> wanted;
    for (const Scores& clause : clauses) {
      for (auto at = clause.lower_bound(from); at != clause.end() && at->first < to; ++at) {
        wanted[at->first].first += at->second;
        ++wanted[at->first].second;
      }
    }
    std::erase_if(wanted, [&](const auto& entry) {
      return !(entry.second.first > least) || entry.second.second < minimum_should_match;
    });
    check(many_, clauses, from, to, least, minimum_should_match, wanted);
    check(few_, clauses, from, to, least, minimum_should_match, wanted);
  }

 private:
  template <typename Window, typename Wanted>
  static void check(Window& window, const std::vector<Scores>& clauses, uint32_t from, uint32_t to, double least,
                    uint32_t minimum_should_match, const Wanted& wanted) {
    window.begin(from, to);
    for (const Scores& clause : clauses) {
      ListScorer scorer(clause);
      if constexpr (std::is_same_v<Window, DenseScoreWindow>)
        window.add(scorer, true);
      else
        window.add(scorer);
    }
    window.keep_competitive(least, minimum_should_match);
    std::vector<uint32_t> docs(kBatch);
    std::vector<double> scores(kBatch);
    uint32_t count = window.take_batch(docs.data(), scores.data());
    ASSERT_EQ(count, wanted.size());
    uint32_t i = 0;
    for (const auto& [doc, entry] : wanted) {
      ASSERT_EQ(docs[i], doc);
      ASSERT_EQ(scores[i], entry.first);
      ASSERT_EQ(window.match_count_of(doc), entry.second);
      ++i;
    }
  }

  std::mt19937 random_;
  DenseScoreWindow many_{5};
  SparseScoreWindow few_;
};

TEST_F(ScoreWindowsTest, BothReturnTheSameScores) {
  for (int round = 0; round < 200; ++round) {
    std::vector<Scores> clauses(1 + pick(5));
    for (Scores& clause : clauses) {
      uint32_t stride = 1 + pick(300);
      for (uint32_t doc = pick(stride); doc < 3 * kBatch; doc += 1 + pick(stride))
        clause[doc] = static_cast<float>(1 + pick(1000)) / 256;
    }
    uint32_t from = pick(2 * kBatch), to = from + 1 + pick(kBatch - from % 64);
    compare(clauses, from, to, pick(3) == 0 ? 0 : pick(2000) / 256.0, 1 + pick(3));
  }
}

TEST_F(ScoreWindowsTest, CanHoldAllDocumentsOfAWindow) {
  Scores all;
  for (uint32_t doc = 0; doc < 2 * kBatch; ++doc) all[doc] = 1;
  compare({all, all, all}, kBatch, 2 * kBatch, 0, 1);
  compare({all, all, all}, kBatch, 2 * kBatch, 3, 3);
}

TEST_F(ScoreWindowsTest, NoDisjunctionHasMoreClausesThanAWindowCounts) {
  const Scores one{{1, 1}};
  std::vector<std::unique_ptr<Scorer>> clauses(kMaxScoredClauses + 1);
  for (auto& clause : clauses) clause = std::make_unique<ListScorer>(one);
  EXPECT_THROW(DisjunctionScorer(std::move(clauses), 1, 2), Error);
}

}  // namespace
}  // namespace diagon
