#include "store/pages.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include "store/section_file.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

TEST(PagesTest, APageOfAWrittenFileIsVerifiedWhenItComesBackFromTheDisk) {
  constexpr size_t kPages = 200, kDamaged = 150 * Pages::kBytes;
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/file";
  FileWriter writer(path);
  SectionWriter sections(writer);
  sections.add("bytes", std::string(kPages * Pages::kBytes, 'a'));
  sections.finish();
  writer.close();
  const auto file = SectionFile::map_written(path, path);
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

}  // namespace
}  // namespace diagon
