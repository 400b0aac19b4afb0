#pragma once

#include <set>
#include <string>
#include <string_view>

#include "diagon/v1/mapping.pb.h"
#include "diagon/v1/restriction.pb.h"

namespace diagon {

// Field-level security and field masking. A pattern that matches an object applies to everything in it. Immutable.
class FieldRules {
 public:
  explicit FieldRules(v1::FieldRestriction rules);

  // Returns the mapping without the hidden fields.
  v1::IndexMapping restrict_mapping(v1::IndexMapping mapping) const;
  // Returns the JSON object without the hidden values, and with the hashes of the masked ones. Arrays keep all their
  // objects, because nested documents find their source by position.
  std::string restrict_source(std::string_view source) const;

  bool is_masked(std::string_view path) const;
  // The keyed BLAKE2b hash of the value, as hexadecimal digits.
  std::string mask(std::string_view value) const;

 private:
  class SourceWriter;

  using Fields = google::protobuf::RepeatedPtrField<v1::FieldMapping>;

  void add_hidden_targets(const Fields& fields, const std::string& prefix, std::set<std::string>& hidden) const;
  void prune(Fields& fields, const std::string& prefix, const std::set<std::string>& hidden) const;
  bool is_in_source(std::string_view path) const;

  v1::FieldRestriction rules_;
  std::set<std::string, std::less<>> mapped_;
};

}  // namespace diagon
