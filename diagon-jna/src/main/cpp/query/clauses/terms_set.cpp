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
#include "query/scorers/clause_plan.h"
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
class EnoughMatchesScorer final : public WindowScorer {
 public:
  EnoughMatchesScorer(std::vector<std::unique_ptr<Scorer>> clauses, const Minimums& minimums,
                      const SegmentReader& reader, size_t segment)
      : WindowScorer(reader.max_doc(), reader.max_doc()),
        clauses_(std::move(clauses)),
        minimums_(minimums),
        live_(reader.live_docs()),
        segment_(segment),
        counts_(clauses_.size()) {}

  Work work() const override {
    const Work work = sum_of_work(clauses_);
    const double window = static_cast<double>(clauses_.size() + 2) * 100;
    return {.list = work.list * 4 + window * max_doc() / kBatch, .test = window};
  }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    counts_.clear();
    for (const auto& clause : clauses_) {
      MatchCounts::Window matches{};
      clause->into_bit_set(from, to, matches.data());
      counts_.add(matches);
    }
    MatchCounts::Window any{};
    counts_.at_least(1, any.data());
    std::array<uint32_t, kBatch> docs;
    uint32_t count = list_bits(any.data(), MatchCounts::kWords, from, docs.data());
    if (live_ != nullptr) count = keep_if(docs.data(), nullptr, count, [&](uint32_t i) { return live_->get(docs[i]); });
    std::array<double, kBatch> needed;
    minimums_(segment_, {docs.data(), count}, needed.data());
    for (uint32_t i = 0; i < count; ++i)
      words[(docs[i] - from) / 64] |= uint64_t{counts_.count_of(docs[i] - from) >= std::trunc(needed[i])}
                                      << (docs[i] % 64);
  }

 private:
  std::vector<std::unique_ptr<Scorer>> clauses_;
  const Minimums& minimums_;
  const BitSet* live_;
  size_t segment_;
  MatchCounts counts_;
};

// Its clauses have only visible matches already. A filter_weight would list it for a restricted user, and so run its
// script on documents that other clauses exclude.
class EnoughMatchesWeight final : public Weight {
 public:
  explicit EnoughMatchesWeight(MakeScorer make) : make_(std::move(make)) {}
  std::unique_ptr<Scorer> scorer(size_t segment) const override { return make_(segment); }

 private:
  MakeScorer make_;
};

}  // namespace

WeightPtr compile_terms_set(Compiler& compiler, const v1::TermsSetQuery& query, float boost) {
  if (query.values().empty()) return match_none_weight();
  check_clause_count(static_cast<uint32_t>(query.values_size()), compiler.max_clauses());
  Minimums minimums = minimums_of(compiler, query);
  BoolClauses clauses;
  clauses.minimum_should_match = 1;
  auto filters = std::make_shared<std::vector<WeightPtr>>();
  for (const v1::Value& value : query.values()) {
    v1::Query term;
    term.mutable_term()->set_field(query.field());
    *term.mutable_term()->mutable_value() = value;
    filters->push_back(compiler.compile_filter(term));
    clauses.should.push_back(compiler.compile(term, boost, compiler.scores()));
  }
  clauses.filter.push_back(std::make_unique<EnoughMatchesWeight>([&snapshot = compiler.snapshot(), filters,
                                                                  minimums](size_t segment) -> std::unique_ptr<Scorer> {
    std::vector<std::unique_ptr<Scorer>> scorers;
    for (const auto& filter : *filters) {
      auto scorer = filter->scorer(segment);
      if (scorer != nullptr && !scorer->can_reread_window())  // of a derived field
        scorer = doc_set_scorer(std::make_shared<DocSet>(matching_docs(*filter, snapshot.segment(segment), segment)));
      if (scorer != nullptr) scorers.push_back(std::move(scorer));
    }
    if (scorers.empty()) return nullptr;
    return std::make_unique<EnoughMatchesScorer>(std::move(scorers), minimums, snapshot.segment(segment), segment);
  }));
  return bool_weight(compiler, std::move(clauses));
}

}  // namespace diagon
