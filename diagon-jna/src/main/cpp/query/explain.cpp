#include "query/explain.h"

#include <array>

#include "postings/norm.h"
#include "values/number.h"

namespace diagon {

// Sets the match and the value.
static void evaluate(const Weight& weight, size_t segment, uint32_t doc, v1::Explanation& out) {
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  auto scorer = weight.scorer(segment);
  uint32_t from = doc;
  // Searches read batches too, and add up scores in the same way.
  while (scorer != nullptr && !out.match() && from <= doc)
    out.set_match(scorer->next_batch(from, doc + 1, docs.data(), scores.data()) > 0);
  out.set_value(out.match() ? static_cast<float>(scores[0]) : 0);
}

void explain(const Weight& weight, size_t segment, uint32_t doc, v1::Explanation& out) {
  evaluate(weight, segment, doc, out);
  weight.explain(segment, doc, out);
}

void Weight::explain(size_t, uint32_t, v1::Explanation& out) const {
  out.set_description(out.match() ? description_ : "no matching term");
}

v1::Explanation& add_detail(v1::Explanation& out, float value, std::string description) {
  v1::Explanation& detail = *out.add_details();
  detail.set_match(true);
  detail.set_value(value);
  detail.set_description(std::move(description));
  return detail;
}

const char* mode_name(std::span<const char* const> names, int mode) {
  if (mode < 0 || mode >= std::ssize(names)) reject_argument("unknown mode [" + std::to_string(mode) + "]");
  return names[static_cast<size_t>(mode)];
}

uint32_t add_matches(const std::vector<std::unique_ptr<Weight>>& clauses, size_t segment, uint32_t doc,
                     v1::Explanation& out) {
  uint32_t matches = 0;
  for (const auto& clause : clauses) {
    v1::Explanation detail;
    evaluate(*clause, segment, doc, detail);
    if (!detail.match()) continue;  // to explain why would run scripts that other clauses guard
    clause->explain(segment, doc, detail);
    *out.add_details() = std::move(detail);
    ++matches;
  }
  return matches;
}

void BestMatch::add(const Weight& weight, size_t segment, uint32_t doc) {
  v1::Explanation match;
  diagon::explain(weight, segment, doc, match);
  if (!match.match()) return;
  if (matches_++ == 0 || match.value() > best_.value()) best_ = std::move(match);
}

void BestMatch::explain(const char* kind, v1::NestedQuery::ScoreMode mode, v1::Explanation& out) {
  constexpr const char* kModes[] = {"avg", "sum", "min", "max", "none"};
  out.set_description("Score based on " + std::to_string(matches_) + " " + kind + " docs, using score mode " +
                      mode_name(kModes, mode) + ", best match:");
  *out.add_details() = std::move(best_);
}

void explain_bm25(const Bm25& similarity, const Bm25Factors& factors, uint32_t doc, v1::Explanation& out) {
  out.set_description("weight(" + factors.query + " in " + std::to_string(doc) + "), result of:");
  if (similarity.is_constant) {
    add_detail(out, factors.boost, "boost");
    return;
  }
  v1::Explanation& score =
      add_detail(out, out.value(), "score(freq=" + float_text(factors.freq) + "), computed as boost * idf * tf from:");
  if (factors.boost != 1) add_detail(score, factors.boost, "boost");
  v1::Explanation* idfs = factors.doc_freqs.size() > 1 ? &add_detail(score, 0, "idf, sum of:") : &score;
  double sum = 0;
  for (uint64_t doc_freq : factors.doc_freqs) {
    float idf = similarity.idf(doc_freq);
    sum += static_cast<double>(idf);
    v1::Explanation& detail = add_detail(*idfs, idf, "idf, computed as log(1 + (N - n + 0.5) / (n + 0.5)) from:");
    add_detail(detail, 0, "n, number of documents with the term").set_count(doc_freq);
    add_detail(detail, 0, "N, number of documents with the field").set_count(similarity.doc_count);
  }
  if (idfs != &score) idfs->set_value(static_cast<float>(sum));
  v1::Explanation& tf = add_detail(score, Bm25::score(1, factors.freq, similarity.norm_inverse[factors.norm]),
                                   "tf, computed as freq / (freq + k1 * (1 - b + b * dl / avgdl)) from:");
  add_detail(tf, factors.freq, "freq, occurrences in the document");
  add_detail(tf, similarity.k1, "k1, saturation of the frequency");
  add_detail(tf, similarity.b, "b, influence of the length");
  add_detail(tf, static_cast<float>(decode_length(factors.norm)), "dl, length of the field");
  add_detail(tf, similarity.average_length, "avgdl, average length of the field");
}

}  // namespace diagon
