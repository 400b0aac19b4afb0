// Over 400 lines, because the writer, the lookups and the iterator share the encoding of blocks.

#include "encoding/term_dictionary.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "base/assertions.h"
#include "encoding/packing.h"
#include "store/format_limits.h"

namespace diagon {
namespace {

// The largest number that fits into half a byte. It means that a variable-length integer follows.
constexpr size_t kEscape = 15;
// The most bytes of an entry before its suffix.
constexpr size_t kMaxEntryHead = 21;

// Symbols are chosen by a sample of the first suffixes. With fewer bytes, the table would cost more than it saves.
constexpr size_t kMinCompressedBytes = 32 << 10, kMaxWaitingBytes = 1 << 20, kSymbolSampleBytes = 16 << 10;
constexpr size_t kMaxSampleOfTerm = 128;

// The first eight bytes, padded with zeros, as a number that compares like the string.
uint64_t big_endian(std::string_view term) {
  uint64_t value = 0;
  if (term.size() >= 8) {
    std::memcpy(&value, term.data(), 8);
    return __builtin_bswap64(value);
  }
  for (size_t i = 0; i < term.size(); ++i) value |= uint64_t{static_cast<uint8_t>(term[i])} << (56 - 8 * i);
  return value;
}

size_t common_prefix(std::string_view a, std::string_view b) {
  const size_t most = std::min(a.size(), b.size());
  size_t at = 0;
  while (at + 8 <= most && std::memcmp(a.data() + at, b.data() + at, 8) == 0) at += 8;
  while (at < most && a[at] == b[at]) ++at;
  return at;
}

struct SuffixOrder {
  size_t common;  // bytes
  int sign;       // below 0: the suffix is less
};

// Compares a suffix, as it is stored, with a text. It decodes only the symbols up to the first difference.
inline SuffixOrder compare_suffix(const SymbolTable* symbols, std::string_view suffix, std::string_view text) {
  size_t common = 0;
  for (size_t at = 0; at < suffix.size(); ++at) {
    const auto code = static_cast<uint8_t>(suffix[at]);
    uint64_t bytes = code;
    uint32_t size = 1;
    if (symbols != nullptr && code != SymbolTable::kEscape) {
      bytes = symbols->symbols[code];
      size = symbols->sizes[code];
    } else if (symbols != nullptr && ++at < suffix.size()) {
      bytes = static_cast<uint8_t>(suffix[at]);
    }
    for (; size > 0; --size, bytes >>= 8, ++common) {
      const int sign = common == text.size() ? 1 : static_cast<uint8_t>(bytes) - static_cast<uint8_t>(text[common]);
      if (sign != 0) return {common, sign};
    }
  }
  return {common, common == text.size() ? 0 : -1};
}

// The base with which most of the numbers fit into half a byte.
uint16_t base_for(std::vector<size_t>& numbers) {
  if (numbers.empty()) return 0;
  const auto middle = numbers.begin() + std::ssize(numbers) / 2;
  std::nth_element(numbers.begin(), middle, numbers.end());
  return static_cast<uint16_t>(std::clamp<size_t>(*middle, kEscape / 2, UINT16_MAX) - kEscape / 2);
}

}  // namespace

TermDictionaryWriter::TermDictionaryWriter(SectionWriter& out, Compression compression, bool with_trigrams)
    : out_(out),
      terms_(out.spool()),
      blocks_(out.spool()),
      doc_freqs_(out.spool()),
      is_sampling_(compression == Compression::kIfLarge) {
  if (with_trigrams && out.version() >= kIndexesFileVersion) trigrams_ = std::make_unique<TrigramIndexWriter>(out);
}

void TermDictionaryWriter::add(std::string_view term, uint32_t doc_freq) {
  format_limits::terms.check(meta_.count + uint64_t{1});
  const size_t shared = meta_.count++ % kTermsPerBlock == 0 ? 0 : common_prefix(previous_, term);
  previous_ = term;
  if (trigrams_ != nullptr) trigrams_->add((meta_.count - 1) / kTermsPerBlock, term, shared);
  doc_freqs_.add(doc_freq);
  if (!is_sampling_) return write(shared, term.substr(shared));
  waiting_.push_back({static_cast<uint32_t>(shared), static_cast<uint32_t>(term.size() - shared)});
  waiting_suffixes_ += term.substr(shared);
  if (waiting_suffixes_.size() >= kMaxWaitingBytes) write_waiting();
}

void TermDictionaryWriter::train() {
  std::vector<std::string_view> sample;
  std::vector<size_t> prefixes, suffixes;
  const size_t bytes = std::min(waiting_suffixes_.size(), waiting_.size() * kMaxSampleOfTerm);
  const size_t step = bytes / kSymbolSampleBytes | 1;  // odd, so that it takes every place in a block
  for (size_t i = 0, at = 0; i < waiting_.size(); at += waiting_[i++].size) {
    if (i % step != 0) continue;
    sample.push_back(
        std::string_view(waiting_suffixes_).substr(at, std::min<size_t>(waiting_[i].size, kMaxSampleOfTerm)));
    prefixes.push_back(waiting_[i].shared);
  }
  auto encoder = std::make_unique<const SymbolEncoder>(sample);
  size_t plain = 0, compressed = 0;
  for (std::string_view suffix : sample) {
    codes_.clear();
    encoder->encode(suffix, codes_);
    plain += suffix.size();
    compressed += suffixes.emplace_back(codes_.size());
  }
  meta_.prefix_base = base_for(prefixes);
  // Every read of a compressed suffix has to decode it, so the symbols must save at least a quarter.
  if (compressed > plain * 3 / 4) return;
  meta_.suffix_base = base_for(suffixes);
  encoder_ = std::move(encoder);
}

void TermDictionaryWriter::write_waiting() {
  if (waiting_suffixes_.size() >= kMinCompressedBytes) train();
  is_sampling_ = false;
  size_t at = 0;
  for (const auto& [shared, size] : waiting_) {
    write(shared, std::string_view(waiting_suffixes_).substr(at, size));
    at += size;
  }
  waiting_ = {};
  waiting_suffixes_ = {};
}

void TermDictionaryWriter::write(size_t shared, std::string_view suffix) {
  if (encoder_ != nullptr) {
    codes_.clear();
    encoder_->encode(suffix, codes_);
    suffix = codes_;
  }
  if (written_++ % kTermsPerBlock == 0) {
    terms_.append(block_);
    block_.clear();
    blocks_.add(terms_.size());
    append_vint(suffix.size(), block_);
  } else {
    // A number below its base wraps around, so it is escaped like one that is too large.
    const size_t upper = std::min(shared - meta_.prefix_base, kEscape);
    const size_t lower = std::min(suffix.size() - meta_.suffix_base, kEscape);
    block_ += static_cast<char>(upper << 4 | lower);
    if (upper == kEscape) append_vint(shared, block_);
    if (lower == kEscape) append_vint(suffix.size(), block_);
  }
  block_ += suffix;
}

void TermDictionaryWriter::finish(const std::string& prefix) {
  if (meta_.count == 0) return;
  if (is_sampling_) write_waiting();
  terms_.append(block_);
  out_.add(prefix + "terms", terms_);
  doc_freqs_.finish(prefix + "doc_freqs", out_);
  blocks_.finish(prefix + "term_blocks", out_);
  if (encoder_ != nullptr) out_.add_value(prefix + "term_symbols", encoder_->table());
  out_.add_value(prefix + "term_meta", meta_);
  if (trigrams_ != nullptr) trigrams_->finish(prefix);
}

TermDictionary::TermDictionary(const SectionFile& file, const std::string& prefix, uint32_t max_doc) {
  if (!file.has(prefix + "term_meta")) return;
  meta_ = file.value<DictionaryMeta>(prefix + "term_meta");
  terms_ = file.section(prefix + "terms");
  if (meta_.count > terms_.size() || meta_.count == UINT32_MAX) fail_corrupt("terms are missing [" + prefix + "]");
  blocks_ = PackedLongs(file.section(prefix + "term_blocks"),
                        (meta_.count + uint64_t{kTermsPerBlock} - 1) / kTermsPerBlock, terms_.size());
  doc_freqs_ = PackedLongs(file.section(prefix + "doc_freqs"), meta_.count, max_doc);
  if (file.has(prefix + "term_symbols")) symbols_ = &file.value<SymbolTable>(prefix + "term_symbols");
  if (TrigramIndex::exists(file, prefix)) trigrams_ = std::make_shared<TrigramIndex>(file, prefix, block_count());
  pivot_count_ = std::min(block_count() / 2, 4096u);
  if (pivot_count_ > 1) pivots_ = std::make_unique<std::atomic<uint64_t>[]>(pivot_count_);
}

inline std::string_view TermDictionary::take(const uint8_t*& at, uint64_t size) const {
  const auto left = static_cast<uint64_t>(end() - at);
  const std::string_view bytes(reinterpret_cast<const char*>(at), std::min(size, left));
  terms_.need(at, std::min(bytes.size() + kMaxEntryHead, left));  // with the head of the next entry
  at += bytes.size();
  return bytes;
}

inline TermDictionary::Entry TermDictionary::read_first(uint32_t block, const uint8_t*& at) const {
  at = reinterpret_cast<const uint8_t*>(terms_.data()) + blocks_[block];
  take(at, 0);
  const uint64_t size = read_vint(at, end());
  return {0, take(at, size)};
}

inline TermDictionary::Head TermDictionary::read_head(const uint8_t*& at) const {
  if (at == end()) return {};
  const size_t upper = *at >> 4, lower = *at & 15;
  ++at;
  const uint64_t shared = upper == kEscape ? read_vint(at, end()) : upper + meta_.prefix_base;
  const uint64_t size = lower == kEscape ? read_vint(at, end()) : lower + meta_.suffix_base;
  return {shared, size};
}

inline TermDictionary::Entry TermDictionary::read_next(const uint8_t*& at) const {
  const auto [shared, size] = read_head(at);
  return {shared, take(at, size)};
}

inline void TermDictionary::append_suffix(const Entry& entry, std::string& out) const {
  if (symbols_ == nullptr)
    out += entry.suffix;
  else
    symbols_->decode(entry.suffix, out);
}

inline std::string_view TermDictionary::suffix_of(const Entry& entry, std::string& buffer) const {
  if (symbols_ == nullptr) return entry.suffix;
  buffer.clear();
  symbols_->decode(entry.suffix, buffer);
  return buffer;
}

TermDictionary::Place TermDictionary::locate(uint32_t ordinal) const {
  if (ordinal >= size()) throw Error(ErrorCode::kInternal, "a dictionary has no such term");
  const uint8_t* block = reinterpret_cast<const uint8_t*>(terms_.data()) + blocks_[ordinal / kTermsPerBlock];
  // The term is found by a walk from the start of its block.
  constexpr size_t kLine = 64, kMaxLines = 6;
  const size_t walked =
      std::min<size_t>((ordinal % kTermsPerBlock + 1) * (meta_.suffix_base + kEscape / 2) + kLine, kMaxLines * kLine);
  for (size_t at = 0; at < walked; at += kLine) __builtin_prefetch(block + at);
  return {block, ordinal % kTermsPerBlock};
}

void TermDictionary::append_term(Place place, std::string& out) const {
  constexpr size_t kUsualBlockBytes = 384;
  const uint8_t *at = place.block, *verified = at, *const limit = end();
  auto need_next_head = [&] {
    if (verified - at >= static_cast<ptrdiff_t>(kMaxEntryHead) || verified == limit) return;
    const uint8_t* to = at + std::min(kUsualBlockBytes, static_cast<size_t>(limit - at));
    terms_.need(verified, static_cast<size_t>(to - verified));
    verified = to;
  };
  struct Part {
    const uint8_t* suffix;
    size_t shared, size;
  };
  std::array<Part, kTermsPerBlock> parts;
  need_next_head();
  Head head{0, read_vint(at, limit)};
  for (uint32_t i = 0;; ++i, head = read_head(at)) {
    const auto [shared, size] = head;
    parts[i] = {at, shared, std::min(size, static_cast<uint64_t>(limit - at))};
    at += parts[i].size;
    need_next_head();
    if (i == place.index) break;
  }
  // The term has bytes of an entry only if all later entries share more with their predecessors. A branch could not
  // predict that. Bit i stands for entry i.
  uint32_t chosen = 0;
  for (size_t i = place.index + 1, least = SIZE_MAX; i-- > 0; least = std::min(least, parts[i].shared))
    chosen = 2 * chosen + static_cast<uint32_t>(parts[i].shared < least);
  // The parts overwrite each other in a buffer, unless they might not fit.
  constexpr size_t kShortCopy = 16, kBufferBytes = 16 << 10;
  static_assert(kShortCopy <= kMaxEntryHead);  // so the excess bytes are verified
  std::array<char, kBufferBytes + kShortCopy> buffer;
  const bool fits =
      static_cast<size_t>(at - place.block) <= kBufferBytes / 8 && static_cast<size_t>(limit - at) >= kShortCopy;
  char* to = buffer.data();
  for (const size_t begin = out.size(); chosen != 0;) {
    const Part& part = parts[static_cast<size_t>(std::countr_zero(chosen))];
    chosen &= chosen - 1;
    const size_t until = chosen != 0 ? parts[static_cast<size_t>(std::countr_zero(chosen))].shared : SIZE_MAX / 2;
    const size_t wanted = (until - part.shared) * (symbols_ == nullptr ? 1 : 2);  // a byte takes at most two codes
    const std::string_view suffix(reinterpret_cast<const char*>(part.suffix), std::min(part.size, wanted));
    if (!fits) {
      append_suffix({0, suffix}, out);
      if (out.size() - begin > until) out.erase(begin + until);
    } else if (symbols_ != nullptr) {
      to = buffer.data() + std::min(until, static_cast<size_t>(symbols_->decode(suffix, to) - buffer.data()));
    } else {
      for (size_t i = 0; i < suffix.size(); i += kShortCopy) std::memcpy(to + i, suffix.data() + i, kShortCopy);
      to += suffix.size();
    }
  }
  out.append(buffer.data(), static_cast<size_t>(to - buffer.data()));
}

uint32_t TermDictionary::block_of(std::string_view term, uint32_t from) const {
  const uint64_t first_bytes = big_endian(term);
  std::string buffer;
  auto first_of = [&](uint32_t block) {
    const uint8_t* at;
    return suffix_of(read_first(block, at), buffer);
  };
  auto begins_after = [&](uint32_t block) {
    if (symbols_ == nullptr) {
      const std::string_view first = first_of(block);
      const uint64_t start = big_endian(first);
      return start != first_bytes ? start > first_bytes : first > term;
    }
    const uint8_t* at;
    return compare_suffix(symbols_, read_first(block, at).suffix, term).sign > 0;
  };
  // The block is often near `from`, so the steps to the upper bound double.
  uint32_t low = from, high = block_count();
  for (uint32_t step = 1; from > 0 && step < high - low; step *= 2)
    (begins_after(low + step) ? high : low) = low + step;
  // Only searches of the whole dictionary visit the same middles, so only they use the pivots. Racing threads store the
  // same value, so relaxed order is enough.
  for (uint32_t node = 1; from == 0 && node < pivot_count_;) {
    const uint32_t middle = low + (high - low) / 2;
    uint64_t pivot = pivots_[node].load(std::memory_order_relaxed);
    if (pivot == 0) pivots_[node].store(pivot = big_endian(first_of(middle)), std::memory_order_relaxed);
    const bool is_after = pivot != first_bytes ? pivot > first_bytes : begins_after(middle);
    (is_after ? high : low) = middle;
    node = 2 * node + (is_after ? 0 : 1);
  }
  while (high - low > 1) {
    const uint32_t middle = low + (high - low) / 2;
    (begins_after(middle) ? high : low) = middle;
  }
  return low;
}

std::optional<uint32_t> TermDictionary::find(std::string_view term) const {
  if (size() == 0) return std::nullopt;
  uint32_t ordinal = block_of(term) * kTermsPerBlock;
  const uint32_t last = std::min(ordinal + (kTermsPerBlock - 1), size() - 1);
  const uint8_t* at;
  size_t common = 0;  // as in seek_ceil
  for (Entry entry = read_first(ordinal / kTermsPerBlock, at); entry.shared >= common; entry = read_next(at)) {
    if (entry.shared == common) {
      const SuffixOrder order = compare_suffix(symbols_, entry.suffix, term.substr(common));
      if (order.sign == 0) return ordinal;
      if (order.sign > 0) break;
      common += order.common;
    }
    if (ordinal++ == last) break;
  }
  return std::nullopt;
}

uint32_t TermDictionary::lower_bound(std::string_view term) const {
  TermIterator terms(*this);
  return terms.seek_ceil(term) ? terms.ordinal() : size();
}

inline char* TermIterator::reserve(size_t size) {
  if (term_.size() < size + kPadding) [[unlikely]]
    term_.resize(2 * (size + kPadding));
  return term_.data();
}

[[gnu::always_inline]] inline void TermIterator::read_term() {
  const TermDictionary& from = *dictionary_;
  const uint8_t* at = at_;
  const auto [shared, suffix] =
      next_ % kTermsPerBlock == 0 ? from.read_first(next_ / kTermsPerBlock, at) : from.read_next(at);
  at_ = at;
  ++next_;
  const size_t kept = shared_ = std::min(shared, size_);
  if (from.symbols_ != nullptr) {
    char* const text = reserve(kept + 8 * suffix.size());
    size_ = static_cast<size_t>(from.symbols_->decode(suffix, text + kept) - text);
    return;
  }
  char* const to = reserve(size_ = kept + suffix.size()) + kept;
  // A copy of constant size needs no call. The bytes after the suffix are verified, as the head of the next entry.
  static_assert(kPadding <= kMaxEntryHead);
  if (suffix.size() <= kPadding && static_cast<size_t>(from.end() - at) >= kPadding)
    std::memcpy(to, suffix.data(), kPadding);
  else
    std::memcpy(to, suffix.data(), suffix.size());
}

bool TermIterator::next() {
  if (next_ >= dictionary_->size()) {
    next_ = dictionary_->size() + 1;
    return false;
  }
  read_term();
  return true;
}

void TermIterator::seek_ordinal(uint32_t wanted) {
  DIAGON_ASSERT(wanted < dictionary_->size());
  const uint32_t first = wanted - wanted % kTermsPerBlock;
  if (next_ < first || next_ > wanted) next_ = first;
  size_t shared = SIZE_MAX;
  for (; next_ <= wanted; shared = std::min(shared, shared_)) read_term();
  shared_ = shared;
}

void TermIterator::scan_for(const SubstringFilter& filter, uint32_t last) {
  DIAGON_ASSERT(last < dictionary_->size());
  static_assert(kPadding >= SubstringFilter::kPadding);
  for (size_t known = 0; next_ <= last && !filter.may_match(term(), known); known = shared_) read_term();
}

bool TermIterator::seek_ceil(std::string_view wanted) {
  const uint32_t count = dictionary_->size();
  if (count == 0) return false;
  const bool forwards = next_ > 0 && next_ <= count && term() < wanted;
  const uint32_t current = forwards ? (next_ - 1) / kTermsPerBlock : 0;
  const uint32_t block = dictionary_->block_of(wanted, current);
  size_t shared = SIZE_MAX;
  if (!forwards || block != current) {
    next_ = block * kTermsPerBlock;
    next();
    if (term() >= wanted) return true;
    shared = shared_;
  }
  // `common` is the length of the prefix that `wanted` shares with the previous entry. An entry has to be compared only
  // if it shares exactly that much with the previous one.
  const size_t first_common = common_prefix(term(), wanted);
  size_t common = first_common;
  for (const uint64_t end = std::min<uint64_t>(count, (block + uint64_t{1}) * kTermsPerBlock); next_ < end;) {
    const TermDictionary::Entry entry = dictionary_->read_next(at_);
    ++next_;
    if (entry.shared > common) continue;
    const std::string_view suffix = dictionary_->suffix_of(entry, buffer_);
    if (entry.shared == common) {
      const std::string_view rest = wanted.substr(common);
      const size_t more = common_prefix(suffix, rest);
      if (more < rest.size() &&
          (more == suffix.size() || static_cast<uint8_t>(suffix[more]) < static_cast<uint8_t>(rest[more]))) {
        common += more;
        continue;
      }
    }
    // term_ was not updated for the skipped entries. The shared prefix of this entry is also a prefix of `wanted`.
    const size_t kept = std::min(first_common, entry.shared);
    std::ranges::copy(suffix, std::copy_n(wanted.data(), entry.shared, reserve(size_ = entry.shared + suffix.size())));
    shared_ = std::min(shared, kept);
    return true;
  }
  if (!next()) return false;
  shared_ = std::min(shared, shared_);
  return true;
}

MergedTerms::MergedTerms(std::span<const TermDictionary* const> inputs) {
  // The heap points into iterators_, so the vector must not reallocate.
  iterators_.reserve(inputs.size());
  for (uint32_t input = 0; input < inputs.size(); ++input) {
    if (inputs[input] == nullptr) continue;
    TermIterator& terms = iterators_.emplace_back(*inputs[input]);
    if (terms.next()) heap_.push_back({big_endian(terms.term()), &terms, input});
  }
  std::ranges::make_heap(heap_, is_after);
}

inline bool MergedTerms::is_after(const Head& a, const Head& b) noexcept {
  if (a.first_bytes != b.first_bytes) return a.first_bytes > b.first_bytes;
  const int order = a.terms->term().compare(b.terms->term());
  return order != 0 ? order > 0 : a.input > b.input;
}

void MergedTerms::advance_top() {
  Head moved = heap_.front();
  if (moved.terms->next()) {
    moved.first_bytes = big_endian(moved.terms->term());
  } else {
    moved = heap_.back();
    heap_.pop_back();
    if (heap_.empty()) return;
  }
  size_t at = 0;
  for (size_t child = 1; child < heap_.size(); at = child, child = 2 * at + 1) {
    if (child + 1 < heap_.size() && is_after(heap_[child], heap_[child + 1])) ++child;
    if (!is_after(moved, heap_[child])) break;
    heap_[at] = heap_[child];
  }
  heap_[at] = moved;
}

bool MergedTerms::next() {
  sources_.clear();
  if (heap_.empty()) return false;
  term_ = heap_.front().terms->term();
  const uint64_t first_bytes = heap_.front().first_bytes;
  // The last condition matters only for a forged dictionary, which may repeat a term.
  do {
    sources_.push_back({heap_.front().input, heap_.front().terms->ordinal()});
    advance_top();
  } while (!heap_.empty() && heap_.front().first_bytes == first_bytes && heap_.front().terms->term() == term_ &&
           heap_.front().input > sources_.back().input);
  return true;
}

}  // namespace diagon
