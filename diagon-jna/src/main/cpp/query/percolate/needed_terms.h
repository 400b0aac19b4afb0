#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/document_parser.h"
#include "query/compiler.h"
#include "segment/segment_fields.h"

namespace diagon {

// What a document needs to match a query: at least `count` of the terms. A count of 0 says nothing about the document.
// With it, a percolate query evaluates few of the stored queries.
//
// Terms are hashes of a field and its term. The value of a number or date has 65 terms, one for each aligned block of
// 2^n values that contains it. So a few terms stand for any range.
struct NeededTerms {
  std::vector<uint64_t> terms;  // ascending and distinct
  uint32_t count = 0;
};

// The query has to be valid, see Compiler.
NeededTerms needed_terms(Compiler& compiler, const v1::Query& query);

// Adds all terms of the documents.
void add_terms(const SegmentFields& documents, std::vector<uint64_t>& terms);

// The term of the index for a hash, and the one of queries with a count of 0.
std::string index_term(uint64_t term);
inline constexpr std::string_view kAnyDocument = "*";

// Passes the query of a percolator field to the sink, in the form that percolate queries need. Fails if it is invalid.
void index_percolator_query(const Schema& schema, const FieldDef& field, const std::string& query, FieldSink& sink);

}  // namespace diagon
