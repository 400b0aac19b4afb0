#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/assertions.h"
#include "base/bit_set.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "query/work.h"
#include "segment/segment_reader.h"

namespace diagon {

namespace v1 {
class Explanation;
}

// The documents in one batch, and the size of the largest window that is evaluated at once.
inline constexpr uint32_t kBatch = 4096;

inline bool is_batch(const uint32_t* docs, uint32_t count) noexcept {
  return count <= kBatch && is_strictly_ascending({docs, count});
}

// Scorers count the matching clauses of a document in 16 bits. With more, a window would write beyond its list.
inline constexpr uint32_t kMaxScoredClauses = UINT16_MAX;

// Throws kTooManyClauses above the limit.
inline void check_clause_count(size_t count, uint32_t limit) {
  if (count > limit) throw Error(ErrorCode::kTooManyClauses, "maxClauseCount is set to " + std::to_string(limit));
}

// The least cost of a scorer that runs scripts. Scorers around it add up costs, so they have at least this cost too.
inline constexpr uint64_t kScriptCost = uint64_t{1} << 44;

// How a clause takes part in a bool query, when it is applied to a batch of documents.
enum class Occur : uint8_t {
  kMust,     // keeps the documents that match and adds their scores
  kShould,   // keeps all documents and adds the scores of those that match
  kMustNot,  // keeps the documents that do not match
};

// Iterates over the documents of one segment that match a query, in ascending order, including deleted ones. Starts
// before the first document and only moves forward, see can_reread_window for the exception.
//
// A search does not ask document by document. It reads batches with next_batch, combines clauses with apply, or reads
// whole windows as bit sets with into_bit_set.
//
// The cheapest clause leads, and the others get its candidates through apply. So creating a scorer does no work that
// grows with the segment, and neither does apply for few documents. What only listing needs is done on first use.
class Scorer {
 public:
  virtual ~Scorer() = default;

  uint32_t doc() const noexcept { return doc_; }
  // Moves to the first match >= target (target > doc()), or to kNoMoreDocs.
  virtual uint32_t advance(uint32_t target) = 0;
  // Like advance, but does not move if doc() is already the target or a later document. May throw Cancelled.
  uint32_t seek(uint32_t target) {
    CancellationScope::spend(1);
    return before(target) ? advance(target) : doc_;
  }
  // The score of doc().
  virtual float score() = 0;
  // How often doc() has the term, phrase or span. Only the scorers of these know it, after advance.
  virtual float frequency() const { return 1; }
  // An estimate of the number of matches.
  virtual uint64_t cost() const = 0;
  // What it costs to list the matches, and to apply the clause to one document. The default fits postings.
  virtual Work work() const { return {.list = static_cast<double>(cost()) * kPostingWork, .test = kLookupWork}; }
  // Scripts are slow, and may fail on documents that other clauses exclude. So such a scorer should only get `apply`.
  bool runs_scripts() const { return cost() >= kScriptCost; }

  // Writes the next matches in [from, limit) to docs, and their scores to scores unless that is null. Both have room
  // for kBatch. Returns the number of matches and moves `from` to where to continue; the range is done when from >=
  // limit.
  virtual uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  // Applies this clause to the ascending documents docs[0, count). Moves the documents that remain, with their scores,
  // to the front. Returns how many remain.
  virtual uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count);
  // Sets the bit doc - from for every match in [from, to). `from` is a multiple of 64.
  virtual void into_bit_set(uint32_t from, uint32_t to, uint64_t* words);
  // Like into_bit_set, and adds the score of each match to sums[doc - from].
  virtual void add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums);

  // Whether a window that was read by into_bit_set may be read again, with any method.
  virtual bool can_reread_window() const { return false; }
  // Restricts next_batch to the documents of [from, from + kBatch) whose bits are set, until the next call. `from` is a
  // multiple of 64, and next_batch must not be called for documents after the window. Null removes the restriction.
  // Returns whether the scorer supports it.
  virtual bool set_accept_docs(uint32_t /*from*/, const uint64_t* /*words*/) { return false; }
  // From now on next_batch may leave out documents with a score <= this one, because they cannot enter the top hits.
  // Below 0: it leaves out none.
  virtual void set_min_competitive_score(float /*score*/) {}
  // Upper bounds on scores, from the impacts of blocks. advance_shallow moves to the block of target, without decoding
  // it, and returns the last document of the block. max_score(to) then bounds the scores of all documents in [target,
  // to]. Calls may be mixed with those that read documents.
  virtual uint32_t advance_shallow(uint32_t /*target*/) { return kNoMoreDocs; }
  virtual float max_score(uint32_t /*to*/) { return std::numeric_limits<float>::infinity(); }

 protected:
  static constexpr uint32_t kBeforeFirst = UINT32_MAX - 1;

  bool before(uint32_t target) const noexcept { return doc_ < target || doc_ == kBeforeFirst; }

  uint32_t doc_ = kBeforeFirst;
};

// A query that was compiled for one shard: its terms are looked up and its statistics are known. Creates the scorer of
// each segment.
class Weight {
 public:
  virtual ~Weight() = default;

  // Null if nothing in the segment matches.
  virtual std::unique_ptr<Scorer> scorer(size_t segment) const = 0;
  // The number of matches in the segment, including deleted documents, if it is known without reading postings or
  // columns.
  virtual std::optional<uint64_t> count(size_t /*segment*/) const { return std::nullopt; }
  // A lower bound on the number of matches in the segment, including deleted documents.
  virtual uint64_t min_count(size_t segment) const { return count(segment).value_or(0); }
  // An upper bound on the number of matches in the segment, including deleted documents.
  virtual uint64_t max_count(size_t segment) const { return count(segment).value_or(UINT64_MAX); }
  // Whether the scorers skip non-competitive documents after set_min_competitive_score.
  virtual bool can_prune() const { return false; }
  // Whether counting all matches in a separate pass costs less than scoring all of them.
  virtual bool cheap_to_count() const { return true; }
  virtual bool matches_nothing() const { return false; }
  // Whether the query matches nothing because analysis left no token of its text.
  virtual bool has_no_tokens() const { return false; }
  // Whether all matches of the shard have the same score.
  virtual bool has_constant_score() const { return false; }
  // An upper bound on the score of any document.
  virtual float max_score() const { return std::numeric_limits<float>::infinity(); }

  // Adds up to `count` documents of the segment that probably have its highest scores to an empty list.
  // They may repeat, and need not match.
  virtual void add_likely_top_docs(size_t /*segment*/, uint32_t /*count*/, std::vector<uint32_t>& /*docs*/) const {}

  // Adds to an explanation how the score is computed, or why the document does not match. Its match and value are set.
  virtual void explain(size_t segment, uint32_t doc, v1::Explanation& out) const;
  // The query as text, such as "title:fox". Only known if the context says that scores are explained.
  const std::string& description() const noexcept { return description_; }
  void set_description(std::string text) { description_ = std::move(text); }

 private:
  std::string description_;
};

// Ends Scorer::apply for a clause that matches the subsequence matches[0, match_count) of docs. Adds match_scores,
// unless these or the scores are null.
uint32_t apply_matches(Occur occur, uint32_t* docs, double* scores, uint32_t count, const uint32_t* matches,
                       const double* match_scores, uint32_t match_count) noexcept;

// The score of a document; empty if it does not match. Documents ascend over all calls with the same scorer.
std::optional<float> score_of(Scorer& scorer, uint32_t doc, bool scores = true);

// Sets the bits of all matches. The scorer has not moved yet.
void add_matches(Scorer& scorer, BitSet& bits);

// The matching documents of the segment, including deleted ones.
BitSet matching_docs(const Weight& weight, const SegmentReader& reader, size_t segment);

}  // namespace diagon
