#include "aggregate/table/group_table.h"

#include <algorithm>

#include "base/also_avx2.h"
#include "base/hash.h"
#include "columns/sorted_values.h"

namespace diagon {
namespace {

// The mask keeps the tuples of a forged file within the array.
DIAGON_ALSO_AVX2 void pack_codes(const int64_t* values, const uint8_t* nulls, uint64_t base, uint64_t mask,
                                 uint32_t shift, size_t rows, uint64_t* __restrict words) noexcept {
  for (size_t i = 0; i < rows; ++i) {
    const uint64_t present = nulls == nullptr ? mask : mask & (uint64_t{nulls[i]} - 1);
    words[i] |= ((static_cast<uint64_t>(values[i]) - base) & present) << shift;
  }
}

}  // namespace

GroupTable::GroupTable(const std::vector<StepBounds>& columns, uint64_t lookups, const AggregationContext& context)
    : context_(context), columns_(columns.size()) {
  uint32_t used = 0;  // bits of the last word
  auto take = [&](uint32_t bits) -> Bits {
    if (bits == 0) return {};
    if (used + bits > 64) ++words_, used = 0;
    return {words_ - 1, std::exchange(used, used + bits), UINT64_MAX >> (64 - bits)};
  };
  // The first column has the highest bits, so tuples compare like numbers.
  for (size_t i = columns.size(); i-- > 0;) {
    const StepBounds& each = columns[i];
    columns_[i] = {static_cast<uint64_t>(each.min), take(std::bit_width(each.span())), take(each.may_be_null)};
  }
  // Clearing eight cells of the array costs less than hashing one match.
  constexpr uint32_t kMaxArrayBits = 22, kCellsPerMatch = 8;
  const bool has_array = words_ == 1 && used <= kMaxArrayBits && (uint64_t{1} << used) / kCellsPerMatch <= lookups;
  reserve_memory(context, words_ * sizeof(batch_[0]) + (has_array ? sizeof(uint32_t) << used : 0));
  batch_.resize(words_);
  if (has_array) array_.resize(size_t{1} << used);
}

void GroupTable::set_column(size_t column, const int64_t* values, const uint8_t* nulls, size_t rows) noexcept {
  for (size_t word = 0; column == 0 && word < words_; ++word) std::fill_n(batch_[word].begin(), rows, 0);
  const auto [base, code, present] = columns_[column];
  pack_codes(values, present.mask == 0 ? nullptr : nulls, base, code.mask, code.shift, rows, batch_[code.word].data());
  uint64_t* __restrict words = batch_[present.word].data();
  for (size_t i = 0; present.mask != 0 && i < rows; ++i) words[i] |= uint64_t{nulls[i] ^ 1u} << present.shift;
}

inline uint32_t GroupTable::add(size_t row) {
  for (const auto& word : batch_) tuples_.push_back(word[row]);
  return ++size_;
}

void GroupTable::find_or_add(size_t rows, uint32_t* numbers) {
  reserve(size_ + rows);
  if (array_.empty()) return words_ == 1 ? probe<true>(rows, numbers) : probe<false>(rows, numbers);
  const uint64_t* tuples = batch_[0].data();
  uint32_t* array = array_.data();
  for (size_t i = 0; i < rows; ++i) {
    uint32_t& cell = array[tuples[i]];
    if (cell == 0) [[unlikely]]
      cell = add(i);
    numbers[i] = cell - 1;
  }
}

template <bool kIsOneWord>
void GroupTable::probe(size_t rows, uint32_t* numbers) {
  constexpr size_t kAhead = 16;
  const size_t words = kIsOneWord ? 1 : words_, mask = slots_.size() - 1;
  const int shift = std::countl_zero(mask);
  uint64_t* slots = slots_.data();
  std::array<uint64_t, kProgramRows + kAhead> hashes;
  // Without a seed, keys that count from 1 have the hashes of their partition, and crowd into its range of the slots.
  std::fill_n(hashes.begin(), rows + kAhead, kHashSeed);
  for (size_t word = 0; word < words; ++word) {
    for (size_t i = 0; i < rows; ++i) hashes[i] = mix_bits(hashes[i] + batch_[word][i] + 1);
  }
  for (size_t i = 0; i < rows; ++i) {
    __builtin_prefetch(slots + (hashes[i + kAhead] >> shift));
    for (size_t at = hashes[i] >> shift;; at = (at + 1) & mask) {
      if (slots[at] == 0) slots[at] = hashes[i] >> 32 << 32 | add(i);
      if ((slots[at] ^ hashes[i]) >> 32 != 0) continue;
      const uint32_t number = numbers[i] = static_cast<uint32_t>(slots[at]) - 1;
      size_t word = 0;
      while (word < words && tuples_[number * words + word] == batch_[word][i]) ++word;
      if (word == words) break;
    }
  }
}

void GroupTable::reserve(size_t most) {
  if (most * words_ > tuples_.capacity()) {
    reserve_memory(context_, (2 * most * words_ - tuples_.capacity()) * sizeof(uint64_t));
    tuples_.reserve(2 * most * words_);
  }
  if (!array_.empty() || most * 3 / 2 + 2 <= slots_.size()) return;
  const size_t mask = std::bit_ceil(2 * most + 2) - 1;
  reserve_memory(context_, (mask + 1 - slots_.size()) * sizeof(uint64_t));
  // The upper bits of a hash are its place, so both tables are read and written in ascending order.
  for (uint64_t slot : std::exchange(slots_, std::vector<uint64_t>(mask + 1))) {
    if (slot == 0) continue;
    size_t at = slot >> std::countl_zero(mask);
    while (slots_[at] != 0) at = (at + 1) & mask;
    slots_[at] = slot;
  }
}

std::vector<uint32_t> GroupTable::merge(const GroupTable& other) {
  std::vector<uint32_t> numbers(other.size());
  for (size_t from = 0; from < numbers.size(); from += kProgramRows) {
    const size_t rows = std::min<size_t>(kProgramRows, numbers.size() - from);
    for (size_t word = 0; word < words_; ++word) {
      for (size_t i = 0; i < rows; ++i) batch_[word][i] = other.tuples_[(from + i) * words_ + word];
    }
    find_or_add(rows, &numbers[from]);
  }
  return numbers;
}

void GroupTable::defer(size_t rows) {
  reserve_memory(context_, rows * sizeof(uint64_t));
  deferred_.insert(deferred_.end(), batch_[0].begin(), batch_[0].begin() + rows);
}

size_t GroupTable::take_deferred() {
  const size_t rows = std::min<size_t>(kProgramRows, deferred_.size());
  std::copy_n(deferred_.end() - rows, rows, batch_[0].begin());
  deferred_.resize(deferred_.size() - rows);
  if (deferred_.empty()) deferred_.shrink_to_fit();
  return rows;
}

std::vector<uint32_t> GroupTable::count_deferred(std::span<const int64_t> counts) {
  reserve_memory(context_, (deferred_.size() + 2 * tuples_.size()) * sizeof(uint64_t));
  const std::vector<uint64_t> known = std::exchange(tuples_, std::exchange(deferred_, {}));
  tuples_.insert(tuples_.end(), known.begin(), known.end());
  sort_codes(tuples_);
  std::vector<uint32_t> all(tuples_.size());
  uint32_t distinct = 0;
  for (auto from = tuples_.begin(), to = from; from != tuples_.end(); from = to) {
    while (++to != tuples_.end() && *to == *from) continue;
    tuples_[distinct] = *from;
    all[distinct++] = static_cast<uint32_t>(to - from);
  }
  size_ = distinct;
  tuples_.resize(size_);
  all.resize(size_);
  for (size_t i = 0; i < counts.size(); ++i) {
    if (counts[i] != 1) all[std::ranges::lower_bound(tuples_, known[i]) - tuples_.begin()] += counts[i] - 1;
  }
  return all;
}

TableColumn GroupTable::column(size_t position, std::span<const uint32_t> numbers) const {
  auto read = [&](const Bits bits, const uint64_t base) {
    constexpr size_t kAhead = 32;  // sorted tuples are far apart
    const size_t words = words_;
    std::vector<int64_t> values(numbers.size());
    for (size_t i = 0; i < numbers.size(); ++i) {
      if (i + kAhead < numbers.size()) __builtin_prefetch(&tuples_[numbers[i + kAhead] * words + bits.word]);
      values[i] = static_cast<int64_t>(base + bits.read(&tuples_[numbers[i] * words]));
    }
    return values;
  };
  const Layout& at = columns_[position];
  TableColumn out;
  out.values = read(at.code, at.base);
  if (at.present.mask != 0) out.nulls = read(at.present, 0);
  for (int64_t& each : out.nulls) each ^= 1;
  if (std::ranges::find(out.nulls, 1) == out.nulls.end()) out.nulls.clear();
  return out;
}

void GroupTable::sort(std::vector<uint32_t>& numbers) const {
  if (words_ == 1 && std::ranges::is_sorted(numbers, {}, [this](uint32_t number) { return tuples_[number]; })) return;
  reserve_memory(context_, 2 * numbers.size() * sizeof(uint64_t));
  std::vector<uint64_t> entries(numbers.begin(), numbers.end());  // half a word of the tuple, and its number
  for (size_t word = 0; word < words_; ++word) {
    uint64_t used = 0;
    for (const auto& [base, code, present] : columns_) {
      for (const Bits& bits : {code, present}) used |= bits.word == word ? bits.mask << bits.shift : 0;
    }
    for (uint32_t shift = 0; shift < 64 && used >> shift != 0; shift += 32) {
      for (uint64_t& entry : entries) {
        const uint64_t number = entry & UINT32_MAX;
        entry = tuples_[number * words_ + word] >> shift << 32 | number;
      }
      sort_by_upper_half(entries);
    }
  }
  for (size_t i = 0; i < entries.size(); ++i) numbers[i] = static_cast<uint32_t>(entries[i]);
}

}  // namespace diagon
