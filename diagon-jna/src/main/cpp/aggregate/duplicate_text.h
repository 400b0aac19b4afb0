#pragma once

#include <cstdint>
#include <string>

#include "aggregate/aggregator.h"
#include "base/hash_map.h"
#include "mapping/schema.h"
#include "mapping/source_values.h"

namespace diagon {

// Finds text that earlier documents of the same bucket have too, such as quotes and footers. As in OpenSearch, that is
// a sequence of six tokens.
class DuplicateTextFilter {
 public:
  DuplicateTextFilter(const FieldDef& field, const AggregationContext& context);

  // Removes the tokens of repeated text.
  void drop_repeats(TokenStream& tokens, uint32_t owner);
  // Returns the terms that a document has outside of repeated text. Valid until the next call.
  const HashSet<std::string>& terms_of(size_t segment, uint32_t doc, uint32_t owner);

 private:
  static constexpr size_t kSequence = 6;  // tokens

  const FieldDef& field_;
  const AggregationContext& context_;
  std::string path_;  // of the text in documents
  SourceValues values_;
  TokenStream tokens_;
  HashSet<uint64_t> seen_;  // hashes of the sequences and their owners
  HashSet<std::string> terms_;
};

}  // namespace diagon
