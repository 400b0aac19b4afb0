#include "aggregate/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <numbers>
#include <vector>

namespace diagon {
namespace {

// The two series of Ertl's estimator (New cardinality estimation algorithms for HyperLogLog sketches, 2017).
double sigma(double x) {
  if (x == 1) return std::numeric_limits<double>::infinity();
  double sum = x, previous;
  for (double power = x * x, weight = 1;; power *= power, weight += weight) {
    previous = sum;
    sum += power * weight;
    if (sum == previous) return sum;
  }
}

double tau(double x) {
  if (x == 0 || x == 1) return 0;
  double sum = 1 - x, previous;
  for (double root = std::sqrt(x), weight = 0.5;; root = std::sqrt(root), weight *= 0.5) {
    previous = sum;
    sum -= (1 - root) * (1 - root) * weight;
    if (sum == previous) return sum / 3;
  }
}

}  // namespace

uint32_t HyperLogLog::precision_for(uint32_t threshold) noexcept {
  auto entries = static_cast<uint64_t>(std::ceil(threshold / 0.75));
  auto bits = static_cast<uint32_t>(64 - std::countl_zero(entries * 4));
  return std::clamp(bits, 4u, kMaxPrecision);
}

uint64_t HyperLogLog::expect_distinct(uint64_t distinct) {
  if (!registers_.empty() || distinct <= max_hashes()) return 0;
  to_registers();
  return registers_.size();
}

uint64_t HyperLogLog::merge(const HyperLogLog& other) {
  uint64_t grown = other.registers_.empty() ? 0 : expect_distinct(UINT64_MAX);
  for (uint64_t hash : other.hashes_) grown += add(hash);
  std::transform(other.registers_.begin(), other.registers_.end(), registers_.begin(), registers_.begin(),
                 [](char a, char b) { return std::max(a, b); });
  return grown;
}

uint64_t HyperLogLog::add_sparse(uint64_t hash) {
  size_t before = hashes_.capacity();
  hashes_.push_back(hash);
  uint64_t grown = (hashes_.capacity() - before) * sizeof(uint64_t);
  if (hashes_.size() - distinct_ < std::max<size_t>(max_hashes(), 64)) return grown;
  compact();  // the registers take no more memory than the hashes did
  return grown;
}

void HyperLogLog::compact() {
  std::sort(hashes_.begin(), hashes_.end());
  hashes_.erase(std::unique(hashes_.begin(), hashes_.end()), hashes_.end());
  distinct_ = hashes_.size();
  if (distinct_ > max_hashes()) to_registers();
}

void HyperLogLog::to_registers() {
  registers_.assign(size_t{1} << precision_, '\0');
  for (uint64_t hash : hashes_) add_register(hash);
  hashes_ = {};
}

double HyperLogLog::estimate() {
  compact();
  if (registers_.empty()) return static_cast<double>(hashes_.size());
  uint32_t ranks = 64 - precision_;
  std::vector<double> counts(ranks + 2);
  for (char rank : registers_) ++counts[std::min<uint32_t>(static_cast<uint8_t>(rank), ranks + 1)];
  auto m = static_cast<double>(registers_.size());
  double z = m * tau(1 - counts[ranks + 1] / m);
  for (uint32_t rank = ranks; rank >= 1; --rank) z = 0.5 * (z + counts[rank]);
  z += m * sigma(counts[0] / m);
  return std::round(m * m / (2 * std::numbers::ln2 * z));
}

void HyperLogLog::write(v1::CardinalityPartial& out) {
  out.set_precision(precision_);
  compact();
  if (registers_.empty())
    out.mutable_hashes()->Add(hashes_.begin(), hashes_.end());
  else
    out.set_registers(registers_);
}

}  // namespace diagon
