#include "segment/stored_fields.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "base/error.h"
#include "segment/merger.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

std::string source_of(uint32_t doc) {
  std::mt19937 random(doc);
  std::string source = "{\"identifier\":\"" + std::to_string(random()) + "\",\"category\":\"things of kind " +
                       std::to_string(random() % 9) + "\",\"description\":\"";
  for (unsigned words = random() % 40; words > 0; --words) source += "word" + std::to_string(random() % 500) + " ";
  return source + "\"}";
}

std::shared_ptr<const SectionFile> segment_of(uint32_t docs, const std::string& dictionary) {
  SectionWriter out;
  StoredFieldsWriter stored(out, 3, dictionary);
  for (uint32_t doc = 0; doc < docs; ++doc) stored.add(std::to_string(doc), "", doc, 1, 1, source_of(doc));
  stored.finish(nullptr);
  return SectionFile::of_bytes(out.finish(), "test");
}

TEST(StoredFieldsTest, WithADictionarySmallBlocksCompressAsWellAsLargeOnes) {
  constexpr uint32_t kDocs = 20'000;
  auto plain = segment_of(kDocs, "");
  Segment segment(std::make_shared<const SegmentCore>("s", plain), nullptr);
  std::string dictionary = train_dictionary({segment});
  ASSERT_FALSE(dictionary.empty());
  auto with = segment_of(kDocs, dictionary);
  StoredFieldsReader reader(*with);
  EXPECT_EQ(reader.source_bytes(), StoredFieldsReader(*plain).source_bytes());
  for (uint32_t doc = 0; doc < kDocs; doc += 7) ASSERT_EQ(reader.source(doc), source_of(doc));
  EXPECT_GT(with->section("s/source_blocks").size(), 3 * plain->section("s/source_blocks").size());
  EXPECT_LT(with->section("s/source").size(), plain->section("s/source").size() * 11 / 10);
}

TEST(StoredFieldsTest, ASmallSegmentHasNoDictionary) {
  Segment segment(std::make_shared<const SegmentCore>("s", segment_of(100, "")), nullptr);
  EXPECT_TRUE(train_dictionary({segment}).empty());
}

source_cache::Block block_of(uint64_t reader, size_t block, size_t size) {
  auto bytes = std::make_shared<char[]>(size);
  std::fill_n(bytes.get(), size, static_cast<char>(reader * 31 + block));
  return bytes;
}

TEST(SourceCacheTest, ThreadsOnlyFindBlocksOfTheirReader) {
  constexpr size_t kSize = 4096;
  std::vector<std::thread> threads;
  std::atomic<uint64_t> found{0}, wrong{0};
  for (unsigned seed = 0; seed < 4; ++seed) {
    threads.emplace_back([&, seed] {
      std::mt19937 random(seed);
      for (int i = 0; i < 50'000; ++i) {
        uint64_t reader = 1'000'000 + random() % 3;
        size_t block = random() % 1000;
        if (source_cache::Block known = source_cache::find(reader, block)) {
          ++found;
          wrong += known[random() % kSize] != static_cast<char>(reader * 31 + block);
        } else {
          source_cache::put(reader, block, block_of(reader, block, kSize), kSize);
        }
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_GT(found, 10'000u);
  EXPECT_EQ(wrong, 0u);
}

TEST(SourceCacheTest, LargeBlocksAreNotCached) {
  source_cache::put(2'000'000, 0, block_of(1, 0, 1 << 20), 1 << 20);
  EXPECT_EQ(source_cache::find(2'000'000, 0), nullptr);
}

}  // namespace
}  // namespace diagon
