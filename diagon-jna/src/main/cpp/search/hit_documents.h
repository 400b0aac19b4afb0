#pragma once

#include <array>
#include <optional>
#include <span>

#include "search/fetcher.h"
#include "segment/segment.h"
#include "segment/stored_batch.h"

namespace diagon {

// Reads the stored documents of hits in their order. Hits that follow each other in the same segment are one batch.
class HitDocuments {
 public:
  // The snapshot and the documents must outlive this.
  HitDocuments(const Snapshot& snapshot, std::span<const uint32_t> docs, StoredBatch::Wanted wanted)
      : snapshot_(snapshot), rest_(docs), wanted_(wanted) {}

  StoredDocument next() {
    if (next_ == size_) load();
    const size_t i = next_++;
    return batch_ ? batch_->document(i) : snapshot_.segment(segment_).document(docs_[i], wanted_.source);
  }

  // The following are about the last document.
  size_t segment() const noexcept { return segment_; }
  uint32_t doc() const noexcept { return docs_[next_ - 1]; }
  bool may_have_ignored_fields() const noexcept { return has_ignored_fields_; }

 private:
  void load() {
    segment_ = segment_of(snapshot_, rest_.front());
    const SegmentReader& reader = snapshot_.segment(segment_);
    const uint32_t base = snapshot_.base_of(segment_), max_doc = reader.max_doc();
    for (next_ = size_ = 0; size_ < std::min(rest_.size(), docs_.size()) && rest_[size_] - base < max_doc; ++size_)
      docs_[size_] = rest_[size_] - base;
    rest_ = rest_.subspan(size_);
    has_ignored_fields_ = reader.inverted("_ignored") != nullptr;
    batch_.reset();
    // Other readers change the documents, for example by the rules of a user.
    if (const auto* plain = dynamic_cast<const Segment*>(&reader))
      batch_.emplace(plain->core()->stored(), std::span(docs_).first(size_), wanted_);
  }

  const Snapshot& snapshot_;
  std::span<const uint32_t> rest_;
  const StoredBatch::Wanted wanted_;
  size_t segment_ = 0, next_ = 0, size_ = 0;
  bool has_ignored_fields_ = false;
  std::array<uint32_t, SourceBatch::kMaxDocs> docs_;
  std::optional<StoredBatch> batch_;
};

}  // namespace diagon
