#pragma once

#include <map>

#include "base/memory.h"
#include "segment/doc_map.h"
#include "segment/parsed_documents.h"

namespace diagon {

// Gives StoredOffsets to the documents of 1.0 in a merge. It parses their sources again, and takes the offsets of a
// field only if the postings have the same tokens: the mapping may have changed, and a source may be filtered.
//
// The offsets wait in a spool. Each text that has some needs 32 bytes of memory.
class OffsetsUpgrade {
 public:
  // Reads the old inputs, unless `out` has their version too. The schema may be null.
  OffsetsUpgrade(const std::vector<Segment>& inputs, const Schema* schema, SectionWriter& out);

  // Writes StoredOffsets::kField for the documents at a nested path, or at "": the new offsets and those of the inputs.
  // Returns false, and writes nothing, if there are no new ones.
  bool try_write(const std::string& path, const FieldInputs& inputs, const DocMap& doc_map);

 private:
  struct Text {
    std::array<char, 8> term;
    uint32_t input, doc;
    uint64_t at, count;  // of its numbers in the spool
  };

  void add_document(const SegmentCore& segment, uint32_t input, uint32_t doc, const ParsedDocuments& parsed);
  void add_text(const std::string& path, std::string_view term, uint32_t input, uint32_t doc,
                const std::vector<uint32_t>& numbers);

  SectionWriter& out_;
  Spool numbers_;
  std::map<std::string, std::vector<Text>> texts_;  // by path
  TrackedMemory held_{MemoryCategory::kMerges};
};

}  // namespace diagon
