#include "query/scorers/rare_clauses.h"

#include <algorithm>
#include <array>
#include <vector>

#include "query/scorers/batch.h"
#include "query/scorers/clause_plan.h"

namespace diagon {
namespace {

struct ListedMatch {
  uint32_t doc;
  float score;
};

class MatchListScorer final : public Scorer {
 public:
  explicit MatchListScorer(std::vector<ListedMatch> matches) : matches_(std::move(matches)) {
    matches_.push_back({kNoMoreDocs, 0});
    current_ = shallow_ = matches_.data();
  }

  uint32_t advance(uint32_t target) override { return doc_ = (current_ = find(target))->doc; }
  float score() override { return current_->score; }
  uint64_t cost() const override { return matches_.size() - 1; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    uint32_t count = 0;
    const ListedMatch* at = find(from);
    for (; at->doc < limit && count < kBatch; ++at) {
      docs[count] = at->doc;
      if (scores != nullptr) scores[count] = at->score;
      ++count;
    }
    from = std::min(at->doc, limit);
    return count;
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    const ListedMatch* at = count == 0 ? nullptr : find(docs[0]);
    return keep_if(docs, scores, count, [&](uint32_t i) {
      while (at->doc < docs[i]) ++at;
      if (at->doc != docs[i]) return occur != Occur::kMust;
      if (scores != nullptr) scores[i] += at->score;
      return occur != Occur::kMustNot;
    });
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    for (const ListedMatch* at = find(from); at->doc < to; ++at)
      words[(at->doc - from) / 64] |= uint64_t{1} << (at->doc % 64);
  }
  bool can_reread_window() const override { return true; }
  uint32_t advance_shallow(uint32_t target) override {
    shallow_ = find(target);
    return shallow_[std::min<ptrdiff_t>(kPostingsBlock, &matches_.back() - shallow_)].doc;
  }
  float max_score(uint32_t to) override {
    float most = 0;
    for (const ListedMatch* at = shallow_; at != &matches_.back() && at->doc <= to; ++at)
      most = std::max(most, at->score);
    return most;
  }

 private:
  const ListedMatch* find(uint32_t doc) const {
    return &*std::ranges::lower_bound(matches_, doc, {}, &ListedMatch::doc);
  }

  std::vector<ListedMatch> matches_;  // ascending; the last is kNoMoreDocs
  const ListedMatch *current_, *shallow_;
};

// Its buffers must not be in each frame of the recursion.
[[gnu::noinline]] void append_listed(Scorer& clause, bool scoring, uint32_t max_doc, std::vector<ListedMatch>& out) {
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  for (uint32_t from = 0; from < max_doc;) {
    const uint32_t count = clause.next_batch(from, max_doc, docs.data(), scoring ? scores.data() : nullptr);
    for (uint32_t i = 0; i < count; ++i) out.push_back({docs[i], scoring ? static_cast<float>(scores[i]) : 0});
  }
}

void append_merged(std::span<const std::unique_ptr<Scorer>> clauses, bool scoring, uint32_t max_doc,
                   std::vector<ListedMatch>& out) {
  if (clauses.size() == 1) return append_listed(*clauses[0], scoring, max_doc, out);
  const ptrdiff_t begin = std::ssize(out);
  append_merged(clauses.first(clauses.size() / 2), scoring, max_doc, out);
  const ptrdiff_t middle = std::ssize(out);
  append_merged(clauses.subspan(clauses.size() / 2), scoring, max_doc, out);
  std::ranges::inplace_merge(out.begin() + begin, out.begin() + middle, out.end(), {}, &ListedMatch::doc);
}

}  // namespace

bool are_rare(std::span<const std::unique_ptr<Scorer>> clauses, uint32_t max_doc) {
  // In units of one merged match: to allocate a window, and to visit one apart from its clauses.
  constexpr uint64_t kFirstWindow = 256, kEachWindow = 8;
  const uint64_t windows = max_doc / kBatch + 1;
  const uint64_t limit = std::min(kFirstWindow + windows * (kEachWindow + clauses.size()), kBatch + 8 * clauses.size());
  uint64_t matches = 0;
  for (const auto& clause : clauses) matches += clause->cost();
  if (matches > limit || forced_way() == Way::kTest) return false;
  const Work work = sum_of_work(clauses);
  return work.setup + work.list <= static_cast<double>(limit) * kLookupWork;
}

std::unique_ptr<Scorer> merge_clauses(std::span<const std::unique_ptr<Scorer>> clauses, const MergeRule& rule,
                                      uint32_t max_doc) {
  std::vector<ListedMatch> all;
  append_merged(clauses, rule.scores, max_doc, all);
  size_t kept = 0;
  for (size_t first = 0, end = 0; first < all.size(); first = end) {
    double best = 0, sum = 0;
    for (; end < all.size() && all[end].doc == all[first].doc; ++end) {
      best = std::max<double>(best, all[end].score);
      sum += all[end].score;
    }
    const double score = rule.tie_breaker == 1 ? sum : best + (sum - best) * rule.tie_breaker;
    if (end - first >= rule.minimum_should_match) all[kept++] = {all[first].doc, static_cast<float>(score)};
  }
  all.resize(kept);
  return kept == 0 ? nullptr : std::make_unique<MatchListScorer>(std::move(all));
}

}  // namespace diagon
