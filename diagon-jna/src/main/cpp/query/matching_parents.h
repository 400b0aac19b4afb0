#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "query/join_side.h"

namespace diagon {

// The parents of the documents of a shard that match a query, with the combined scores of these documents.
class MatchingParents {
 public:
  // How many documents of the same parent have to match.
  struct Limits {
    uint32_t min = 1, max = UINT32_MAX;
  };

  // mode: SCORE_NONE if scores are not needed. among: the only keys to look at; null: all. The context must outlive the
  // result.
  MatchingParents(const QueryContext& context, const JoinSide& side, const Weight& query,
                  v1::NestedQuery::ScoreMode mode, Limits limits, const DocSet* among = nullptr);
  ~MatchingParents() { context_.memory->release(reserved_); }

  const DocSet& keys() const noexcept { return keys_; }
  bool contains(uint32_t parent) const noexcept { return parent != JoinSide::kNoKey && keys_.contains(parent); }
  // Only for parents that are contained.
  float score(uint32_t parent) const noexcept;

 private:
  struct Match {
    double score = 0;
    uint32_t count = 0;
  };
  // Most queries match few parents, so only pages with matches take memory.
  static constexpr uint32_t kPage = 256;
  using Page = std::array<Match, kPage>;

  const Match& match(uint32_t parent) const noexcept { return (*pages_[parent / kPage])[parent % kPage]; }
  void reserve(uint64_t bytes);
  void add(uint32_t parent, double score);

  const QueryContext& context_;
  v1::NestedQuery::ScoreMode mode_;
  DocSet keys_;  // see JoinSide
  uint64_t reserved_ = 0;
  std::vector<std::unique_ptr<Page>> pages_;  // empty if neither counts nor scores are needed
};

}  // namespace diagon
