#include "search/highlight/passage_bounds.h"

#include <algorithm>

#include "analysis/text_boundaries.h"

namespace diagon {

void Boundaries::skip_towards(uint32_t offset) {
  const size_t target = lengths_.byte_at(offset);
  for (size_t distance = next_ == next_word ? 24 : 256; byte_ + distance < target; distance *= 4) {
    const size_t start = find_safe_start(text_.substr(0, target), target - distance);
    const size_t boundary = start < target ? next_(text_, start) : target;
    if (boundary >= target) continue;
    byte_ = boundary;
    found_ = {lengths_.at(static_cast<uint32_t>(boundary))};
    return;
  }
}

void Boundaries::find_around(uint32_t offset) {
  if (offset <= found_.front()) {
    byte_ = 0;
    found_ = {0};
  }
  if (found_.back() < offset) skip_towards(offset);
  while (found_.back() <= offset && byte_ < text_.size()) {
    byte_ = next_(text_, byte_);
    found_.push_back(lengths_.at(static_cast<uint32_t>(byte_)));
  }
}

uint32_t Boundaries::before(uint32_t offset) {
  find_around(offset);
  return *(std::lower_bound(found_.begin() + 1, found_.end(), offset) - 1);
}

uint32_t Boundaries::after(uint32_t offset) {
  find_around(offset);
  auto found = std::upper_bound(found_.begin(), found_.end(), offset);
  return found == found_.end() ? found_.back() : *found;
}

PassageBounds::PassageBounds(std::string_view text, const Utf16Offsets& lengths, const HighlightOptions& options)
    : options_(options),
      length_(lengths.total()),
      sentences_(text, lengths, next_sentence),
      words_(text, lengths, next_word) {}

Range PassageBounds::around(uint32_t match_start) {
  switch (options_.boundary_scanner) {
    case BoundaryScanner::kWord: return {words_.before(match_start + 1), words_.after(match_start)};
    case BoundaryScanner::kWholeValue: return {0, length_};
    case BoundaryScanner::kSentence:
    case BoundaryScanner::kCharacters: break;  // only fvh has the latter
  }
  if (options_.fragment_size == 0) return {sentences_.before(match_start + 1), sentences_.after(match_start)};
  return sentences(match_start);
}

// Takes as many whole sentences as fit into the fragment size. Cuts a longer sentence at words, so that the match is in
// the passage.
Range PassageBounds::sentences(uint32_t match_start) {
  const uint32_t offset = match_start + 1, size = options_.fragment_size;
  if (offset > window_.start && offset < window_.end) {
    passage_ = {passage_.end, window_.end};
  } else {
    window_ = {sentences_.before(offset), sentences_.after(match_start)};
    while (window_.end - window_.start < size && window_.end < length_) {
      uint32_t end = sentences_.after(window_.end);
      if (end - window_.start > size) break;
      window_.end = end;
    }
    passage_ = window_;
  }
  if (passage_.end - passage_.start > size) {
    if (offset > passage_.start + size) passage_.start = std::max(passage_.start, words_.before(offset - size));
    uint32_t used = offset - passage_.start, remaining = used < size ? size - used : 0;
    if (offset + remaining < window_.end) passage_.end = std::min(window_.end, words_.after(offset + remaining));
  }
  return passage_;
}

}  // namespace diagon
