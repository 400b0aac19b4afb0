#include "columns/code_kernels.h"

// More targets take longer to compile and are not faster. Arm64 uses NEON, because the kernels need vectors of a known
// size.
#define HWY_DISABLED_TARGETS (HWY_SSSE3 | HWY_AVX3_DL | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128)
#include <algorithm>
#include <cstring>

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "columns/code_kernels.cpp"
#include <hwy/foreach_target.h>
#include <hwy/highway.h>

#include "base/compress_lanes.h"

HWY_BEFORE_NAMESPACE();
namespace diagon {
namespace HWY_NAMESPACE {
#if HWY_TARGET == HWY_SCALAR

const CodeKernels* codes() { return &scalar_code_kernels(); }

#else

namespace {

using Codes = Lanes32;
using WideCodes = hn::CappedTag<uint64_t, 8>;

template <class D>
HWY_INLINE hn::Mask<D> mask_of(D d, uint64_t bits) {
  uint8_t bytes[8];
  std::memcpy(bytes, &bits, sizeof(bytes));
  return hn::LoadMaskBits(d, bytes);
}

HWY_INLINE hn::Vec<Codes> load(Codes d, const uint32_t* codes) { return hn::LoadU(d, codes); }
HWY_INLINE hn::Vec<WideCodes> load(WideCodes d, const uint64_t* codes) { return hn::LoadU(d, codes); }

uint32_t select(const uint32_t* HWY_RESTRICT codes, const uint64_t* HWY_RESTRICT words, uint32_t count,
                uint32_t* HWY_RESTRICT out) {
  uint32_t found = 0, from = 0;
  for (; from + 64 <= count; from += 64) {
    if (words[from / 64] == 0) continue;
    found += select_word(words[from / 64], out + found,
                         [codes, from](uint32_t i) HWY_ATTR { return load(Codes(), codes + from + i); });
  }
  for (; from < count; from += 64) {
    for (uint64_t word = words[from / 64]; word != 0; word &= word - 1)
      out[found++] = codes[from + static_cast<uint32_t>(__builtin_ctzll(word))];
  }
  return found;
}

uint32_t divide(const uint64_t* HWY_RESTRICT codes, const uint64_t* HWY_RESTRICT words, uint32_t count,
                const Division& by, uint32_t* HWY_RESTRICT out) {
  const Codes d;
  const WideCodes dw;
  const auto lanes = static_cast<uint32_t>(hn::Lanes(d));
  const auto add = hn::Set(dw, by.add);
  const auto before = static_cast<int>(by.before), after = static_cast<int>(by.after);
  const auto shifted = [&](const uint64_t* these) HWY_ATTR {
    const auto low = hn::ShiftRightSame(hn::Add(hn::LoadU(dw, these), add), before);
    const auto high = hn::ShiftRightSame(hn::Add(hn::LoadU(dw, these + lanes / 2), add), before);
    return hn::ConcatEven(d, hn::BitCast(d, high), hn::BitCast(d, low));
  };
  uint32_t found = 0;
  for (uint32_t from = 0; from < count; from += 64) {
    uint64_t word = words[from / 64];
    if (word == 0) continue;
    if (word == ~uint64_t{0}) {
      for (uint32_t i = 0; i < 64; i += lanes) hn::StoreU(shifted(codes + from + i), d, out + found + i);
      found += 64;
      continue;
    }
    if (from + 64 <= count) {
      found += select_word(word, out + found, [&](uint32_t i) HWY_ATTR { return shifted(codes + from + i); });
      continue;
    }
    for (; word != 0; word &= word - 1) {
      uint64_t code = codes[from + static_cast<uint32_t>(__builtin_ctzll(word))];
      out[found++] = static_cast<uint32_t>((code + by.add) >> by.before);
    }
  }
  // The multiplication follows the selection, so it runs only on selected codes. MulEven gives 64-bit products of the
  // even lanes only, so the odd lanes are shifted down for a second one.
  const auto reciprocal = hn::Set(d, by.reciprocal);
  for (uint32_t i = 0; i < found; i += lanes) {
    const auto numbers = hn::LoadU(d, out + i);
    const auto odd = hn::BitCast(d, hn::ShiftRight<32>(hn::BitCast(dw, numbers)));
    const auto low = hn::ShiftRightSame(hn::MulEven(numbers, reciprocal), after);
    const auto high = hn::ShiftLeft<32>(hn::ShiftRightSame(hn::MulEven(odd, reciprocal), after));
    hn::StoreU(hn::BitCast(d, hn::Or(low, high)), d, out + i);
  }
  return found;
}

// Counts up to 16 different codes without a branch. Each code selects an increment from a table: the counters of two
// codes share one byte of a vector, 4 bits each. Before they overflow they are added to counters of 8 bits, and those
// to `counts`.
template <size_t kPairs>
void count_pairs(const uint8_t* HWY_RESTRICT codes, const uint64_t* HWY_RESTRICT words, uint32_t count,
                 uint32_t* HWY_RESTRICT counts) {
  const hn::CappedTag<uint8_t, 64> d;
  const hn::Repartition<uint16_t, decltype(d)> pairs;
  const hn::Repartition<uint64_t, decltype(d)> sums;
  using Bytes = hn::Vec<decltype(d)>;
  constexpr uint32_t kHalf = 15, kByte = 255 / kHalf * kHalf;
  const auto lanes = static_cast<uint32_t>(hn::Lanes(d));
  const auto none = hn::Set(d, 0x80), half = hn::Set(d, 0x0F);
  Bytes tables[kPairs];
  for (size_t p = 0; p < kPairs; ++p) {
    HWY_ALIGN uint8_t table[16] = {};
    table[2 * p] = 0x01;
    table[2 * p + 1] = 0x10;
    tables[p] = hn::LoadDup128(d, table);
  }
  for (uint32_t from = 0; from < count;) {
    Bytes even[kPairs], odd[kPairs];
    for (size_t p = 0; p < kPairs; ++p) even[p] = odd[p] = hn::Zero(d);
    for (const uint32_t bytes_end = std::min(from + kByte * lanes, count); from < bytes_end;) {
      Bytes halves[kPairs];
      for (size_t p = 0; p < kPairs; ++p) halves[p] = hn::Zero(d);
      for (const uint32_t end = std::min(from + kHalf * lanes, bytes_end); from < end; from += lanes) {
        const auto mask = mask_of(d, words[from / 64] >> (from % 64));
        // The lookup returns 0 for an index with the highest bit set, so unselected codes add nothing.
        const auto these = hn::IfThenElse(mask, hn::LoadU(d, codes + from), none);
#pragma GCC unroll 8
        for (size_t p = 0; p < kPairs; ++p) halves[p] = hn::Add(halves[p], hn::TableLookupBytesOr0(tables[p], these));
      }
      for (size_t p = 0; p < kPairs; ++p) {
        const auto upper = hn::BitCast(d, hn::ShiftRight<4>(hn::BitCast(pairs, halves[p])));
        even[p] = hn::Add(even[p], hn::And(halves[p], half));
        odd[p] = hn::Add(odd[p], hn::And(upper, half));
      }
    }
    for (size_t p = 0; p < kPairs; ++p) {
      counts[2 * p] += static_cast<uint32_t>(hn::GetLane(hn::SumOfLanes(sums, hn::SumsOf8(even[p]))));
      counts[2 * p + 1] += static_cast<uint32_t>(hn::GetLane(hn::SumOfLanes(sums, hn::SumsOf8(odd[p]))));
    }
  }
}

void count_few(const uint8_t* codes, const uint64_t* words, uint32_t count, uint32_t values, uint32_t* counts) {
  static constexpr decltype(&count_pairs<1>) by_pairs[] = {count_pairs<1>, count_pairs<2>, count_pairs<3>,
                                                           count_pairs<4>, count_pairs<5>, count_pairs<6>,
                                                           count_pairs<7>, count_pairs<8>};
  const uint32_t whole = count / 64 * 64;
  by_pairs[(values - 1) / 2](codes, words, whole, counts);
  scalar_code_kernels().count_few(codes + whole, words + whole / 64, count - whole, values, counts);
}

// Processes whole words of codes, loaded into vectors of tag d. `sum` is the sum of the codes modulo the size of a
// lane, and `upper` the sum of their upper halves. Together they give the exact sum.
template <class D, typename T>
HWY_INLINE void total_words(D d, const T* HWY_RESTRICT codes, const uint64_t* HWY_RESTRICT words, uint32_t count,
                            hn::Vec<D>& sum, hn::Vec<D>& upper, CodeTotals& all) {
  constexpr int kHalf = sizeof(hn::TFromD<D>) * 4;
  const auto lanes = static_cast<uint32_t>(hn::Lanes(d));
  const auto most_code = hn::Not(hn::Zero(d));
  auto most = hn::Zero(d), least = most_code;
  sum = upper = most;
  for (uint32_t from = 0; from < count; from += 64) {
    for (uint32_t i = 0; i < 64; i += lanes) {
      const auto mask = mask_of(d, words[from / 64] >> i);
      const auto these = load(d, codes + from + i);
      const auto chosen = hn::IfThenElseZero(mask, these);
      sum = hn::Add(sum, chosen);
      upper = hn::Add(upper, hn::ShiftRight<kHalf>(chosen));
      most = hn::Max(most, chosen);
      least = hn::Min(least, hn::IfThenElse(mask, these, most_code));
    }
  }
  all.least = std::min<uint64_t>(all.least, hn::GetLane(hn::MinOfLanes(d, least)));
  all.most = std::max<uint64_t>(all.most, hn::GetLane(hn::MaxOfLanes(d, most)));
}

CodeTotals total(const uint32_t* codes, const uint64_t* words, uint32_t count) {
  const Codes d;
  const uint32_t whole = count / 64 * 64;
  CodeTotals all = scalar_code_kernels().total_32(codes + whole, words + whole / 64, count - whole);
  hn::Vec<Codes> sum, upper;
  total_words(d, codes, words, whole, sum, upper, all);
  // `lower` is the sum of at most 2^15 halves, so it is less than 2^31.
  const auto lower = hn::Sub(sum, hn::ShiftLeft<16>(upper));
  all.low += hn::GetLane(hn::SumOfLanes(d, lower)) + (uint64_t{hn::GetLane(hn::SumOfLanes(d, upper))} << 16);
  return all;
}

CodeTotals total_wide(const uint64_t* codes, const uint64_t* words, uint32_t count) {
  const WideCodes d;
  const uint32_t whole = count / 64 * 64;
  CodeTotals all = scalar_code_kernels().total_64(codes + whole, words + whole / 64, count - whole);
  hn::Vec<WideCodes> sum, upper;
  total_words(d, codes, words, whole, sum, upper, all);
  const auto lower = hn::Sub(sum, hn::ShiftLeft<32>(upper));
  all.low += hn::GetLane(hn::SumOfLanes(d, lower));
  all.high += hn::GetLane(hn::SumOfLanes(d, upper));
  return all;
}

}  // namespace

const CodeKernels* codes() {
  static constexpr CodeKernels kernels{select, divide, count_few, total, total_wide};
  return &kernels;
}

#endif

}  // namespace HWY_NAMESPACE
}  // namespace diagon
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace diagon {

HWY_EXPORT(codes);

const CodeKernels& code_kernels() noexcept {
  static const CodeKernels& chosen = *HWY_DYNAMIC_DISPATCH(codes)();
  return chosen;
}

}  // namespace diagon
#endif
