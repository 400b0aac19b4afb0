#include "aggregate/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <numbers>
#include <utility>
#include <vector>

#include "base/error.h"
#include "columns/sorted_values.h"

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

uint64_t HyperLogLog::add_all(std::span<const uint64_t> hashes) {
  uint64_t grown = 0;
  for (; registers_.empty() && !hashes.empty(); hashes = hashes.subspan(1)) grown += add_sparse(hashes[0]);
  // The compiler would read the members again after each byte that it stores.
  uint8_t* const registers = registers_.data();
  const uint32_t precision = precision_;
  for (uint64_t hash : hashes) add_register(registers, precision, hash);
  return grown;
}

uint64_t HyperLogLog::merge(const HyperLogLog& other) {
  uint64_t grown = other.registers_.empty() ? 0 : expect_distinct(UINT64_MAX);
  grown += add_all(other.hashes());
  std::transform(other.registers_.begin(), other.registers_.end(), registers_.begin(), registers_.begin(),
                 [](uint8_t a, uint8_t b) { return std::max(a, b); });
  return grown;
}

uint64_t& HyperLogLog::slot_of(uint64_t hash) noexcept {
  for (size_t slot = hash;; ++slot) {
    uint64_t& found = slots_[slot & (slots_.size() - 1)];
    if (found == hash || found == 0) return found;
  }
}

uint64_t HyperLogLog::add_sparse(uint64_t hash) {
  const size_t before = slots_.size();
  if (distinct_ * 2 >= before && distinct_ < max_hashes()) {
    for (uint64_t each : std::exchange(slots_, std::vector<uint64_t>(std::max<size_t>(4, 2 * before)))) {
      if (each != 0) slot_of(each) = each;
    }
  }
  const uint64_t grown = (slots_.size() - before) * sizeof(uint64_t);
  distinct_ += hash == 0 ? !std::exchange(has_zero_, true) : std::exchange(slot_of(hash), hash) == 0;
  if (distinct_ > max_hashes()) to_registers();  // they take less memory than the table did
  return grown;
}

std::vector<uint64_t> HyperLogLog::hashes() const {
  std::vector<uint64_t> all(distinct_ + 1);
  size_t size = 0;
  for (uint64_t hash : slots_) {
    all[size] = hash;
    size += hash != 0;
  }
  all.pop_back();  // one 0 stays if it is among the hashes
  return all;
}

void HyperLogLog::to_registers() {
  registers_.resize(size_t{1} << precision_);
  add_all(hashes());
  slots_ = std::vector<uint64_t>();
  distinct_ = 0;
}

double HyperLogLog::estimate() const {
  if (registers_.empty()) return static_cast<double>(distinct_);
  uint32_t ranks = 64 - precision_;
  std::vector<double> counts(ranks + 2);
  for (uint8_t rank : registers_) ++counts[std::min<uint32_t>(rank, ranks + 1)];
  auto m = static_cast<double>(registers_.size());
  double z = m * tau(1 - counts[ranks + 1] / m);
  for (uint32_t rank = ranks; rank >= 1; --rank) z = 0.5 * (z + counts[rank]);
  z += m * sigma(counts[0] / m);
  return std::round(m * m / (2 * std::numbers::ln2 * z));
}

HyperLogLog HyperLogLog::read(const v1::CardinalityPartial& in) {
  const uint32_t precision = in.precision();
  const std::string& registers = in.registers();
  auto is_rank = [&](char rank) { return static_cast<uint8_t>(rank) <= 65 - precision; };
  if (precision < 4 || precision > kMaxPrecision || !std::ranges::all_of(registers, is_rank) ||
      (!registers.empty() && registers.size() != size_t{1} << precision))
    reject_argument("a sketch of distinct values is malformed");
  HyperLogLog sketch(precision);
  sketch.registers_.assign(registers.begin(), registers.end());
  for (uint64_t hash : in.hashes()) sketch.add(hash);
  return sketch;
}

void HyperLogLog::write(v1::CardinalityPartial& out) const {
  out.set_precision(precision_);
  if (!registers_.empty()) return out.set_registers(std::string(registers_.begin(), registers_.end()));
  std::vector<uint64_t> sorted = hashes();
  sort_codes(sorted);
  out.mutable_hashes()->Add(sorted.begin(), sorted.end());
}

}  // namespace diagon
