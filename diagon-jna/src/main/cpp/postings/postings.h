#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/memory.h"
#include "postings/list.h"
#include "store/section_file.h"

namespace diagon {

class InvertedReader;  // postings/inverted_reader.h

inline constexpr uint32_t kNoMoreDocs = UINT32_MAX;

// The statistics of a term, and the offset of its postings list. Cheap to copy.
struct TermPostings {
  uint32_t doc_freq = 0;
  uint64_t total_term_freq = 0;
  uint64_t list = 0;  // where the list is
  uint32_t ordinal = 0;
  // The counts of the hidden documents, which the list also contains.
  uint32_t hidden_docs = 0;
  uint64_t hidden_freq = 0;
};

// Iterates over the postings of one term in ascending order of documents. Decodes one block of at most kPostingsBlock
// postings at a time. Starts before the first document.
class PostingsCursor {
 public:
  explicit PostingsCursor(const PostingsList& list);

  const PostingsList& list() const noexcept { return list_; }

  // ---- by document ----
  uint32_t doc() const noexcept { return doc_; }
  // Moves to the next document, or to kNoMoreDocs at the end.
  uint32_t next() {
    if (++index_ < block_size_) return doc_ = docs_[index_];
    return to_block(block_ + 1);
  }
  // Moves to the first document >= target. `target` must be greater than doc().
  uint32_t advance(uint32_t target) {
    if (index_ >= block_size_ || target > docs_[block_size_ - 1]) {
      if (to_block(find_block(target)) == kNoMoreDocs) return doc_;
    }
    // The document is mostly a few steps away.
    for (uint32_t near = std::min(index_ + 8, block_size_); index_ < near; ++index_) {
      if (docs_[index_] >= target) return doc_ = docs_[index_];
    }
    const uint32_t* found = std::lower_bound(docs_ + index_, docs_ + block_size_, target);
    index_ = static_cast<uint32_t>(found - docs_);
    return doc_ = *found;
  }
  // Returns 1 if the field has no frequencies.
  uint32_t freq() const { return freqs_loaded_ ? freqs_[index_] : list_.freq_at(block_, index_); }
  // Replaces `positions` by the positions of the current document, in ascending order. The list must have positions.
  void positions(std::vector<uint32_t>& positions);

  // ---- by block ----
  // Moves to the first document of a block. A short list has one block.
  uint32_t to_block(uint32_t block);
  uint32_t block_count() const noexcept { return list_.is_short() ? 1 : list_.block_count; }
  // Returns the current block, or UINT32_MAX before the first one.
  uint32_t block() const noexcept { return block_; }
  uint32_t block_size() const noexcept { return block_size_; }
  // All documents of the current block.
  const uint32_t* docs() const noexcept { return docs_; }
  const uint32_t* freqs() {
    if (!freqs_loaded_) load_freqs();
    return freqs_;
  }

  // Like PostingsList::into_bit_set, but also for short lists, and reuses the decoded block. Moves the cursor to an
  // unspecified block.
  void into_bit_set(uint32_t& block, uint32_t from, uint32_t to, uint64_t* words);
  // The same for the documents [begin, end) of the current block, which must be all of its documents in [from, to).
  void block_into_bit_set(uint32_t begin, uint32_t end, uint32_t from, uint32_t to, uint64_t* words) const;

 private:
  uint32_t find_block(uint32_t target) const noexcept {
    if (list_.is_short()) return block_ + 1 == 0 && target <= docs_[list_.doc_freq - 1] ? 0 : 1;
    return list_.find_block(block_ + 1, target);
  }
  void load_short();
  void load_freqs();

  PostingsList list_;
  uint32_t doc_ = kNoMoreDocs;
  uint32_t block_ = UINT32_MAX;  // before the first block
  uint32_t index_ = 0;
  uint32_t block_size_ = 0;
  bool freqs_loaded_ = false;
  // The next position to read is that of the document at position_index_ in the block.
  uint32_t position_index_ = 0;
  uint64_t position_at_ = 0;
  const uint8_t* position_bytes_ = nullptr;
  const uint8_t* first_position_byte_ = nullptr;
  uint64_t position_block_ = UINT64_MAX;  // the block in differences_
  uint32_t differences_[kPositionBlock];
  uint32_t docs_[kPostingsBlock];
  // Kernels may read a few values beyond any element.
  uint32_t freqs_[kPostingsBlock + kKernelPadding];
};

// Copies the documents of one list into bit sets, one window of documents after the other. Keeps the last decoded block
// and its position in it, which is fastest for a sparse list whose blocks span many windows.
class PostingsWindowReader {
 public:
  explicit PostingsWindowReader(const PostingsList& list);
  // Like PostingsList::into_bit_set, also for short lists. Windows may have any order.
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words);

 private:
  // Sets the bits of the decoded documents in [from, to).
  void set_next_bits(uint32_t from, uint32_t to, uint64_t* words);

  PostingsList list_;
  uint32_t block_ = 0;              // where the search for the next window starts
  uint32_t unpacked_ = UINT32_MAX;  // the block in docs_
  uint32_t size_ = 0;               // number of documents in docs_
  uint32_t next_ = 0;               // the first document after the last window
  std::array<uint32_t, kPostingsBlock> docs_;
};

// Iterates over the terms of one field in one segment, in ascending order of bytes. Starts before the first term.
class TermCursor {
 public:
  virtual ~TermCursor() = default;
  // Each returns whether there is a current term.
  virtual bool next() = 0;
  virtual bool seek_ceil(std::string_view term) = 0;  // moves to the first term >= term
  virtual std::string_view term() const = 0;          // valid until the cursor moves
  virtual TermPostings postings() const = 0;
};

// The inverted index of one field in one segment. Thread-safe.
class InvertedField {
 public:
  virtual ~InvertedField() = default;

  uint32_t doc_count = 0;            // documents with at least one term
  uint64_t sum_total_term_freq = 0;  // tokens
  uint64_t sum_doc_freq = 0;
  bool has_freqs = false;
  bool has_positions = false;
  bool has_features = false;       // the frequencies are values of features
  bool repeats_positions = false;  // a term occurs more than once at one position
  Section norm_bytes;

  // The length of the field in each document, see postings/norm.h. Null if the field has no norms. Each call asks for
  // all their pages, so a scorer keeps the result.
  const uint8_t* norms() const { return reinterpret_cast<const uint8_t*>(norm_bytes.read().data()); }

  virtual std::optional<TermPostings> find(std::string_view term) const = 0;
  virtual std::unique_ptr<TermCursor> terms() const = 0;
  virtual uint64_t count_terms() const = 0;
  // The field as the segment has it, with the terms that a user may not see. Ordinals are those of its dictionary.
  virtual const InvertedReader& stored() const = 0;
  virtual bool is_visible(std::string_view /*term*/, uint32_t /*ordinal*/) const { return true; }
  virtual TermPostings at(uint32_t ordinal) const = 0;
  // Positions are read and verified only for those who ask for them.
  enum class Reads { kDocs, kPositions };
  virtual PostingsList list(const TermPostings& term, Reads reads = Reads::kDocs) const = 0;
  std::unique_ptr<PostingsCursor> postings(const TermPostings& term, Reads reads = Reads::kDocs) const {
    return std::make_unique<PostingsCursor>(list(term, reads));
  }

  struct DocLength {
    uint32_t tokens = 0, terms = 0;
  };
  // The exact length of the field in each document. The first call reads all postings; the result is kept as long as
  // the field.
  const std::vector<DocLength>& lengths(uint32_t max_doc) const;

 private:
  mutable std::once_flag has_lengths_;
  mutable std::vector<DocLength> lengths_;
  mutable TrackedMemory lengths_memory_{MemoryCategory::kOrdinals};
};

}  // namespace diagon
