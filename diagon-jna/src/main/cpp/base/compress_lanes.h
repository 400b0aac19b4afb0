// Highway includes this file once for each instruction set, so its guard toggles.
#if defined(DIAGON_COMPRESS_LANES_H) == defined(HWY_TARGET_TOGGLE)
#ifdef DIAGON_COMPRESS_LANES_H
#undef DIAGON_COMPRESS_LANES_H
#else
#define DIAGON_COMPRESS_LANES_H
#endif

#include <hwy/highway.h>

#include <array>
#include <cstdint>
#include <cstring>

HWY_BEFORE_NAMESPACE();
namespace diagon {
namespace HWY_NAMESPACE {
#if HWY_TARGET != HWY_SCALAR

namespace hn = hwy::HWY_NAMESPACE;

using Lanes32 = hn::CappedTag<uint32_t, 16>;

// Moves the lanes whose bits are set to the front. The other lanes get any value, and bits without a lane are ignored.
// Without AVX-512, Highway's Compress first turns the bits into a mask and back, and gcc 12 copies its table to the
// stack. That took most of the time of a phrase query.
HWY_INLINE hn::Vec<Lanes32> compress_lanes(hn::Vec<Lanes32> values, uint64_t bits) {
  const Lanes32 d;
  if constexpr (hn::MaxLanes(d) > 8) {
    uint8_t bytes[8];
    std::memcpy(bytes, &bits, sizeof(bytes));
    return hn::Compress(values, hn::LoadMaskBits(d, bytes));
  } else {
    static constexpr auto kSetBits = [] {
      std::array<std::array<uint8_t, 8>, 256> places{};
      for (uint32_t byte = 0; byte < places.size(); ++byte) {
        for (uint8_t bit = 0, found = 0; bit < 8; ++bit) {
          if ((byte >> bit & 1) != 0) places[byte][found++] = bit;
        }
      }
      return places;
    }();
    const auto places = hn::LoadU(hn::Rebind<uint8_t, Lanes32>(), kSetBits[bits % (1u << hn::Lanes(d))].data());
    return hn::TableLookupLanes(values, hn::IndicesFromVec(d, hn::PromoteTo(d, places)));
  }
}

// Writes those of 64 values whose bits are set, and returns their number. load_from(i) loads a vector of them, starting
// with the i-th. May write up to a vector beyond the last value, but never more than 64 values.
template <typename F>
HWY_INLINE uint32_t select_word(uint64_t word, uint32_t* HWY_RESTRICT out, F&& load_from) {
  const Lanes32 d;
  // The stores do not depend on each other, because the word alone determines their offsets.
#pragma GCC unroll 16
  for (uint32_t i = 0; i < 64; i += static_cast<uint32_t>(hn::Lanes(d)))
    hn::StoreU(compress_lanes(load_from(i), word >> i), d, out + hwy::PopCount(word & ((uint64_t{1} << i) - 1)));
  return static_cast<uint32_t>(hwy::PopCount(word));
}

#endif
}  // namespace HWY_NAMESPACE
}  // namespace diagon
HWY_AFTER_NAMESPACE();

#endif
