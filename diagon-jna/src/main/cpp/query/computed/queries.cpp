// The queries of SQL and PPL.
#include "base/cancellation.h"
#include "query/clauses/clauses.h"
#include "query/computed/program.h"
#include "query/scorers/doc_set.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

class DocRangeScorer final : public WindowScorer {
 public:
  DocRangeScorer(uint32_t from, uint32_t to, uint32_t max_doc)
      : WindowScorer(max_doc, to - from), from_(from), to_(to) {}
  Work work() const override { return {.list = (to_ - from_) / 64.0, .test = kLookupWork}; }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    to = std::min(to, to_);
    for (uint32_t doc = std::max(from, from_); doc < to; doc = (doc | 63) + 1)
      words[(doc - from) / 64] |= (UINT64_MAX >> (64 - std::min(to - doc, 64u))) << (doc % 64);
  }
  uint32_t next_candidate(uint32_t from) override { return from < to_ ? std::max(from, from_) : kNoMoreDocs; }

 private:
  uint32_t from_, to_;
};

}  // namespace

WeightPtr compile_computed(Compiler& compiler, const v1::Program& spec) {
  auto program = std::make_shared<Program>(spec, compiler.context());
  const uint32_t result = program->checked_number(program->size() - 1);
  auto scorer = [&snapshot = compiler.snapshot(), program, result](size_t segment) -> std::unique_ptr<Scorer> {
    auto verify = [program, result, segment](uint32_t* docs, double*, uint32_t count) {
      program->begin_segment(segment);
      uint32_t kept = 0;
      for (uint32_t from = 0; from < count; from += kProgramRows) {
        const uint32_t rows = std::min(kProgramRows, count - from);
        program->begin_batch({docs + from, rows});
        const StepValues& holds = program->evaluate(result);
        for (uint32_t i = 0; i < rows; ++i) {
          docs[kept] = docs[from + i];
          kept += holds.is_true(i);
        }
      }
      return kept;
    };
    return std::make_unique<TwoPhaseScorer>(snapshot.segment(segment), nullptr, TwoPhaseScorer::Scores::kNone, verify);
  };
  return filter_weight(compiler, scorer, {}, false);
}

WeightPtr compile_doc_range(Compiler& compiler, const v1::DocRangeQuery& range) {
  return filter_weight(compiler, [&snapshot = compiler.snapshot(), range](size_t segment) -> std::unique_ptr<Scorer> {
    const uint32_t base = snapshot.base_of(segment), end = base + snapshot.segment(segment).max_doc();
    const uint32_t from = std::clamp(range.from(), base, end), to = std::clamp(range.to(), from, end);
    if (from == to) return nullptr;
    return std::make_unique<DocRangeScorer>(from - base, to - base, end - base);
  });
}

WeightPtr compile_doc_list(Compiler& compiler, const v1::DocListQuery& list) {
  const Snapshot& snapshot = compiler.snapshot();
  const auto own = std::ranges::find_if(list.shards(), [&](const auto& shard) {
    return shard.index() == snapshot.name().index && shard.number() == snapshot.name().number;
  });
  if (own == list.shards().end()) return match_none_weight();
  return filter_weight(compiler, [&snapshot, docs = own->docs()](size_t segment) -> std::unique_ptr<Scorer> {
    const uint32_t base = snapshot.base_of(segment), max_doc = snapshot.segment(segment).max_doc();
    CancellationScope::spend(static_cast<uint64_t>(docs.size()));
    auto found = std::make_shared<DocSet>(max_doc);
    for (uint32_t doc : docs) {
      if (doc >= base && doc - base < max_doc) found->add(doc - base);
    }
    found->finish();
    return doc_set_scorer(std::move(found));
  });
}

}  // namespace diagon
