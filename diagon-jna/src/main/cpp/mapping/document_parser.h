#pragma once

#include <simdjson.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "diagon/v1/mapping.pb.h"
#include "diagon/v1/write.pb.h"
#include "mapping/dynamic_mapping.h"
#include "mapping/schema.h"
#include "mapping/source_parser.h"
#include "values/number.h"

namespace diagon {

// Receives the field values of a document, one call for each value, in the order of the document.
// A sink ignores the kinds of values that it does not override.
class FieldSink {
 public:
  virtual ~FieldSink() = default;
  virtual void text(const FieldDef& field, std::string_view value) = 0;
  virtual void term(const FieldDef&, std::string_view) {}  // keyword, ip, knn_vector: the bytes as indexed
  virtual void number(const FieldDef&, int64_t) {}         // the value as the column stores it
  // Returns false if the document already has this feature. frequency: see FeatureFunction.
  virtual bool feature(const FieldDef&, std::string_view /*name*/, uint32_t /*frequency*/) { return true; }
  virtual void doc_count(int64_t) {}  // how many documents this one stands for in aggregations
  // An input of a completion field with contexts. Each is the number of its definition and its value, see Completion.
  virtual void completion(const FieldDef&, const std::vector<std::string>& /*contexts*/, std::string_view /*term*/) {}
  virtual void exists(const FieldDef&) {}    // the field has a value, maybe without a term
  virtual void too_long(const FieldDef&) {}  // the value is above ignore_above
  virtual void ignored(const FieldDef&) {}   // the value is malformed
  // The values between these calls belong to a nested document. It may have nested documents itself.
  virtual void begin_nested(const NestedDef&) {}
  virtual void end_nested() {}
};

// The maximum length of a term.
constexpr size_t kMaxTermBytes = 32766;
[[noreturn]] void fail_immense_term(const FieldDef& field);

// Passes the serialized query of a percolator field to the sink. Fails if the query is invalid. It compiles the query,
// so the caller of a write provides it.
using QueryIndexer = void (*)(const Schema& schema, const FieldDef& field, const std::string& query, FieldSink& sink);

struct ParseOptions {
  MappingLimits limits;
  size_t max_nested = SIZE_MAX;  // nested documents in one document
  // The document was accepted before, by the primary or before a restart, maybe with another mapping. It is never
  // rejected. Values that do not fit the current mapping are not indexed.
  bool acknowledged = false;
  // Ignore unmapped fields, instead of asking for their mapping.
  bool leave_unmapped = false;
  // Skips all values but those for FieldDef::library_analyzer, and passes these to FieldSink::text.
  bool only_library_texts = false;
  const FieldDef* only_field = nullptr;  // skips the values of all other fields; null: none
  bool has_routing = false;              // the children of a join field need it
  QueryIndexer index_query = nullptr;    // null: percolator fields are not indexed
  // With index_query: the queries of percolator fields, in the order of the document.
  const google::protobuf::RepeatedPtrField<v1::PercolatorQuery>* percolator_queries = nullptr;
};

// Parses documents according to a schema. Reuses the memory of the JSON parser. Not thread-safe.
class DocumentParser {
 public:
  // Passes every value to the sink. Unmapped fields are added to `missing` instead; if there are any, the caller must
  // discard the document. Throws kMapperParsing or kStrictDynamicMapping.
  void parse(const Schema& schema, std::string_view id, std::string_view source, const ParseOptions& options,
             FieldSink& sink, v1::IndexMapping& missing);

 private:
  SourceParser parser_;
};

}  // namespace diagon
