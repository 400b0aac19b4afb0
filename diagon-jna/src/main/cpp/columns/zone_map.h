#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "encoding/packed_longs.h"

namespace diagon {

// The lowest and the highest of some codes. If there are none, the lowest is greater than the highest.
struct CodeBounds {
  uint64_t least = UINT64_MAX, greatest = 0;

  void add(const CodeBounds& other) noexcept {
    least = std::min(least, other.least);
    greatest = std::max(greatest, other.greatest);
  }
  bool overlaps(const CodeBounds& other) const noexcept { return least <= other.greatest && other.least <= greatest; }
  bool contains(const CodeBounds& other) const noexcept { return least <= other.least && other.greatest <= greatest; }
};

// The bounds of the codes in each zone of kDocs documents, and in each group of kGroupDocs. They let searches skip
// documents. Only for single-valued columns.
//
// The section is one PackedLongs: the minimum of each zone and each group, then their maximums. A zone without values
// has the greatest code of the column as its minimum, and 0 as its maximum. The section is missing if the column has
// one zone or one code.
class ZoneMap {
 public:
  static constexpr uint32_t kDocs = 128, kGroupDocs = 4096;
  // of_docs decodes the groups of so many documents together, in the time of about five single groups.
  static constexpr uint32_t kSpanDocs = 32 * kGroupDocs;

  ZoneMap(Section section, uint32_t max_doc, uint64_t max_code);

  CodeBounds zone(uint32_t number) const { return at(number); }
  CodeBounds group(uint32_t number) const { return at(uint64_t{zones_} + number); }
  // Returns bounds for the documents from `first` to `last`. They may be wider than necessary.
  CodeBounds of_docs(uint32_t first, uint32_t last) const;

  // Reads zones that are mostly near each other.
  class Cursor {
   public:
    explicit Cursor(const ZoneMap& map) : map_(map), least_(map.bounds_), greatest_(map.bounds_) {}

    CodeBounds zone(uint32_t number) {
      if (map_.bounds_.size() == 0) return {0, map_.max_code_};
      return {least_[number], greatest_[map_.bounds_.size() / 2 + number]};
    }
    CodeBounds of_docs(uint32_t first, uint32_t last) {
      return first / kDocs == last / kDocs ? zone(first / kDocs) : map_.of_docs(first, last);
    }

   private:
    const ZoneMap& map_;
    PackedLongs::Cursor least_, greatest_;
  };

 private:
  CodeBounds at(uint64_t index) const {
    if (bounds_.size() == 0) return {0, max_code_};
    return {bounds_[index], bounds_[bounds_.size() / 2 + index]};
  }

  uint32_t max_doc_, zones_;
  uint64_t max_code_;
  PackedLongs bounds_;
};

class ZoneWriter {
 public:
  // Documents ascend.
  void add(uint32_t doc, uint64_t value) {
    if (doc / ZoneMap::kDocs >= zones_.size()) zones_.resize(doc / ZoneMap::kDocs + 1);
    zones_.back().add({value, value});
  }
  // Whether a search for a value would skip most zones.
  bool skips_well() const;
  // A code is a value less `base`.
  void finish(std::string_view name, uint32_t max_doc, uint64_t base, uint64_t max_code, SectionWriter& out);

 private:
  std::vector<CodeBounds> zones_;
};

}  // namespace diagon
