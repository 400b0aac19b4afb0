#include "aggregate/tdigest.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <numbers>
#include <numeric>

#include "columns/compensated_sum.h"

namespace diagon {
namespace {

// Values are buffered and then sorted together. The buffer grows with the number of values so far, within these bounds.
// A larger buffer means fewer passes over the centroids, which saves time and keeps errors small.
constexpr size_t kLeastBuffer = 1024, kMostBuffer = 64 * 1024;
constexpr double kBufferGrowth = 8;
// While values are added, centroids are this many times finer than the compression asks for. They are merged to the
// final size once, at the end, because every pass adds to the error.
constexpr double kFiner = 4;

// One step of the scale function k(q) = compression / (2 pi) * asin(2q - 1).
class ScaleStep {
 public:
  explicit ScaleStep(double compression) {
    const double angle = 2 * std::numbers::pi / std::max(compression, 2.0);
    sin_ = std::sin(angle);
    cos_ = std::cos(angle);
  }
  // The highest quantile that a centroid starting at q may reach: sin(asin(x) + angle), without these slow functions.
  double limit(double q) const {
    const double x = 2 * q - 1;
    return x >= cos_ ? 1 : (x * cos_ + std::sqrt(1 - x * x) * sin_ + 1) / 2;
  }

 private:
  double sin_, cos_;
};

// Moves the values of some ascending ranks, which count from `first`, to their places, with no greater value before
// and no lesser one behind each. It is a radix sort from the highest digit on that leaves out the buckets without a
// rank. Each level takes at least three of the 64 bits.
void sort_around(std::span<double> values, std::span<const size_t> ranks, size_t first = 0) {
  constexpr size_t kFewValues = 32;
  if (values.size() < kFewValues) return std::sort(values.begin(), values.end());
  auto key_of = [](double value) {
    const auto bits = std::bit_cast<int64_t>(value);
    return static_cast<uint64_t>(bits ^ (bits >> 63 | INT64_MIN));
  };
  uint64_t least = UINT64_MAX, greatest = 0;
  for (double value : values) {
    least = std::min(least, key_of(value));
    greatest = std::max(greatest, key_of(value));
  }
  if (least == greatest) return;
  const auto shift = std::bit_width((greatest - least) / (values.size() / 2));
  auto bucket_of = [=](double value) { return (key_of(value) - least) >> shift; };
  std::vector<uint32_t> ends(((greatest - least) >> shift) + 1);
  for (double value : values) ++ends[bucket_of(value)];
  std::exclusive_scan(ends.begin(), ends.end(), ends.begin(), 0u);
  for (double value : std::vector(values.begin(), values.end())) values[ends[bucket_of(value)]++] = value;
  while (!ranks.empty()) {
    const uint64_t bucket = bucket_of(values[ranks[0] - first]);
    const size_t begin = bucket == 0 ? 0 : ends[bucket - 1];
    size_t within = 1;
    while (within < ranks.size() && ranks[within] < first + ends[bucket]) ++within;
    sort_around(values.first(ends[bucket]).subspan(begin), ranks.first(within), first + begin);
    ranks = ranks.subspan(within);
  }
}

// values: the least is the first, and the greatest the last.
double mean_of(std::span<const double> values) {
  auto count = static_cast<double>(values.size());
  // The sum of very large numbers could overflow to infinity, so their parts are summed up instead.
  double part = std::max(std::abs(values.front()), std::abs(values.back())) < 1e290 ? 1 : 1 / count;
  double sum = sum_of_each(values, [part](double value) { return value * part; });
  return std::clamp(part == 1 ? sum / count : sum, values.front(), values.back());
}

}  // namespace

TDigest::TDigest(double compression)
    : compression_(compression),
      min_(std::numeric_limits<double>::infinity()),
      max_(-std::numeric_limits<double>::infinity()) {}

void TDigest::add(double value) {
  buffer_.push_back(value);
  if (buffer_.size() >= kLeastBuffer &&
      (buffer_.size() >= kMostBuffer || static_cast<double>(buffer_.size()) >= kBufferGrowth * total_))
    take_buffer();
}

void TDigest::take_buffer() {
  const std::vector<size_t> ranks = centroid_ranks(buffer_.size());
  sort_around(buffer_, ranks);
  add_centroids(buffer_, ranks);
  buffer_.clear();
}

void TDigest::add_ascending(std::span<const double> values) { add_centroids(values, centroid_ranks(values.size())); }

// Many values are cut into centroids directly. compress then sorts centroids instead of all values.
std::vector<size_t> TDigest::centroid_ranks(size_t count) const {
  std::vector<size_t> ranks;
  const auto total = static_cast<double>(count);
  const ScaleStep step(kFiner * compression_);
  for (size_t from = 0; from < count; from = ranks.back() + 1) {
    const double limit = count < kLeastBuffer ? 0 : total * step.limit(static_cast<double>(from) / total);
    ranks.push_back(from);
    ranks.push_back(std::clamp(static_cast<size_t>(limit), from + 1, count) - 1);
  }
  return ranks;
}

void TDigest::add_centroids(std::span<const double> values, std::span<const size_t> ranks) {
  if (values.empty()) return;
  min_ = std::min(min_, values.front());
  max_ = std::max(max_, values.back());
  total_ += static_cast<double>(values.size());
  for (size_t i = 0; i < ranks.size(); i += 2) {
    const auto own = values.first(ranks[i + 1] + 1).subspan(ranks[i]);
    centroids_.push_back({own.size() == 1 ? own[0] : mean_of(own), static_cast<double>(own.size())});
  }
  if (values.size() >= kLeastBuffer) compress(kFiner * compression_);
}

void TDigest::compress(double compression) {
  if (centroids_.empty()) return;
  std::sort(centroids_.begin(), centroids_.end(), [](const Centroid& a, const Centroid& b) { return a.mean < b.mean; });
  // Alternates the direction, because passes in one direction would shift all centroids the same way.
  bool backward = passes_++ % 2 == 1;
  if (backward) std::reverse(centroids_.begin(), centroids_.end());
  size_t kept = 0;
  double before = 0;
  const ScaleStep step(compression);
  double limit = total_ * step.limit(0);
  for (size_t i = 1; i < centroids_.size(); ++i) {
    Centroid& last = centroids_[kept];
    const Centroid& next = centroids_[i];
    // The scale function is steep near 0 and 1. So the outer centroids stay small, and extreme quantiles stay accurate.
    if (before + last.weight + next.weight <= limit) {
      last.weight += next.weight;
      last.mean = std::lerp(last.mean, next.mean, next.weight / last.weight);
    } else {
      before += last.weight;
      limit = total_ * step.limit(before / total_);
      centroids_[++kept] = next;
    }
  }
  centroids_.resize(kept + 1);
  if (backward) std::reverse(centroids_.begin(), centroids_.end());
}

void TDigest::finish() {
  take_buffer();
  if (finished_ == total_) return;
  compress(compression_);
  finished_ = total_;
}

double TDigest::quantile(double q) {
  finish();
  if (centroids_.empty()) return std::numeric_limits<double>::quiet_NaN();
  double rank = q * total_;
  const Centroid& first = centroids_.front();
  const Centroid& last = centroids_.back();
  if (total_ == 1) return first.mean;
  if (rank < 1) return min_;
  if (rank > total_ - 1) return max_;
  // One value of the first centroid is the minimum, one of the last is the maximum.
  if (first.weight > 1 && rank < first.weight / 2)
    return std::lerp(min_, first.mean, (rank - 1) / (first.weight / 2 - 1));
  if (last.weight > 1 && total_ - rank <= last.weight / 2)
    return std::lerp(max_, last.mean, (total_ - rank - 1) / std::max(last.weight / 2 - 1, 0.5));
  // The mean of a centroid stands for the middle of its ranks. Ranks between two middles are interpolated.
  double middle = first.weight / 2;
  for (size_t i = 0; i + 1 < centroids_.size(); ++i) {
    const Centroid& left = centroids_[i];
    const Centroid& right = centroids_[i + 1];
    double next_middle = middle + (left.weight + right.weight) / 2;
    if (next_middle > rank) {
      // A centroid of one value is exact, so nothing is interpolated half a rank around it.
      double left_gap = left.weight == 1 ? 0.5 : 0, right_gap = right.weight == 1 ? 0.5 : 0;
      if (rank - middle < left_gap) return left.mean;
      if (next_middle - rank <= right_gap) return right.mean;
      double from_left = rank - middle - left_gap, from_right = next_middle - rank - right_gap;
      return std::clamp(std::lerp(left.mean, right.mean, from_left / (from_left + from_right)), left.mean, right.mean);
    }
    middle = next_middle;
  }
  return max_;
}

double TDigest::rank(double value) {
  finish();
  if (centroids_.empty()) return std::numeric_limits<double>::quiet_NaN();
  if (value < min_) return 0;
  if (value > max_) return 1;
  double before = 0, equal = 0;  // weights of the centroids below the value, and at it
  size_t next = 0;
  for (; next < centroids_.size() && centroids_[next].mean <= value; ++next)
    (centroids_[next].mean < value ? before : equal) += centroids_[next].weight;
  if (equal > 0) return (before + equal / 2) / total_;
  // The minimum and the maximum are single values within the outermost centroids.
  if (value == min_) return 0.5 / total_;
  if (value == max_) return 1 - 0.5 / total_;
  double left = min_, left_rank = 1, right = max_, right_rank = total_ - 1;
  if (next > 0) {
    left = centroids_[next - 1].mean;
    left_rank = centroids_[next - 1].weight == 1 ? before : before - centroids_[next - 1].weight / 2;
  }
  if (next < centroids_.size()) {
    right = centroids_[next].mean;
    right_rank = before + (centroids_[next].weight == 1 ? 0 : centroids_[next].weight / 2);
  }
  return std::lerp(left_rank, right_rank, (value - left) / (right - left)) / total_;
}

double TDigest::median_absolute_deviation() {
  double median = quantile(0.5);
  // The digest no longer has the values. So all values of a centroid count with the deviation of its mean.
  TDigest deviations(compression_);
  for (const Centroid& centroid : centroids_) {
    double deviation = std::abs(centroid.mean - median);
    deviations.centroids_.push_back({deviation, centroid.weight});
    deviations.min_ = std::min(deviations.min_, deviation);
    deviations.max_ = std::max(deviations.max_, deviation);
    deviations.total_ += centroid.weight;
  }
  return deviations.quantile(0.5);
}

void TDigest::write(v1::PercentilesPartial& out) {
  finish();
  out.set_min(min_);
  out.set_max(max_);
  out.set_compression(compression_);
  out.mutable_means()->Reserve(static_cast<int>(centroids_.size()));
  out.mutable_weights()->Reserve(static_cast<int>(centroids_.size()));
  for (const Centroid& centroid : centroids_) {
    out.add_means(centroid.mean);
    out.add_weights(centroid.weight);
  }
}

}  // namespace diagon
