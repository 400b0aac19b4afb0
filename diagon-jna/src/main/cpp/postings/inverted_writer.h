#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "encoding/packed_longs.h"
#include "encoding/term_dictionary.h"
#include "postings/format.h"
#include "postings/impact_writer.h"
#include "store/section_file.h"

namespace diagon {

// The index options of a field, and the compression of its dictionary.
struct PostingsOptions {
  bool freqs = false;
  bool positions = false;
  bool features = false;  // the frequencies are values of features
  TermDictionaryWriter::Compression terms = TermDictionaryWriter::Compression::kNever;
  bool trigrams = false;
};

// Writes the dictionary and the inverted index of one field. Terms are added in ascending order, and so are the
// documents of each term. Postings wait in spools of `out` until finish().
class InvertedWriter {
 public:
  // `norms` has one byte per document, or is empty.
  InvertedWriter(SectionWriter& out, uint32_t max_doc, PostingsOptions options, std::vector<uint8_t> norms);

  // `positions` has `freq` ascending values. It is ignored if the field has no positions.
  void add_posting(uint32_t doc, uint32_t freq, const uint32_t* positions) {
    if (stats_.has_freqs) add_occurrences(freq, positions);
    seen_.set(doc);
    docs_[pending_] = doc;
    if (++pending_ == kPostingsBlock) flush_block();
  }
  bool has_freqs() const noexcept { return stats_.has_freqs != 0; }
  // Adds base + doc for each document. Only for a field without frequencies.
  void add_docs(std::span<const uint32_t> docs, uint32_t base);
  // The postings since the last call are those of this term. Returns false, and leaves it out, if there are none.
  // Throws kIllegalState if the list exceeds a limit of the format.
  bool end_term(std::string_view term);

  // Writes the sections. Writes nothing if there is no term.
  void finish(std::string_view field);

 private:
  void add_occurrences(uint32_t freq, const uint32_t* positions);
  void flush_block();
  void flush_positions();
  void write_short();
  void write_long();

  SectionWriter& out_;
  std::vector<uint8_t> norms_;
  FieldStats stats_{};
  TermDictionaryWriter terms_;
  PackedLongsWriter list_starts_;
  Spool lists_, headers_, docs_words_, position_blocks_, positions_words_;
  BitSet seen_;  // the documents that have a term

  // State of the current term.
  struct Starts {
    uint64_t words = 0, position_blocks = 0, position_words = 0;
  } starts_;  // in bytes of their spools
  uint64_t total_term_freq_ = 0;
  uint32_t flushed_ = 0;  // documents in blocks
  std::string list_;
  std::vector<uint32_t> words_;
  std::vector<uint32_t> last_docs_;
  std::vector<BlockReference> references_;
  ImpactWriter impacts_;
  std::vector<uint32_t> first_positions_;
  uint32_t position_count_ = 0;      // number of positions in the previous blocks
  std::vector<uint32_t> positions_;  // deltas that are not in a block of positions yet

  uint32_t pending_ = 0;
  uint32_t docs_[kPostingsBlock];
  uint32_t freqs_[kPostingsBlock];  // frequencies - 1
};

}  // namespace diagon
