#include "postings/inverted_reader.h"

#include <algorithm>
#include <bit>

#include "base/error.h"
#include "encoding/packing.h"
#include "postings/format.h"

namespace diagon {
namespace {

constexpr uint32_t kMaxBits = 32;
constexpr uint64_t kMaxVintBytes = 10, kMaxVint32Bytes = 5;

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

uint64_t packed_words(uint32_t count, uint32_t bits) { return (uint64_t{count} * bits + 31) / 32; }

uint64_t position_block_count(const PostingsList& list) {
  return (list.total_term_freq + kPositionBlock - 1) / kPositionBlock;
}
uint64_t first_position_word(const PostingsList& list, uint64_t block) {
  return uint64_t{4} * (list.position_blocks[block] >> kPositionBitsBits);
}

const uint8_t* unsigned_bytes(const char* bytes) { return reinterpret_cast<const uint8_t*>(bytes); }

// Verifies `count` words of a section, `offset` words after `first`.
void need_words(const Section& section, const uint32_t* first, uint64_t offset, uint64_t count) {
  section.read(static_cast<uint64_t>(reinterpret_cast<const char*>(first) - section.data()) + 4 * offset, 4 * count);
}

// Asks for the blocks of a list. The last one starts at the word `last`, and has at most `most` words.
void need_blocks(const Section& section, const uint32_t* first, uint64_t last, uint64_t most) {
  const auto left = static_cast<uint64_t>(section.data() + section.size() - reinterpret_cast<const char*>(first)) / 4;
  need_words(section, first, 0, std::min(last + most + kPaddingWords, left));
}

class Terms final : public TermCursor {
 public:
  explicit Terms(const InvertedReader& field) : field_(field), walk_(field.dictionary()) {}
  bool next() override { return walk_.next(); }
  bool seek_ceil(std::string_view term) override { return walk_.seek_ceil(term); }
  std::string_view term() const override { return walk_.term(); }
  TermPostings postings() const override { return field_.at(walk_.ordinal()); }

 private:
  const InvertedReader& field_;
  TermIterator walk_;
};

}  // namespace

InvertedReader::InvertedReader(const SectionFile& file, std::string_view field, uint32_t max_doc)
    : prefix_("i/" + std::string(field) + "/"),
      max_doc_(max_doc),
      is_trusted_(file.section(prefix_ + "stats").is_trusted()),
      dictionary_(file, dictionary_prefix(field), max_doc),
      list_starts_(file.section(prefix_ + "list_starts"), dictionary_.size()),
      lists_(file.section(prefix_ + "lists")),
      headers_(file.section(prefix_ + "blocks")),
      words_(file.section(prefix_ + "docs")),
      position_blocks_(file.section(prefix_ + "position_blocks")),
      position_words_(file.section(prefix_ + "positions")) {
  const auto& stats = file.value<FieldStats>(prefix_ + "stats");
  doc_count = stats.doc_count;
  sum_total_term_freq = stats.sum_total_term_freq;
  sum_doc_freq = stats.sum_doc_freq;
  has_freqs = stats.has_freqs != 0;
  has_positions = stats.has_positions != 0;
  has_features = stats.has_features != 0;
  has_impacts_ = stats.has_impacts();
  repeats_positions = stats.repeats_positions != 0;
  if (doc_count == 0 || doc_count > max_doc || ((has_positions || has_features) && !has_freqs)) fail();
  if (stats.has_norms == 0) return;
  norm_bytes = file.section(prefix_ + "norms");
  if (norm_bytes.size() < max_doc) fail();
}

void InvertedReader::fail() const { fail_corrupt("inverted index is inconsistent [" + prefix_ + "]"); }

std::optional<TermPostings> InvertedReader::find(std::string_view term) const {
  const auto ordinal = dictionary_.find(term);
  return ordinal ? std::optional(at(*ordinal)) : std::nullopt;
}

std::unique_ptr<TermCursor> InvertedReader::terms() const { return std::make_unique<Terms>(*this); }

std::span<const uint32_t> InvertedReader::summary(
    SummaryKind kind, const std::function<std::vector<uint32_t>(const TermDictionary&)>& compute) const {
  auto create = [&] {
    auto made = std::make_unique<Summary>();
    made->numbers = compute(dictionary_);
    made->held.set(made->numbers.size() * sizeof(uint32_t));
    return made;
  };
  return summaries_[kind].get(create).numbers;
}

InvertedReader::TrigramsInMemory::TrigramsInMemory(const TermDictionary& dictionary) {
  SectionWriter out;
  TrigramIndexWriter writer(out);
  for (TermIterator each(dictionary); each.next();) {
    writer.add(each.ordinal() / kTermsPerBlock, each.term(), each.ordinal() % kTermsPerBlock == 0 ? 0 : each.shared());
  }
  writer.finish("");
  file = SectionFile::of_written(out);
  if (TrigramIndex::exists(*file, "")) index.emplace(*file, "", (dictionary.size() - 1) / kTermsPerBlock + 1);
  held.set(file->bytes().size());
}

const TrigramIndex* InvertedReader::trigrams() const {
  const TrigramsInMemory* built = trigrams_.find();
  return built != nullptr && built->index ? &*built->index : dictionary_.trigrams();
}

void InvertedReader::count_scanned(uint32_t terms) const {
  // The index takes one to two times the bytes of the terms. Searches work without it, so it yields to other memory.
  constexpr uint64_t kScans = 4, kMinTerms = 8192, kMaxBytes = 32 << 20, kMemoryShare = 8;
  if (dictionary_.size() < kMinTerms || dictionary_.term_bytes() > kMaxBytes) return;
  // Only the thread that completes a period builds it.
  const uint64_t period = kScans * dictionary_.size(), limit = native_memory::limit();
  if (scanned_terms_.fetch_add(terms, std::memory_order_relaxed) % period + terms < period) return;
  if (limit != 0 &&
      native_memory::bytes(MemoryCategory::kOrdinals) + 2 * dictionary_.term_bytes() > limit / kMemoryShare)
    return;
  trigrams_.get([this] { return std::make_unique<TrigramsInMemory>(dictionary_); });
}

std::string_view InvertedReader::list_bytes(uint64_t offset, uint64_t most) const {
  return lists_.read(offset, std::min(most, lists_.size() - offset));
}

TermPostings InvertedReader::at(uint32_t ordinal) const {
  const auto doc_freq = static_cast<uint32_t>(dictionary_.doc_freqs()[ordinal]);
  TermPostings term{doc_freq, doc_freq, list_starts_[ordinal], ordinal};
  if (doc_freq == 0 || doc_freq > doc_count) fail();
  if (!has_freqs) return term;
  const std::string_view head = list_bytes(term.list, kMaxVintBytes);
  const uint8_t *begin = unsigned_bytes(head.data()), *next = begin;
  term.total_term_freq += read_vint(next, begin + head.size());
  term.list += static_cast<uint64_t>(next - begin);
  return term;
}

PostingsList InvertedReader::list(const TermPostings& term, Reads reads) const {
  PostingsList list;
  list.doc_freq = term.doc_freq;
  list.total_term_freq = term.total_term_freq;
  list.has_freqs = has_freqs;
  list.has_positions = has_positions && (reads == Reads::kPositions || list.is_short());
  if (!has_freqs && term.doc_freq == 1) {
    if (term.list >= max_doc_) fail();
    list.only_doc = static_cast<uint32_t>(term.list);
    return list;
  }
  if (!has_impacts_ && !list.is_short() && term.doc_freq == max_doc_) {
    read_full(list);
    return list;
  }
  const uint64_t numbers = 2 * uint64_t{term.doc_freq} + (has_positions ? term.total_term_freq : 0);
  const std::string_view bytes =
      list_bytes(term.list, list.is_short() ? numbers * kMaxVint32Bytes + 8 : 5 * kMaxVintBytes);
  const uint8_t *begin = unsigned_bytes(bytes.data()), *end = begin + bytes.size();
  if (list.is_short()) {
    list.bytes = begin;
    list.bytes_end = end;
  } else {
    read_long(list, begin, end);
  }
  if (!is_trusted_) check_once(term.ordinal, list);
  return list;
}

void InvertedReader::read_long(PostingsList& list, const uint8_t* at, const uint8_t* end) const {
  const uint64_t impacts = read_vint(at, end);
  auto words_at = [&](const Section& section) {
    const uint64_t word = read_vint(at, end);
    if (word > section.size() / sizeof(uint32_t)) fail();
    return reinterpret_cast<const uint32_t*>(section.data()) + word;
  };
  if (has_impacts_ ? impacts < kMinImpacts || impacts > kMaxImpacts || impacts % 2 != 0 : impacts != 0) fail();
  const uint32_t n = list.block_count = (list.doc_freq + kPostingsBlock - 1) / kPostingsBlock;
  const uint32_t group_words = has_impacts_ ? kGroupImpacts / 2 * list.group_count() : 0;
  const uint32_t* next = list.last_docs = words_at(headers_);
  if (uint64_t{n} * (3 + impacts / 2 + (has_positions ? 1 : 0)) + group_words >
      static_cast<uint64_t>(headers_.data() + headers_.size() - reinterpret_cast<const char*>(next)) / sizeof(uint32_t))
    fail();
  list.references = reinterpret_cast<const BlockReference*>(next += n);
  list.block_impacts = static_cast<uint32_t>(impacts);
  list.impacts = reinterpret_cast<const Impact*>(next += 2 * n);
  list.group_impacts = reinterpret_cast<const Impact*>(next += list.block_impacts / 2 * n);
  list.first_positions = next + group_words;
  list.words = words_at(words_);
  // Each call starts all reads of its range at once.
  need_words(headers_, list.last_docs, 0,
             static_cast<uint64_t>(list.first_positions - list.last_docs) + (has_positions ? n : 0));
  need_blocks(words_, list.words, list.references[n - 1].word, 2 * kMaxBitWords + kPostingsBlock);
  if (!list.has_positions) return;
  list.position_blocks = words_at(position_blocks_);
  list.position_words = words_at(position_words_);
  if (list.total_term_freq == 0 || list.total_term_freq > UINT32_MAX) fail();
  need_words(position_blocks_, list.position_blocks, 0, position_block_count(list));
  need_blocks(position_words_, list.position_words, first_position_word(list, position_block_count(list) - 1),
              kPositionBlock);
}

// Its gaps take no bits, so the blocks need only their headers.
void InvertedReader::read_full(PostingsList& list) const {
  const uint32_t n = list.block_count = (max_doc_ + kPostingsBlock - 1) / kPostingsBlock;
  const std::vector<uint32_t>& headers = full_headers_.get([&] {
    auto made = std::make_unique<std::vector<uint32_t>>(size_t{3} * n + kPaddingWords);
    for (uint32_t block = 0; block < n; ++block) (*made)[block] = std::min((block + 1) * kPostingsBlock, max_doc_) - 1;
    return made;
  });
  list.last_docs = headers.data();
  list.words = headers.data() + n;
  list.references = reinterpret_cast<const BlockReference*>(list.words);
}

void InvertedReader::check_once(uint32_t ordinal, const PostingsList& list) const {
  using Flags = std::unique_ptr<std::atomic<uint8_t>[]>;
  std::atomic<uint8_t>& flags = checked_.get([this] {
    return std::make_unique<Flags>(std::make_unique<std::atomic<uint8_t>[]>(dictionary_.size() / 4 + 1));
  })[ordinal / 4];
  const auto docs = static_cast<uint8_t>(1 << ordinal % 4 * 2), positions = static_cast<uint8_t>(docs << 1);
  if ((flags & docs) == 0) {
    if (!(list.is_short() ? is_consistent_short(list) : is_consistent_long(list))) fail();
    flags |= docs;
  }
  if (list.has_positions && !list.is_short() && (flags & positions) == 0) {
    if (!has_valid_positions(list)) fail();
    flags |= positions;
  }
}

bool InvertedReader::is_consistent_short(const PostingsList& list) const {
  // The gaps of a list without frequencies are read in words of eight bytes.
  if (!has_freqs && (list.bytes == list.bytes_end || list.bytes[0] > kMaxBits ||
                     1 + list.doc_freq * list.bytes[0] / 8 + 8 > list.bytes_end - list.bytes))
    return false;
  uint32_t docs[kPostingsBlock], freqs[kPostingsBlock];
  const uint8_t* positions = list.unpack_short(docs, freqs);
  return ascend(UINT32_MAX, docs, list.doc_freq, max_doc_) && sum(freqs, list.doc_freq) == list.total_term_freq &&
         (!has_positions || list.total_term_freq <= static_cast<uint64_t>(list.bytes_end - positions));
}

// Checks what readers rely on: documents ascend and are less than max_doc, frequencies add up, and the data is within
// its section.
bool InvertedReader::is_consistent_long(const PostingsList& list) const {
  uint32_t docs[kPostingsBlock], freqs[kPostingsBlock + kKernelPadding];
  uint64_t total = 0;
  for (uint32_t block = 0; block < list.block_count; ++block) {
    const BlockReference& reference = list.references[block];
    const uint32_t size = list.block_size(block);
    if (reference.bit_words > kMaxBitWords || reference.freq_bits > kMaxBits || reference.doc_bits > kMaxBits)
      return false;
    const uint64_t words =
        (reference.bit_words != 0 ? 2 * reference.bit_words : packed_words(size, reference.doc_bits)) +
        (has_freqs ? packed_words(size, reference.freq_bits) : 0);
    need_words(words_, list.words, reference.word, words + kPaddingWords);
    uint32_t bits = 0;
    for (uint32_t i = 0; i < reference.bit_words; ++i)
      bits += static_cast<uint32_t>(std::popcount(list.bit_word(block, i)));
    if (reference.bit_words != 0 && bits != size) return false;
    list.unpack_docs(block, docs);
    list.unpack_freqs(block, freqs);
    const uint64_t more = sum(freqs, size);
    if (!ascend(list.base_of(block), docs, size, max_doc_) || docs[size - 1] != list.last_docs[block] || more == 0 ||
        (has_positions && list.first_positions[block] != total))
      return false;
    total += more;
  }
  return total == list.total_term_freq;
}

// Positions are not decoded, since any value is safe.
bool InvertedReader::has_valid_positions(const PostingsList& list) const {
  for (uint64_t block = 0; block < position_block_count(list); ++block) {
    const uint32_t bits = list.position_blocks[block] & ((1u << kPositionBitsBits) - 1);
    const auto count =
        static_cast<uint32_t>(std::min<uint64_t>(kPositionBlock, list.total_term_freq - block * kPositionBlock));
    if (bits > kMaxBits) return false;
    need_words(position_words_, list.position_words, first_position_word(list, block),
               packed_words(count, bits) + kPaddingWords);
  }
  return true;
}

void InvertedReader::verify() const {
  for (uint32_t ordinal = 0; ordinal < dictionary_.size(); ++ordinal) list(at(ordinal), Reads::kPositions);
}

}  // namespace diagon
