#include "query/automata/term_pattern.h"

#include <algorithm>

#include "base/cancellation.h"
#include "encoding/trigram_index.h"
#include "postings/inverted_reader.h"
#include "query/context.h"

namespace diagon {

std::optional<std::string> after_prefix(std::string_view prefix) {
  std::string next(prefix.substr(0, prefix.find_last_not_of('\xFF') + 1));
  if (next.empty()) return std::nullopt;
  ++next.back();
  return next;
}

void TermPattern::prepend_path(const std::string& path) {
  path_ = path;
  low_ = path + low_;
  high_ = high_ ? path + *high_ : after_prefix(path);
}

bool TermPattern::matches(std::string_view term) {
  CancellationScope::spend(1 + term.size());
  return term >= low_ && (!high_ || term < *high_) && test(term.substr(path_.size()), 0, nullptr) == Verdict::kMatch;
}

OrdinalRange TermPattern::range_in(const TermDictionary& dictionary) const {
  TermIterator terms(dictionary);
  if (!low_.empty() && !terms.seek_ceil(low_)) return {};
  const uint32_t begin = low_.empty() ? 0 : terms.ordinal();
  return {begin, std::max(begin, high_ && terms.seek_ceil(*high_) ? terms.ordinal() : dictionary.size())};
}

void TermPattern::require(std::vector<Substrings> required) {
  constexpr size_t kMaxRequired = 4, kMaxAlternatives = 16;
  auto shortest = [](const Substrings& texts) {
    return std::ranges::min_element(texts, {}, std::ranges::size)->size();
  };
  // The range is the prefix `low_`, so all of its terms contain that.
  std::erase_if(required, [&](const Substrings& texts) {
    return texts.size() > kMaxAlternatives || shortest(texts) == 0 || texts[0] == low_;
  });
  std::ranges::sort(required, std::greater(), shortest);
  required.resize(std::min(required.size(), kMaxRequired));
  required_ = std::move(required);
  if (!required_.empty()) filter_ = SubstringFilter(required_.front());
}

bool TermPattern::has_required(std::string_view term) const {
  auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c | kCaseBit : c; };
  auto occurs = [&](const std::string& text) { return !std::ranges::search(term, text, {}, lower, lower).empty(); };
  CancellationScope::spend(term.size());
  return std::ranges::all_of(required_, [&](const Substrings& texts) { return std::ranges::any_of(texts, occurs); });
}

MatchingTerms::MatchingTerms(TermPattern& pattern, const TermDictionary& dictionary, const Deadline& deadline)
    : pattern_(pattern),
      trigrams_(dictionary.trigrams()),
      deadline_(deadline),
      terms_(dictionary),
      left_(pattern.range_in(dictionary)),
      run_begin_(left_.begin) {}

MatchingTerms::MatchingTerms(TermPattern& pattern, const InvertedField& field, const Deadline& deadline)
    : MatchingTerms(pattern, field.stored().dictionary(), deadline) {
  stored_ = &field.stored();
  trigrams_ = stored_->trigrams();
  if (stored_ != &field) restricted_ = &field;
  candidates_ = pattern.find_candidates(field, left_);
  if (candidates_) std::ranges::reverse(*candidates_);
}

bool MatchingTerms::next() {
  constexpr uint32_t kStepsPerCheck = 4096;
  while (left_.size() != 0 && steps_ < pause_at_) {
    if (++steps_ >= checked_at_ + kStepsPerCheck) {
      checked_at_ = steps_;
      deadline_.expired();
    }
    if (!move() || ordinal() >= left_.end) {
      left_ = {};
      break;
    }
    left_.begin = ordinal() + 1;
    const size_t path = std::min(pattern_.path_.size(), term().size());
    const size_t shared = is_adjacent_ ? std::max(terms_.shared(), path) - path : 0;
    // Hidden terms decide where substrings skip. So the pattern, which may fail, sees no term that they could skip.
    is_adjacent_ =
        restricted_ == nullptr || (pattern_.has_required(term()) && restricted_->is_visible(term(), ordinal()));
    target_.clear();
    verdict_ = is_adjacent_ ? pattern_.test(term().substr(path), shared, candidates_ ? nullptr : &target_)
                            : TermPattern::Verdict::kNext;
    if (verdict_ == TermPattern::Verdict::kMatch) return true;
  }
  return false;
}

bool MatchingTerms::move() {
  if (candidates_) {
    if (candidates_->empty()) return false;
    terms_.seek_ordinal(candidates_->back());
    candidates_->pop_back();
    return true;
  }
  if (verdict_ == TermPattern::Verdict::kEnd) return false;
  // Only a term that is not UTF-8 may be after its target.
  if (verdict_ == TermPattern::Verdict::kSeek && target_.insert(0, pattern_.path_) > term()) {
    if (!terms_.seek_ceil(target_)) return false;
    if (ordinal() >= left_.begin + 2 * kTermsPerBlock) run_begin_ = ordinal();
  } else {
    terms_.seek_ordinal(left_.begin);
  }
  return pattern_.required_.empty() || ordinal() >= left_.end || skip_by_substrings();
}

bool MatchingTerms::skip_by_substrings() {
  // A pattern that seeks well ends within the first steps.
  constexpr uint32_t kFirstSteps = 64, kMaxScan = 1024;
  if (steps_ <= kFirstSteps) return true;
  const uint32_t from = ordinal();
  // The pattern may be able to seek again. So the scan is at most as long as the run without a long seek.
  uint32_t scan = std::min(from - run_begin_, kMaxScan);
  if (has_index()) {
    if (blocks_.size() == 0) blocks_ = trigrams_->find_blocks(pattern_.required_);
    const uint64_t first = uint64_t{blocks_.next_set(from / kTermsPerBlock)} * kTermsPerBlock;
    if (first >= left_.end) return false;
    if (first > from) terms_.seek_ordinal(static_cast<uint32_t>(first));
    scan = kTermsPerBlock - 1 - ordinal() % kTermsPerBlock;
  }
  const uint32_t begin = ordinal();
  terms_.scan_for(pattern_.filter_, begin + std::min(scan, left_.end - 1 - begin));
  if (stored_ != nullptr && !has_index() && ordinal() > begin) stored_->count_scanned(ordinal() - begin);
  steps_ += (ordinal() - begin) / kTermsPerBlock;
  is_adjacent_ &= ordinal() == from;
  return true;
}

}  // namespace diagon
