#pragma once

#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/percolate/documents.h"

namespace diagon {

// Adds to the hits of percolate queries which documents they match, as the field _percolator_document_slot, and the
// highlights of these documents.
class PercolatedHits {
 public:
  // Both must outlive this.
  PercolatedHits(const QueryContext& context, const v1::FetchSpec& spec);

  bool empty() const noexcept { return percolations_.empty(); }
  void add(const SegmentReader& segment, uint32_t doc, v1::FetchedDocument& out) const;

 private:
  struct Percolation {
    const v1::PercolateQuery* query;
    const FieldDef* field;
    PercolatedDocuments* documents;

    const std::string& name() const { return query->name().empty() ? field->name : query->name(); }
  };

  void add_percolations(const QueryContext& context, const v1::Query& query);
  void highlight(const Percolation& percolation, const v1::Query& query, uint32_t slot, v1::FetchedDocument& out) const;

  const v1::FetchSpec& spec_;
  std::vector<Percolation> percolations_;
};

}  // namespace diagon
