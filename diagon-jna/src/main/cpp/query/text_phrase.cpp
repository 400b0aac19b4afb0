#include "query/text_phrase.h"

#include <algorithm>

#include "analysis/ascii_scan.h"
#include "analysis/tokenizers.h"
#include "base/cancellation.h"
#include "base/utf8.h"
#include "segment/field_texts.h"

namespace diagon {
namespace {

bool is_ascii_alphanumeric(char c) { return (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z'); }

}  // namespace

TextPhrase::TextPhrase(const FieldDef& field, const std::vector<std::vector<std::string>>& terms,
                       const std::vector<PhraseSlot>& slots, uint32_t slop)
    : field_(field), matcher_(slots, slop) {
  bool has_words = slop == 0 && field.analyzer->is_native() && field.analyzer->chain()->keeps_words();
  for (size_t slot = 0; slot < slots.size(); ++slot) {
    std::string& word = words_.emplace_back(terms[slot].empty() ? "" : terms[slot][0]);
    for (const std::string& term : terms[slot]) {
      const uint32_t number = terms_.intern(term);
      slots_.resize(terms_.size());
      slots_[number].push_back(slot);
      word.erase(std::mismatch(word.begin(), word.end(), term.begin(), term.end()).first, word.end());
    }
    // For the last slot, the common prefix of its alternatives is enough.
    has_words &= is_ascii_alphanumeric(word[0]) && slots[slot].offset == slots[0].offset + slot &&
                 (terms[slot].size() == 1 || slot + 1 == slots.size());
  }
  // The tokenizer ends a longer word anywhere.
  is_last_word_whole_ = terms.back().size() == 1 && words_.back().size() < kMaxTokenLength;
  if (!has_words || words_.size() < 2 || words_[0].size() >= kMaxTokenLength) words_.clear();
}

bool TextPhrase::is_in(std::span<const std::string_view> texts) {
  for (std::string_view text : texts) CancellationScope::spend(text.size());
  if (words_.empty() || texts.size() != 1) return is_in_tokens(texts);
  return is_in_bytes(texts[0]) || (!is_ascii(texts[0]) && is_in_tokens(texts));
}

bool TextPhrase::is_in_tokens(std::span<const std::string_view> texts) {
  for (size_t slot = 0; slot < matcher_.size(); ++slot) matcher_.positions(slot).clear();
  uint32_t position = UINT32_MAX;
  for (std::string_view text : texts) {
    analyze_indexed(field_, text, tokens_);
    for (size_t i = 0; i < tokens_.size(); ++i) {
      position += tokens_[i].position_increment;
      const uint32_t term = terms_.find(tokens_[i].text);
      if (term == TermTable::kNone) continue;
      for (size_t slot : slots_[term]) matcher_.positions(slot).push_back(position);
    }
    position += tokens_.final_increment + field_.position_increment_gap;
  }
  return matcher_.frequency() > 0;
}

bool TextPhrase::is_in_bytes(std::string_view text) {
  size_t analyzed = 0;
  for (size_t at = 0; (at = find_folded_before(text, words_[0], words_[1][0], at)) < text.size(); ++at) {
    const size_t end = end_of_words(text, at);
    if (end <= analyzed) continue;
    const std::string_view part = between_spaces(text, at, end);
    CancellationScope::spend(part.size());
    if (part == last_match_) return true;
    if (is_in_tokens({&part, 1})) {
      last_match_ = part;
      return true;
    }
    analyzed = static_cast<size_t>(part.end() - text.begin());
  }
  return false;
}

size_t TextPhrase::end_of_words(std::string_view text, size_t at) const {
  at += words_[0].size();
  for (size_t slot = 1; slot < words_.size(); at += words_[slot++].size()) {
    const size_t gap = at;
    while (at < text.size() && !is_ascii_alphanumeric(text[at])) ++at;
    CancellationScope::spend(words_[slot - 1].size() + at - gap + words_[slot].size());
    if (!starts_with_folded(text.substr(at), words_[slot])) return 0;
  }
  return is_last_word_whole_ && at < text.size() && is_ascii_alphanumeric(text[at]) ? 0 : at;
}

}  // namespace diagon
