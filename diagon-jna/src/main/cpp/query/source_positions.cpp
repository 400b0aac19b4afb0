#include "query/source_positions.h"

#include "segment/field_buffer.h"

namespace diagon {

SourcePositions::SourcePositions(const QueryContext& context, const FieldDef& field, size_t segment,
                                 std::span<const uint32_t> docs) {
  FieldDef with_positions = field;
  with_positions.freqs = with_positions.positions = true;
  FieldBuffer buffer(with_positions);
  ParsedDocuments parsed;
  ParseOptions options{{SIZE_MAX, SIZE_MAX}};
  options.acknowledged = options.leave_unmapped = true;
  options.only_field = &field;
  for (uint32_t i = 0; i < docs.size(); ++i) {
    if (i % 64 == 0 && context.deadline->expired()) break;
    StoredDocument document = context.snapshot.segment(segment).document(docs[i], true);
    v1::IndexMapping missing;
    parsed.clear();
    if (document.source.empty() || !parsed.add(context.schema(), document, options, missing)) continue;
    for (const ParsedDocuments::Value& value : parsed.values(parsed[0].values)) {
      if (value.field == &field) buffer.add(i, value, parsed);
    }
  }
  SectionWriter out;
  buffer.write("", static_cast<uint32_t>(docs.size()), {}, out);
  file_ = SectionFile::of_written(out);
  if (!file_->children("i/").empty()) field_.emplace(*file_, "", static_cast<uint32_t>(docs.size()));
}

}  // namespace diagon
