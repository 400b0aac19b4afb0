#pragma once

#include <array>
#include <string>
#include <vector>

#include "base/hash.h"
#include "columns/column.h"

namespace diagon {

// The decoded terms of small dictionaries, which the sources of a large page repeat. Each thread has 512 KiB of them.
class TermCache {
 public:
  // Whether it pays for a batch of so many documents.
  static bool suits(const Column& column, size_t docs) noexcept {
    return docs >= 16 && column.terms.size() <= kSlots / 4;
  }

  // The result is valid until the next call. It may point into `buffer`, which must be empty.
  static std::string_view get(const Column& column, uint32_t ordinal, std::string& buffer) {
    thread_local std::vector<Slot> slots(kSlots);
    Slot& slot = slots[(mix_bits(column.id) + ordinal) % kSlots];
    if (slot.column == column.id && slot.ordinal == ordinal) return {slot.bytes.data(), slot.size};
    column.terms.append_term(column.terms.locate(ordinal), buffer);
    if (buffer.size() > slot.bytes.size()) return buffer;
    slot.column = column.id;
    slot.ordinal = ordinal;
    slot.size = static_cast<uint8_t>(buffer.copy(slot.bytes.data(), slot.bytes.size()));
    return buffer;
  }

 private:
  static constexpr size_t kSlots = 8192;
  struct Slot {
    uint64_t column = UINT64_MAX;
    uint32_t ordinal = 0;
    uint8_t size = 0;
    std::array<char, 51> bytes;
  };
};

}  // namespace diagon
