#pragma once

#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/context.h"

namespace diagon {

// Reads the docvalue_fields of a hit.
class FieldValueFetcher {
 public:
  FieldValueFetcher(const QueryContext& context, const v1::FetchSpec& spec);

  void add(const SegmentReader& reader, uint32_t doc, v1::FetchedDocument& out) const;

 private:
  struct DocValueField {
    const FieldDef* field;
    std::string name;  // as requested; differs from field->name for an alias
    v1::ValueFormat format;
  };

  void add_field(const QueryContext& context, const std::string& name, const std::string& format);

  std::vector<DocValueField> fields_;
  bool seq_no_ = false;  // docvalue_fields has _seq_no, which has no column
};

}  // namespace diagon
