#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "diagon/v1/view.pb.h"
#include "segment/segment.h"
#include "shard/tombstones.h"

namespace diagon {

// A shard as a refresh or a merge has left it. Its segments hold exactly the operations up to the checkpoint.
struct View {
  uint64_t generation = 0;
  int64_t checkpoint = -1;
  std::vector<Segment> segments;
};

// A view for a replica that has an earlier one, the base. The base of the first view is View(). Immutable.
//
// Its files are the segments, and a section file with the deletions since the base:
//
//   deleted/<segment>  a zstd frame of u64 words, with a bit for each document that was deleted since the base
//   tombstones…        see write_tombstones
class ViewTransfer {
 public:
  ViewTransfer(std::shared_ptr<const View> view, const View& base, const std::vector<Tombstone>& tombstones,
               uint64_t mapping_version, const std::vector<std::string>& upcoming);

  const v1::ShardView& description() const noexcept { return description_; }
  // Returns a part of a file, which is shorter than `size` at its end. It works after the file is deleted. Throws
  // kCorruptIndex if the bytes do not match their checksums.
  std::string_view read(std::string_view file, uint64_t offset, uint64_t size) const;

 private:
  std::shared_ptr<const View> view_;
  std::shared_ptr<const SectionFile> deletions_;
  v1::ShardView description_;
};

// Returns the segment with this file, or null.
const Segment* find_segment(const std::vector<Segment>& segments, std::string_view file);

// Returns a segment of the base with the deletions of a ViewTransfer. Throws kCorruptIndex if they do not fit.
Segment with_deletions(const Segment& base, const SectionFile& deletions);

}  // namespace diagon
