#include "query/automata/fuzzy_pattern.h"

#include "base/also_avx2.h"
#include "postings/inverted_reader.h"

namespace diagon {
namespace {

// A signature has a bit for each class of code points in a term. Above these is its length, up to 31.
constexpr uint32_t kLetterClasses = 27;

uint32_t signature_of(std::string_view term) {
  uint32_t letters = 0, length = 0;
  for (size_t at = 0; at < term.size(); ++length) letters |= 1u << read_code_point(term, at) % kLetterClasses;
  return std::min(length, UINT32_MAX >> kLetterClasses) << kLetterClasses | letters;
}

std::vector<uint32_t> signatures_of(const TermDictionary& dictionary) {
  std::vector<uint32_t> signatures(dictionary.size());
  for (TermIterator each(dictionary); each.next();) signatures[each.ordinal()] = signature_of(each.term());
  return signatures;
}

// Sets a flag for each term that may be within the edits. Each letter that only the term has takes an edit, and a
// shorter term takes deletions besides. The same holds for the word.
DIAGON_ALSO_AVX2 void compare_signatures(const uint32_t* terms, size_t count, uint32_t word, int32_t edits,
                                         char* __restrict flags) noexcept {
  for (size_t i = 0; i < count; ++i) {
    const auto longer = static_cast<int32_t>((terms[i] >> kLetterClasses) - (word >> kLetterClasses));
    const int32_t for_extra = edits + std::min(longer, 0), for_missing = for_extra - longer;
    uint32_t extra = terms[i] & ~word, missing = word & ~terms[i];
    extra &= extra - (for_extra > 0);
    extra &= extra - (for_extra > 1);
    missing &= missing - (for_missing > 0);
    missing &= missing - (for_missing > 1);
    flags[i] = ((extra | missing) << (32 - kLetterClasses) | static_cast<uint32_t>(for_extra | for_missing) >> 31) == 0;
  }
}

}  // namespace

FuzzyPattern::FuzzyPattern(std::string_view word, uint32_t edits, bool transpositions, size_t prefix_length)
    : AutomatonPattern(first_code_points(word, prefix_length), {to_utf32(word), edits, transpositions}),
      length_(count_code_points(word)),
      signature_(signature_of(word)) {}

float FuzzyPattern::similarity() const {
  const size_t shorter = std::max<size_t>(std::min<size_t>(last_state().length, length_), 1);
  return 1 - static_cast<float>(edits()) / static_cast<float>(shorter);
}

std::optional<std::vector<uint32_t>> FuzzyPattern::find_candidates(const InvertedField& field,
                                                                   OrdinalRange range) const {
  // Signatures are computed for the whole dictionary, at their first use. That must not take long, and a few terms are
  // not worth it. A seek takes as long as the test of a candidate, or as comparing kTermsPerSeek signatures.
  constexpr uint32_t kMinTerms = 64, kMaxTerms = 2 << 20, kTermsPerSeek = 512;
  constexpr std::array<uint32_t, 3> kSeeksByEdits{0, 512, 8192};
  const uint32_t seeks = kSeeksByEdits[automaton_.limit()];
  if (range.size() < kMinTerms || range.size() > seeks * kTermsPerSeek || field.stored().count_terms() > kMaxTerms)
    return std::nullopt;
  const uint32_t* signatures = field.stored().summary(InvertedReader::kSignatures, signatures_of).data();
  std::vector<uint32_t> ordinals;
  std::array<char, 2048> buffer;
  for (uint32_t from = range.begin; from < range.end; from += buffer.size()) {
    const std::string_view flags(buffer.data(), std::min<size_t>(buffer.size(), range.end - from));
    compare_signatures(signatures + from, flags.size(), signature_, static_cast<int32_t>(automaton_.limit()),
                       buffer.data());
    for (size_t i = flags.find(1); i < flags.size(); i = flags.find(1, i + 1))
      ordinals.push_back(from + static_cast<uint32_t>(i));
    if (ordinals.size() > seeks) return std::nullopt;  // as for numbers, which all have the same digits
  }
  return ordinals;
}

}  // namespace diagon
