#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "segment/segment.h"

namespace diagon {

// What a merge reads of its input segments as if they were one: documents, terms and dictionaries.

// Maps the documents of the inputs to those of the merged segment, and back.
struct DocMap {
  struct Source {
    uint32_t input, doc;
  };
  uint32_t max_doc = 0;
  std::vector<Source> new_to_old;  // by document of the merged segment
  // The new number by input and document. UINT32_MAX if the document is deleted.
  std::vector<std::vector<uint32_t>> old_to_new;
  bool ascending = true;  // the documents are in the order of the inputs
};

// Keeps the live documents in the order of the inputs.
DocMap live_doc_map(const std::vector<Segment>& inputs);
// Keeps the nested documents of those that `outer` keeps, in the same order. An input is null if it has none. Writes
// the parent of each to `parents`.
DocMap nested_doc_map(const std::vector<const NestedDocuments*>& inputs, const DocMap& outer,
                      std::vector<uint32_t>& parents);
// Moves each document i of the merged segment to old_to_new[i].
void permute(const std::vector<uint32_t>& old_to_new, DocMap& doc_map);

// The fields of each input.
using FieldInputs = std::vector<const SegmentFields*>;
FieldInputs fields_of(const std::vector<Segment>& inputs);

// Iterates over the terms that one field has in several segments, in ascending order.
class MergedTerms {
 public:
  struct Source {
    size_t input;  // index of the segment
    const InvertedField* field;
    std::unique_ptr<TermCursor> terms;
    bool has_term;  // at the current term, otherwise at a later one
  };

  MergedTerms(const FieldInputs& inputs, std::string_view field);

  // Moves to the next term. Returns false at the end.
  bool next();
  const std::string& term() const noexcept { return term_; }
  // The segments in the order of the inputs. Only those with has_term have the current term.
  const std::vector<Source>& sources() const noexcept { return sources_; }

 private:
  std::vector<Source> sources_;  // segments that are not at their end
  std::string term_;
};

// The merged dictionary of an ordinal column of several segments. It has only the terms of live documents.
struct MergedDictionary {
  MergedDictionary(const std::string& field, const FieldInputs& inputs, const DocMap& doc_map);

  std::vector<std::string_view> terms;      // ascending; valid as long as the inputs
  std::vector<std::vector<int64_t>> ranks;  // by input and ordinal the index in `terms`, if the term is there
};

// Calls f(new document, index of the value) for all values of live documents.
template <typename F>
void for_each_value(const Column& column, const std::vector<uint32_t>& old_to_new, F&& f) {
  for (uint32_t doc = 0; doc < old_to_new.size(); ++doc) {
    if (old_to_new[doc] == UINT32_MAX || !column.has_value(doc)) continue;
    uint64_t begin = column.multi_valued() ? column.offsets[doc] : doc,
             end = column.multi_valued() ? column.offsets[doc + 1] : doc + uint64_t{1};
    for (uint64_t at = begin; at < end; ++at) f(old_to_new[doc], at);
  }
}

}  // namespace diagon
