#include "shard/remote_segment.h"

#include "shard/commit.h"

namespace diagon {

v1::ViewFile describe(const SegmentCore& core) {
  v1::ViewFile file = core.file().remote() == nullptr ? v1::ViewFile() : describe(*core.file().remote());
  file.set_name(segment_file(core.name()));
  file.set_bytes(core.file().bytes().size());
  file.set_head_bytes(core.file().head_bytes());
  return file;
}

v1::ViewFile describe(const BlobRange& range) {
  v1::ViewFile file;
  file.set_bytes(range.bytes);
  file.mutable_location()->set_repository(range.repository);
  file.mutable_location()->set_blob(range.blob);
  file.mutable_location()->set_offset(range.offset);
  return file;
}

BlobRange blob_range(const v1::ViewFile& file) {
  return {file.location().repository(), file.location().blob(), file.location().offset(), file.bytes()};
}

void load_heads(const std::shared_ptr<PageCache>& cache, const std::vector<v1::ViewFile>& files) {
  load_in_rounds(files.size(), [&](size_t i) { open_remote(cache, files[i]); });
}

std::shared_ptr<const SegmentCore> open_remote(const std::shared_ptr<PageCache>& cache, const v1::ViewFile& file) {
  if (cache == nullptr) throw RemoteFailure(ErrorCode::kRepository, "no cache for the segment [" + file.name() + "]");
  const CachePin pin;
  return std::make_shared<const SegmentCore>(segment_name_of(file.name()),
                                             SectionFile::map_remote(cache, blob_range(file), file.head_bytes()));
}

void download(const SegmentCore& remote, const std::string& path, const std::function<void()>& check) {
  constexpr uint64_t kPartBytes = 2 << 20;
  FileWriter file(path);
  for (uint64_t offset = 0; offset < remote.file().bytes().size(); offset += kPartBytes) {
    const CachePin pin;
    file.write(remote.file().verify(offset, kPartBytes));
    check();
  }
  file.close();
}

}  // namespace diagon
