#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"
#include "query/scorers/phrase_matcher.h"
#include "segment/term_table.h"

namespace diagon {

// Finds a phrase in the values of a text field. It is for match_only_text, whose segments have no positions.
//
// If the tokens of the field are its words, an exact phrase is searched as bytes, and the analyzer only confirms the
// places that look like it. All other texts are analyzed as a whole. Not thread-safe.
class TextPhrase {
 public:
  // terms[i]: the alternatives of slots[i].
  TextPhrase(const FieldDef& field, const std::vector<std::vector<std::string>>& terms,
             const std::vector<PhraseSlot>& slots, uint32_t slop);

  bool is_in(std::span<const std::string_view> texts);

 private:
  bool is_in_tokens(std::span<const std::string_view> texts);
  // May miss the phrase unless the text is ASCII.
  bool is_in_bytes(std::string_view text);
  // Returns where the words end if the first one is at this offset and the others follow it; otherwise 0.
  size_t end_of_words(std::string_view text, size_t at) const;

  const FieldDef& field_;
  TermTable terms_;
  std::vector<std::vector<size_t>> slots_;  // by term
  PhraseMatcher matcher_;
  TokenStream tokens_;
  std::vector<std::string> words_;  // the bytes of each slot; empty if they are not known
  bool is_last_word_whole_;         // no letter or digit follows it
  std::string last_match_;          // most matches are spelled alike
};

}  // namespace diagon
