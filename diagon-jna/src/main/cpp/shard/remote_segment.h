#pragma once

#include <functional>

#include "diagon/v1/view.pb.h"
#include "segment/segment.h"
#include "store/cached_file.h"

// A remote segment has no file in the directory of its shard. Its pages come from a blob, through a PageCache.

namespace diagon {

// Returns the name and the sizes of the file, and the location of a remote one.
v1::ViewFile describe(const SegmentCore& core);
v1::ViewFile describe(const BlobRange& range);
BlobRange blob_range(const v1::ViewFile& file);

// Loads the heads of these remote segments at once, so that they open without a wait. These functions throw
// RemoteFailure, also if the cache is null.
void load_heads(const std::shared_ptr<PageCache>& cache, const std::vector<v1::ViewFile>& files);
std::shared_ptr<const SegmentCore> open_remote(const std::shared_ptr<PageCache>& cache, const v1::ViewFile& file);

// Copies a remote segment to a file that is not synced. The caller has no CachePin, so the cache needs room for a small
// part only. `check` is called after each part, and throws to end the copy.
void download(const SegmentCore& remote, const std::string& path, const std::function<void()>& check);

}  // namespace diagon
