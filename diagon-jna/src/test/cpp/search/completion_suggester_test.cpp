#include <algorithm>
#include <random>
#include <set>

#include "base/error.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

using Texts = std::vector<std::string>;

class SuggesterTest : public ::testing::Test {
 protected:
  Texts suggest(const std::string& text, uint32_t size = 5, bool skip_duplicates = false, const char* field = "name") {
    v1::ShardSearchRequest request;
    auto& suggester = *request.add_suggesters();
    suggester.set_field(field);
    suggester.set_text(text);
    suggester.set_size(size);
    suggester.set_skip_duplicates(skip_duplicates);
    Texts texts;
    auto response = fixture.search(request);
    for (const auto& option : response.suggestions(0).options())
      texts.push_back(option.text() + ":" + std::to_string(static_cast<int>(option.score())) + ":" +
                      option.document().id());
    return texts;
  }

  SearchFixture fixture;
};

TEST_F(SuggesterTest, SuggestsInputsByWeight) {
  fixture.index("1", R"({"name":"Red fox"})");
  fixture.index("2", R"({"name":{"input":["Red wine","Wine"],"weight":7}})");
  fixture.shard().refresh();
  fixture.index("3", R"({"name":[{"input":"red fox","weight":"3"},"Reed"]})");
  fixture.index("4", R"({"name":"red"})");
  fixture.remove("4");
  fixture.shard().refresh();
  EXPECT_EQ(suggest("RE"), (Texts{"Red wine:7:2", "red fox:3:3", "Red fox:1:1"}));
  EXPECT_EQ(suggest("red f"), (Texts{"red fox:3:3", "Red fox:1:1"}));
  EXPECT_EQ(suggest("w"), (Texts{"Wine:7:2"}));
  EXPECT_EQ(suggest("reed"), (Texts{"Reed:1:3"}));
  EXPECT_EQ(suggest("re", 1), (Texts{"Red wine:7:2"}));
  EXPECT_EQ(suggest("fox"), Texts{});
  fixture.shard().force_merge(1, false);
  EXPECT_EQ(suggest("re"), (Texts{"Red wine:7:2", "red fox:3:3", "Red fox:1:1"}));
}

TEST_F(SuggesterTest, SuggestsEqualInputsOnceOnRequest) {
  for (int i = 0; i < 4; ++i) fixture.index(std::to_string(i), R"({"name":"fox"})");
  fixture.index("other", R"({"name":"foxes"})");
  fixture.shard().refresh();
  EXPECT_EQ(suggest("fox", 2), (Texts{"fox:1:0", "fox:1:1"}));
  EXPECT_EQ(suggest("fox", 5, true), (Texts{"fox:1:0", "foxes:1:other"}));
}

TEST_F(SuggesterTest, FindsTheBestOfManyInputs) {
  std::mt19937 random(test_seed(4));
  auto word = [&](size_t length) {
    std::string letters(length, ' ');
    for (char& letter : letters) letter = "abAB"[random() % 4];
    return letters;
  };
  std::set<std::tuple<int, std::string, int>> inputs;  // the best first
  for (int id = 0; id < 1500; ++id) {
    const std::string input = word(7);
    const int weight = 1 + static_cast<int>(random() % (std::tolower(input[0]) == 'a' ? 2 : 1000));
    fixture.index(std::to_string(id),
                  R"({"name":{"input":")" + input + R"(","weight":)" + std::to_string(weight) + "}}");
    if (id % 3 != 0) inputs.emplace(-weight, input, id);
    if (id % 750 == 749) fixture.shard().refresh();
  }
  for (int id = 0; id < 1500; id += 3) fixture.remove(std::to_string(id));
  fixture.shard().refresh();
  for (uint32_t size = 1; size < 40; ++size) {
    const std::string prefix = word(1 + size % 3);
    Texts expected;
    for (const auto& [weight, input, id] : inputs) {
      if (expected.size() < size && strncasecmp(input.c_str(), prefix.c_str(), prefix.size()) == 0)
        expected.push_back(input + ":" + std::to_string(-weight) + ":" + std::to_string(id));
    }
    EXPECT_EQ(suggest(prefix, size), expected);
  }
}

// Counts the edits between two words. A transposition is one edit.
size_t distance(const std::string& a, const std::string& b) {
  std::vector<std::vector<size_t>> rows(a.size() + 1, std::vector<size_t>(b.size() + 1));
  for (size_t i = 0; i <= a.size(); ++i) {
    for (size_t j = 0; j <= b.size(); ++j) {
      size_t& cell = rows[i][j] = i + j;
      if (i == 0 || j == 0) continue;
      cell = std::min({rows[i - 1][j] + 1, rows[i][j - 1] + 1, rows[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) cell = std::min(cell, rows[i - 2][j - 2] + 1);
    }
  }
  return rows[a.size()][b.size()];
}

TEST_F(SuggesterTest, FindsEveryInputThatBeginsWithinTheEdits) {
  std::mt19937 random(test_seed(3));
  auto word = [&](size_t length) {
    std::string letters(length, ' ');
    for (char& letter : letters) letter = static_cast<char>('a' + random() % 3);
    return letters;
  };
  std::set<std::string> words;
  while (words.size() < 300) words.insert(word(1 + random() % 8));
  for (const std::string& each : words) fixture.index(each, R"({"name":")" + each + R"("})");
  fixture.shard().refresh();
  for (int round = 0; round < test_volume(80, 200); ++round) {
    v1::ShardSearchRequest request;
    auto& suggester = *request.add_suggesters();
    suggester.set_field("name");
    suggester.set_text(word(1 + random() % 6));
    suggester.set_size(1000);
    suggester.mutable_fuzzy()->set_edits(static_cast<uint32_t>(random() % 3));
    suggester.mutable_fuzzy()->set_transpositions(true);
    suggester.mutable_fuzzy()->set_prefix_length(static_cast<uint32_t>(random() % 2));
    const std::string& text = suggester.text();
    size_t exact = suggester.fuzzy().prefix_length(), edits = text.size() > exact ? suggester.fuzzy().edits() : 0;
    std::set<std::string> expected, found;
    for (const std::string& each : words) {
      if (each.substr(0, exact) != text.substr(0, exact)) continue;
      for (size_t end = exact; end <= each.size(); ++end) {
        if (distance(text.substr(exact), each.substr(exact, end - exact)) <= edits) expected.insert(each);
      }
    }
    auto response = fixture.search(request);
    for (const auto& option : response.suggestions(0).options()) found.insert(option.text());
    EXPECT_EQ(found, expected) << text << " " << edits << " " << exact;
  }
}

TEST_F(SuggesterTest, RejectsOtherFields) {
  fixture.index("1", "{}");
  fixture.shard().refresh();
  EXPECT_THROW(suggest("a", 5, false, "tag"), Error);
  EXPECT_THROW(suggest("a", 5, false, "none"), Error);
}

TEST(Fielddata, LetsSortsAndAggregationsReadTheTokensOfAText) {
  SearchFixture fixture;
  fixture.index("1", R"({"title":"b c"})");
  fixture.index("2", R"({"title":"a d a"})");
  fixture.index("3", "{}");
  fixture.shard().refresh();
  fixture.index("4", R"({"title":"aa"})");
  fixture.shard().refresh();
  EXPECT_EQ(fixture.shard().stats().fielddata_size(), 0);
  v1::ShardSearchRequest request;
  request.set_size(10);
  request.add_sort()->set_field("title");
  auto& words = *request.add_aggregations();
  words.mutable_terms()->mutable_source()->set_field("title");
  words.mutable_terms()->set_size(10);
  words.mutable_terms()->set_shard_size(10);
  words.mutable_terms()->add_order()->set_path("_key");
  words.mutable_terms()->mutable_order(0)->set_ascending(true);
  auto response = fixture.search(request);
  EXPECT_EQ(fixture.ids(response), (Texts{"2", "4", "1", "3"}));
  Texts keys;
  for (const auto& bucket : response.aggregations(0).terms().buckets()) keys.push_back(bucket.string_key());
  EXPECT_EQ(keys, (Texts{"a", "aa", "b", "c", "d"}));
  ASSERT_EQ(fixture.shard().stats().fielddata_size(), 1);
  EXPECT_GT(fixture.shard().stats().fielddata(0).bytes(), 0u);
}

}  // namespace
}  // namespace diagon
