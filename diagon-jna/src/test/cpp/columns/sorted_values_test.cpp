#include "columns/sorted_values.h"

#include <gtest/gtest.h>

#include <random>

#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

std::shared_ptr<const SectionFile> stored(std::vector<uint64_t> codes) {
  SectionWriter out;
  SortedValuesWriter writer(out, 700);
  for (uint64_t code : codes) writer.add(code, 0);
  PackedLongsWriter sorted;
  writer.finish(sorted, nullptr);
  sorted.finish("sorted", out);
  return SectionFile::of_bytes(out.finish(), "test");
}

TEST(SortedValuesTest, RunsInAFileKeepTheDocumentsOfEqualValuesInOrder) {
  constexpr uint32_t kValues = 1000, kEach = 1000;
  const TemporaryDirectory directory;
  FileWriter file(directory.path() + "/file");
  SectionWriter spilling(file), out;
  SortedValuesWriter writer(spilling, 90'001);
  for (uint32_t doc = 0; doc < kValues * kEach; ++doc) writer.add(doc % kValues, doc);
  PackedLongsWriter values, docs;
  writer.finish(values, &docs);
  docs.finish("docs", out);
  const auto written = SectionFile::of_written(out);
  const PackedLongs found(written->section("docs"), kValues * kEach);
  for (uint32_t i = 0; i < found.size(); i += 13) ASSERT_EQ(found[i], i % kEach * kValues + i / kEach);
}

TEST(SortedValuesTest, PlacesMatchASortedList) {
  std::mt19937_64 random(test_seed());
  for (uint32_t bits : {0u, 1u, 7u, 20u, 36u, 56u, 57u, 63u, 64u}) {
    for (size_t size : {1u, 2u, 127u, 128u, 129u, 1000u, 5000u}) {
      SCOPED_TRACE(std::to_string(size) + " of " + std::to_string(bits) + " bits");
      std::vector<uint64_t> codes(size);
      for (uint64_t& code : codes) code = bits == 0 ? 5 : random() >> (64 - bits);
      auto file = stored(codes);
      std::sort(codes.begin(), codes.end());
      SortedValues sorted(PackedLongs(file->section("sorted"), size));
      for (size_t i = 0; i < size; ++i) ASSERT_EQ(sorted.codes[i], codes[i]) << i;
      for (int round = 0; round < 200; ++round) {
        uint64_t wanted = round % 2 == 0 ? codes[random() % size] : random() >> random() % 64;
        auto below = std::upper_bound(codes.begin(), codes.end(), wanted) - codes.begin();
        ASSERT_EQ(sorted.places_of(0, wanted).second, static_cast<uint64_t>(below)) << wanted;
        uint64_t from = random() % (size + 1);
        uint64_t until = std::max<uint64_t>(
            from, static_cast<uint64_t>(std::upper_bound(codes.begin(), codes.end(), wanted) - codes.begin()));
        ASSERT_EQ(sorted.skip_while(from, random() % 50, [wanted](uint64_t code) { return code <= wanted; }), until)
            << from;
      }
    }
  }
}

}  // namespace
}  // namespace diagon
