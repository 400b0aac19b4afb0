#include <optional>
#include <vector>

#include "columns/sorted_values.h"
#include "columns/zone_map.h"
#include "postings/kernels.h"
#include "query/scorers/column_scorer.h"

namespace diagon {
namespace {

uint64_t code_in(const Column& column, int64_t value) {
  return static_cast<uint64_t>(value) - static_cast<uint64_t>(column.base);
}

// Returns the codes of the column in [low, high]; nothing if the range is beyond its values.
std::optional<CodeBounds> codes_between(const Column& column, int64_t low, int64_t high) {
  auto order = [&column](int64_t value) { return in_unsigned_order(column.kind, value); };
  low = std::ranges::max(low, column.min, {}, order);
  high = std::ranges::min(high, column.max, {}, order);
  if (order(high) < order(low)) return std::nullopt;
  return CodeBounds{code_in(column, low), code_in(column, high)};
}

bool has_all_codes(const Column& column, CodeBounds range) {
  return range.contains({code_in(column, column.min), column.max_code});
}

// The number of values in the range. Without sorted values, it is estimated as if they were evenly distributed.
uint64_t count_values(const Column& column, CodeBounds range) {
  if (column.number_index || column.sorted) {
    const auto [begin, end] =
        (column.sorted ? *column.sorted : column.number_index->keys).places_of(range.least, range.greatest);
    return end - begin;
  }
  const double share =
      (static_cast<double>(range.greatest - range.least) + 1) / (static_cast<double>(column.max_code) + 1);
  return static_cast<uint64_t>(share * column.docs_with_value) + 1;
}

class RangeScorer final : public ColumnScorer {
 public:
  RangeScorer(const Column& column, CodeBounds range, const Estimate& estimate)
      : ColumnScorer(column, estimate), range_(range) {}

  CodeBounds range() const noexcept { return range_; }

 private:
  void accept(std::span<const uint64_t> codes, uint8_t* flags) override {
    // A code below the range wraps around, so one comparison tests both ends.
    const uint64_t least = range_.least, span = range_.greatest - least;
    for (uint64_t code : codes) *flags++ = code - least <= span;
  }
  bool look_up(DocSet& docs) override {
    const auto [begin, end] = column().number_index->keys.places_of(range_.least, range_.greatest);
    add_docs(*column().number_index, begin, end, docs);
    return true;
  }
  Overlap overlap(CodeBounds codes) const override {
    return !range_.overlaps(codes) ? Overlap::kNone : range_.contains(codes) ? Overlap::kAll : Overlap::kPartly;
  }
  void scan(uint32_t from, uint32_t to, uint64_t* words) override {
    if (column().multi_valued()) return ColumnScorer::scan(from, to, words);
    if (column().is_dense()) return mark_in_range(from, to - from, words);
    std::array<uint64_t, kBatch / 64> bits{};
    mark_in_range(from, to - from, bits.data());
    add_present(column(), from, to - from, bits.data(), words);
  }
  void mark_in_range(uint32_t from, uint32_t count, uint64_t* words) const {
    const uint64_t span = range_.greatest - range_.least;
    if (column().is_narrow()) {
      alignas(64) std::array<uint32_t, kBatch> codes;
      column().codes.read(from, count, codes.data());
      kernels().in_range_32(codes.data(), static_cast<uint32_t>(range_.least), static_cast<uint32_t>(span), count,
                            words);
    } else {
      alignas(64) std::array<uint64_t, kBatch> codes;
      column().codes.read(from, count, codes.data());
      kernels().in_range_64(codes.data(), range_.least, span, count, words);
    }
  }

  const CodeBounds range_;
};

class NumberSetScorer final : public ColumnScorer {
 public:
  // The codes ascend.
  NumberSetScorer(const Column& column, std::vector<uint64_t> codes, const Estimate& estimate)
      : ColumnScorer(column, estimate),
        codes_(std::move(codes)),
        hashes_(static_cast<uint32_t>(std::min<size_t>(64 * codes_.size(), 1 << 22))) {
    for (uint64_t code : codes_) hashes_.set(hash(code));
  }

 private:
  uint32_t hash(uint64_t code) const noexcept {
    return static_cast<uint32_t>((code * 0x9E3779B97F4A7C15 >> 32) * hashes_.size() >> 32);
  }
  void accept(std::span<const uint64_t> codes, uint8_t* flags) override {
    for (uint64_t code : codes) *flags++ = hashes_.get(hash(code)) && std::ranges::binary_search(codes_, code);
  }
  bool look_up(DocSet& docs) override {
    for (uint64_t code : codes_) {
      const auto [begin, end] = column().number_index->keys.places_of(code, code);
      add_docs(*column().number_index, begin, end, docs);
    }
    return true;
  }
  Overlap overlap(CodeBounds codes) const override {
    const auto next = std::ranges::lower_bound(codes_, codes.least);
    return next != codes_.end() && *next <= codes.greatest ? Overlap::kPartly : Overlap::kNone;
  }

  const std::vector<uint64_t> codes_;
  BitSet hashes_;  // of the codes. They spare most other values the binary search
};

}  // namespace

std::optional<uint64_t> count_in_range(const Column& column, int64_t low, int64_t high) {
  const std::optional<CodeBounds> range = codes_between(column, low, high);
  if (!range) return 0;
  if (has_all_codes(column, *range)) return column.docs_with_value;
  return column.sorted ? std::optional(count_values(column, *range)) : std::nullopt;
}

std::unique_ptr<Scorer> range_scorer(const Column& column, int64_t low, int64_t high) {
  const std::optional<CodeBounds> range = codes_between(column, low, high);
  if (!range) return nullptr;
  if (has_all_codes(column, *range)) return exists_scorer(column);
  ColumnScorer::Estimate estimate{.matches = count_values(column, *range),
                                  .accept = column.is_narrow() ? kScanWork : 2 * kScanWork,
                                  .uses_zones = true};
  if (estimate.matches == 0) return nullptr;
  if (column.number_index) estimate.look_up = kTermSeekWork + static_cast<double>(estimate.matches) * kIndexedDocWork;
  return std::make_unique<RangeScorer>(column, *range, estimate);
}

std::optional<std::unique_ptr<Scorer>> intersect_ranges(const Scorer& one, const Scorer& other) {
  const auto *a = dynamic_cast<const RangeScorer*>(&one), *b = dynamic_cast<const RangeScorer*>(&other);
  if (a == nullptr || b == nullptr || &a->column() != &b->column() || a->column().multi_valued()) return std::nullopt;
  const Column& column = a->column();
  return range_scorer(column, column.value_of(std::max(a->range().least, b->range().least)),
                      column.value_of(std::min(a->range().greatest, b->range().greatest)));
}

std::unique_ptr<ColumnScorer> in_set_scorer(const Column& column, std::span<const int64_t> values) {
  constexpr size_t kMaxSamples = 8;
  std::vector<uint64_t> codes;
  for (int64_t value : values) {
    if (code_in(column, value) <= column.max_code) codes.push_back(code_in(column, value));
  }
  if (codes.empty()) return nullptr;
  sort_codes(codes);
  codes.erase(std::ranges::unique(codes).begin(), codes.end());
  const size_t samples = std::min(codes.size(), kMaxSamples);
  uint64_t sampled = 1;
  for (size_t i = 0; i < samples; ++i) {
    const uint64_t code = codes[i * codes.size() / samples];
    sampled += count_values(column, {code, code});
  }
  ColumnScorer::Estimate estimate{.matches = sampled * codes.size() / samples, .uses_zones = true};
  if (column.number_index)
    estimate.look_up =
        static_cast<double>(codes.size()) * kTermSeekWork + static_cast<double>(estimate.matches) * kIndexedDocWork;
  return std::make_unique<NumberSetScorer>(column, std::move(codes), estimate);
}

}  // namespace diagon
