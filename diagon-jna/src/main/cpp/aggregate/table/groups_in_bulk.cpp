// Counts the rows of groups from zone maps, sorted values and the frequencies of terms.
#include <numeric>

#include "aggregate/table/groups.h"

namespace diagon {

const Column* GroupsAggregator::counted_column() const {
  if (keys_.size() != 1 || !measures_.only_count() || spec_.has_partition()) return nullptr;
  const auto field = program_.only_field(keys_[0].step);
  return field ? program_.column(*field) : nullptr;
}

StepBounds GroupsAggregator::key_bounds(CodeBounds codes) {
  return program_.bounds_where(*program_.only_field(keys_[0].step), codes)[keys_[0].step];
}

void GroupsAggregator::add_rows(std::optional<int64_t> key, uint32_t rows) {
  const int64_t value = key ? keys_[0].of(*key) : 0;
  const uint8_t is_null = !key;
  table_.set_column(0, &value, &is_null, 1);
  find_groups(1);
  measures_.add_rows({groups_.data(), 1}, &rows);
}

bool GroupsAggregator::try_collect_window(const DocWindow& window) {
  const Column* column = counted_column();
  if (column == nullptr || !column->is_dense() || column->kind == Column::Kind::kOrdinal) return false;
  auto try_add = [&](const DocWindow& docs) {
    const StepBounds key = key_bounds(column->zones->of_docs(docs.from, docs.from + docs.size - 1));
    if (key.is_constant()) add_rows(key.min, docs.count);
    return key.is_constant();
  };
  if (try_add(window)) return true;
  // If neither of the first two zones has one key, the column is probably not clustered.
  auto has_one_key = [&](uint32_t doc) { return key_bounds(column->zones->of_docs(doc, doc)).is_constant(); };
  if (!has_one_key(window.from) && !has_one_key(window.from + std::min(ZoneMap::kDocs, window.size - 1))) return false;
  window.each_zone_or_list(try_add, [this](std::span<const uint32_t> docs) { collect(docs, nullptr); });
  return true;
}

bool GroupsAggregator::can_precompute_segment() const {
  if (keys_.empty()) return measures_.can_add_segment();
  const Column* column = counted_column();
  if (column == nullptr || max_group_ > kMaxStateBytes / table_.tuple_bytes()) return false;
  if (column->kind == Column::Kind::kOrdinal) return !column->multi_valued() || is_expanded(0);
  return column->is_dense() && column->sorted && max_group_ < column->max_doc / kDocsPerRun;
}

void GroupsAggregator::precompute_segment() {
  if (keys_.empty()) return measures_.add_segment(context_.snapshot.segment(segment_).max_doc());
  const Column& column = *counted_column();
  if (column.kind == Column::Kind::kOrdinal) return count_terms(column);
  if (try_count_sorted(column)) return;
  std::array<uint32_t, kBatch> docs;
  for (uint32_t from = 0; from < column.max_doc && !context_.deadline->expired(); from += kBatch) {
    std::iota(docs.begin(), docs.end(), from);
    collect({docs.data(), std::min(kBatch, column.max_doc - from)}, nullptr);
  }
}

void GroupsAggregator::count_terms(const Column& column) {
  StepValues& batch = rows_[0];
  batch.nulls.fill(0);
  std::array<uint32_t, kProgramRows> frequencies;
  for (uint64_t from = 0; from < column.terms.size(); from += kProgramRows) {
    const size_t rows = std::min<uint64_t>(kProgramRows, column.terms.size() - from);
    column.terms.doc_freqs().read(from, rows, frequencies.data());
    std::iota(batch.values.begin(), batch.values.begin() + rows, from);
    table_.set_column(0, keys_[0].of(batch.values.data(), rows, batch.values.data()), batch.nulls.data(), rows);
    find_groups(rows);
    measures_.add_rows({groups_.data(), rows}, frequencies.data());
  }
  if (column.docs_with_value < column.max_doc) add_rows(std::nullopt, column.max_doc - column.docs_with_value);
}

bool GroupsAggregator::try_count_sorted(const Column& column) {
  std::vector<std::pair<int64_t, uint32_t>> runs;  // a key and its documents
  for (uint64_t from = 0, to, length = 1; from < column.max_doc; length = to - from, from = to) {
    const uint64_t first = column.sorted->codes[from];
    const StepBounds key = key_bounds({first, first});
    if (!key.is_constant() || runs.size() > column.max_doc / kDocsPerRun) return false;
    to = column.sorted->skip_while(from + 1, length, [&](uint64_t last) {
      return key_bounds({first, last}).is_constant();
    });
    runs.emplace_back(key.min, to - from);
  }
  for (const auto& [key, rows] : runs) add_rows(key, rows);
  return true;
}

}  // namespace diagon
