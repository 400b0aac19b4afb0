#include "analysis/ascii_scan.h"

#include <hwy/highway.h>

#include <algorithm>
#include <cstring>

namespace diagon {

// Uses vectors of 16 bytes, which every CPU has. Wider vectors would need run-time dispatch, which costs more than they
// save.
HWY_ATTR AsciiScan::Bits AsciiScan::classify(const uint8_t* bytes) {
  namespace hn = hwy::HWY_NAMESPACE;
  const hn::FixedTag<uint8_t, 16> d;
  uint16_t letters[4], digits[4], words[4], non_ascii[4];
  auto store = [&](auto mask, uint16_t& bits)
                   HWY_ATTR { hn::StoreMaskBits(d, mask, reinterpret_cast<uint8_t*>(&bits)); };
  for (size_t i = 0; i < 4; ++i) {
    const auto byte = hn::LoadU(d, bytes + 16 * i);
    auto within = [&](auto value, uint8_t first, uint8_t last) HWY_ATTR {
      // A byte below `first` wraps around to a large distance, so one comparison checks both bounds.
      const auto distance = hn::Sub(value, hn::Set(d, first));
      return hn::Eq(hn::Min(distance, hn::Set(d, static_cast<uint8_t>(last - first))), distance);
    };
    const auto letter = within(hn::Or(byte, hn::Set(d, 0x20)), 'a', 'z'), digit = within(byte, '0', '9');
    store(letter, letters[i]);
    store(digit, digits[i]);
    store(hn::Or(hn::Or(letter, digit), hn::Eq(byte, hn::Set(d, '_'))), words[i]);
    store(within(byte, 0x80, 0xFF), non_ascii[i]);
  }
  return {std::bit_cast<uint64_t>(letters), std::bit_cast<uint64_t>(digits), std::bit_cast<uint64_t>(words),
          std::bit_cast<uint64_t>(non_ascii)};
}

void AsciiScan::read() {
  const size_t begin = block_ * 64, left = text_.size() - begin;
  const auto* bytes = reinterpret_cast<const uint8_t*>(text_.data()) + begin;
  if (left >= 64) {
    bits_ = classify(bytes);
    return;
  }
  // classify() always reads 64 bytes. A zero byte is in no class, so the padding adds no word.
  uint8_t padded[64] = {};
  std::memcpy(padded, bytes, left);
  bits_ = classify(padded);
}

namespace {

// Compares the first and the last byte of the word at 16 offsets at once, and with kHasNext the second byte after it.
template <bool kHasNext>
HWY_ATTR size_t scan_folded(std::string_view text, std::string_view word, char next, size_t from) noexcept {
  namespace hn = hwy::HWY_NAMESPACE;
  const hn::FixedTag<uint8_t, 16> d;
  const size_t last = word.size() - 1, end = text.size() - std::min(last + (kHasNext ? 2 : 0), text.size());
  const auto* bytes = reinterpret_cast<const uint8_t*>(text.data());
  const auto fold = hn::Set(d, 0x20), head = hn::Set(d, static_cast<uint8_t>(word[0] | 0x20)),
             tail = hn::Set(d, static_cast<uint8_t>(word[last] | 0x20));
  for (; end >= 16 && from < end; from += 16) {
    const size_t at = std::min(from, end - 16);  // the last vector overlaps the one before
    auto alike = hn::And(hn::Eq(hn::Or(hn::LoadU(d, bytes + at), fold), head),
                         hn::Eq(hn::Or(hn::LoadU(d, bytes + at + last), fold), tail));
    if constexpr (kHasNext) {
      const auto after = hn::Or(hn::LoadU(d, bytes + at + last + 2), fold);
      const auto is_letter = hn::Eq(hn::Min(hn::Max(after, hn::Set(d, 'a')), hn::Set(d, 'z')), after);
      const auto is_next = hn::Eq(after, hn::Set(d, static_cast<uint8_t>(next | 0x20)));
      alike = hn::AndNot(hn::AndNot(is_next, is_letter), alike);
    }
    uint64_t bits = 0;
    hn::StoreMaskBits(d, alike, reinterpret_cast<uint8_t*>(&bits));
    for (; bits != 0; bits &= bits - 1) {
      const size_t found = at + static_cast<size_t>(std::countr_zero(bits));
      if (found >= from && starts_with_folded(text.substr(found), word)) return found;
    }
  }
  while (from < end && !starts_with_folded(text.substr(from), word)) ++from;
  return from < end ? from : text.size();
}

}  // namespace

size_t find_folded(std::string_view text, std::string_view word, size_t from) noexcept {
  return scan_folded<false>(text, word, 0, from);
}

size_t find_folded_before(std::string_view text, std::string_view word, char next, size_t from) noexcept {
  return scan_folded<true>(text, word, next, from);
}

}  // namespace diagon
