#include "query/complete_fields.h"

#include "base/error.h"

namespace diagon {
namespace {

bool has_skipped_value(const SegmentReader& reader, const std::string& field) {
  const InvertedField* names = reader.inverted("_field_names");
  const auto found = names == nullptr ? std::nullopt : names->find(field);
  if (!found || reader.live_docs() == nullptr) return found.has_value();
  auto docs = names->postings(*found);
  uint32_t doc = docs->advance(0);
  while (doc != kNoMoreDocs && !reader.live_docs()->get(doc)) doc = docs->advance(doc + 1);
  return doc != kNoMoreDocs;
}

// The value of a hidden document must not cover a missing one.
uint32_t docs_with_value(const SegmentReader& reader, const Column& column) {
  if (!reader.hides_documents()) return column.docs_with_value;
  uint32_t count = 0;
  for (uint32_t doc = 0; doc < column.max_doc; ++doc) count += reader.is_live(doc) && column.has_value(doc) ? 1 : 0;
  return count;
}

// A multi-field lacks the documents from before it was mapped.
bool has_fewer_documents(const SegmentReader& reader, const std::string& field) {
  const InvertedField* parent = reader.inverted(field.substr(0, field.rfind('.')));
  const Column* column = reader.column(field);
  return parent != nullptr && parent->doc_count > (column == nullptr ? 0 : docs_with_value(reader, *column));
}

}  // namespace

void require_all_values(const QueryContext& context, const std::string& field) {
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) {
    const SegmentReader& reader = context.snapshot.segment(i);
    if (has_skipped_value(reader, field) || has_fewer_documents(reader, field))
      fail_unsupported("the field lacks values of the source [" + field + "]");
  }
}

}  // namespace diagon
