#include "query/profiler.h"

#include "query/explain.h"

namespace diagon {
namespace {

// The names are those of OpenSearch, whose scorers move from document to document. Here next_doc reads a batch or a
// window of documents, and match applies a clause to those that another clause has found.
enum QueryStep : int {
  kCreateWeight,
  kBuildScorer,
  kNextDoc,
  kAdvance,
  kMatch,
  kScore,
  kShallowAdvance,
  kComputeMaxScore,
  kSetMinCompetitiveScore
};
constexpr std::initializer_list<const char*> kQuerySteps = {"create_weight",
                                                            "build_scorer",
                                                            "next_doc",
                                                            "advance",
                                                            "match",
                                                            "score",
                                                            "shallow_advance",
                                                            "compute_max_score",
                                                            "set_min_competitive_score"};

class ProfiledScorer final : public Scorer {
 public:
  ProfiledScorer(std::unique_ptr<Scorer> scorer, v1::ProfiledPart& part) : scorer_(std::move(scorer)), part_(part) {}

  uint32_t advance(uint32_t target) override {
    return measure(kAdvance, [&] { return scorer_->advance(target); });
  }
  float score() override {
    return measure(kScore, [&] { return scorer_->score(); });
  }
  uint64_t cost() const override { return scorer_->cost(); }
  Work work() const override { return scorer_->work(); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    return measure(kNextDoc, [&] { return scorer_->next_batch(from, limit, docs, scores); });
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    return measure(kMatch, [&] { return scorer_->apply(occur, docs, scores, count); });
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    measure(kNextDoc, [&] { return scorer_->into_bit_set(from, to, words), 0; });
  }
  void add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums) override {
    measure(kNextDoc, [&] { return scorer_->add_scores(from, to, words, sums), 0; });
  }
  bool can_reread_window() const override { return scorer_->can_reread_window(); }
  bool set_accept_docs(uint32_t from, const uint64_t* words) override { return scorer_->set_accept_docs(from, words); }
  void set_min_competitive_score(float score) override {
    measure(kSetMinCompetitiveScore, [&] { return scorer_->set_min_competitive_score(score), 0; });
  }
  uint32_t advance_shallow(uint32_t target) override {
    return measure(kShallowAdvance, [&] { return scorer_->advance_shallow(target); });
  }
  float max_score(uint32_t to) override {
    return measure(kComputeMaxScore, [&] { return scorer_->max_score(to); });
  }

 private:
  template <typename F>
  std::invoke_result_t<F> measure(QueryStep step, F&& f) {
    StepTimer timer(*part_.mutable_steps(step));
    auto result = f();
    doc_ = scorer_->doc();
    return result;
  }

  std::unique_ptr<Scorer> scorer_;
  v1::ProfiledPart& part_;
};

class ProfiledWeight final : public Weight {
 public:
  ProfiledWeight(std::unique_ptr<Weight> weight, v1::ProfiledPart& part) : weight_(std::move(weight)), part_(part) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    StepTimer timer(*part_.mutable_steps(kBuildScorer));
    std::unique_ptr<Scorer> scorer = weight_->scorer(segment);
    return scorer == nullptr ? nullptr : std::make_unique<ProfiledScorer>(std::move(scorer), part_);
  }
  std::optional<uint64_t> count(size_t segment) const override { return weight_->count(segment); }
  uint64_t min_count(size_t segment) const override { return weight_->min_count(segment); }
  uint64_t max_count(size_t segment) const override { return weight_->max_count(segment); }
  bool can_prune() const override { return weight_->can_prune(); }
  bool cheap_to_count() const override { return weight_->cheap_to_count(); }
  bool matches_nothing() const override { return weight_->matches_nothing(); }
  bool has_no_tokens() const override { return weight_->has_no_tokens(); }
  float max_score() const override { return weight_->max_score(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    weight_->explain(segment, doc, out);
  }

 private:
  std::unique_ptr<Weight> weight_;
  v1::ProfiledPart& part_;
};

v1::ProfiledPart& add_part(google::protobuf::RepeatedPtrField<v1::ProfiledPart>& parts, int kind,
                           const std::string& description, std::initializer_list<const char*> steps) {
  v1::ProfiledPart& part = *parts.Add();
  part.set_kind(static_cast<uint32_t>(kind));
  part.set_description(description);
  for (const char* step : steps) part.add_steps()->set_name(step);
  return part;
}

}  // namespace

v1::ProfiledPart& Profiler::add_query(const v1::Query& query) {
  return add_part(*queries_, query.kind_case(), describe(query), kQuerySteps);
}

std::unique_ptr<Weight> Profiler::profiled(std::unique_ptr<Weight> weight, v1::ProfiledPart& part) {
  return std::make_unique<ProfiledWeight>(std::move(weight), part);
}

v1::ProfiledPart& Profiler::add_aggregation(int kind, const std::string& name,
                                            std::initializer_list<const char*> steps) {
  return add_part(*aggregations_, kind, name, steps);
}

uint64_t Profiler::measured() const {
  uint64_t nanos = 0;
  for (const auto* parts : {&profile_.queries(), &profile_.aggregations()}) {
    for (const v1::ProfiledPart& part : *parts) {
      for (const auto& step : part.steps()) nanos += step.nanos();
    }
  }
  return nanos;
}

}  // namespace diagon
