#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/memory.h"
#include "columns/column_writer.h"
#include "search/security/field_rules.h"
#include "segment/segment_reader.h"

namespace diagon {

// A segment as a user with a read restriction sees it. Hidden documents are deleted ones that no statistic counts, and
// keep their numbers. Hidden fields do not exist. Thread-safe.
class RestrictedSegment final : public SegmentReader {
 public:
  // visible: the documents that statistics count, deleted or not. schema: without the hidden fields. rules: null
  // if there are none.
  RestrictedSegment(const SegmentReader& all, BitSet visible, const Schema& schema, const FieldRules* rules);

  const BitSet& visible() const noexcept { return visible_; }

  uint32_t max_doc() const override { return all_.max_doc(); }
  uint32_t live_doc_count() const override { return live_count_; }
  uint32_t counted_docs() const override { return visible_count_; }
  const BitSet* live_docs() const override { return live_count_ == max_doc() ? nullptr : &live_; }
  const InvertedField* inverted(std::string_view field) const override;
  const Column* column(std::string_view field) const override;
  const VectorField* vectors(std::string_view field) const override {
    return is_hidden(field) || is_masked(field) ? nullptr : all_.vectors(field);
  }
  void load_fielddata(const FieldDef& field) const override { all_.load_fielddata(field); }
  std::optional<uint32_t> find_id(std::string_view id) const override;
  std::string id_of(uint32_t doc) const override { return visible_.get(doc) ? all_.id_of(doc) : ""; }
  int64_t seq_no_of(uint32_t doc) const override { return all_.seq_no_of(doc); }
  StoredDocument document(uint32_t doc, bool with_source) const override;
  const StoredFieldsReader* stored_fields() const override { return all_.stored_fields(); }
  std::span<const uint32_t> parents() const override { return all_.parents(); }
  std::span<const uint32_t> nested_starts() const override { return all_.nested_starts(); }

 private:
  bool is_hidden(std::string_view field) const;
  bool is_masked(std::string_view field) const { return rules_ != nullptr && rules_->is_masked(field); }
  ColumnInMemory mask(const Column& column) const;

  const SegmentReader& all_;
  const Schema& schema_;
  const FieldRules* rules_;
  BitSet visible_, live_;
  uint32_t visible_count_, live_count_;

  mutable std::mutex mutex_;  // for the members below, which are filled on first use
  mutable std::map<std::string, std::unique_ptr<const InvertedField>, std::less<>> inverted_;
  mutable std::map<std::string, ColumnInMemory, std::less<>> masked_;
  mutable TrackedMemory memory_{MemoryCategory::kOrdinals};
};

}  // namespace diagon
