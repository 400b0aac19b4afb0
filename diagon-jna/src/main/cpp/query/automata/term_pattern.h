#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "encoding/term_dictionary.h"
#include "postings/postings.h"

namespace diagon {

class Deadline;  // query/context.h

// The first string after all that begin with the prefix, if there is one.
std::optional<std::string> after_prefix(std::string_view prefix);

// The ordinals [begin, end) of a dictionary.
struct OrdinalRange {
  uint32_t begin, end;

  uint32_t size() const noexcept { return end - begin; }
};

// A set of terms. This class matches a range of them, and its subclasses a part of their range. Not thread-safe.
class TermPattern {
 public:
  explicit TermPattern(std::string_view prefix) : low_(prefix), high_(after_prefix(prefix)) {}
  // `high` is exclusive.
  TermPattern(std::string low, std::optional<std::string> high) : low_(std::move(low)), high_(std::move(high)) {}
  virtual ~TermPattern() = default;

  // From now on terms begin with this path of a flat_object, and the pattern applies to their rest.
  void prepend_path(const std::string& path);
  bool matches(std::string_view term);
  OrdinalRange range_in(const TermDictionary& dictionary) const;
  virtual bool matches_whole_range() const { return true; }

 protected:
  friend class MatchingTerms;

  // All but the first reject a term, and say where the next match may be.
  enum class Verdict { kMatch, kNext, kSeek, kEnd };

  // Tests a term of the range, without its path. Its first `shared` bytes are those of the last term. For kSeek, it
  // appends the target to `next`. If that is null, the verdict is kMatch or kNext.
  virtual Verdict test(std::string_view /*term*/, size_t /*shared*/, std::string* /*next*/) { return Verdict::kMatch; }
  // The ascending ordinals of all terms that may match, if the pattern finds them faster than by seeking.
  virtual std::optional<std::vector<uint32_t>> find_candidates(const InvertedField&, OrdinalRange) const { return {}; }
  // Declares that each match contains one of each Substrings.
  void require(std::vector<Substrings> required);

 private:
  bool has_required(std::string_view term) const;

  std::string low_, path_;
  std::optional<std::string> high_;
  std::vector<Substrings> required_;  // the most selective first
  SubstringFilter filter_;            // of the first
};
using PatternPtr = std::shared_ptr<TermPattern>;

// Iterates over the terms that match a pattern, in ascending order. Starts before the first.
//
// It seeks to the next term that the pattern can accept. Where that skips little, it looks for the substrings that the
// pattern requires: in the trigram index if there is one, and by a scan.
class MatchingTerms {
 public:
  // The iteration fails if the request is cancelled.
  MatchingTerms(TermPattern& pattern, const TermDictionary& dictionary, const Deadline& deadline);
  // The pattern never sees a hidden term, so its errors do not reveal one.
  MatchingTerms(TermPattern& pattern, const InvertedField& field, const Deadline& deadline);

  bool next();
  std::string_view term() const noexcept { return terms_.term(); }
  uint32_t ordinal() const noexcept { return terms_.ordinal(); }

  // Makes next() return false after so many more steps, until the next call. A step tests a term or scans a block.
  // The pattern may test other terms only during such a pause.
  void pause_after(uint32_t steps) noexcept {
    pause_at_ = steps_ + steps;
    is_adjacent_ = false;
  }
  // The terms of the range that the iteration has not passed yet.
  OrdinalRange left() const noexcept { return left_; }
  // Whether a trigram index lets it skip most of them.
  bool has_index() const noexcept { return trigrams_ != nullptr && !pattern_.required_.empty(); }

 private:
  // These move to the next term that the pattern has to test. They return false at the end.
  bool move();
  bool skip_by_substrings();

  TermPattern& pattern_;
  const TrigramIndex* trigrams_;
  const Deadline& deadline_;
  const InvertedReader* stored_ = nullptr;
  const InvertedField* restricted_ = nullptr;
  TermIterator terms_;
  OrdinalRange left_;
  std::optional<std::vector<uint32_t>> candidates_;  // descending
  BitSet blocks_;                                    // from the trigram index; empty before its use
  TermPattern::Verdict verdict_ = TermPattern::Verdict::kNext;
  std::string target_;        // of kSeek
  bool is_adjacent_ = false;  // terms_.shared() refers to the term that the pattern has read last
  uint32_t run_begin_;        // where the last long seek has ended
  uint64_t steps_ = 0, pause_at_ = UINT64_MAX, checked_at_ = 0;
};

}  // namespace diagon
