// The similarities beside BM25: divergence from randomness (Amati and van Rijsbergen 2002), divergence from
// independence (Kocabas et al. 2014), information-based models (Clinchant and Gaussier 2010) and language models (Zhai
// and Lafferty 2001). Their smoothing is Lucene's. They score each match, because their scores have no cheap bound.

#include <cmath>

#include "postings/norm.h"
#include "query/clauses/clauses.h"
#include "query/explain.h"

namespace diagon {
namespace {

using Definition = v1::Similarity;

// The score of one term, without the boost.
class TermModel {
 public:
  TermModel(const Definition& definition, Compiler::FieldStatistics field, TermStatistics term)
      : definition_(definition),
        parameter_(definition.parameter()),
        documents_(static_cast<double>(field.doc_count)),
        tokens_(static_cast<double>(field.token_count)),
        doc_freq_(static_cast<double>(term.doc_freq)),
        occurrences_(static_cast<double>(term.total_term_freq)) {}

  double operator()(double freq, double length) const {
    switch (definition_.type()) {
      case Definition::DFR: return divergence_from_randomness(normalized(freq, length));
      case Definition::DFI: return divergence_from_independence(freq, probability() * length);
      case Definition::IB: return information(normalized(freq, length));
      case Definition::LM_DIRICHLET:
        return std::max(
            0.0, std::log(1 + freq / (parameter_ * probability())) + std::log(parameter_ / (length + parameter_)));
      default: return std::log(1 + (1 - parameter_) * freq / length / (parameter_ * probability()));
    }
  }

 private:
  double probability() const { return (occurrences_ + 1) / (tokens_ + 1); }

  double normalized(double freq, double length) const {
    const double shortness = tokens_ / documents_ / length;
    switch (definition_.normalization()) {
      case Definition::H1: return freq * parameter_ * shortness;
      case Definition::H2: return freq * std::log2(1 + parameter_ * shortness);
      case Definition::H3: return (freq + parameter_ * probability()) / (length + parameter_) * parameter_;
      case Definition::Z: return freq * std::pow(shortness, parameter_);
      default: return freq;
    }
  }

  double divergence_from_randomness(double freq) const {
    const double after_effect = definition_.uses_total_term_freq() ? (occurrences_ + 2) / (doc_freq_ + 1) : 1;
    const double saturation = after_effect * (1 - 1 / (1 + freq));
    switch (definition_.model()) {
      case Definition::IF: return saturation * std::log2(1 + (documents_ + 1) / (occurrences_ + 0.5));
      case Definition::IN: return saturation * std::log2((documents_ + 1) / (doc_freq_ + 0.5));
      case Definition::INE: {
        const double expected = documents_ * (1 - std::pow((documents_ - 1) / documents_, occurrences_));
        return saturation * std::log2((documents_ + 1) / (expected + 0.5));
      }
      default: {
        const double lambda = (occurrences_ + 1) / (documents_ + occurrences_ + 1);
        const double least = std::log2(lambda + 1), most = std::log2((1 + lambda) / lambda);
        return after_effect * (most - (most - least) / (1 + freq));
      }
    }
  }

  double divergence_from_independence(double freq, double expected) const {
    if (freq <= expected) return 0;
    const double excess = freq - expected;
    return std::log2(1 + (definition_.model() == Definition::STANDARDIZED ? excess / std::sqrt(expected)
                          : definition_.model() == Definition::SATURATED  ? excess / expected
                                                                          : excess * excess / expected));
  }

  double information(double freq) const {
    const bool of_tokens = definition_.uses_total_term_freq();
    auto rate = static_cast<float>(((of_tokens ? occurrences_ : doc_freq_) + 1) / (documents_ + 1));
    // The last formula divides by 1 - lambda and takes the logarithm of power - lambda, so neither may be 0.
    if (rate == 1) rate = std::nextafter(rate, of_tokens ? 2.0f : 0.0f);
    const double lambda = rate;
    if (definition_.model() == Definition::LL) return -std::log(lambda / (freq + lambda));
    double power = std::pow(lambda, 1 - 1 / (freq + 1));
    if (power == lambda) power = std::nextafter(lambda, 1.0);
    return -std::log((power - lambda) / (1 - lambda));
  }

  const Definition& definition_;
  double parameter_, documents_, tokens_, doc_freq_, occurrences_;
};

class ModelScorer final : public Scorer {
 public:
  ModelScorer(std::unique_ptr<Scorer> matches, const uint8_t* norms, const std::vector<TermModel>& terms, float boost)
      : matches_(std::move(matches)), norms_(norms), terms_(terms), boost_(boost) {}

  uint32_t advance(uint32_t target) override { return doc_ = matches_->advance(target); }
  uint64_t cost() const override { return matches_->cost(); }
  Work work() const override { return matches_->work(); }
  float score() override {
    const double length = decode_length(norms_ == nullptr || norms_[doc_] == 0 ? kNoNorm : norms_[doc_]);
    double sum = 0;
    for (const TermModel& term : terms_) sum += boost_ * term(matches_->frequency(), length);
    return static_cast<float>(sum);
  }

 private:
  std::unique_ptr<Scorer> matches_;
  const uint8_t* norms_;
  const std::vector<TermModel>& terms_;
  double boost_;
};

class ModelWeight final : public Weight {
 public:
  ModelWeight(const Snapshot& snapshot, const FieldDef& field, WeightPtr matches, std::vector<TermModel> terms,
              float boost)
      : snapshot_(snapshot), field_(field), matches_(std::move(matches)), terms_(std::move(terms)), boost_(boost) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto matches = matches_->scorer(segment);
    if (matches == nullptr) return nullptr;
    const InvertedField* inverted = snapshot_.segment(segment).inverted(field_.name);
    return std::make_unique<ModelScorer>(std::move(matches), inverted == nullptr ? nullptr : inverted->norms(), terms_,
                                         boost_);
  }
  std::optional<uint64_t> count(size_t segment) const override { return matches_->count(segment); }
  bool cheap_to_count() const override { return matches_->cheap_to_count(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    auto matches = matches_->scorer(segment);
    matches->seek(doc);
    out.set_description("score of " + field_.name + " by " + Definition::Type_Name(field_.similarity->type()) +
                        ", from:");
    add_detail(out, boost_, "boost");
    add_detail(out, matches->frequency(), "freq, occurrences in the document");
  }

 private:
  const Snapshot& snapshot_;
  const FieldDef& field_;
  WeightPtr matches_;
  std::vector<TermModel> terms_;
  float boost_;
};

}  // namespace

bool scores_by_model(const Compiler& compiler, const FieldDef& field) {
  return field.similarity->type() >= Definition::DFR && compiler.scores() && !field.has_constant_score();
}

WeightPtr model_weight(Compiler& compiler, const FieldDef& field, WeightPtr matches,
                       const std::vector<TermStatistics>& terms, float boost) {
  if (field.similarity->type() == Definition::SCRIPTED)
    return scripted_similarity_weight(compiler, field, std::move(matches), terms, boost);
  std::vector<TermModel> models;
  for (const auto& term : terms) {
    if (term.doc_freq > 0) models.emplace_back(*field.similarity, compiler.statistics(field), term);
  }
  return std::make_unique<ModelWeight>(compiler.snapshot(), field, std::move(matches), std::move(models), boost);
}

}  // namespace diagon
