#include "aggregate/table/table_writer.h"

#include <algorithm>
#include <cstring>

#include "base/also_avx2.h"
#include "base/hash.h"

namespace diagon {
namespace {

DIAGON_ALSO_AVX2 std::pair<int64_t, int64_t> extremes_of_longs(std::span<const int64_t> values) noexcept {
  int64_t min = INT64_MAX, max = INT64_MIN;
  for (int64_t value : values) min = std::min(min, value), max = std::max(max, value);
  return {min, max};
}

void write_longs(const std::vector<int64_t>& values, v1::Longs& out) {
  if (values.empty()) return;
  const auto [min, max] = extremes_of_longs(values);
  const auto base = static_cast<uint64_t>(min);
  const auto width = static_cast<uint32_t>(std::bit_width(static_cast<uint64_t>(max) - base) + 7) / 8;
  out.set_base(min);
  out.set_width(width);
  if (width == 0) return;
  out.mutable_data()->resize(values.size() * width + sizeof(uint64_t));
  char* at = out.mutable_data()->data();
  for (int64_t value : values) {
    const uint64_t difference = static_cast<uint64_t>(value) - base;
    std::memcpy(at, &difference, sizeof(difference));
    at += width;
  }
}

// Replaces each ordinal by its rank among the distinct ones, and returns these in ascending order.
std::vector<uint32_t> renumber_ordinals(std::vector<int64_t>& ordinals, uint32_t terms) {
  BitSet used(terms);
  for (int64_t ordinal : ordinals) used.set(static_cast<uint32_t>(ordinal));
  std::vector<uint32_t> distinct(used.count()), before(used.word_count());
  for (uint32_t w = 0, count = 0; w < used.word_count(); ++w) {
    before[w] = count;
    if (used.words()[w] != 0) count += list_few_bits(used.words() + w, 1, w * 64, distinct.data() + count);
  }
  for (int64_t& each : ordinals)
    each = before[each / 64] + std::popcount(used.words()[each / 64] & ((uint64_t{1} << each % 64) - 1));
  return distinct;
}

// Reads the terms of ascending ordinals: by a scan if they are dense, and else by lookups.
class AscendingTerms {
 public:
  AscendingTerms(const TermDictionary& terms, std::span<const uint32_t> ordinals)
      : terms_(terms), scans_(!ordinals.empty() && ordinals.size() * kStepsPerLookup > ordinals.back()) {}

  // Valid until the next call.
  std::string_view read(uint32_t ordinal) {
    if (scans_) {
      while (each_.next() && each_.ordinal() < ordinal) continue;
      return each_.term();
    }
    buffer_.clear();
    terms_.append_term(terms_.locate(ordinal), buffer_);
    return buffer_;
  }

 private:
  static constexpr size_t kStepsPerLookup = 4;

  const TermDictionary& terms_;
  const bool scans_;
  TermIterator each_{terms_};
  std::string buffer_;
};

}  // namespace

void replace_by_hashes(std::vector<int64_t>& ordinals, const TermDictionary& terms) {
  const std::vector<uint32_t> distinct = renumber_ordinals(ordinals, terms.size());
  AscendingTerms texts(terms, distinct);
  std::vector<uint64_t> hashes(distinct.size());
  for (size_t i = 0; i < distinct.size(); ++i) hashes[i] = murmur3_64(texts.read(distinct[i]));
  for (int64_t& each : ordinals) each = static_cast<int64_t>(hashes[each]);
}

bool TableWriter::admit(uint64_t values) {
  const bool fits = max_bytes_ == 0 || bytes_ + values * sizeof(int64_t) <= max_bytes_;
  if (!fits) bytes_ += values * sizeof(int64_t);
  return fits;
}

void TableWriter::write(TableColumn column, const TermDictionary* terms, v1::Table& table) {
  v1::TableColumn& out = *table.add_columns();
  context_.deadline->expired();
  // A constant takes no bytes. The carries of sums are mostly such a column.
  if (column.nulls.empty() && column.ends.empty() && terms == nullptr &&
      std::ranges::adjacent_find(column.values, std::not_equal_to()) == column.values.end())
    column.values.resize(std::min<size_t>(column.values.size(), 1));
  const bool is_packed = counts_packed_ && column.ends.empty();
  if (!is_packed && !admit(column.values.size())) return;
  if (!is_packed) bytes_ += column.values.size() * sizeof(int64_t);
  if (!column.nulls.empty()) {
    // A null takes the value of another row. So it widens no number, and adds no text of a hidden document.
    column.nulls.resize(column.values.size());
    const auto other = static_cast<size_t>(std::ranges::find(column.nulls, 0) - column.nulls.begin());
    if (other == column.values.size()) column.values.clear();
    for (size_t i = 0; i < column.values.size(); ++i)
      column.values[i] = column.values[column.nulls[i] != 0 ? other : i];
    write_longs(column.nulls, *out.mutable_nulls());
  }
  if (terms != nullptr && !column.values.empty()) write_texts(column, *terms, out);
  write_longs(column.values, *out.mutable_values());
  if (!column.ends.empty()) write_longs(column.ends, *out.mutable_ends());
  const uint64_t packed = out.values().data().size() + out.nulls().data().size();
  reserve_memory(context_, packed);
  if (is_packed) bytes_ += packed + out.text_count() * sizeof(int64_t);
}

void TableWriter::write_texts(TableColumn& column, const TermDictionary& terms, v1::TableColumn& out) {
  constexpr size_t kTextsPerCheck = 256;
  const std::vector<uint32_t> ordinals = renumber_ordinals(column.values, terms.size());
  std::string& texts = *out.mutable_texts();
  std::vector<int64_t> ends;
  AscendingTerms reader(terms, ordinals);
  auto unread_bytes = [&] { return (ordinals.size() - ends.size()) * texts.size() / ends.size(); };
  for (size_t counted = 0; uint32_t ordinal : ordinals) {
    texts += reader.read(ordinal);
    ends.push_back(std::ssize(texts));
    if (ends.size() % kTextsPerCheck != 0 && ends.size() < ordinals.size()) continue;
    reserve_memory(context_, texts.size() - counted);
    bytes_ += texts.size() - std::exchange(counted, texts.size());
    if (max_bytes_ != 0 && bytes_ + unread_bytes() / 2 > max_bytes_) break;  // half, because it is an estimate
  }
  bytes_ += unread_bytes();
  out.set_text_count(static_cast<uint32_t>(ends.size()));
  write_longs(ends, *out.mutable_text_ends());
}

}  // namespace diagon
