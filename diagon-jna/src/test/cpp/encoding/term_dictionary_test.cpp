#include "encoding/term_dictionary.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "suite.h"

namespace diagon {
namespace {

TEST(TermDictionaryTest, CompressedTermsAreSmallerAndAreFoundLikeOthers) {
  std::mt19937 random(test_seed());
  const char* const words[] = {"/var/log/", "messages", "\xff\xff", "kernel", "-", "timeout of ", "a"};
  auto random_term = [&] {
    std::string term;
    for (unsigned n = random() % 14; n > 0; --n)
      term += random() % 9 == 0 ? std::string(1, static_cast<char>(random())) : words[random() % 7];
    return term.append(random() % 500 == 0 ? random() % 20'000 : 0, 'a');
  };
  std::set<std::string> distinct;
  while (distinct.size() < 30'000) distinct.insert(random_term());
  const std::vector<std::string> terms(distinct.begin(), distinct.end());
  std::vector<size_t> sizes;
  for (auto compression : {TermDictionaryWriter::Compression::kNever, TermDictionaryWriter::Compression::kIfLarge}) {
    SectionWriter out;
    TermDictionaryWriter writer(out, compression);
    for (const std::string& term : terms) writer.add(term, 1);
    writer.finish("d/f/");
    const auto file = SectionFile::of_bytes(out.finish(), "test");
    sizes.push_back(file->bytes().size());
    const TermDictionary dictionary(*file, "d/f/", 1);
    TermIterator walk(dictionary), sought(dictionary);
    for (uint32_t ordinal = 0; ordinal < terms.size(); ++ordinal) {
      ASSERT_TRUE(walk.next());
      ASSERT_EQ(walk.term(), terms[ordinal]);
      ASSERT_EQ(dictionary.term(ordinal), terms[ordinal]);
      ASSERT_EQ(dictionary.find(terms[ordinal]), ordinal);
    }
    ASSERT_FALSE(walk.next());
    for (int i = 0; i < 5000; ++i) {
      const std::string wanted = random_term();
      const auto at = std::ranges::lower_bound(terms, wanted);
      ASSERT_EQ(dictionary.lower_bound(wanted), at - terms.begin());
      ASSERT_EQ(dictionary.find(wanted).has_value(), distinct.contains(wanted));
      const std::string last(sought.term());
      ASSERT_EQ(sought.seek_ceil(wanted), at != terms.end());
      if (at != terms.end()) ASSERT_EQ(sought.term(), *at);
      if (at != terms.end()) ASSERT_TRUE(at->starts_with(last.substr(0, sought.shared())));
    }
  }
  EXPECT_LT(sizes[1], sizes[0] * 2 / 3);
}

}  // namespace
}  // namespace diagon
