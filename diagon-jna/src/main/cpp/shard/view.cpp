#include "shard/view.h"

#include <algorithm>
#include <cstring>

#include "base/error.h"
#include "encoding/zstd_frame.h"
#include "shard/commit.h"
#include "shard/remote_segment.h"

namespace diagon {
namespace {

std::string deleted_section(const Segment& segment) { return "deleted/" + segment.core()->name(); }

std::string deleted_since(const Segment& base, const Segment& segment) {
  BitSet deleted = base.copy_live_docs();
  for (size_t i = 0; i < deleted.word_count(); ++i) deleted.words()[i] &= ~segment.live_docs()->words()[i];
  return compress_frame({reinterpret_cast<const char*>(deleted.words()), deleted.word_count() * sizeof(uint64_t)});
}

}  // namespace

ViewTransfer::ViewTransfer(std::shared_ptr<const View> view, const View& base, const std::vector<Tombstone>& tombstones,
                           uint64_t mapping_version, const std::vector<std::string>& upcoming)
    : view_(std::move(view)) {
  description_.set_generation(view_->generation);
  description_.set_base_generation(base.generation);
  description_.set_checkpoint(view_->checkpoint);
  description_.set_mapping_version(mapping_version);
  description_.mutable_upcoming()->Add(upcoming.begin(), upcoming.end());
  SectionWriter deletions;
  bool has_deletions = !tombstones.empty();
  for (const Segment& segment : view_->segments) {
    v1::ViewFile& file = *description_.add_segments() = describe(*segment.core());
    file.set_live_docs(segment.live_doc_count());
    const auto known = std::ranges::find(base.segments, segment.name(), &Segment::name);
    const Segment before = known == base.segments.end() ? Segment(segment.core(), nullptr) : *known;
    if (before.live_doc_count() <= segment.live_doc_count()) continue;
    deletions.add(deleted_section(segment), deleted_since(before, segment));
    has_deletions = true;
  }
  if (!has_deletions) return;
  write_tombstones(tombstones, deletions);
  deletions_ = SectionFile::of_written(deletions);
  description_.mutable_deletions()->set_name(random_file_id() + ".del");
  description_.mutable_deletions()->set_bytes(deletions_->bytes().size());
}

std::string_view ViewTransfer::read(std::string_view file, uint64_t offset, uint64_t size) const {
  if (deletions_ != nullptr && file == description_.deletions().name()) return deletions_->verify(offset, size);
  const Segment* segment = find_segment(view_->segments, file);
  if (segment == nullptr) reject_argument("view has no such file [" + std::string(file) + "]");
  return segment->core()->file().verify(offset, size);
}

const Segment* find_segment(const std::vector<Segment>& segments, std::string_view file) {
  const std::string name = segment_name_of(file);
  const auto found = std::ranges::find(segments, name, &Segment::name);
  return found == segments.end() ? nullptr : &*found;
}

Segment with_deletions(const Segment& base, const SectionFile& deletions) {
  if (!deletions.has(deleted_section(base))) return base;
  auto live = base.next_live_docs();
  const std::string deleted =
      decompress_frame(deletions.section(deleted_section(base)).read(), live->word_count() * sizeof(uint64_t));
  for (size_t i = 0; i < deleted.size() / sizeof(uint64_t); ++i) {
    uint64_t word;
    std::memcpy(&word, deleted.data() + i * sizeof(word), sizeof(word));
    live->words()[i] &= ~word;
  }
  return {base.core(), std::move(live)};
}

}  // namespace diagon
