#include "store/pages.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include "store/section_file.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

std::shared_ptr<const SectionFile> write_pages(const std::string& path) {
  FileWriter writer(path);
  SectionWriter sections(writer);
  sections.add("bytes", std::string(200 * Pages::kBytes, 'a'));
  sections.finish();
  writer.close();
  return SectionFile::map_written(path, path);
}

TEST(PagesTest, APageOfAWrittenFileIsVerifiedWhenItComesBackFromTheDisk) {
  constexpr size_t kDamaged = 150 * Pages::kBytes;
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/file";
  const auto file = write_pages(path);
  const Section section = file->section("bytes");
  auto read_without_waiting = [&] {
    const NoDiskWait scope;
    section.read();
  };
  file->expire_pages();
  EXPECT_NO_THROW(read_without_waiting());

  const int descriptor = ::open(path.c_str(), O_RDWR);
  ASSERT_EQ(::pwrite(descriptor, "b", 1, kDamaged), 1);
  ::fsync(descriptor);
  char* mapping = const_cast<char*>(file->bytes().data());
  ::madvise(mapping, file->bytes().size(), MADV_DONTNEED);
  ::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
  ::close(descriptor);
  for (char* page : {mapping, mapping + kDamaged}) {
    unsigned char is_resident = 1;
    ::mincore(page, 1, &is_resident);
    if ((is_resident & 1) != 0) GTEST_SKIP() << "this file system evicts no pages";
  }
  file->expire_pages();
  EXPECT_THROW(read_without_waiting(), WorkerThreadRequired);
  EXPECT_EQ(section.read(kDamaged - 2, 2), "aa");
  EXPECT_THROW(section.read(kDamaged - 1, 2), Error);
}

TEST(PagesTest, AnUnreadablePageIsAnError) {
  if (::madvise(nullptr, 0, MADV_POPULATE_READ) != 0) GTEST_SKIP() << "the kernel is older than Linux 5.14";
  if (::madvise(nullptr, 0, -1) == 0) GTEST_SKIP() << "an emulator accepts every advice, and ignores it";
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/file";
  const auto file = write_pages(path);
  const Section section = file->section("bytes");
  std::filesystem::resize_file(path, Pages::kBytes);
  file->expire_pages();
  EXPECT_THROW(section.read(150 * Pages::kBytes, 1), Error);
}

}  // namespace
}  // namespace diagon
