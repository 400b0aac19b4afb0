#include "search/collapsing_collector.h"

#include <algorithm>

#include "base/hash_map.h"
#include "query/scorer.h"
#include "search/fetcher.h"

namespace diagon {
namespace {

const FieldDef* find_field(const Schema& schema, const std::string& name) {
  const FieldDef* field = schema.find(name);
  if (field == nullptr)
    throw Error(ErrorCode::kIllegalArgument, "no mapping found for `" + name + "` in order to collapse on");
  if (!field->is_numeric() && (field->type != v1::KEYWORD || field->join != nullptr))
    throw Error(ErrorCode::kIllegalArgument,
                "unknown type for collapse field `" + name + "`, only keywords and numbers are accepted");
  if (!field->doc_values)
    throw Error(ErrorCode::kIllegalArgument, "cannot collapse on field `" + name + "` without `doc_values`");
  return field;
}

}  // namespace

CollapsingCollector::CollapsingCollector(std::vector<std::unique_ptr<FieldComparator>> comparators, uint32_t size,
                                         const google::protobuf::RepeatedPtrField<v1::SortValue>& after,
                                         const Snapshot& snapshot, const std::string& field)
    : TopFieldCollector(std::move(comparators), size, after),
      snapshot_(snapshot),
      field_(find_field(snapshot.schema(), field)) {}

CollapsingCollector::Group CollapsingCollector::group_of(const Column* column, uint32_t doc) {
  const auto [begin, end] = column == nullptr ? Column::Indexes{} : column->indexes_of(doc);
  if (end - begin > 1)
    reject_argument("failed to collapse " + std::to_string(doc) + ", the collapse field must be single valued");
  return begin == end ? Group() : column->value_at(begin);
}

v1::SortValue CollapsingCollector::value_of(uint32_t doc) const {
  const size_t segment = segment_of(snapshot_, doc);
  const Column* column = snapshot_.segment(segment).column(field_->name);
  const Group group = group_of(column, doc - snapshot_.base_of(segment));
  v1::SortValue value;
  if (!group)
    value.set_null_value(true);
  else if (column->kind != Column::Kind::kOrdinal)
    set_number(column->kind, *group, value);
  else
    value.set_string_value(column->term(*group));
  return value;
}

void CollapsingCollector::begin_segment(size_t segment, uint32_t base) {
  TopFieldCollector::begin_segment(segment, base);
  column_ = snapshot_.segment(segment).column(field_->name);
  places_.clear();
  worst_.clear();
  // A segment has at most one group for each code, and one without a value.
  const uint64_t codes = column_ == nullptr ? 0 : std::min<uint64_t>(column_->max_code, size_) + 1;
  wanted_ = std::min<uint64_t>(size_, codes + (column_ != nullptr && column_->is_dense() ? 0 : 1));
  if (column_ != nullptr && column_->multi_valued()) wanted_ = size_;  // no skip may hide the error
  if (snapshot_.hides_documents()) wanted_ = size_;
}

void CollapsingCollector::collect(std::span<const uint32_t> docs, const double* scores, const uint32_t*) {
  Hits& hits = owners_[0];
  const size_t fields = comparators_.size();
  read_candidates(docs, scores, std::min(hits.max_first_key, worst_.empty() ? INT64_MAX : worst_[0]));
  std::optional<PackedLongs::Cursor> codes;
  if (column_ != nullptr && column_->is_dense()) codes.emplace(column_->codes);
  for (size_t i = 0; i < docs.size(); ++i) {
    // With equal keys the earlier document wins.
    if (!worst_.empty() && compare_batch(i, worst_.data()) >= 0) continue;
    if (!after_keys_.empty() && compare_batch(i, after_keys_.data()) <= 0) continue;
    const Group group = codes ? column_->value_of((*codes)[docs[i]]) : group_of(column_, docs[i]);
    auto [place, added] = places_.try_emplace(group, hits.heap.size());
    if (added) {
      hits.heap.push_back({0, 0, 0, hits.heap.size()});
      hits.slots.resize(hits.slots.size() + fields);
      ++hit_count_;
    } else if (compare_batch(i, keys_at(hits, place->second)) >= 0) {
      continue;
    }
    Entry& entry = hits.heap[place->second];
    entry.first_key = batch_key(0, i);
    entry.doc = docs[i];
    entry.score = scores == nullptr ? 0 : static_cast<float>(scores[i]);
    for (size_t f = 0; f < fields; ++f) hits.slots[entry.slot * fields + f] = batch_key(f, i);
    ++changes_;
    if (hits.heap.size() >= 2 * size_t{size_}) keep_best();
  }
  // A new bound costs time for each group, and lets the search skip more documents.
  constexpr size_t kGroupsPerChange = 16;
  if (hits.heap.size() >= wanted_ && changes_ * kGroupsPerChange >= wanted_) keep_best();
}

// Drops the groups that can not be among the top hits any more.
void CollapsingCollector::keep_best() {
  Hits& hits = owners_[0];
  keep_first(hits, wanted_);
  worst_.assign(keys_at(hits, 0), keys_at(hits, 1));
  changes_ = 0;
  places_.clear();
  for (const Entry& entry : hits.heap) places_[group_of(column_, entry.doc)] = entry.slot;
}

void CollapsingCollector::remove_duplicates(std::vector<FieldDoc>& hits) const {
  HashSet<std::string> seen;
  std::erase_if(hits, [&](const FieldDoc& hit) { return !seen.insert(value_of(hit.doc).SerializeAsString()).second; });
}

}  // namespace diagon
