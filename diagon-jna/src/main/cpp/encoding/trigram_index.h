#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "encoding/packed_longs.h"
#include "encoding/substrings.h"

namespace diagon {

// Leads from three bytes to the blocks of a term dictionary that contain them. Blocks take far less space than
// documents would, because values repeat and neighbours share their prefixes. The index consists of these sections:
//
//   trigram_lists  for each key, its ascending blocks: VInts with the distance to the previous one, or to 0
//   trigram_keys   PackedLongs, ascending: the number of a part, above 18 bits of a trigram
//   trigram_ends   PackedLongs: where each list ends
//   trigram_count  u64: the number of keys
//
// A trigram keeps six bits of each byte, so it ignores the case of ASCII letters. Each term ends with a zero byte, so
// any two bytes of it begin a trigram. The writer begins a new part when its memory is full. The first blocks are not
// indexed, which spares small dictionaries the index.
class TrigramIndexWriter {
 public:
  explicit TrigramIndexWriter(SectionWriter& out, uint64_t part_bytes = 16 << 20)
      : out_(out), part_bytes_(part_bytes), bytes_(out.spool()), keys_(out.spool()), ends_(out.spool()) {}

  // Blocks ascend. shared: the first bytes that the previous term of the block has too.
  void add(uint32_t block, std::string_view term, size_t shared);
  void finish(const std::string& prefix);

 private:
  struct List {
    uint32_t last = 0;
    std::string bytes;
  };

  void end_part();

  SectionWriter& out_;
  const uint64_t part_bytes_;
  Spool bytes_;
  PackedLongsWriter keys_, ends_;
  uint64_t part_ = 0, pending_bytes_ = 0;
  std::vector<uint32_t> slots_;  // by trigram: its index in lists_ plus 1, or 0
  std::vector<List> lists_;
};

// Reads such an index in place. If the file is forged, it misses blocks or throws kCorruptIndex. Thread-safe.
class TrigramIndex {
 public:
  // The file has the sections.
  TrigramIndex(const SectionFile& file, const std::string& prefix, uint32_t block_count);
  static bool exists(const SectionFile& file, const std::string& prefix) { return file.has(prefix + "trigram_count"); }

  // The blocks that may have a term with one of each Substrings.
  BitSet find_blocks(std::span<const Substrings> required) const;

 private:
  // The lists of a trigram, or of all that begin with two bytes.
  struct Lists {
    uint64_t bytes = 0;
    std::vector<uint64_t> keys;  // indexes in keys_
  };

  uint64_t begin_of(uint64_t key) const { return key == 0 ? 0 : ends_[key - 1]; }
  Lists find_lists(std::string_view gram) const;
  // Clears blocks that do not contain the text.
  void keep_containing(std::string_view text, BitSet& blocks) const;

  uint32_t block_count_;
  Section bytes_;
  PackedLongs keys_, ends_;
};

}  // namespace diagon
