#pragma once

#include <optional>
#include <vector>

#include "base/hash_map.h"
#include "mapping/schema.h"
#include "search/top_field_collector.h"

namespace diagon {

// Collects the best hit of each group, and keeps the top hits of these. The documents of a group have the same value in
// a field, or all of them have none.
class CollapsingCollector final : public TopFieldCollector {
 public:
  // Fails with kIllegalArgument if the field is no keyword and no number.
  CollapsingCollector(std::vector<std::unique_ptr<FieldComparator>> comparators, uint32_t size,
                      const google::protobuf::RepeatedPtrField<v1::SortValue>& after, const Snapshot& snapshot,
                      const std::string& field);

  void begin_segment(size_t segment, uint32_t base) override;
  bool prefers_later_docs(uint32_t) const override { return false; }
  // Fails with kIllegalArgument if a document has several values in the field.
  void collect(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners) override;
  // The value that the group of a document has.
  v1::SortValue value_of(uint32_t doc) const;

 private:
  using Group = std::optional<int64_t>;  // an ordinal of the segment or a number

  static Group group_of(const Column* column, uint32_t doc);
  const int64_t* last_keys() const override { return worst_.empty() ? nullptr : worst_.data(); }
  void remove_duplicates(std::vector<FieldDoc>& hits) const override;
  void keep_best();

  const Snapshot& snapshot_;
  const FieldDef* field_;
  const Column* column_ = nullptr;
  HashMap<Group, size_t> places_;  // the place of each group of the segment in Hits::heap, which is no heap
  std::vector<int64_t> worst_;     // see last_keys
  size_t wanted_ = 0;              // the most groups that the segment can add to the top hits
  size_t changes_ = 0;             // of the hits since keep_best
};

}  // namespace diagon
