#include "aggregate/key_counts.h"

#include <algorithm>
#include <array>
#include <functional>

#include "base/also_avx2.h"
#include "columns/code_kernels.h"

namespace diagon {
namespace {

// Up to this range numeric keys are always counted in an array.
constexpr uint64_t kAlwaysDenseKeys = 1 << 16;
// Reading the term of a document takes as long as scanning this many counts of global ordinals.
constexpr uint64_t kTermsPerLookup = 256;

DIAGON_ALSO_AVX2 void narrow_codes(const uint32_t* codes, size_t count, uint8_t* __restrict bytes) noexcept {
  for (size_t i = 0; i < count; ++i) bytes[i] = static_cast<uint8_t>(codes[i]);
}

DIAGON_ALSO_AVX2 void add_counts(const uint32_t* counts, size_t size, uint32_t* __restrict sums) noexcept {
  for (size_t i = 0; i < size; ++i) sums[i] += counts[i];
}

// Returns the greatest count, and adds those of at least min_count to the sum.
DIAGON_ALSO_AVX2 uint32_t scan_counts(std::span<const uint32_t> counts, uint32_t min_count, uint64_t& sum) noexcept {
  uint32_t best = 0, narrow_sum = 0;
  for (const uint32_t count : counts) {
    best = std::max(best, count);
    narrow_sum += count;
  }
  if (min_count <= 1 && best * counts.size() <= UINT32_MAX) {
    sum += narrow_sum;
  } else {
    for (const uint32_t count : counts) sum += count >= min_count ? count : 0;
  }
  return best;
}

}  // namespace

BucketKeys::BucketKeys(const ValuesSource& source, const QueryContext& context, uint64_t max_docs)
    : source_(source), context_(context), kind_(source.kind()) {
  if (!source.is_string()) {
    missing_ = source.missing();
    find_range(max_docs);
    return;
  }
  uint64_t terms = 0;
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    if (const Column* column = source.column(segment)) terms += column->terms.size();
  }
  if (source.reads_texts() || source.is_streamed() ||
      (max_docs < terms / kTermsPerLookup && !context.snapshot.hides_documents())) {
    seen_.emplace();
    if (source.missing_term()) missing_ = number(*source.missing_term());
    return;
  }
  ordinals_ = source.field() == nullptr ? &none_.emplace(std::vector<const Column*>(context.snapshot.segment_count()))
                                        : &context.snapshot.ordinals(source.field()->name);
  size_ = ordinals_->size() + uint64_t{1};
  if (!source.missing_term()) return;
  missing_term_ = *source.missing_term();
  uint32_t place = ordinals_->terms().lower_bound(missing_term_);
  bool known = place < ordinals_->size() && ordinals_->terms().term(place) == missing_term_;
  missing_ = known ? place : ordinals_->size();
  // Ordinal i has rank 2i + 1. An even rank sorts the missing term between its neighbours without renumbering them.
  missing_rank_ = 2 * int64_t{place};
}

void BucketKeys::begin_segment(size_t segment) {
  column_ = source_.column(segment);
  map_ = ordinals_ == nullptr ? nullptr : ordinals_->of_segment(segment);
}

int64_t BucketKeys::number(std::string_view term) {
  const size_t before = seen_->memory_bytes();
  const uint32_t key = seen_->intern(term);
  if (seen_->memory_bytes() != before) context_.memory->reserve(seen_->memory_bytes() - before, "aggregation buckets");
  return key;
}

void BucketKeys::find_range(uint64_t max_docs) {
  const auto bounds = source_.bounds();
  if (!bounds) return;
  uint64_t spread = static_cast<uint64_t>(bounds->max) - static_cast<uint64_t>(bounds->min);
  // An array needs no hashing, but all its slots are cleared and scanned. So a large one may have at most one slot per
  // document.
  if (spread >= std::max(kAlwaysDenseKeys, bounds->docs_with_value)) return;
  if (spread >= kAlwaysDenseKeys && max_docs < spread / kTermsPerLookup) return;
  first_ = bounds->min;
  size_ = spread + 1;
}

std::string BucketKeys::term(int64_t key) const {
  if (seen_) return std::string(seen_->term(static_cast<uint32_t>(key)));
  return key == ordinals_->size() ? missing_term_ : ordinals_->terms().term(static_cast<uint32_t>(key));
}

void BucketKeys::write(int64_t key, v1::TermsPartial::Bucket& out) const {
  switch (kind_) {
    case Column::Kind::kOrdinal: out.set_string_key(term(key)); break;
    case Column::Kind::kDouble: out.set_double_key(from_sortable(key)); break;
    case Column::Kind::kUnsigned: out.set_unsigned_long_key(static_cast<uint64_t>(key)); break;
    case Column::Kind::kLong: out.set_long_key(key); break;
  }
}

KeyCounts::KeyCounts(BucketKeys& keys, const QueryContext& context) : keys_(keys) {
  context.memory->reserve(SlotCounts::bytes(keys.size()), "aggregation buckets");
  counts_.resize(keys.size());
}

void KeyCounts::add_missing(uint64_t documents) {
  if (keys_.missing()) counts_[static_cast<uint64_t>(*keys_.missing()) - first()] += static_cast<uint32_t>(documents);
}

void KeyCounts::count_codes(const Column& column, uint32_t* codes, uint32_t count) {
  const uint32_t* map = keys_.map();
  for (uint32_t i = 0; map != nullptr && i < count; ++i) codes[i] = map[codes[i]];
  counts_.count(codes, count, map != nullptr ? 0 : static_cast<uint64_t>(column.base) - first());
}

void KeyCounts::count(const Column* column, std::span<const uint32_t> docs) {
  if (docs.empty()) return;
  if (column == nullptr) return add_missing(docs.size());
  if (column->multi_valued()) {
    uint32_t without = 0;
    size_t last = SIZE_MAX;
    int64_t last_value = 0;
    each_value(
        column, docs,
        [&](size_t i, int64_t value) {
          if (last == i && last_value == value) return;  // a document counts once per key
          last = i;
          last_value = value;
          ++counts_[static_cast<uint64_t>(keys_.key_of(value)) - first()];
        },
        [&](size_t) { ++without; });
    return add_missing(without);
  }
  // Keys that fit into an array have narrow codes.
  const auto values = static_cast<uint32_t>(batch_.read(*column, {docs, nullptr}).docs.size());
  count_codes(*column, batch_.codes.data(), values);
  add_missing(docs.size() - values);
}

bool KeyCounts::count_window(const Column* column, const DocWindow& window) {
  if (column == nullptr) {
    add_missing(window.count);
    return true;
  }
  if (column->multi_valued()) return false;
  const ValueWindow with(*column, window);
  alignas(64) std::array<uint32_t, kBatch + kCodePadding> codes;
  if (column->max_code < kFewCodes) {
    column->codes.read(window.from, window.size, codes.data());
    alignas(64) std::array<uint8_t, kBatch> bytes;
    narrow_codes(codes.data(), window.size, bytes.data());
    std::array<uint32_t, kFewCodes> counts{};
    const auto values = static_cast<uint32_t>(column->max_code) + 1;
    code_kernels().count_few(bytes.data(), with.docs().words, window.size, values, counts.data());
    for (uint32_t code = 0; code < values; ++code)
      counts_[static_cast<uint64_t>(keys_.key_of(column->value_of(code))) - first()] += counts[code];
  } else {
    select_codes(*column, with.docs(), codes.data());
    count_codes(*column, codes.data(), with.docs().count);
  }
  add_missing(window.count - with.docs().count);
  return true;
}

void KeyCounts::merge(KeyCounts& other) noexcept {
  other.merge_copies();
  for (uint64_t i = 0; i < counts_.size(); ++i) counts_[i] += other.counts_[i];
}

void KeyCounts::count_segment(const Column* column, uint32_t max_doc) {
  if (column == nullptr) return add_missing(max_doc);
  const uint32_t* map = keys_.map();
  std::array<uint32_t, kBatch> counts;
  for (uint64_t from = 0; from < column->terms.size(); from += kBatch) {
    const size_t size = std::min<uint64_t>(kBatch, column->terms.size() - from);
    column->terms.doc_freqs().read(from, size, counts.data());
    if (map == nullptr) add_counts(counts.data(), size, &counts_[from]);
    for (size_t i = 0; map != nullptr && i < size; ++i) counts_[map[from + i]] += counts[i];
  }
  add_missing(max_doc - column->docs_with_value);
}

KeyCounts::Top KeyCounts::top(size_t wanted, uint32_t min_count) const {
  constexpr size_t kBlock = 128;
  Top top;
  std::vector<uint64_t> best;      // ~count << 32 | slot, so that the least entry is the best
  uint32_t worst = min_count - 1;  // a count has to be greater than this
  // To halve the entries now and then costs less than a heap.
  auto keep_wanted = [&] {
    std::nth_element(best.begin(), best.begin() + static_cast<std::ptrdiff_t>(wanted) - 1, best.end());
    best.resize(wanted);
    worst = ~static_cast<uint32_t>(best.back() >> 32);
  };
  for (size_t from = 0; from < counts_.size(); from += kBlock) {
    const uint32_t* block = counts_.data() + from;
    size_t size = std::min(kBlock, counts_.size() - from);
    // The maximum of this first pass lets the second pass skip blocks without a competitive count.
    if (scan_counts({block, size}, min_count, top.documents) <= worst || wanted == 0) continue;
    for (size_t i = 0; i < size; ++i) {
      // Keys ascend, so a key with an equal count loses the tie.
      if (block[i] <= worst) continue;
      best.push_back(uint64_t{~block[i]} << 32 | (from + i));
      if (best.size() == 2 * wanted) keep_wanted();
    }
  }
  if (best.size() > wanted) keep_wanted();
  std::sort(best.begin(), best.end());
  for (uint64_t entry : best) top.keys.push_back(static_cast<int64_t>(first() + static_cast<uint32_t>(entry)));
  return top;
}

}  // namespace diagon
