#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "encoding/packed_longs.h"
#include "encoding/symbol_table.h"
#include "encoding/trigram_index.h"
#include "store/section_file.h"

namespace diagon {

// Distinct strings in ascending order of bytes. Their numbers, from 0, are their ordinals. The postings and the column
// of a field share one dictionary. It consists of these sections:
//
//   terms         the terms, in blocks of kTermsPerBlock
//   term_blocks   PackedLongs: where each block begins
//   term_symbols  a SymbolTable that the suffixes are compressed with. Only large dictionaries of long terms have one
//   doc_freqs     PackedLongs: the number of documents of each term
//   term_meta     a DictionaryMeta
//   trigram_…     a TrigramIndex. Only wildcard fields have one
//
// A term is stored as the length of the prefix that it shares with the previous one, and its suffix:
//
//   first term of a block   VInt size, bytes
//   other terms             u8, [VInt], [VInt], bytes of the suffix
//
// The upper half of the u8 is the length of the prefix, the lower half the stored size of the suffix, each less its
// base. 15 means that a VInt with the whole number follows, first for the prefix, then for the suffix.
struct DictionaryMeta {
  uint32_t count;
  uint16_t prefix_base;
  uint16_t suffix_base;
};
inline constexpr uint32_t kTermsPerBlock = 16;

// The prefix of the sections of a field's dictionary.
inline std::string dictionary_prefix(std::string_view field) { return "d/" + std::string(field) + "/"; }

class TermDictionaryWriter {
 public:
  // Compressed terms take about half of the space. Scans of the dictionary take longer, as for a fuzzy query.
  enum class Compression { kNever, kIfLarge };

  // Files of the oldest version get no trigrams.
  TermDictionaryWriter(SectionWriter& out, Compression compression, bool with_trigrams = false);

  // Terms ascend. Throws kIllegalState after 2^32 - 2 terms.
  void add(std::string_view term, uint32_t doc_freq);
  uint32_t size() const noexcept { return meta_.count; }
  // Writes nothing if there is no term.
  void finish(const std::string& prefix);

 private:
  struct Waiting {
    uint32_t shared, size;
  };

  void train();
  void write_waiting();
  void write(size_t shared, std::string_view suffix);

  SectionWriter& out_;
  DictionaryMeta meta_{};
  Spool terms_;
  PackedLongsWriter blocks_, doc_freqs_;
  std::string previous_, block_, codes_;
  uint32_t written_ = 0;
  std::unique_ptr<const SymbolEncoder> encoder_;
  // The first terms wait until they are enough to choose symbols.
  bool is_sampling_;
  std::vector<Waiting> waiting_;
  std::string waiting_suffixes_;
  std::unique_ptr<TrigramIndexWriter> trigrams_;
};

// Reads a dictionary in place. If the file is forged, lookups may be wrong, but never read out of bounds. Every method
// may throw what Section::need throws. Thread-safe.
class TermDictionary {
 public:
  TermDictionary() = default;
  // Empty if the file has no such sections. No term has more than max_doc documents.
  TermDictionary(const SectionFile& file, const std::string& prefix, uint32_t max_doc);

  uint32_t size() const noexcept { return meta_.count; }
  const PackedLongs& doc_freqs() const noexcept { return doc_freqs_; }
  uint64_t term_bytes() const noexcept { return terms_.size(); }             // as they are stored
  const TrigramIndex* trigrams() const noexcept { return trigrams_.get(); }  // may be null
  // Reading a term takes two steps. Locating several terms first lets their cache misses overlap.
  struct Place {
    const uint8_t* block;
    uint32_t index;
  };
  Place locate(uint32_t ordinal) const;
  void append_term(Place place, std::string& out) const;
  std::string term(uint32_t ordinal) const {
    std::string text;
    append_term(locate(ordinal), text);
    return text;
  }
  std::optional<uint32_t> find(std::string_view term) const;
  // Returns the first ordinal whose term is >= term, or size().
  uint32_t lower_bound(std::string_view term) const;

 private:
  friend class TermIterator;

  struct Head {
    uint64_t shared, size;
  };
  struct Entry {
    size_t shared = 0;
    std::string_view suffix;  // as it is stored
  };

  uint32_t block_count() const noexcept { return static_cast<uint32_t>(blocks_.size()); }
  // Moves `at` to the suffix of an entry that is not the first of its block.
  Head read_head(const uint8_t*& at) const;
  // These move `at`, which is within the section, behind the entry.
  Entry read_first(uint32_t block, const uint8_t*& at) const;
  Entry read_next(const uint8_t*& at) const;
  std::string_view take(const uint8_t*& at, uint64_t size) const;
  const uint8_t* end() const noexcept { return reinterpret_cast<const uint8_t*>(terms_.data()) + terms_.size(); }
  void append_suffix(const Entry& entry, std::string& out) const;
  // The result may point into `buffer`.
  std::string_view suffix_of(const Entry& entry, std::string& buffer) const;
  // Returns the last block whose first term is <= `term`. Such a block is `from`, or there may be none if `from` is 0;
  // then returns 0.
  uint32_t block_of(std::string_view term, uint32_t from = 0) const;

  DictionaryMeta meta_{};
  Section terms_;
  PackedLongs blocks_, doc_freqs_;
  const SymbolTable* symbols_ = nullptr;
  std::shared_ptr<const TrigramIndex> trigrams_;
  // The first eight bytes of the terms at the top of the binary search, as a heap from index 1; 0: not read yet. They
  // take at most 32 KiB, and spare a lookup up to twelve reads of a block.
  std::shared_ptr<std::atomic<uint64_t>[]> pivots_;
  uint32_t pivot_count_ = 0;
};

// Iterates over the terms in ascending order. Starts before the first.
class TermIterator {
 public:
  explicit TermIterator(const TermDictionary& dictionary) : dictionary_(&dictionary) {}

  bool next();
  // Moves to the first term >= `wanted`, forwards or backwards.
  bool seek_ceil(std::string_view wanted);
  // Moves to a term of the dictionary, forwards or backwards.
  void seek_ordinal(uint32_t wanted);
  // Moves to the first term from the current one on that passes the filter, but not beyond the term `last`.
  void scan_for(const SubstringFilter& filter, uint32_t last);
  // After next() or a seek: the term begins with this many bytes of the term before the move.
  size_t shared() const noexcept { return shared_; }
  std::string_view term() const noexcept { return {term_.data(), size_}; }  // valid until the iterator moves
  uint32_t ordinal() const noexcept { return next_ - 1; }

 private:
  // So many bytes after the term may be read and written.
  static constexpr size_t kPadding = 16;

  // Makes room for a term of this size.
  char* reserve(size_t size);
  void read_term();

  const TermDictionary* dictionary_;
  uint32_t next_ = 0;  // the term that next() moves to
  const uint8_t* at_ = nullptr;
  std::string term_, buffer_;
  size_t size_ = 0, shared_ = 0;  // the term is the beginning of term_
};

// Iterates over the distinct terms of several dictionaries in ascending order. Starts before the first.
class MergedTerms {
 public:
  struct Source {
    uint32_t input, ordinal;
  };

  // An input may be null.
  explicit MergedTerms(std::span<const TermDictionary* const> inputs);

  bool next();
  const std::string& term() const noexcept { return term_; }
  // The inputs that have the term, in their order.
  const std::vector<Source>& sources() const noexcept { return sources_; }

 private:
  struct Head {
    uint64_t first_bytes;  // big-endian; they nearly always decide a comparison
    TermIterator* terms;
    uint32_t input;
  };

  static bool is_after(const Head& a, const Head& b) noexcept;
  void advance_top();

  std::vector<TermIterator> iterators_;
  std::vector<Head> heap_;
  std::string term_;
  std::vector<Source> sources_;
};

}  // namespace diagon
