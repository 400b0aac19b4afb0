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
  float score(uint32_t parent) const noexcept {
    const float combined = scores_[parent / kPage][parent % kPage];
    return mode_ == v1::NestedQuery::SCORE_AVG ? combined / static_cast<float>(count(parent)) : combined;
  }

 private:
  // A number for each parent. Most queries match few parents, so only pages with matches take memory.
  static constexpr uint32_t kPage = 1024;
  template <typename T>
  using Pages = std::vector<std::unique_ptr<T[]>>;

  template <typename T>
  T& slot_of(uint32_t parent, Pages<T>& pages, T initial);
  uint32_t count(uint32_t parent) const noexcept { return counts_[parent / kPage][parent % kPage]; }
  void reserve(uint64_t bytes);
  void add(const JoinSide::Batch& batch);

  const QueryContext& context_;
  v1::NestedQuery::ScoreMode mode_;
  DocSet keys_;  // see JoinSide
  uint64_t reserved_ = 0;
  // Each is empty unless it is needed. As in Lucene, scores are summed as floats.
  Pages<float> scores_;
  Pages<uint32_t> counts_;
};

}  // namespace diagon
