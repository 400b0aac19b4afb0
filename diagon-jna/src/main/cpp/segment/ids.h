#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "encoding/packed_longs.h"
#include "encoding/term_dictionary.h"

namespace diagon {

inline constexpr std::string_view kBase64Url = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
inline constexpr uint8_t kNoBase64Digit = 64;
inline constexpr std::array<uint8_t, 256> kBase64UrlDigits = [] {
  std::array<uint8_t, 256> digits;
  digits.fill(kNoBase64Digit);
  for (uint8_t digit = 0; digit < kNoBase64Digit; ++digit) digits[static_cast<uint8_t>(kBase64Url[digit])] = digit;
  return digits;
}();

// A document id as a stem and a counter. A generated id has 20 characters of base64url, and its last eight count up.
// So all generated ids of a segment share a few stems, and their counters pack into a few bits.
struct IdKey {
  explicit IdKey(std::string_view id);

  std::string_view stem;
  uint64_t counter = 0;  // one more than the number that the last eight characters stand for; 0: the stem is the id
  uint64_t hash;         // of the stem
};

// The ids of a segment. Their ranks order them by stem and counter, and equal ones from the newest to the oldest. They
// consist of a dictionary of the stems, and of these sections "s/id/…". All but the last are PackedLongs.
//
//   first_ranks  by stem: the rank of its first id. The dictionary has their number as the document frequency
//   stems        by rank: the ordinal of the stem
//   counters     by rank
//   docs         by rank
//   ranks        by document
//   filter       u64 words: a Bloom filter of the stems, with all bits of a stem in one word
class IdWriter {
 public:
  IdWriter(SectionWriter& out, uint32_t max_doc, uint64_t max_stems);

  // Adds the ids of a stem in the order of their ranks. Then call end_stem().
  void add(uint64_t counter, uint32_t doc);
  // Stems ascend. One without ids is left out.
  void end_stem(std::string_view stem);
  void finish();

 private:
  SectionWriter& out_;
  TermDictionaryWriter dictionary_;
  PackedLongsWriter first_ranks_, stems_, counters_, docs_;
  std::vector<uint32_t> ranks_;
  std::vector<uint64_t> filter_;
  uint64_t first_rank_ = 0;
};

// Every method may throw kCorruptIndex.
class IdReader {
 public:
  struct Ranks {
    uint64_t begin = 0, end = 0;
  };

  IdReader(const SectionFile& file, uint32_t max_doc);

  std::string id(uint32_t doc) const;
  // The same in two steps, so that the cache misses of several documents overlap. Takes at most kPackedBlock of them.
  struct Place {
    TermDictionary::Place stem;
    uint64_t counter;
  };
  void locate(std::span<const uint32_t> docs, Place* out) const;
  void read(const Place& place, std::string& id) const;
  // Returns the newest document with the id.
  std::optional<uint32_t> find(const IdKey& key) const;
  // Returns a counter above all that the stem of the key has here, or 0 if it has none.
  uint64_t counter_limit(const IdKey& key) const;

  const TermDictionary& stems() const noexcept { return dictionary_; }
  Ranks ranks_of(uint32_t stem) const;
  const PackedLongs& counters() const noexcept { return counters_; }
  const PackedLongs& docs() const noexcept { return docs_; }

 private:
  Ranks ranks_of(const IdKey& key) const;

  TermDictionary dictionary_;
  PackedLongs first_ranks_, stems_, counters_, docs_, ranks_;
  Section filter_;
};

}  // namespace diagon
