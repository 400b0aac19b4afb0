#include "search/percolated_hits.h"

#include "query/children.h"
#include "search/highlight/field_highlighter.h"

namespace diagon {

PercolatedHits::PercolatedHits(const QueryContext& context, const v1::FetchSpec& spec) : spec_(spec) {
  add_percolations(context, spec.query());
}

// Finds the percolate queries that hits may match, in the order of the query.
void PercolatedHits::add_percolations(const QueryContext& context, const v1::Query& query) {
  if (query.has_percolate()) {
    percolations_.push_back({&query.percolate(), &percolator_field(context, query.percolate()),
                             &PercolatedDocuments::of(context, query.percolate())});
  }
  for_each_child(query, [&](const v1::Query& child, ChildRole role) {
    if (role == ChildRole::kClause) add_percolations(context, child);
  });
}

void PercolatedHits::add(const SegmentReader& segment, uint32_t doc, v1::FetchedDocument& out) const {
  for (const Percolation& percolation : percolations_) {
    v1::Query query;
    if (!PercolatedDocuments::read_query(segment, *percolation.field, doc, query)) continue;
    std::vector<uint32_t> slots = percolation.documents->matches(query);
    if (slots.empty()) continue;
    v1::FieldValues& values = *out.add_fields();
    values.set_field("_percolator_document_slot" + (percolations_.size() > 1 ? "_" + percolation.name() : ""));
    values.mutable_format()->set_kind(v1::ValueFormat::LONG);
    for (uint32_t slot : slots) {
      values.add_values()->set_long_value(slot);
      if (spec_.has_highlight()) highlight(percolation, query, slot, out);
    }
  }
}

void PercolatedHits::highlight(const Percolation& percolation, const v1::Query& query, uint32_t slot,
                               v1::FetchedDocument& out) const {
  v1::FetchSpec spec;
  *spec.mutable_highlight() = spec_.highlight();
  *spec.mutable_query() = query;
  StoredDocument document;
  document.source = percolation.query->documents(static_cast<int>(slot));
  v1::FetchedDocument highlighted;
  FieldHighlighter(percolation.documents->context(), spec, false).add(document, highlighted);
  std::string prefix = percolations_.size() > 1 ? percolation.name() + "_" : "";
  if (percolation.query->documents_size() > 1) prefix += std::to_string(slot) + "_";
  for (auto& field : *highlighted.mutable_highlights()) {
    field.set_field(prefix + field.field());
    *out.add_highlights() = std::move(field);
  }
}

}  // namespace diagon
