#include "query/scorers/clause_plan.h"

#include <algorithm>
#include <array>

#include "query/scorers/batch.h"

namespace diagon {
namespace {

// A window begins before its first candidate, where an earlier batch may have read the clause already.
uint32_t filter_by_windows(Scorer& clause, Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  std::array<uint64_t, kBatch / 64> words;
  const uint32_t end = docs[count - 1] + 1;
  uint32_t from = 0, to = 0;
  return keep_if(docs, scores, count, [&](uint32_t i) {
    if (docs[i] >= to) {
      from = docs[i] & ~63u;
      to = std::min(from + kBatch, end);
      words.fill(0);
      clause.into_bit_set(from, to, words.data());
    }
    return (words[(docs[i] - from) / 64] >> (docs[i] % 64) & 1) == (occur == Occur::kMust ? 1 : 0);
  });
}

}  // namespace

bool is_cheaper_to_list(const Work& work, uint64_t candidates) noexcept {
  if (forced_way() != Way::kCheapest) return forced_way() == Way::kList;
  return work.setup + work.list <= static_cast<double>(candidates) * (work.test + kPostingWork);
}

Work order_clauses(std::vector<RequiredClause>& clauses, const Scorer* prohibited, uint32_t max_doc) {
  for (RequiredClause& clause : clauses) clause.work = clause.scorer->work();
  // The estimate of a disjunction may exceed max_doc. This share stays above 0, and keeps the order of the estimates.
  auto rejected_share = [max_doc](const RequiredClause& clause) {
    return (max_doc + 1.0) / (max_doc + 1.0 + static_cast<double>(clause.scorer->cost()));
  };

  const Work excluding = prohibited == nullptr ? Work() : prohibited->work();
  // Trying a lead takes a step for each clause. So only the leads with the least work of their own are tried.
  constexpr ptrdiff_t kMaxLeads = 8;
  if (std::ssize(clauses) > kMaxLeads) {
    std::ranges::nth_element(clauses, clauses.begin() + kMaxLeads, {}, [&](const RequiredClause& c) {
      return c.work.setup + c.work.list + static_cast<double>(c.scorer->cost()) * static_cast<double>(clauses.size());
    });
  }
  Work best;
  auto best_lead = clauses.begin();
  for (auto lead = clauses.begin(); lead != clauses.end() && lead - clauses.begin() < kMaxLeads; ++lead) {
    const auto candidates = static_cast<double>(lead->scorer->cost());
    Work all = lead->work;
    auto add = [&](const Work& other) {
      all.list += candidates * kPostingWork + std::min(candidates * other.test, other.setup + other.list);
      all.test += other.test;
    };
    for (const RequiredClause& other : clauses) {
      if (&other != &*lead) add(other.work);
    }
    add(excluding);
    if (lead != clauses.begin() && all.setup + all.list >= best.setup + best.list) continue;
    best = all;
    best_lead = lead;
  }
  std::rotate(clauses.begin(), best_lead, best_lead + 1);
  std::ranges::stable_sort(std::span(clauses).subspan(1), {},
                           [&](const RequiredClause& c) { return c.work.test / rejected_share(c); });
  return best;
}

Work sum_of_work(std::span<const std::unique_ptr<Scorer>> clauses) {
  Work sum;
  for (const auto& clause : clauses) {
    const Work work = clause->work();
    sum = {sum.setup + work.setup, sum.list + work.list, sum.test + work.test};
  }
  return sum;
}

uint32_t apply_filter(Scorer& clause, Occur occur, uint32_t* docs, double* scores, uint32_t count, uint32_t max_doc) {
  if (count == 0) return 0;
  constexpr uint32_t kFewCandidates = 8;  // choosing would cost more than it can save
  if ((count > kFewCandidates || forced_way() == Way::kList) && clause.can_reread_window()) {
    // A clause with a setup chooses by itself, because that choice depends on earlier batches.
    const Work work = clause.work();
    if (work.setup == 0 && !WayChooser().should_test(work, docs, count, kBatch, max_doc))
      return filter_by_windows(clause, occur, docs, scores, count);
  }
  if (scores == nullptr || occur == Occur::kMustNot) return clause.apply(occur, docs, scores, count);
  std::array<uint32_t, kBatch> before;
  std::copy_n(docs, count, before.begin());
  const uint32_t kept = clause.apply(Occur::kMust, docs, nullptr, count);
  for_each_kept(before.data(), docs, kept, [&](uint32_t k, uint32_t i) { scores[k] = scores[i]; });
  return kept;
}

}  // namespace diagon
