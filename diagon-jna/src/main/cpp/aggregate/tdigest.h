#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "diagon/v1/partial_aggregation.pb.h"

namespace diagon {

// A merging t-digest with the arcsine scale function (Dunning and Ertl, "Computing Extremely Accurate Quantiles Using
// t-Digests", 2019).
class TDigest {
 public:
  explicit TDigest(double compression);

  void add(double value);
  // Adding more values at once gives smaller errors.
  void add_ascending(std::span<const double> values);
  // q: in [0, 1]. NaN if the digest is empty. Equal to TDigest.quantile of the coordinator, which writes the values by
  // which the terms of a shard are sorted here.
  double quantile(double q);
  // The share of the values that are below a value, with half of those that are equal to it. NaN if the digest is
  // empty. Equal to TDigest.rank of the coordinator.
  double rank(double value);
  double median_absolute_deviation();
  void write(v1::PercentilesPartial& out);

 private:
  struct Centroid {
    double mean;
    double weight;
  };
  void take_buffer();
  // The first and the last rank of each centroid that so many values are cut into.
  std::vector<size_t> centroid_ranks(size_t count) const;
  // The values are sorted at least around these ranks.
  void add_centroids(std::span<const double> values, std::span<const size_t> ranks);
  void compress(double compression);
  void finish();

  double compression_;
  double min_, max_;
  double total_ = 0;     // number of values in the centroids
  double finished_ = 0;  // total_ when the centroids were last merged to their final size
  size_t passes_ = 0;
  std::vector<Centroid> centroids_;
  std::vector<double> buffer_;
};

}  // namespace diagon
