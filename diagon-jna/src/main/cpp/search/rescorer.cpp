#include "search/rescorer.h"

#include <algorithm>
#include <array>

#include "query/compiler.h"
#include "query/explain.h"

namespace diagon {

Rescorer::Rescorer(const QueryContext& context, const v1::Rescore& spec)
    : context_(context), spec_(spec), query_(compile(spec.query(), context, true)) {}

float Rescorer::combine(float first, float second) const noexcept {
  first *= spec_.query_weight();
  second *= spec_.rescore_query_weight();
  switch (spec_.score_mode()) {
    case v1::Rescore::MULTIPLY: return first * second;
    case v1::Rescore::AVG: return (first + second) / 2;
    case v1::Rescore::MAX: return std::max(first, second);
    case v1::Rescore::MIN: return std::min(first, second);
    default: return first + second;
  }
}

void Rescorer::rescore(std::vector<ScoreDoc>& hits) const {
  auto end = hits.begin() + static_cast<ptrdiff_t>(std::min<size_t>(spec_.window_size(), hits.size()));
  std::sort(hits.begin(), end, [](const ScoreDoc& a, const ScoreDoc& b) { return a.doc < b.doc; });
  auto at = hits.begin();
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  for (size_t s = 0; s < context_.snapshot.segment_count() && at != end; ++s) {
    uint32_t base = context_.snapshot.base_of(s), max_doc = context_.snapshot.segment(s).max_doc();
    auto scorer = query_->scorer(s);
    while (at != end && at->doc - base < max_doc) {
      uint32_t count = 0;
      auto batch = at;
      // A bucket may have a document twice, and a scorer takes each one once.
      for (; batch != end && batch->doc - base < max_doc; ++batch) {
        if (count > 0 && docs[count - 1] == batch->doc - base) continue;
        if (count == kBatch) break;
        docs[count++] = batch->doc - base;
      }
      scores.fill(0);
      count = scorer == nullptr ? 0 : scorer->apply(Occur::kMust, docs.data(), scores.data(), count);
      for (uint32_t i = 0; at != batch; ++at) {
        i += i < count && docs[i] < at->doc - base;
        if (i < count && docs[i] == at->doc - base)
          at->score = combine(at->score, static_cast<float>(scores[i]));
        else
          at->score *= spec_.query_weight();
      }
    }
  }
  for (; at != hits.end(); ++at) at->score *= spec_.query_weight();
  std::sort(hits.begin(), hits.end(), [](const ScoreDoc& a, const ScoreDoc& b) {
    return a.score != b.score ? a.score > b.score : a.doc < b.doc;
  });
}

void Rescorer::explain(size_t segment, uint32_t doc, bool in_window, v1::Explanation& out) const {
  v1::Explanation first, second, combined;
  auto weigh = [](v1::Explanation& query, float weight, const char* name, v1::Explanation& product) {
    product.set_match(true);
    product.set_value(query.value() * weight);
    product.set_description("product of:");
    *product.add_details() = std::move(query);
    add_detail(product, weight, name);
  };
  float score = out.value();
  weigh(out, spec_.query_weight(), "primaryWeight", first);
  if (in_window) diagon::explain(*query_, segment, doc, second);
  if (!second.match()) {
    out = std::move(first);
    return;
  }
  constexpr const char* kModes[] = {"sum of:", "product of:", "avg of:", "max of:", "min of:"};
  combined.set_match(true);
  combined.set_value(combine(score, second.value()));
  combined.set_description(mode_name(kModes, spec_.score_mode()));
  *combined.add_details() = std::move(first);
  weigh(second, spec_.rescore_query_weight(), "secondaryWeight", *combined.add_details());
  out = std::move(combined);
}

}  // namespace diagon
