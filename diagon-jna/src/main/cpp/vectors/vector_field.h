#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "store/section_file.h"
#include "vectors/graph_builder.h"

namespace diagon {

// The vectors of one field in one segment, in place in the mapped file. A document has at most one. They are numbered
// in the order of their documents: their ordinals. Immutable. They consist of these sections "v/<field>/…":
//
//   type     a VectorType
//   docs     u32: the document of each vector. Missing if every document has one
//   values   the vectors: f32, or bytes. A search reads only those of its best candidates
//   center   f32: the mean of the vectors, padded and rotated. Missing, like codes, for binary vectors, l1 and linf
//   codes    see Codes
//   links    u32, see Graph. Missing if there are few vectors, because reading all codes is then as fast
class VectorField {
 public:
  // The file and the name must outlive this. Fails with kCorruptIndex if the sections do not fit together. Reading
  // vectors, codes or the graph may throw what Section::need throws.
  VectorField(const SectionFile& file, std::string_view field, uint32_t max_doc);

  const VectorType& type() const noexcept { return type_; }
  uint32_t count() const noexcept { return count_; }
  // Whether ordinals are documents.
  bool is_dense() const noexcept { return docs_.empty(); }
  uint32_t doc(uint32_t ordinal) const noexcept { return is_dense() ? ordinal : docs_[ordinal]; }
  std::optional<uint32_t> ordinal(uint32_t doc) const noexcept;
  const char* values(uint32_t ordinal) const {
    return values_.read(uint64_t{ordinal} * type_.bytes(), type_.bytes()).data();
  }
  bool has_graph() const noexcept { return link_bytes_.size() != 0; }

  // Asks for all pages of the codes and the graph. A search or a merge calls it before it uses either.
  void need_index() const;
  // The following need type().has_codes().
  const Codes& codes() const noexcept { return codes_; }
  const Graph& graph() const noexcept { return graph_; }
  std::span<const uint32_t> entries() const noexcept { return entries_; }
  std::span<const float> center() const noexcept { return center_; }

  // The bytes that every search reads from: the codes and the links.
  uint64_t index_bytes() const noexcept { return code_bytes_.size() + link_bytes_.size(); }
  // Reads these bytes into the page cache, or asks the operating system to drop them from it.
  void set_cached(bool cached) const noexcept;

 private:
  [[noreturn]] void corrupt() const;

  std::string_view name_;
  uint32_t max_doc_, count_ = 0;
  VectorType type_;
  std::span<const uint32_t> docs_;
  std::span<const float> center_;
  Section values_, code_bytes_, link_bytes_;
  mutable std::atomic<bool> is_index_checked_;
  Codes codes_;
  Graph graph_;
  std::vector<uint32_t> entries_;
};

// A vector to write.
struct DocumentVector {
  uint32_t doc;
  const char* values;
};

// Writes the sections of a field. The vectors are in ascending order of documents. inputs: the graphs that a merge has
// of them.
void write_vectors(const std::string& field, const VectorType& type, std::span<const DocumentVector> vectors,
                   uint32_t max_doc, std::span<const InputGraph> inputs, SectionWriter& out);

}  // namespace diagon
