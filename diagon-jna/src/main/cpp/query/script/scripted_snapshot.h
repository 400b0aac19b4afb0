#pragma once

#include <memory>
#include <string>
#include <vector>
#include "columns/global_ordinals.h"
#include "query/context.h"
#include "query/script/derived_field.h"

namespace diagon {

// A snapshot with further fields, whose columns scripts have computed. Aggregations and sorts read them like any other.
class ScriptedSnapshot final : public Snapshot {
 public:
  explicit ScriptedSnapshot(const QueryContext& context);
  ~ScriptedSnapshot() override;

  // Runs the script for the documents, which are listed by segment, ascending. hits: see HitScores. If the script reads
  // nested documents, their parents get the results.
  const FieldDef& add(const v1::ScriptField& field, const Script& script,
                      const std::vector<std::vector<uint32_t>>& docs, const QueryContext* hits);
  // The same for a derived field, which must outlive this snapshot.
  void add(const DerivedField& derived, const std::vector<std::vector<uint32_t>>& docs);
  // The request on this snapshot.
  const QueryContext& context() const noexcept { return context_; }

  uint64_t generation() const override { return plain_.generation(); }
  size_t segment_count() const override { return plain_.segment_count(); }
  const SegmentReader& segment(size_t i) const override;
  uint32_t base_of(size_t i) const override { return plain_.base_of(i); }
  const Schema& schema() const override { return plain_.schema(); }
  const ShardName& name() const override { return plain_.name(); }
  const GlobalOrdinals& ordinals(std::string_view field) const override;
  const Snapshot* nested(std::string_view path) const override { return plain_.nested(path); }

 private:
  class Reader;

  template <typename AddBlock>
  const FieldDef& compute(FieldDef definition, const std::vector<std::vector<uint32_t>>& docs, AddBlock&& add_block);

  const Snapshot& plain_;
  QueryContext context_;
  std::vector<std::unique_ptr<Reader>> segments_;
  GlobalOrdinalsCache ordinals_;
};

}  // namespace diagon
