#include "aggregate/significance.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <string>

#include "base/error.h"

namespace diagon {
namespace {

constexpr double kNever = -std::numeric_limits<double>::infinity();

// The difference of the two shares, times their quotient.
double jlh(double count, double size, double background_count, double background_size) noexcept {
  if (size == 0 || background_size == 0) return 0;
  double share = count / size;
  double usual = std::max(1.0, background_count) / background_size;
  return share <= usual ? 0 : (share - usual) * (share / usual);
}

// Numbers of documents: those of the bucket, with and without the term, and the others, with and without it.
struct Documents {
  double with, without, others_with, others_without;

  double all() const noexcept { return bucket() + others(); }
  double bucket() const noexcept { return with + without; }
  double others() const noexcept { return others_with + others_without; }
  double all_with() const noexcept { return with + others_with; }
  double all_without() const noexcept { return without + others_without; }
  bool is_rarer() const noexcept { return with / bucket() < others_with / others(); }
};

// (Manning, Raghavan, Schütze: Introduction to Information Retrieval, 13.17)
double mutual_information(const Documents& documents) noexcept {
  double all = documents.all();
  auto part = [all](double both, double one, double other) {
    return both == 0 ? 0 : both / all * std::log2(all * both / (one * other));
  };
  double sum = part(documents.others_without, documents.all_without(), documents.others()) +
               part(documents.without, documents.all_without(), documents.bucket()) +
               part(documents.others_with, documents.all_with(), documents.others()) +
               part(documents.with, documents.all_with(), documents.bucket());
  return std::isnan(sum) ? kNever : sum;
}

// (the same book, 13.19)
double chi_square(const Documents& documents) noexcept {
  double difference = documents.with * documents.others_without - documents.without * documents.others_with;
  return documents.all() * difference * difference /
         (documents.bucket() * documents.all_with() * documents.all_without() * documents.others());
}

// The Google normalized distance (Cilibrasi and Vitányi 2007), inverted.
double closeness(const Documents& documents) noexcept {
  if (documents.with == 0) return 0;
  double term = std::log(documents.all_with()), bucket = std::log(documents.bucket());
  if (documents.without == 0 && documents.others_with == 0) return 1;
  return std::exp((std::log(documents.with) - std::max(term, bucket)) /
                  (std::log(documents.all()) - std::min(term, bucket)));
}

}  // namespace

double significance(const v1::Significance& spec, uint64_t count, uint64_t size, uint64_t background_count,
                    uint64_t background_size) {
  double with = static_cast<double>(count), bucket = static_cast<double>(size);
  double background_with = static_cast<double>(background_count), background = static_cast<double>(background_size);
  if (spec.heuristic() == v1::Significance::JLH) return jlh(with, bucket, background_with, background);
  if (spec.heuristic() == v1::Significance::PERCENTAGE) return background_count == 0 ? 0 : with / background_with;
  if (!spec.separate_background()) {
    background_with -= with;
    background -= bucket;
    const char* wrong = background_with < 0            ? "subsetFreq > supersetFreq"
                        : background < 0               ? "subsetSize > supersetSize"
                        : background_with > background ? "supersetFreq - subsetFreq > supersetSize - subsetSize"
                                                       : nullptr;
    if (wrong != nullptr) {
      throw Error(ErrorCode::kIllegalArgument,
                  std::string(wrong) +
                      ", does your background filter not include all documents in the bucket? If so "
                      "and it is intentional, set \"background_is_superset\": false");
    }
  }
  Documents documents{with, bucket - with, background_with, background - background_with};
  if (spec.heuristic() == v1::Significance::GND) return closeness(documents);
  if (!spec.include_negatives() && documents.is_rarer()) return kNever;
  return spec.heuristic() == v1::Significance::CHI_SQUARE ? chi_square(documents) : mutual_information(documents);
}

}  // namespace diagon
