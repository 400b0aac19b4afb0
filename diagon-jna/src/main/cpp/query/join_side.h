#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/context.h"
#include "query/scorers/doc_set.h"

namespace diagon {

// The parents of a relation, or its children of some kinds. Each has a key: the global ordinal of the id of the parent,
// which for a parent is its own id. So related documents have the same key, in whichever segments they are.
class JoinSide {
 public:
  static constexpr uint32_t kNoKey = UINT32_MAX;
  // Ascending documents of one segment, at most kBatch.
  struct Batch {
    size_t segment;
    std::span<const uint32_t> docs;
    const uint32_t* keys;
    const double* scores;  // null if they are not wanted
  };
  using Consumer = std::function<void(const Batch&)>;

  // The context must outlive this.
  JoinSide(const QueryContext& context, const JoinDef::Relation& relation, const std::vector<std::string>& kinds);

  // All keys are less. The first call in a snapshot builds the global ordinals.
  uint32_t key_limit() const;
  // Writes the key of each document, or kNoKey if it is not of this side.
  void read_keys(size_t segment, std::span<const uint32_t> docs, uint32_t* keys) const;
  // The same, but documents of the other side have their keys too. The segment has documents of this side.
  void read_any_keys(size_t segment, std::span<const uint32_t> docs, uint32_t* keys) const;
  // Leaves out kNoKey.
  DocSet key_set(std::span<const uint32_t> keys) const;
  // The documents of a side with one kind; null if there are none.
  std::unique_ptr<Scorer> scorer(size_t segment) const;
  // Passes the live matches of a query, segment by segment, until the timeout. It matches only documents of this side.
  void for_each_match(const Weight& query, bool scores, const Consumer& use) const;
  // The live documents of this side that have one of the keys.
  DocSet docs_with(size_t segment, const DocSet& keys) const;
  // Passes those of them that match the query, unless that is null. It looks at no other documents, and has no timeout:
  // the hits of a search that has timed out get all their inner hits.
  void for_each_match(const DocSet& keys, const Weight* query, bool scores, const Consumer& use) const;
  // How many documents this has looked at for their keys.
  uint64_t related_count() const noexcept { return related_count_; }

 private:
  struct Part {
    const Column *ids, *kinds;
    std::vector<uint32_t> wanted;  // the ordinals of the kinds; empty: the segment has no document of this side
  };

  const GlobalOrdinals& ordinals() const;
  // Both add the live documents of one kind that have one of the keys. The first is for few keys.
  void search_keys(size_t segment, const DocSet& keys, const DocSet& kind, DocSet& out) const;
  void scan_keys(size_t segment, const DocSet& keys, Scorer& kind, DocSet& out) const;

  void pass(size_t segment, uint32_t* docs, double* scores, uint32_t count, const Consumer& use) const;

  const QueryContext& context_;
  const FieldDef& parent_id_;
  std::vector<Part> parts_;  // by segment
  mutable const GlobalOrdinals* ordinals_ = nullptr;
  mutable uint64_t related_count_ = 0;
};

}  // namespace diagon
