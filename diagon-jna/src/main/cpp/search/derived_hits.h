#pragma once

#include <memory>
#include <vector>

#include "query/script/derived_field.h"

namespace diagon {

// Adds the values and the highlights of derived fields to hits. Not thread-safe.
class DerivedHits {
 public:
  // Fails with kIllegalArgument if the request has a format for such a field.
  DerivedHits(const QueryContext& context, const v1::FetchSpec& spec);

  void add(size_t segment, uint32_t doc, v1::FetchedDocument& out) const;

 private:
  std::vector<std::unique_ptr<const DerivedField>> returned_;
  // Each with a request that highlights only this field.
  std::vector<std::pair<std::unique_ptr<const DerivedField>, v1::FetchSpec>> highlighted_;
};

}  // namespace diagon
