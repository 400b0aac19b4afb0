#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <memory>
#include <vector>

#include "base/error.h"
#include "query/clauses/clauses.h"
#include "query/compiler.h"
#include "query/scorers/batch.h"
#include "query/scorers/score_windows.h"
#include "query/scorers/window_scorer.h"
#include "query/script/script.h"
#include "values/number.h"

namespace diagon {
namespace {

// Writes how many clauses each document has to match; NaN if it can not match.
using Minimums = std::function<void(size_t segment, std::span<const uint32_t> docs, double* out)>;

Minimums minimums_of(const Compiler& compiler, const v1::TermsSetQuery& query) {
  if (query.has_minimum_should_match_script()) {
    return [script = Script(query.minimum_should_match_script(), compiler.context())](
               size_t segment, auto docs, double* out) { script.numbers(segment, docs, nullptr, out); };
  }
  const FieldDef* field = compiler.field(query.minimum_should_match_field());
  if (field == nullptr) {
    throw Error(ErrorCode::kQueryShard,
                "failed to find minimum_should_match field [" + query.minimum_should_match_field() + "]");
  }
  if (!field->is_numeric() || !field->has_column()) {
    throw Error(ErrorCode::kIllegalArgument, "minimum_should_match field [" + field->name + "] of type [" +
                                                 field->type_name() + "] has no numeric values");
  }
  return [&snapshot = compiler.snapshot(), field](size_t segment, auto docs, double* out) {
    const Column* column = snapshot.segment(segment).column(field->name);
    for (size_t i = 0; i < docs.size(); ++i) {
      out[i] = NAN;
      if (column == nullptr || !column->has_value(docs[i])) continue;
      int64_t value = column->first_value(docs[i]);
      // As in OpenSearch, an unsigned value of 2^63 or more counts as negative.
      out[i] = column->kind == Column::Kind::kDouble ? from_sortable(value) : static_cast<double>(value);
    }
  };
}

// The live documents of a segment that match at least their minimum of clauses, and at least one. All documents of a
// window are counted at once.
BitSet documents_with_enough_matches(const std::vector<std::unique_ptr<Scorer>>& clauses, const Minimums& minimums,
                                     const SegmentReader& reader, size_t segment) {
  const uint32_t max_doc = reader.max_doc();
  BitSet result(max_doc);
  MatchCounts counts(clauses.size());
  for (uint32_t base = 0; base < max_doc; base += kBatch) {
    uint32_t to = std::min(base + kBatch, max_doc);
    counts.clear();
    for (const auto& clause : clauses) {
      MatchCounts::Window matches{};
      clause->into_bit_set(base, to, matches.data());
      counts.add(matches);
    }
    MatchCounts::Window any{};
    counts.at_least(1, any.data());
    std::array<uint32_t, kBatch> docs;
    uint32_t count = list_bits(any.data(), MatchCounts::kWords, base, docs.data());
    if (const BitSet* live = reader.live_docs())
      count = keep_if(docs.data(), nullptr, count, [&](uint32_t i) { return live->get(docs[i]); });
    std::array<double, kBatch> needed;
    minimums(segment, {docs.data(), count}, needed.data());
    for (uint32_t i = 0; i < count; ++i) {
      if (counts.count_of(docs[i] - base) >= std::trunc(needed[i])) result.set(docs[i]);
    }
  }
  return result;
}

}  // namespace

WeightPtr compile_terms_set(Compiler& compiler, const v1::TermsSetQuery& query, float boost) {
  if (query.values().empty()) return match_none_weight();
  check_clause_count(static_cast<uint32_t>(query.values_size()), compiler.max_clauses());
  Minimums minimums = minimums_of(compiler, query);
  BoolClauses clauses;
  auto filters = std::make_shared<std::vector<WeightPtr>>();
  for (const v1::Value& value : query.values()) {
    v1::Query term;
    term.mutable_term()->set_field(query.field());
    *term.mutable_term()->mutable_value() = value;
    filters->push_back(compiler.compile_filter(term));
    if (compiler.scores()) clauses.should.push_back(compiler.compile(term, boost, true));
  }
  clauses.filter.push_back(
      filter_weight([&snapshot = compiler.snapshot(), filters, minimums](size_t segment) -> std::unique_ptr<Scorer> {
        std::vector<std::unique_ptr<Scorer>> scorers;
        for (const auto& filter : *filters) {
          if (auto scorer = filter->scorer(segment)) scorers.push_back(std::move(scorer));
        }
        if (scorers.empty()) return nullptr;
        BitSet documents = documents_with_enough_matches(scorers, minimums, snapshot.segment(segment), segment);
        uint64_t count = documents.count();
        return std::make_unique<BitSetScorer>(std::move(documents), count);
      }));
  return bool_weight(compiler, std::move(clauses));
}

}  // namespace diagon
