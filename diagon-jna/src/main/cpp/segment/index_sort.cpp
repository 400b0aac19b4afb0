#include "segment/index_sort.h"

#include <algorithm>
#include <numeric>

#include "segment/doc_map.h"

namespace diagon {

SortKeys::SortKeys(const v1::IndexSortField& field, size_t docs) : field_(field), keys_(docs), present_(docs) {}

void SortKeys::add(size_t at, Column::Kind kind, int64_t value) {
  const uint64_t key = in_unsigned_order(kind, value);
  bool better = !present_[at] || (field_.greatest() ? key > keys_[at] : key < keys_[at]);
  if (better) keys_[at] = key;
  present_[at] = true;
}

std::vector<uint64_t> SortKeys::finish() {
  for (size_t at = 0; at < keys_.size(); ++at) {
    if (!present_[at])
      keys_[at] = field_.missing_first() ? 0 : UINT64_MAX;
    else if (field_.descending())
      keys_[at] = ~keys_[at];
  }
  return std::move(keys_);
}

std::vector<uint32_t> order_by_keys(const std::vector<std::vector<uint64_t>>& keys) {
  std::vector<uint32_t> docs(keys.front().size()), old_to_new(docs.size());
  std::iota(docs.begin(), docs.end(), 0);
  std::stable_sort(docs.begin(), docs.end(), [&keys](uint32_t a, uint32_t b) {
    for (const auto& field : keys) {
      if (field[a] != field[b]) return field[a] < field[b];
    }
    return false;
  });
  for (uint32_t place = 0; place < docs.size(); ++place) old_to_new[docs[place]] = place;
  return old_to_new;
}

void sort_doc_map(const IndexSort& sort, const std::vector<Segment>& inputs, DocMap& doc_map) {
  std::vector<std::vector<uint64_t>> keys;
  for (const auto& field : sort) {
    SortKeys values(field, doc_map.max_doc());
    std::vector<const Column*> columns;
    for (const Segment& input : inputs) columns.push_back(input.column(field.field()));
    const GlobalOrdinals ordinals(columns);
    for (size_t input = 0; input < inputs.size(); ++input) {
      if (columns[input] == nullptr) continue;
      const uint32_t* global = ordinals.of_segment(input);
      ColumnCursor cursor(*columns[input]);
      for (uint32_t doc = 0; doc < inputs[input].max_doc(); ++doc) {
        const uint32_t target = doc_map.new_doc(input, doc);
        if (target == DocMap::kDeleted) continue;
        cursor.each_value(doc, [&](int64_t value) {
          values.add(target, columns[input]->kind, global == nullptr ? value : global[value]);
        });
      }
    }
    keys.push_back(values.finish());
  }
  doc_map.permute(order_by_keys(keys));
}

}  // namespace diagon
