#pragma once

#include <simdjson.h>

#include <memory>
#include <string>
#include <string_view>

#include "base/hash_map.h"
#include "diagon/v1/mapping.pb.h"

namespace diagon {

class Schema;

// Limits on the size of the mapping. `fields` also counts objects, aliases and multi-fields; `depth` is the number of
// names in a path.
struct MappingLimits {
  size_t fields;
  size_t depth;
};

// Collects the fields that a document has and the mapping lacks. The limits are checked for each field, so that a
// document with too many of them fails early.
class MissingFields {
 public:
  MissingFields(const Schema& schema, MappingLimits limits, v1::IndexMapping& missing);

  // Adds the field at the dotted path. Its type follows from the value, the dynamic templates, and date and numeric
  // detection. Null and arrays have no type, so they add nothing. Throws kIllegalArgument if a limit is exceeded, or if
  // the path is both an object and a value. Returns whether the caller goes on with the members: a template may map
  // an object to a single field, such as a geo_point.
  bool infer(const std::string& path, const simdjson::dom::element& value);
  // Whether a dynamic template applies to the field. True for null, which has no type and adds no field.
  bool has_template(const std::string& path, const simdjson::dom::element& value) const;

 private:
  bool is_defined(const std::string& path) const;
  v1::FieldMapping& place(std::string_view path, size_t depth);
  void count(size_t fields);

  const Schema& schema_;
  const MappingLimits limits_;
  v1::IndexMapping& missing_;
  size_t fields_;                                   // number of fields in the mapping and in missing_
  size_t path_bytes_ = 0;                           // of the keys of places_, and of applied templates
  HashMap<std::string, v1::FieldMapping*> places_;  // mappings in missing_ by path
};

// Adds the fields that MissingFields has collected.
void add_fields(const v1::IndexMapping& missing, v1::IndexMapping& into);

// Returns the schema with the fields that MissingFields has collected. No master has checked them.
std::shared_ptr<const Schema> with_fields(const Schema& schema, const v1::IndexMapping& missing);

}  // namespace diagon
