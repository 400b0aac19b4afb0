#include "postings/postings.h"

#include <algorithm>
#include <bit>

#include "base/error.h"
#include "postings/format.h"
#include "postings/packing.h"
#include "postings/term_dictionary.h"
#include "store/section_file.h"

namespace diagon {
namespace {

// How much room a list has in the sections that it points into, from its own data on.
struct ListLimits {
  uint32_t max_doc = 0;
  uint64_t words = 0;
  uint64_t position_blocks = 0;
  uint64_t position_words = 0;
};

constexpr uint64_t kPadding = 2;  // words that readers may read beyond packed values
constexpr uint32_t kMaxBits = 32;

// `base` is the previous document, or -1.
bool ascend(uint32_t base, const uint32_t* docs, uint32_t count, uint32_t max_doc) {
  uint32_t descents = 0;  // the compiler vectorizes a sum, but not a conjunction
  for (size_t i = 1; i < count; ++i) descents += docs[i - 1] >= docs[i];
  return descents == 0 && base + 1 <= docs[0] && docs[count - 1] < max_doc;
}

// Returns 0 if a frequency is invalid.
uint64_t sum(const uint32_t* freqs, uint32_t count) {
  uint64_t total = 0;
  uint32_t bits = 0;  // the highest is set by a frequency that is 0 or above INT32_MAX
  for (size_t i = 0; i < count; ++i) {
    bits |= freqs[i] | (freqs[i] - 1);
    total += freqs[i];
  }
  return bits <= INT32_MAX ? total : 0;
}

uint64_t packed_words(uint32_t count, uint32_t bits) {
  return count == kPostingsBlock ? interleaved_words(bits) : (uint64_t{count} * bits + 31) / 32;
}

bool is_consistent_short(const PostingsList& list, uint32_t max_doc) {
  uint32_t docs[kPostingsBlock], freqs[kPostingsBlock];
  const uint8_t* positions = list.unpack_short(docs, freqs);
  return ascend(UINT32_MAX, docs, list.doc_freq, max_doc) && sum(freqs, list.doc_freq) == list.total_term_freq &&
         (!list.has_positions || list.total_term_freq <= static_cast<uint64_t>(list.bytes_end - positions));
}

// Checks that the data of a block is within `words` words, and that a bit set has one bit per document.
bool has_valid_data(const PostingsList& list, uint32_t block, uint64_t words) {
  const BlockReference& reference = list.references[block];
  uint32_t size = list.block_size(block);
  if (reference.bit_words > kMaxBitWords || reference.freq_bits > kMaxBits ||
      (reference.bit_words == 0 && reference.doc_bits > kMaxBits))
    return false;
  uint64_t needed =
      reference.bit_words != 0 ? uint64_t{2} * reference.bit_words : packed_words(size, reference.doc_bits);
  if (list.has_freqs) needed += packed_words(size, reference.freq_bits);
  if (reference.word + needed + kPadding > words) return false;
  uint32_t bits = 0;
  for (uint32_t i = 0; i < reference.bit_words; ++i)
    bits += static_cast<uint32_t>(std::popcount(list.bit_word(block, i)));
  return reference.bit_words == 0 || bits == size;
}

bool has_valid_positions(const PostingsList& list, const ListLimits& limits) {
  if (list.total_term_freq > UINT32_MAX) return false;
  uint64_t blocks = (list.total_term_freq + kPositionBlock - 1) / kPositionBlock;
  if (blocks > limits.position_blocks) return false;
  for (uint64_t b = 0; b < blocks; ++b) {
    uint32_t bits = list.position_blocks[b] & ((1u << kPositionBitsBits) - 1);
    uint64_t begin = uint64_t{4} * (list.position_blocks[b] >> kPositionBitsBits);
    auto count = static_cast<uint32_t>(std::min<uint64_t>(kPositionBlock, list.total_term_freq - b * kPositionBlock));
    if (bits > kMaxBits || begin + packed_words(count, bits) + kPadding > limits.position_words) return false;
  }
  return true;
}

// Checks what readers rely on: documents ascend and are less than max_doc, frequencies add up, and the data is within
// the limits. Decodes all documents and frequencies. Positions are not decoded, since any value is safe. The headers of
// the list are within their section.
bool is_consistent(const PostingsList& list, const ListLimits& limits) {
  if (list.doc_freq == 0) return false;
  if (list.is_short()) return is_consistent_short(list, limits.max_doc);
  uint32_t docs[kPostingsBlock], freqs[kPostingsBlock + kKernelPadding];
  uint64_t total = 0;
  for (uint32_t block = 0; block < list.block_count; ++block) {
    if (!has_valid_data(list, block, limits.words)) return false;
    uint32_t size = list.block_size(block);
    list.unpack_docs(block, docs);
    list.unpack_freqs(block, freqs);
    if (!ascend(list.base_of(block), docs, size, limits.max_doc) || docs[size - 1] != list.last_docs[block])
      return false;
    if (list.has_positions && list.first_positions[block] != total) return false;
    uint64_t more = sum(freqs, size);
    if (more == 0) return false;
    total += more;
  }
  return total == list.total_term_freq && (!list.has_positions || has_valid_positions(list, limits));
}

struct Sections {
  TermDictionary terms;
  std::string_view lists;
  std::span<const uint32_t> headers;
  std::span<const uint32_t> words;
  std::span<const uint32_t> position_blocks;
  std::span<const uint32_t> position_words;
  bool has_freqs = false;
  bool has_positions = false;

  // Reads the statistics at the beginning of a list, and moves `at` behind them.
  TermPostings head(uint32_t list, const uint8_t*& at) const {
    at = reinterpret_cast<const uint8_t*>(lists.data()) + std::min<size_t>(list, lists.size());
    TermPostings head;
    head.list = list;
    uint64_t first = read_vint(at, end());
    head.doc_freq = static_cast<uint32_t>(has_freqs ? first >> 1 : first);
    head.total_term_freq = head.doc_freq + (has_freqs && (first & 1) == 0 ? read_vint(at, end()) : 0);
    return head;
  }
  const uint8_t* end() const { return reinterpret_cast<const uint8_t*>(lists.data()) + lists.size(); }
  TermPostings postings(uint32_t list) const {
    const uint8_t* at;
    return head(list, at);
  }
  PostingsList list(const TermPostings& term) const;
  bool is_consistent(const TermPostings& term, uint32_t max_doc) const;
};

PostingsList Sections::list(const TermPostings& term) const {
  const uint8_t* at;
  head(term.list, at);
  PostingsList list;
  list.doc_freq = term.doc_freq;
  list.total_term_freq = term.total_term_freq;
  list.has_freqs = has_freqs;
  list.has_positions = has_positions;
  if (list.is_short()) {
    list.bytes = at;
    list.bytes_end = end();
    return list;
  }
  uint64_t impacts = read_vint(at, end());
  uint64_t header = read_vint(at, end()), word = read_vint(at, end()), position_block = read_vint(at, end()),
           position_word = read_vint(at, end());
  list.block_count = (list.doc_freq + kPostingsBlock - 1) / kPostingsBlock;
  uint32_t n = list.block_count, groups = list.group_count();
  uint64_t size = uint64_t{n} * (3 + impacts / 2 + (has_positions ? 1 : 0)) + uint64_t{groups} * kGroupImpacts / 2;
  if (impacts < kMinImpacts || impacts > kMaxImpacts || impacts % 2 != 0 || header + size > headers.size() ||
      word >= words.size() || position_block > position_blocks.size() || position_word >= position_words.size()) {
    throw Error(ErrorCode::kCorruptIndex, "a postings list points beyond the end of its file");
  }
  const uint32_t* next = headers.data() + header;
  list.last_docs = next;
  list.references = reinterpret_cast<const BlockReference*>(next += n);
  list.block_impacts = static_cast<uint32_t>(impacts);
  list.impacts = reinterpret_cast<const Impact*>(next += 2 * n);
  list.group_impacts = reinterpret_cast<const Impact*>(next += list.block_impacts / 2 * n);
  list.first_positions = next + kGroupImpacts / 2 * groups;
  list.words = words.data() + word;
  list.position_blocks = position_blocks.data() + position_block;
  list.position_words = position_words.data() + position_word;
  return list;
}

bool Sections::is_consistent(const TermPostings& term, uint32_t max_doc) const {
  if (term.doc_freq > max_doc) return false;
  PostingsList found = list(term);
  ListLimits limits{.max_doc = max_doc};
  if (!found.is_short()) {
    limits.words = static_cast<uint64_t>(words.data() + words.size() - found.words);
    limits.position_blocks =
        static_cast<uint64_t>(position_blocks.data() + position_blocks.size() - found.position_blocks);
    limits.position_words = static_cast<uint64_t>(position_words.data() + position_words.size() - found.position_words);
  }
  return diagon::is_consistent(found, limits);
}

class Terms final : public TermCursor {
 public:
  explicit Terms(const Sections& sections) : sections_(sections), walk_(sections.terms) {}
  bool next() override { return walk_.next(); }
  bool seek_ceil(std::string_view term) override { return walk_.seek_ceil(term); }
  size_t shared() const override { return walk_.shared(); }
  std::string_view term() const override { return walk_.term(); }
  TermPostings postings() const override { return sections_.postings(walk_.list()); }

 private:
  const Sections& sections_;
  TermIterator walk_;
};

class Field final : public InvertedField {
 public:
  Field(const SectionFile& file, const std::string& prefix, uint32_t max_doc) : prefix_(prefix), max_doc_(max_doc) {
    auto stats = file.array<FieldStats>(prefix + "stats");
    sections_.terms.bytes = file.section(prefix + "terms");
    sections_.terms.blocks = file.array<TermBlock>(prefix + "term_blocks");
    sections_.lists = file.section(prefix + "lists");
    sections_.headers = file.array<uint32_t>(prefix + "blocks");
    sections_.words = file.array<uint32_t>(prefix + "docs");
    sections_.position_blocks = file.array<uint32_t>(prefix + "position_blocks");
    sections_.position_words = file.array<uint32_t>(prefix + "positions");
    std::string_view norm_bytes = file.section(prefix + "norms");
    if (stats.size() != 1 ||
        sections_.terms.blocks.size() != (stats[0].term_count + uint64_t{kTermsPerBlock} - 1) / kTermsPerBlock ||
        (stats[0].has_norms != 0 && norm_bytes.size() != max_doc)) {
      fail();
    }
    doc_count = stats[0].doc_count;
    sum_total_term_freq = stats[0].sum_total_term_freq;
    sum_doc_freq = stats[0].sum_doc_freq;
    sections_.terms.count = stats[0].term_count;
    has_freqs = sections_.has_freqs = stats[0].has_freqs != 0;
    has_positions = sections_.has_positions = stats[0].has_positions != 0;
    has_features = stats[0].has_features != 0;
    repeats_positions = stats[0].repeats_positions != 0;
    norms = stats[0].has_norms != 0 ? reinterpret_cast<const uint8_t*>(norm_bytes.data()) : nullptr;
  }

  std::optional<TermPostings> find(std::string_view term) const override {
    auto list = sections_.terms.find(term);
    return list ? std::optional(sections_.postings(*list)) : std::nullopt;
  }
  std::unique_ptr<TermCursor> terms() const override { return std::make_unique<Terms>(sections_); }
  PostingsList list(const TermPostings& term) const override { return sections_.list(term); }
  uint64_t count_terms() const override { return sections_.terms.count; }
  void verify() const override {
    TermIterator walk(sections_.terms);
    std::string previous;
    uint64_t postings = 0, occurrences = 0;
    uint32_t most = 0;
    for (uint64_t count = 0; walk.next(); ++count) {
      TermPostings term = sections_.postings(walk.list());
      if ((count != 0 && walk.term() <= previous) || !sections_.is_consistent(term, max_doc_)) fail();
      previous = walk.term();
      most = std::max(most, term.doc_freq);
      postings += term.doc_freq;
      occurrences += term.total_term_freq;
    }
    if (postings != sum_doc_freq || occurrences != sum_total_term_freq || doc_count < most || doc_count > max_doc_)
      fail();
  }

 private:
  [[noreturn]] void fail() const {
    throw Error(ErrorCode::kCorruptIndex, "inverted index is inconsistent [" + prefix_ + "]");
  }

  std::string prefix_;
  uint32_t max_doc_;
  Sections sections_;
};

}  // namespace

std::unique_ptr<const InvertedField> open_inverted(const SectionFile& file, const std::string& field,
                                                   uint32_t max_doc) {
  std::string prefix = "i/" + field + "/";
  if (!file.has(prefix + "stats")) return nullptr;
  return std::make_unique<Field>(file, prefix, max_doc);
}

}  // namespace diagon
