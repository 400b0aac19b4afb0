#include "encoding/packing.h"

#include <array>
#include <bit>
#include <utility>

#ifdef __x86_64__
#include <immintrin.h>
#endif

#include "base/assertions.h"

namespace diagon {
namespace {

// One row of an interleaved block. Every CPU that the engine runs on has such vectors. It is a typedef, because clang
// ignores the alignment of an alias.
typedef uint32_t Row __attribute__((vector_size(16), aligned(4), may_alias));
constexpr uint32_t kRows = kPackedBlock / 4;

template <uint32_t kBits>
void unpack_rows(const uint32_t* __restrict packed, uint32_t add, uint32_t limit, uint32_t* __restrict out) noexcept {
  const Row* words = reinterpret_cast<const Row*>(packed);
  const Row limits = Row{} + limit;
#pragma GCC unroll 32
  for (uint32_t row = 0; row < kRows; ++row) {
    const uint32_t word = row * kBits / 32, shift = row * kBits % 32;
    Row values = kBits == 0 ? Row{} : words[word] >> shift;
    if (shift + kBits > 32) values |= words[word + 1] << (32 - shift);
    if (shift + kBits != 32) values &= static_cast<uint32_t>((uint64_t{1} << kBits) - 1);
    values += add;
    reinterpret_cast<Row*>(out)[row] = values < limits ? values : limits;
  }
}

#ifdef __x86_64__
// The same for two rows at once. They begin in one word or in two neighbours.
template <uint32_t kBits>
[[gnu::target("avx2")]] void unpack_pairs(const uint32_t* __restrict packed, uint32_t add, uint32_t limit,
                                          uint32_t* __restrict out) noexcept {
  const __m256i mask = _mm256_set1_epi32(static_cast<int>((uint64_t{1} << kBits) - 1));
  const __m256i adds = _mm256_set1_epi32(static_cast<int>(add)), limits = _mm256_set1_epi32(static_cast<int>(limit));
  auto load = [packed](uint32_t lower, uint32_t upper) __attribute__((target("avx2"), always_inline)) {
    const void* words = packed + 4 * lower;
    return lower == upper ? _mm256_broadcastsi128_si256(_mm_loadu_si128(static_cast<const __m128i*>(words)))
                          : _mm256_loadu_si256(static_cast<const __m256i*>(words));
  };
#pragma GCC unroll 16
  for (uint32_t row = 0; row < kRows; row += 2) {
    const uint32_t first = row * kBits, second = first + kBits;
    const int a = first % 32, b = second % 32, c = 32 - a, d = 32 - b;
    __m256i values = _mm256_setzero_si256();
    if (kBits != 0)
      values = _mm256_srlv_epi32(load(first / 32, second / 32), _mm256_setr_epi32(a, a, a, a, b, b, b, b));
    // The words with the last bits. If a row has no second word, the mask removes what this adds to it.
    if (a + kBits > 32 || b + kBits > 32) {
      values |= _mm256_sllv_epi32(load((second - 1) / 32, (second + kBits - 1) / 32),
                                  _mm256_setr_epi32(c, c, c, c, d, d, d, d));
    }
    _mm256_storeu_si256(reinterpret_cast<__m256i*>(out + 4 * row),
                        _mm256_min_epu32(_mm256_add_epi32(values & mask, adds), limits));
  }
}
#endif

template <uint32_t... kBits>
auto unpackers(std::integer_sequence<uint32_t, kBits...>) noexcept {
#ifdef __x86_64__
  __builtin_cpu_init();
  if (__builtin_cpu_supports("avx2")) return std::array{unpack_pairs<kBits>...};
#endif
  return std::array{unpack_rows<kBits>...};
}

// As a static of a function, its guard would be checked for each block.
const auto kUnpackersByBits = unpackers(std::make_integer_sequence<uint32_t, 33>());

}  // namespace

uint32_t bits_required(const uint32_t* values, uint32_t count) noexcept {
  uint32_t all = 0;
  for (uint32_t i = 0; i < count; ++i) all |= values[i];
  return static_cast<uint32_t>(std::bit_width(all));
}

void pack_bits(const uint32_t* values, uint32_t count, uint32_t bits, std::vector<uint32_t>& words) {
  DIAGON_ASSERT(bits_required(values, count) <= bits && bits <= 32);
  uint64_t pending = 0;
  uint32_t filled = 0;
  for (uint32_t i = 0; i < count; ++i) {
    pending |= static_cast<uint64_t>(values[i]) << filled;
    filled += bits;
    while (filled >= 32) {
      words.push_back(static_cast<uint32_t>(pending));
      pending >>= 32;
      filled -= 32;
    }
  }
  if (filled > 0) words.push_back(static_cast<uint32_t>(pending));
}

void pack_interleaved(const uint32_t* values, uint32_t bits, std::vector<uint32_t>& words) {
  DIAGON_ASSERT(bits_required(values, kPackedBlock) <= bits && bits <= 32);
  if (bits == 0) return;
  words.resize(words.size() + interleaved_words(bits));
  Row* out = reinterpret_cast<Row*>(words.data() + words.size()) - bits;
  Row pending{};
  for (uint32_t row = 0, filled = 0; row < kRows; ++row) {
    const Row next = reinterpret_cast<const Row*>(values)[row];
    pending |= next << filled;
    if ((filled += bits) < 32) continue;
    *out++ = pending;
    filled -= 32;
    pending = filled == 0 ? Row{} : next >> (bits - filled);
  }
}

void unpack_interleaved(const uint32_t* words, uint32_t bits, uint32_t add, uint32_t limit, uint32_t* out) noexcept {
  kUnpackersByBits[bits](words, add, limit, out);
}

}  // namespace diagon
