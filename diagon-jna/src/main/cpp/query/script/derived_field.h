#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/script/script.h"
#include "segment/segment.h"

namespace diagon {

// A field whose values a script computes during a search; see v1::DerivedField. The values of a block of documents are
// indexed in memory, so queries, aggregations and highlighters read them like those of any other field. The context
// must outlive it. Not thread-safe.
class DerivedField {
 public:
  // The values of some documents. Its only segment has them in their order, with the numbers from 0.
  struct Index {
    explicit Index(const QueryContext& outer, std::unique_ptr<const ShardSnapshot> documents);

    std::unique_ptr<const ShardSnapshot> snapshot;
    MemoryBudget memory;  // its own, because queries release nothing before their budget ends
    QueryContext context;
    std::vector<std::string> sources;
  };

  // The definition of the field, or of the object around it. Null if the name is empty, mapped, or not derived.
  static const v1::DerivedField* definition(const QueryContext& context, const std::string& name);
  // Null if there is no definition, or if no document shows the type of a path in an object.
  static std::unique_ptr<const DerivedField> find(const QueryContext& context, const std::string& name);
  // The name itself, or the defined names that match a pattern with *.
  static std::vector<std::string> expand(const QueryContext& context, const std::string& pattern);

  DerivedField(const QueryContext& context, const v1::DerivedField& definition, const std::string& name,
               v1::FieldType type);

  const v1::DerivedField& definition() const noexcept { return definition_; }
  const FieldDef& field() const noexcept { return schema_->fields().begin()->second; }

  // Both take at most kSmallScriptBlock documents, and fail with kScript. The values are JSON.
  v1::ScriptValues values(size_t segment, std::span<const uint32_t> docs) const;
  // Fails with kMapperParsing if a value has another type. Without documents, the index has no segment.
  std::unique_ptr<const Index> index(size_t segment, std::span<const uint32_t> docs) const;

 private:
  const QueryContext& context_;
  const v1::DerivedField& definition_;
  Script script_;
  std::shared_ptr<const Schema> schema_;
};

}  // namespace diagon
