#include "aggregate/table/table_writer.h"

#include <algorithm>
#include <cstring>

namespace diagon {
namespace {

void write_longs(const std::vector<int64_t>& values, v1::Longs& out) {
  if (values.empty()) return;
  int64_t min = INT64_MAX, max = INT64_MIN;
  for (int64_t value : values) min = std::min(min, value), max = std::max(max, value);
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

}  // namespace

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
  if (!admit(column.values.size())) return;
  bytes_ += column.values.size() * sizeof(int64_t);
  reserve_memory(context_, column.values.size() * sizeof(int64_t));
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
}

void TableWriter::write_texts(TableColumn& column, const TermDictionary& terms, v1::TableColumn& out) {
  constexpr size_t kStepsPerLookup = 4, kTextsPerCheck = 256;
  const std::vector<uint32_t> ordinals = renumber_ordinals(column.values, terms.size());
  const bool scans = ordinals.size() * kStepsPerLookup > ordinals.back();
  std::string& texts = *out.mutable_texts();
  std::vector<int64_t> ends;
  TermIterator each(terms);
  for (size_t counted = 0; uint32_t ordinal : ordinals) {
    if (scans) {
      while (each.next() && each.ordinal() < ordinal) continue;
      texts += each.term();
    } else {
      terms.append_term(terms.locate(ordinal), texts);
    }
    ends.push_back(std::ssize(texts));
    if (ends.size() % kTextsPerCheck != 0 && ends.size() < ordinals.size()) continue;
    reserve_memory(context_, texts.size() - counted);
    bytes_ += texts.size() - std::exchange(counted, texts.size());
    if (is_full()) break;
  }
  bytes_ += (ordinals.size() - ends.size()) * texts.size() / ends.size();
  out.set_text_count(static_cast<uint32_t>(ends.size()));
  write_longs(ends, *out.mutable_text_ends());
}

}  // namespace diagon
