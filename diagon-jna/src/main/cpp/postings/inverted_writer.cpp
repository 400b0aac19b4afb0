#include "postings/inverted_writer.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/assertions.h"
#include "base/error.h"
#include "encoding/packing.h"
#include "postings/norm.h"
#include "store/format_limits.h"

namespace diagon {

InvertedWriter::InvertedWriter(SectionWriter& out, uint32_t max_doc, PostingsOptions options,
                               std::vector<uint8_t> norms)
    : out_(out),
      norms_(std::move(norms)),
      terms_(out, options.terms, options.trigrams),
      list_starts_(out.spool()),
      lists_(out.spool()),
      headers_(out.spool()),
      docs_words_(out.spool()),
      position_blocks_(out.spool()),
      positions_words_(out.spool()),
      seen_(max_doc) {
  stats_.has_freqs = options.freqs || options.positions;
  stats_.has_positions = options.positions;
  stats_.has_norms = !norms_.empty();
  stats_.has_features = options.features;
  uint64_t lengths = 0, count = 0;
  for (uint8_t norm : norms_) {
    lengths += decode_length(norm);
    count += norm != 0 ? 1 : 0;
  }
  if (lengths != 0) impacts_.set_average_length(static_cast<float>(lengths) / static_cast<float>(count));
}

void InvertedWriter::add_occurrences(uint32_t freq, const uint32_t* positions) {
  freqs_[pending_] = freq - 1;
  total_term_freq_ += freq;
  if (!stats_.has_positions) return;
  for (uint32_t i = 0, previous = 0; i < freq; previous = positions[i++]) {
    positions_.push_back(positions[i] - previous);
    if (positions[i] == previous && i > 0) stats_.repeats_positions = 1;
  }
}

void InvertedWriter::add_docs(std::span<const uint32_t> docs, uint32_t base) {
  DIAGON_ASSERT(!has_freqs());
  while (!docs.empty()) {
    const size_t count = std::min<size_t>(kPostingsBlock - pending_, docs.size());
    uint32_t* added = docs_ + pending_;
    for (size_t i = 0; i < count; ++i) added[i] = base + docs[i];
    // The documents ascend strictly, so the first and the last one show whether they are consecutive.
    if (added[count - 1] - added[0] == count - 1) {
      seen_.set_range(added[0], added[count - 1] + 1);
    } else {
      for (size_t i = 0; i < count; ++i) seen_.set(added[i]);
    }
    docs = docs.subspan(count);
    if ((pending_ += static_cast<uint32_t>(count)) == kPostingsBlock) flush_block();
  }
}

void InvertedWriter::flush_positions() {
  size_t at = 0;
  // Only the last block of a list may be shorter. It is written at the end of the term, when no posting is pending.
  for (; at + kPositionBlock <= positions_.size() || (pending_ == 0 && at < positions_.size()); at += kPositionBlock) {
    const auto count = static_cast<uint32_t>(std::min<size_t>(kPositionBlock, positions_.size() - at));
    const uint32_t bits = bits_required(positions_.data() + at, count);
    // A full block takes 16 bytes per bit of width. So the offset divides exactly, and leaves room for the width.
    const uint32_t quarter = static_cast<uint32_t>(
        format_limits::positions_bytes.check(positions_words_.size() - starts_.position_words) / 16);
    const uint32_t block = quarter << kPositionBitsBits | bits;
    position_blocks_.append({reinterpret_cast<const char*>(&block), sizeof(block)});
    words_.clear();
    if (count == kPositionBlock)
      pack_interleaved(positions_.data() + at, bits, words_);
    else
      pack_bits(positions_.data() + at, count, bits, words_);
    positions_words_.append_array(words_);
  }
  positions_.erase(positions_.begin(),
                   positions_.begin() + static_cast<std::ptrdiff_t>(std::min(at, positions_.size())));
}

void InvertedWriter::flush_block() {
  auto pack = [this](const uint32_t* values, uint32_t bits) {
    if (pending_ == kPostingsBlock)
      pack_interleaved(values, bits, words_);
    else
      pack_bits(values, pending_, bits, words_);
  };
  const uint64_t offset = format_limits::postings_bytes.check(docs_words_.size() - starts_.words);
  BlockReference reference{static_cast<uint32_t>(offset / sizeof(uint32_t)), 0, 0, 0};
  const uint32_t first = last_docs_.empty() ? 0 : last_docs_.back() + 1, last = docs_[pending_ - 1];
  DIAGON_ASSERT(docs_[0] >= first && is_strictly_ascending({docs_, pending_}) && last < seen_.size());
  uint32_t gaps[kPostingsBlock];
  gaps[0] = docs_[0] - first;
  for (uint32_t i = 1; i < pending_; ++i) gaps[i] = docs_[i] - docs_[i - 1] - 1;
  reference.doc_bits = static_cast<uint8_t>(bits_required(gaps, pending_));
  const uint32_t base = first & ~63u, bit_words = (last - base) / 64 + 1;
  words_.clear();
  // Reading a bit set is so much faster that it may be up to 50 % larger.
  if (pending_ == kPostingsBlock && bit_words * 2 <= interleaved_words(reference.doc_bits) * 3 / 2) {
    reference.bit_words = static_cast<uint16_t>(bit_words);
    words_.resize(2 * bit_words);
    for (uint32_t doc : docs_) words_[(doc - base) / 32] |= 1u << (doc % 32);
  } else {
    pack(gaps, reference.doc_bits);
  }
  if (stats_.has_freqs) pack(freqs_, reference.freq_bits = static_cast<uint8_t>(bits_required(freqs_, pending_)));
  docs_words_.append_array(words_);
  if (stats_.has_features) {
    const Impact highest = feature_impact(*std::max_element(freqs_, freqs_ + pending_) + 1);
    impacts_.add(highest.freq, highest.norm);
  } else if (stats_.has_impacts()) {
    for (uint32_t i = 0; i < pending_; ++i)
      impacts_.add(encode_impact_freq(stats_.has_freqs ? freqs_[i] + 1 : 1), norms_.empty() ? 1 : norms_[docs_[i]]);
  }
  if (stats_.has_impacts()) impacts_.end_block();
  last_docs_.push_back(last);
  references_.push_back(reference);
  if (stats_.has_positions)
    first_positions_.push_back(
        std::exchange(position_count_, static_cast<uint32_t>(format_limits::positions.check(total_term_freq_))));
  if (positions_.size() >= 16 * kPositionBlock) flush_positions();
  flushed_ += std::exchange(pending_, 0);
}

bool InvertedWriter::end_term(std::string_view term) {
  const uint32_t doc_freq = flushed_ + pending_;
  if (doc_freq == 0) return false;
  terms_.add(term, doc_freq);
  list_starts_.add(doc_freq == 1 && !stats_.has_freqs ? docs_[0] : lists_.size());
  stats_.sum_doc_freq += doc_freq;
  stats_.sum_total_term_freq += stats_.has_freqs ? total_term_freq_ : doc_freq;
  if (stats_.has_freqs) append_vint(total_term_freq_ - doc_freq, list_);
  if (flushed_ == 0)
    write_short();
  else
    write_long();
  lists_.append(list_);
  list_.clear();
  positions_.clear();
  total_term_freq_ = pending_ = 0;
  return true;
}

void InvertedWriter::write_short() {
  DIAGON_ASSERT(is_strictly_ascending({docs_, pending_}));
  if (pending_ == 1 && !stats_.has_freqs) return;
  for (uint32_t i = pending_ - 1; i > 0; --i) docs_[i] -= docs_[i - 1] + 1;
  if (!stats_.has_freqs) {
    const uint32_t bits = bits_required(docs_, pending_);
    words_.clear();
    pack_bits(docs_, pending_, bits, words_);
    list_ += static_cast<char>(bits);
    if (bits != 0) list_.append(reinterpret_cast<const char*>(words_.data()), (pending_ * bits + 7) / 8);
    return;
  }
  for (uint32_t i = 0; i < pending_; ++i) {
    if (total_term_freq_ == pending_) {
      append_vint(docs_[i], list_);
      continue;
    }
    append_vint(uint64_t{docs_[i]} << 1 | (freqs_[i] == 0 ? 1 : 0), list_);
    if (freqs_[i] != 0) append_vint(freqs_[i] - 1, list_);
  }
  for (uint32_t difference : positions_) append_vint(difference, list_);
}

void InvertedWriter::write_long() {
  if (pending_ > 0) flush_block();
  flush_positions();
  // Without impacts, a term in every document needs no headers. Its gaps are all 0, so its blocks have no data either.
  if (stats_.has_impacts() || flushed_ != seen_.size()) {
    append_vint(stats_.has_impacts() ? impacts_.end_list() : 0, list_);
    for (uint64_t bytes : {headers_.size(), starts_.words, starts_.position_blocks, starts_.position_words})
      append_vint(bytes / sizeof(uint32_t), list_);
    headers_.append_array(last_docs_);
    headers_.append_array(references_);
    headers_.append_array(impacts_.blocks());
    headers_.append_array(impacts_.groups());
    headers_.append_array(first_positions_);
  }
  starts_ = {docs_words_.size(), position_blocks_.size(), positions_words_.size()};
  last_docs_.clear();
  references_.clear();
  impacts_.begin_list();
  first_positions_.clear();
  position_count_ = flushed_ = 0;
}

void InvertedWriter::finish(std::string_view field) {
  if (terms_.size() == 0) return;
  stats_.doc_count = seen_.count();
  terms_.finish(dictionary_prefix(field));
  const std::string prefix = "i/" + std::string(field) + "/";
  const std::vector<uint32_t> padding(kPaddingWords);
  auto add = [&](const char* name, Spool& spool, bool is_needed) {
    if (!is_needed) return;
    spool.append_array(padding);
    out_.add(prefix + name, spool);
  };
  out_.add_value(prefix + "stats", stats_);
  list_starts_.finish(prefix + "list_starts", out_);
  const bool has_long_lists = headers_.size() != 0;
  add("lists", lists_, lists_.size() != 0);
  add("blocks", headers_, has_long_lists);
  add("docs", docs_words_, has_long_lists);
  add("position_blocks", position_blocks_, has_long_lists && stats_.has_positions);
  add("positions", positions_words_, has_long_lists && stats_.has_positions);
  if (stats_.has_norms) out_.add_array(prefix + "norms", norms_);
}

}  // namespace diagon
