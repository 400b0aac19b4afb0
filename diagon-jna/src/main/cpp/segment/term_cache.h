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

  static TermCache& of_thread() {
    thread_local TermCache cache;
    return cache;
  }

  void append_term(const Column& column, uint32_t ordinal, std::string& out) {
    Slot& slot = slots_[(mix_bits(column.id) + ordinal) % kSlots];
    if (slot.column == column.id && slot.ordinal == ordinal) return void(out.append(slot.bytes.data(), slot.size));
    const size_t begin = out.size();
    column.terms.append_term(column.terms.locate(ordinal), out);
    if (out.size() - begin > slot.bytes.size()) return;
    slot.column = column.id;
    slot.ordinal = ordinal;
    slot.size = static_cast<uint8_t>(out.copy(slot.bytes.data(), slot.bytes.size(), begin));
  }

 private:
  static constexpr size_t kSlots = 8192;
  struct Slot {
    uint64_t column = UINT64_MAX;
    uint32_t ordinal = 0;
    uint8_t size = 0;
    std::array<char, 51> bytes;
  };

  std::vector<Slot> slots_{kSlots};
};

}  // namespace diagon
