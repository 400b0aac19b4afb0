#pragma once

#include <array>
#include <forward_list>
#include <optional>
#include <span>

#include "search/fetcher.h"
#include "segment/segment.h"
#include "segment/stored_batch.h"

namespace diagon {

// Reads the stored documents of hits in their order. Of the next hits, those of each segment are one batch.
class HitDocuments {
 public:
  // The snapshot and the documents must outlive this.
  HitDocuments(const Snapshot& snapshot, std::span<const uint32_t> docs, StoredBatch::Wanted wanted)
      : snapshot_(snapshot), rest_(docs), wanted_(wanted) {}

  // The caller may change the document. The next call reuses its memory.
  StoredDocument& next() {
    if (next_ == size_) load();
    group_ = group_of_hit_[next_++];
    const size_t i = group_->next++;
    if (group_->batch)
      group_->batch->read(i, document_);
    else
      document_ = snapshot_.segment(segment()).document(doc(), wanted_.source);
    return document_;
  }

  // The following are about the last document.
  size_t segment() const noexcept { return group_->segment; }
  uint32_t doc() const noexcept { return group_->docs[group_->next - 1]; }
  bool may_have_ignored_fields() const noexcept { return group_->has_ignored_fields; }

 private:
  // The hits of one segment.
  struct Group {
    explicit Group(size_t of) : segment(of) {}

    size_t segment, size = 0, next = 0;
    bool has_ignored_fields = false;
    std::array<uint32_t, SourceBatch::kMaxDocs> docs;
    std::optional<StoredBatch> batch;
  };

  void load() {
    groups_.clear();
    group_of_hit_.fill(nullptr);
    next_ = 0;
    size_ = std::min(rest_.size(), group_of_hit_.size());
    for (size_t i = 0; i < size_; ++i) {
      if (group_of_hit_[i] == nullptr) add_group(i);
    }
    rest_ = rest_.subspan(size_);
  }

  void add_group(size_t first_hit) {
    Group& group = groups_.emplace_front(segment_of(snapshot_, rest_[first_hit]));
    const SegmentReader& reader = snapshot_.segment(group.segment);
    const uint32_t base = snapshot_.base_of(group.segment), max_doc = reader.max_doc();
    for (size_t i = first_hit; i < size_; ++i) {
      if (rest_[i] - base >= max_doc) continue;
      group.docs[group.size++] = rest_[i] - base;
      group_of_hit_[i] = &group;
    }
    group.has_ignored_fields = reader.inverted("_ignored") != nullptr;
    // Other readers change the documents, for example by the rules of a user.
    if (const auto* plain = dynamic_cast<const Segment*>(&reader))
      group.batch.emplace(plain->core()->stored(), std::span(group.docs).first(group.size), wanted_);
  }

  const Snapshot& snapshot_;
  std::span<const uint32_t> rest_;
  const StoredBatch::Wanted wanted_;
  size_t next_ = 0, size_ = 0;
  std::forward_list<Group> groups_;
  std::array<Group*, SourceBatch::kMaxDocs> group_of_hit_;
  Group* group_ = nullptr;
  StoredDocument document_;
};

}  // namespace diagon
