#pragma once

#include <memory>
#include <span>
#include <vector>

#include "query/scorer.h"
#include "search/field_comparator.h"

namespace diagon {

struct FieldDoc {
  uint32_t doc;  // document number in the shard
  float score;
  std::vector<v1::SortValue> key;

  void write_key(v1::SortKey& out) const {
    for (const v1::SortValue& value : key) *out.add_values() = value;
  }
};

// Collects the top hits by one or more sort fields, for one or more owners. An owner is the search, a bucket, or a hit
// with inner hits. Within a segment it compares integer keys. At the end of a segment it merges the hits by value with
// those of earlier segments.
class TopFieldCollector {
 public:
  TopFieldCollector(std::vector<std::unique_ptr<FieldComparator>> comparators, uint32_t size,
                    const google::protobuf::RepeatedPtrField<v1::SortValue>& after);

  virtual ~TopFieldCollector() = default;

  bool needs_scores() const;
  virtual void begin_segment(size_t segment, uint32_t base);

  // The following are about the top hits of owner 0.
  // Whether documents can be skipped by the bounds of their keys.
  bool has_bounds() const { return comparators_[0]->has_bounds(); }
  // Leaves out the hits whose first value sorts after this one, if the values of that field are longs.
  void set_bound(int64_t value);
  // Returns the segments, those with the best possible hit first.
  std::vector<size_t> order_segments(const Snapshot& snapshot) const;
  // Whether a document from `first` to `last` may be among the top hits.
  bool may_compete(uint32_t first, uint32_t last) const;
  // Returns the first document >= from that may compete, or limit if there is none. Sets `end` to the end of a range of
  // such documents.
  uint32_t next_competitive(uint32_t from, uint32_t limit, uint32_t& end) const;
  // See SegmentSortKeys::indexed, for the first field.
  std::optional<IndexedKeys> indexed_keys() const { return segment_keys_[0]->indexed(); }
  // The keys of the first field that may still enter the top hits.
  KeyBounds competitive_keys() const;
  // Forgets the hits of the current segment.
  void restart_segment(size_t segment);
  // Whether later documents of the segment sort before earlier ones, as the newest logs do. Then collect() takes
  // batches in any order.
  virtual bool prefers_later_docs(uint32_t max_doc) const;
  // If hits are sorted by descending score alone: a later document needs a higher score than this.
  std::optional<float> min_competitive_score() const;

  // Collects docs[i] for owners[i]; null: all for owner 0. scores may be null.
  virtual void collect(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners = nullptr);
  virtual void end_segment();
  // Takes the hits of owner 0 from a collector of other documents. Neither is within a segment.
  void merge(TopFieldCollector& other);
  std::vector<FieldDoc> top_docs(uint32_t owner = 0);
  // Forgets all hits.
  void clear() {
    owners_.clear();
    hit_count_ = 0;
  }
  const std::vector<std::unique_ptr<FieldComparator>>& comparators() const noexcept { return comparators_; }
  // How many hits are kept for all owners.
  size_t hit_count() const noexcept { return hit_count_; }

 protected:
  struct Entry {
    int64_t first_key;
    uint32_t doc;  // document number in the segment
    float score;
    size_t slot;  // of its keys
  };
  struct Hits {
    std::vector<FieldDoc> earlier;  // of earlier segments
    bool in_segment = false;        // the members below are those of the current segment
    int64_t max_first_key = 0;      // the highest first key that can still enter the top hits of all segments so far
    std::vector<Entry> heap;        // the last hit on top; see kMaxHeapSize
    std::vector<int64_t> slots;
  };

  // More hits are kept in no heap. New ones are appended, and now and then keep_first drops the worst. That costs a few
  // comparisons for each hit, and nearly none if they come in order, as the pages of an export do.
  static constexpr uint32_t kMaxHeapSize = 64;

  // Keeps the best `count` entries, with the last of them at the front. The slot of each is its position.
  void keep_first(Hits& hits, size_t count);
  // The keys of the documents are read.
  void collect_step(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners);
  const int64_t* keys_at(const Hits& hits, size_t slot) const noexcept {
    return hits.slots.data() + slot * comparators_.size();
  }
  // Computes the keys of a batch. Leaves out documents whose first key is above max_key or before search_after, so
  // their other keys are not read. The results are valid until the next call.
  void read_candidates(std::span<const uint32_t>& docs, const double*& scores, int64_t max_key);
  int64_t batch_key(size_t field, size_t i) const noexcept { return batch_[field * batch_size_ + i]; }
  // Orders document i of the batch and other keys: the result is < 0, 0 or > 0.
  int compare_batch(size_t i, const int64_t* other) const noexcept {
    for (size_t f = 0; f < comparators_.size(); ++f) {
      int64_t key = batch_key(f, i);
      if (key != other[f]) return key < other[f] ? -1 : 1;
    }
    return 0;
  }
  bool before(const Hits& hits, const Entry& a, const Entry& b) const noexcept;
  Hits& hits_of(uint32_t owner) {
    if (owner < owners_.size() && owners_[owner].in_segment) return owners_[owner];
    return open(owner);
  }
  Hits& open(uint32_t owner);
  void close(Hits& hits);
  // Merges the sorted hits before `middle` with those from there on, and keeps the first ones.
  void merge_sorted(std::vector<FieldDoc>& all, size_t middle);
  // The keys that a hit of owner 0 has to precede in the current segment; null: none yet.
  virtual const int64_t* last_keys() const {
    const Hits& hits = owners_[0];
    return hits.heap.size() >= size_ ? keys_at(hits, hits.heap.front().slot) : nullptr;
  }
  // Called with all hits up to the end of a segment, in order, before only the first are kept.
  virtual void remove_duplicates(std::vector<FieldDoc>& /*hits*/) const {}

  std::vector<std::unique_ptr<FieldComparator>> comparators_;
  uint32_t size_;
  std::vector<v1::SortValue> after_;
  std::optional<v1::SortValue> bound_;
  std::vector<Hits> owners_;
  size_t hit_count_ = 0;

  uint32_t base_ = 0;
  uint32_t collected_end_ = 0;  // all documents of the segment that were collected are before this one
  std::vector<std::unique_ptr<SegmentSortKeys>> segment_keys_;
  std::vector<int64_t> after_keys_;
  std::vector<uint32_t> opened_;  // the owners with hits in the current segment
  std::vector<int64_t> batch_;
  size_t batch_size_ = 0;
  std::vector<uint32_t> candidates_;
  std::vector<double> candidate_scores_;
};

}  // namespace diagon
