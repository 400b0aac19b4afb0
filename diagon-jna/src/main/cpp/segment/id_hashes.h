#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/lazy.h"
#include "segment/ids.h"

namespace diagon {

// The hash by which OpenSearch assigns an id to a slice.
uint32_t slice_hash(std::string_view id);

// The slice_hash of each document of a segment. It is computed at its first use, and then serves all slices and all
// their pages. The hashes of all segments take at most 1/32 of the engine's memory; others are computed each time.
// Thread-safe.
class IdHashes {
 public:
  explicit IdHashes(const IdReader& ids) : ids_(ids), pages_(ids.docs().size() / kPageDocs + 1) {}

  uint32_t of(uint32_t doc) const {
    const Page* page = pages_[doc / kPageDocs].find();
    const uint32_t known = page == nullptr ? 0 : page->hashes[doc % kPageDocs].load(std::memory_order_relaxed);
    return known != 0 ? known : compute(doc);
  }

 private:
  static constexpr uint32_t kPageDocs = 1024;
  struct Page {
    Page() { ++count; }
    ~Page() { --count; }

    static inline std::atomic<uint64_t> count{0};
    mutable std::array<std::atomic<uint32_t>, kPageDocs> hashes{};  // 0: not known
  };

  uint32_t compute(uint32_t doc) const;

  const IdReader& ids_;
  std::vector<Lazy<Page>> pages_;
};

}  // namespace diagon
