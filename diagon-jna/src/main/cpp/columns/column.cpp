#include "columns/column.h"

#include <atomic>
#include <cmath>

#include "base/error.h"
#include "columns/column_writer.h"
#include "store/format_limits.h"

namespace diagon {
namespace {

uint64_t next_column_id() {
  static std::atomic<uint64_t> last{0};
  return ++last;
}

}  // namespace

Column::Column(const SectionFile& file, std::string_view field, uint32_t documents)
    : max_doc(documents), id(next_column_id()) {
  const std::string prefix = "c/" + std::string(field) + "/";
  const auto& meta = file.value<ColumnMeta>(prefix + "meta");
  kind = static_cast<Kind>(meta.kind);
  min = meta.min;
  max = meta.max;
  sum = meta.sum;
  base = kind == Kind::kOrdinal ? 0 : min;
  max_code = static_cast<uint64_t>(max) - static_cast<uint64_t>(base);
  docs_with_value = meta.docs_with_value;
  value_count = meta.value_count;
  is_dense_ = meta.multi_valued == 0 && docs_with_value == max_doc;
  if (kind == Kind::kOrdinal) terms = TermDictionary(file, dictionary_prefix(field), max_doc);
  const uint64_t lowest = in_unsigned_order(kind, base);
  if (kind > Kind::kOrdinal || in_unsigned_order(kind, min) > in_unsigned_order(kind, max) ||
      (kind == Kind::kOrdinal && (min < 0 || max >= terms.size())) || docs_with_value == 0 ||
      docs_with_value > max_doc || value_count < docs_with_value || value_count > format_limits::column_values.max ||
      (meta.multi_valued == 0 && value_count != docs_with_value))
    fail_corrupt("column is inconsistent [" + prefix + "]");
  codes = PackedLongs(file.section(prefix + "codes"), meta.multi_valued != 0 ? value_count : max_doc, max_code, lowest);
  auto sorted_codes = [&] { return PackedLongs(file.section(prefix + "sorted"), value_count, max_code, lowest); };
  if (kind != Kind::kOrdinal && file.has(prefix + "docs")) {
    const PackedLongs docs(file.section(prefix + "docs"), value_count, max_doc - 1);
    if (file.has(prefix + "points"))
      point_index.emplace(ValueIndex::Order::kPoints, PackedLongs(file.section(prefix + "points"), value_count), docs,
                          0);
    else
      number_index.emplace(ValueIndex::Order::kNumbers, sorted_codes(), docs, base);
  }
  if (meta.multi_valued != 0) {
    offsets_ = PackedLongs(file.section(prefix + "offsets"), max_doc + uint64_t{1}, value_count);
    return;
  }
  if (!is_dense_) present_ = PackedLongs(file.section(prefix + "present"), (max_doc + uint64_t{63}) / 64);
  zones.emplace(file.section(prefix + "zones"), max_doc, max_code);
  if (kind == Kind::kOrdinal) return;
  if (meta.ascends != 0 && is_dense_)
    sorted.emplace(codes);
  else if (file.has(prefix + "sorted"))
    sorted.emplace(sorted_codes());
}

void Column::gather_arrays(std::span<const uint32_t> docs,
                           const std::function<void(std::span<const uint64_t>, const uint32_t*)>& use) const {
  std::array<uint32_t, kArrayStep> indexes, owners;
  std::array<uint64_t, kArrayStep> begins, ends, found;  // `found` has the indexes of codes, and then the codes
  uint32_t count = 0;
  auto flush = [&] {
    CancellationScope::spend(count);
    if (value_count <= UINT32_MAX) {
      std::copy_n(found.begin(), count, indexes.begin());
      codes.gather({indexes.data(), count}, found.data());
    } else {
      for (uint32_t i = 0; i < count; ++i) found[i] = codes[found[i]];
    }
    use({found.data(), std::exchange(count, 0)}, owners.data());
  };
  for (uint32_t from = 0; from < docs.size(); from += kArrayStep) {
    const auto step = docs.subspan(from, std::min<size_t>(kArrayStep, docs.size() - from));
    std::ranges::transform(step, indexes.begin(), [](uint32_t doc) { return doc + 1; });
    offsets_.gather(step, begins.data());
    offsets_.gather({indexes.data(), step.size()}, ends.data());
    for (uint32_t i = 0; i < step.size(); ++i) {
      for (uint64_t at = begins[i]; at < ends[i]; ++at) {
        found[count] = at;
        owners[count] = from + i;
        if (++count == kArrayStep) flush();
      }
    }
  }
  flush();
}

int64_t to_sortable(double value) noexcept {
  if (std::isnan(value)) return 0x7FF8000000000000;
  auto bits = std::bit_cast<int64_t>(value);
  return bits ^ ((bits >> 63) & INT64_MAX);
}

}  // namespace diagon
