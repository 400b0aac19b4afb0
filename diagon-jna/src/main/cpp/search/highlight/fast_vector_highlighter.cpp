#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/analyzer.h"
#include "analysis/text_boundaries.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "base/utf8.h"
#include "search/highlight/passage_bounds.h"
#include "search/highlight/term_matches.h"

namespace diagon {
namespace {

// A matching term or phrase. Offsets are in UTF-16 units of all values, with one character between two values. A phrase
// with gaps has several ranges.
struct Phrase {
  std::vector<Range> parts;
  uint32_t number;     // see HighlightTerms::numbers
  uint32_t score = 1;  // the number of merged matches

  uint32_t start() const { return parts.front().start; }
  uint32_t end() const { return parts.back().end; }
};

struct Fragment {
  Range range;
  std::vector<Phrase> phrases;

  uint32_t score() const {
    uint32_t sum = 0;
    for (const Phrase& phrase : phrases) sum += phrase.score;
    return sum;
  }
};

// Returns the matches of one value in the order of the text. Of overlapping ones, only the first counts.
void add_phrases(std::string_view text, const Utf16Offsets& lengths, uint32_t offset, const HighlightSource& source,
                 size_t limit, std::vector<Phrase>& out) {
  const TokenStream tokens = candidate_tokens(text, source);
  const TextMatches places(tokens, source.terms, SpanMatches::kAllWithExactGaps);
  std::vector<uint32_t> positions;
  uint32_t position = UINT32_MAX;
  for (size_t i = 0; i < tokens.size(); ++i) positions.push_back(position += tokens[i].position_increment);
  auto place_of = [&](size_t i) { return places.find(tokens[i].text); };
  uint32_t written = 0;
  for (size_t i = 0; i < tokens.size() && out.size() < limit; ++i) {
    const TermMatches* place = place_of(i);
    if (place == nullptr || tokens[i].start < written) continue;
    auto numbered = source.terms.numbers.find(tokens[i].text);
    Phrase phrase{{}, numbered == source.terms.numbers.end() ? 0 : numbered->second};
    uint32_t last = positions[i];
    bool matches = place->anywhere || !place->expansions.empty();
    CancellationScope::spend(place->spans.size());
    // Of the phrases that begin at this token, the longest decides the end and the tag.
    for (const PositionSpan& span : place->spans) {
      if (span.first != positions[i]) continue;
      if (span.last >= last) phrase.number = span.number;
      last = std::max(last, span.last);
      matches = true;
    }
    if (!matches) continue;
    uint32_t before = UINT32_MAX;
    for (size_t at = i; at < tokens.size() && positions[at] <= last; ++at) {
      if (place_of(at) == nullptr || (at > i && positions[at] == before)) continue;
      uint32_t start = offset + lengths.at(tokens[at].start), end = offset + lengths.at(tokens[at].end);
      if (!phrase.parts.empty() && positions[at] == before + 1)
        phrase.parts.back().end = end;
      else
        phrase.parts.push_back({start, end});
      before = positions[at];
      written = std::max(written, tokens[at].end);
    }
    out.push_back(std::move(phrase));
  }
}

// Merges the overlapping matches of several fields. A merged match has the tag of its first one.
std::vector<Phrase> merge_overlapping(std::vector<Phrase> phrases) {
  auto ascending = [](const Range& a, const Range& b) { return std::pair(a.start, a.end) < std::pair(b.start, b.end); };
  std::ranges::stable_sort(phrases, ascending, [](const Phrase& p) { return Range{p.start(), p.end()}; });
  std::vector<Phrase> merged;
  for (Phrase& phrase : phrases) {
    if (merged.empty() || phrase.start() > merged.back().end()) {
      merged.push_back(std::move(phrase));
      continue;
    }
    std::vector<Range> parts;
    std::ranges::merge(merged.back().parts, phrase.parts, std::back_inserter(parts), ascending);
    merged.back().parts.clear();
    for (const Range& part : parts) {
      if (merged.back().parts.empty() || part.start > merged.back().end())
        merged.back().parts.push_back(part);
      else
        merged.back().parts.back().end = std::max(merged.back().end(), part.end);
    }
    ++merged.back().score;
  }
  return merged;
}

// Puts as many phrases into a fragment as fit, and centers them.
std::vector<Fragment> fragments_of(const std::vector<Phrase>& phrases, const HighlightOptions& options) {
  const uint32_t size = options.fragment_size, margin = options.fragment_margin;
  const uint32_t smallest = std::max<uint32_t>(1, margin * 3);
  if (size < smallest) {
    throw Error(ErrorCode::kIllegalArgument, "fragCharSize(" + std::to_string(size) + ") is too small. It must be " +
                                                 std::to_string(smallest) + " or higher.");
  }
  std::vector<Fragment> fragments;
  uint32_t free = 0;  // where the last fragment ends
  for (size_t i = 0; i < phrases.size();) {
    const uint32_t start = phrases[i].start();
    if (start < free) {
      ++i;
      continue;
    }
    uint32_t end = phrases[i].end();
    uint32_t limit = std::max(end, std::max(start - std::min(start, margin), free) + size);
    Fragment fragment;
    for (; i < phrases.size() && phrases[i].end() <= limit; ++i) {
      end = phrases[i].end();
      // A contiguous match is kept even if it exceeds the fragment size. A phrase with gaps is dropped then, as in
      // Lucene's BaseFragListBuilder.
      if (phrases[i].parts.size() == 1 || end - start <= size) fragment.phrases.push_back(phrases[i]);
    }
    if (fragment.phrases.empty()) continue;
    uint32_t length = end - start, before = length < size ? (size - length) / 2 : 0;
    fragment.range.start = std::max(free, start - std::min(start, before));
    free = fragment.range.end = fragment.range.start + std::max(length, size);
    fragments.push_back(std::move(fragment));
  }
  return fragments;
}

// Cuts fragments at the ends of values.
std::vector<Fragment> split_at_values(std::vector<Fragment> fragments, const std::vector<Range>& values) {
  std::vector<Fragment> parts;
  for (Fragment& fragment : fragments) {
    for (const Range& value : values) {
      CancellationScope::spend(fragment.phrases.size() + 1);
      if (value.end <= fragment.range.start || value.start >= fragment.range.end) continue;
      Fragment part{{std::max(fragment.range.start, value.start), std::min(fragment.range.end, value.end + 1)}, {}};
      for (const Phrase& phrase : fragment.phrases) {
        if (phrase.start() >= value.start && phrase.start() < value.end) part.phrases.push_back(phrase);
      }
      if (!part.phrases.empty()) parts.push_back(std::move(part));
    }
  }
  return parts;
}

// Moves the ends of fragments to boundaries near them.
class FragmentEnds {
 public:
  FragmentEnds(std::string_view text, const Utf16Offsets& lengths, const HighlightOptions& options)
      : text_(text), lengths_(lengths), options_(options) {}

  uint32_t start(uint32_t offset) const {
    if (offset == 0) return 0;
    CancellationScope::check();
    if (next_ != nullptr) return Boundaries(text_.substr(0, lengths_.byte_at(offset)), lengths_, next_).before(offset);
    uint32_t at = offset;
    for (uint32_t scanned = 0; at > 0 && scanned < options_.boundary_max_scan; ++scanned, --at) {
      if (is_boundary(at - 1)) return at;
    }
    return at == 0 ? 0 : offset;
  }
  // `length`: that of the text read so far
  uint32_t end(uint32_t offset, uint32_t length) const {
    if (next_ != nullptr) {
      size_t byte = lengths_.byte_at(offset);
      std::string_view rest = text_.substr(byte, lengths_.byte_at(length) - byte);
      return lengths_.at(static_cast<uint32_t>(byte + next_(rest, 0)));
    }
    uint32_t at = offset;
    for (uint32_t scanned = 0; at < length && scanned < options_.boundary_max_scan; ++scanned, ++at) {
      if (is_boundary(at)) return at;
    }
    return offset;
  }

 private:
  bool is_boundary(uint32_t offset) const {
    CancellationScope::spend(options_.boundary_chars.size() + 1);
    char32_t c;
    decode_utf8(text_, lengths_.byte_at(offset), c);
    return options_.boundary_chars.find(c) != std::u32string::npos;
  }

  std::string_view text_;
  const Utf16Offsets& lengths_;
  const HighlightOptions& options_;
  Boundaries::Next next_ = options_.boundary_scanner == BoundaryScanner::kSentence ? next_sentence
                           : options_.boundary_scanner == BoundaryScanner::kWord   ? next_word
                                                                                   : nullptr;
};

}  // namespace

std::vector<std::string> highlight_fvh(const std::vector<std::string>& values,
                                       const std::vector<HighlightSource>& sources, const HighlightOptions& options) {
  std::string text;
  std::vector<Range> ranges;
  std::vector<Phrase> phrases;
  uint32_t offset = 0;
  for (const std::string& value : values) {
    const Utf16Offsets own(value);
    for (const HighlightSource& source : sources)
      add_phrases(value, own, offset, source, options.phrase_limit, phrases);
    uint32_t length = own.total();
    ranges.push_back({offset, offset + length});
    offset += length + 1;
    text.reserve(text.size() + value.size() + 1);
    (text += value) += ' ';
  }
  if (values.empty()) return {};
  if (sources.size() > 1) phrases = merge_overlapping(std::move(phrases));
  std::vector<Fragment> fragments;
  if (phrases.empty()) {
    // OpenSearch drops a fragment without phrases that reaches into a second value.
    if (options.no_match_size == 0 || (values.size() > 1 && options.no_match_size > ranges[0].end + 1)) return {};
    fragments.push_back({{0, options.no_match_size}, {}});
  } else if (options.number_of_fragments == 0) {
    fragments.push_back({{0, offset}, std::move(phrases)});
  } else {
    fragments = fragments_of(phrases, options);
  }
  if (values.size() > 1 && !fragments.empty() && !fragments.front().phrases.empty())
    fragments = split_at_values(std::move(fragments), ranges);
  if (options.order_by_score && options.number_of_fragments > 0) {
    std::stable_sort(fragments.begin(), fragments.end(),
                     [](const Fragment& a, const Fragment& b) { return a.score() > b.score(); });
  }
  if (options.number_of_fragments > 0 && fragments.size() > options.number_of_fragments)
    fragments.resize(options.number_of_fragments);

  Utf16Offsets lengths(text);
  FragmentEnds ends(text, lengths, options);
  uint32_t length = 0;
  size_t read = 0;
  std::vector<std::string> out;
  for (const Fragment& fragment : fragments) {
    while (length < fragment.range.end && read < ranges.size()) length = ranges[read++].end + 1;
    uint32_t end = length - 1 < fragment.range.end ? length - 1 : ends.end(fragment.range.end, length);
    uint32_t written = ends.start(fragment.range.start);
    std::string& result = out.emplace_back();
    auto append = [&](uint32_t from, uint32_t to) {
      size_t byte = lengths.byte_at(from);
      result += encode(std::string_view(text).substr(byte, lengths.byte_at(to) - byte), options.html_encoder);
    };
    for (const Phrase& phrase : fragment.phrases) {
      for (const Range& part : phrase.parts) {
        if (part.start < written) continue;
        append(written, part.start);
        result += options.pre_tags[phrase.number % options.pre_tags.size()];
        append(part.start, part.end);
        result += options.post_tags[phrase.number % options.post_tags.size()];
        written = part.end;
      }
    }
    if (end > written) append(written, end);
  }
  return out;
}

}  // namespace diagon
