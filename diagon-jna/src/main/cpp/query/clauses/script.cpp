#include "query/script/script.h"
#include <array>
#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "query/scorers/two_phase_scorer.h"

namespace diagon {
namespace {

class ScriptWeight final : public Weight {
 public:
  ScriptWeight(const v1::Script& script, const QueryContext& context)
      : snapshot_(context.snapshot), script_(script, context) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto verify = [this, segment](uint32_t* docs, double*, uint32_t count) {
      std::array<double, kBatch> results;
      script_.numbers(segment, {docs, count}, nullptr, results.data());
      return keep_if(docs, nullptr, count, [&](uint32_t i) { return std::abs(results[i]) > 0; });
    };
    return std::make_unique<TwoPhaseScorer>(snapshot_.segment(segment), nullptr, TwoPhaseScorer::Scores::kNone, verify);
  }
  bool cheap_to_count() const override { return false; }

 private:
  const Snapshot& snapshot_;
  Script script_;
};

}  // namespace

WeightPtr compile_script(Compiler& compiler, const v1::Script& script) {
  return std::make_unique<ScriptWeight>(script, compiler.context());
}

}  // namespace diagon
