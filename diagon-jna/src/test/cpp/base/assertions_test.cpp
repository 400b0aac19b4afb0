#include <gtest/gtest.h>

#include "encoding/packing.h"

namespace diagon {
namespace {

#ifdef DIAGON_ASSERTIONS
TEST(AssertionsDeathTest, ABrokenContractEndsTheProcess) {
  std::vector<uint32_t> words(kPackedBlock);
  const uint32_t four_bits = 8;
  EXPECT_DEATH(pack_bits(&four_bits, 1, 3, words), "bits_required");
  // This one is an assertion of std::array.
  EXPECT_DEATH(unpack_interleaved(words.data(), 33, 0, 0, words.data()), "size");
}
#endif

}  // namespace
}  // namespace diagon
