#pragma once

#include <memory>
#include <span>

#include "postings/inverted_reader.h"
#include "query/context.h"

namespace diagon {

// The tokens and positions that a text field has in some documents, made from their sources. It is for match_only_text,
// whose segments have no positions. Document i of the index stands for docs[i].
class SourcePositions {
 public:
  SourcePositions(const QueryContext& context, const FieldDef& field, size_t segment, std::span<const uint32_t> docs);

  // Null if the documents have no token.
  const InvertedField* field() const noexcept { return field_ ? &*field_ : nullptr; }

 private:
  std::shared_ptr<const SectionFile> file_;
  std::optional<InvertedReader> field_;
};

}  // namespace diagon
