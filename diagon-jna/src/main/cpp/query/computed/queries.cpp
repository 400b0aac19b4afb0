// The queries of SQL and PPL.
#include "query/clauses/clauses.h"
#include "query/computed/program.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

WeightPtr compile_computed(Compiler& compiler, const v1::Program& spec) {
  auto program = std::make_shared<Program>(spec, compiler.context());
  const uint32_t result = program->checked(program->size() - 1);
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
  return filter_weight(scorer, {}, false);
}

WeightPtr compile_doc_range(Compiler& compiler, const v1::DocRangeQuery& range) {
  return filter_weight([&snapshot = compiler.snapshot(), range](size_t segment) -> std::unique_ptr<Scorer> {
    const uint32_t base = snapshot.base_of(segment), end = base + snapshot.segment(segment).max_doc();
    const uint32_t from = std::clamp(range.from(), base, end), to = std::clamp(range.to(), from, end);
    if (from == to) return nullptr;
    BitSet docs(end - base);
    docs.set_range(from - base, to - base);
    return std::make_unique<BitSetScorer>(std::move(docs), to - from);
  });
}

}  // namespace diagon
