#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "base/error.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// A document with comments, each of which has replies.
struct Comment {
  std::string author;
  int stars;
  std::vector<std::string> replies;
};
using Comments = std::vector<Comment>;

std::string source_of(const Comments& comments, size_t number) {
  std::string json = "{\"number\":" + std::to_string(number) + R"(,"comments":[)";
  for (size_t i = 0; i < comments.size(); ++i) {
    json += (i == 0 ? "" : ",") + std::string(R"({"author":")") + comments[i].author + R"(","stars":)" +
            std::to_string(comments[i].stars) + R"(,"replies":[)";
    for (size_t r = 0; r < comments[i].replies.size(); ++r)
      json += (r == 0 ? "" : ",") + std::string(R"({"word":")") + comments[i].replies[r] + "\"}";
    json += "]}";
  }
  return json + "]}";
}

v1::Query term(const char* field, const std::string& value) {
  v1::Query query;
  query.mutable_term()->set_field(field);
  query.mutable_term()->mutable_value()->set_string_value(value);
  return query;
}

v1::Query nested(const char* path, const v1::Query& inner,
                 v1::NestedQuery::ScoreMode mode = v1::NestedQuery::SCORE_AVG) {
  v1::Query query;
  query.mutable_nested()->set_path(path);
  query.mutable_nested()->set_score_mode(mode);
  *query.mutable_nested()->mutable_query() = inner;
  return query;
}

v1::Query both(const v1::Query& a, const v1::Query& b) {
  v1::Query query;
  *query.mutable_bool_()->add_must() = a;
  *query.mutable_bool_()->add_must() = b;
  return query;
}

class NestedTest : public ::testing::Test {
 protected:
  void find_in_random_documents();
  explicit NestedTest(const char* sort = nullptr) : fixture(sort) {}

  void put(const std::string& id, const Comments& comments) {
    fixture.index(id, source_of(comments, std::hash<std::string>()(id) % 1000));
    model[id] = comments;
  }
  void remove(const std::string& id) {
    fixture.remove(id);
    model.erase(id);
  }
  v1::ShardSearchResponse search(const v1::Query& query) const {
    v1::ShardSearchRequest request;
    request.set_size(10'000);
    request.set_track_total_hits_up_to(UINT64_MAX);
    *request.mutable_query() = query;
    return fixture.search(request);
  }
  template <typename Matches>
  void expect_hits(const v1::Query& query, Matches&& matches) const {
    std::set<std::string> expected;
    for (const auto& [id, comments] : model) {
      if (std::any_of(comments.begin(), comments.end(), matches)) expected.insert(id);
    }
    auto response = search(query);
    auto ids = fixture.ids(response);
    EXPECT_EQ(std::set<std::string>(ids.begin(), ids.end()), expected) << query.ShortDebugString();
    EXPECT_EQ(response.top_hits().total_hits(), expected.size()) << query.ShortDebugString();
    v1::Query lead;
    lead.mutable_range()->set_field("number");
    lead.mutable_range()->mutable_from()->set_long_value(expected.size() % 2 == 0 ? 900 : 995);
    fixture.expect_same_beside(lead, query);
  }
  void check() const;

  SearchFixture fixture;
  std::map<std::string, Comments> model;
};

void NestedTest::check() const {
  for (const char* author : {"a", "b", "c"}) {
    v1::Query stars;
    stars.mutable_range()->set_field("comments.stars");
    stars.mutable_range()->mutable_from()->set_long_value(4);
    stars.mutable_range()->set_include_from(true);
    expect_hits(nested("comments", both(term("comments.author", author), stars)),
                [&](const Comment& comment) { return comment.author == author && comment.stars >= 4; });
    auto reply = [&](const Comment& comment) {
      return std::count(comment.replies.begin(), comment.replies.end(), author) > 0;
    };
    expect_hits(nested("comments.replies", term("comments.replies.word", author)), reply);
    expect_hits(nested("comments", both(term("comments.author", "a"),
                                        nested("comments.replies", term("comments.replies.word", author)))),
                [&](const Comment& comment) { return comment.author == "a" && reply(comment); });
    expect_hits(term("comments.author", author), [](const Comment&) { return false; });  // outside a nested query
  }
  v1::ShardSearchRequest sorted;
  sorted.set_size(10'000);
  v1::SortField& sort = *sorted.add_sort();
  sort.set_field("comments.stars");
  sort.set_mode(v1::SortField::SUM);
  sort.mutable_missing_value()->set_long_value(0);
  sort.mutable_nested()->set_path("comments");
  *sort.mutable_nested()->mutable_filter() = term("comments.author", "b");
  auto& all = *sorted.add_aggregations();
  all.mutable_nested()->set_path("comments.replies");
  all.add_sub_aggregations()->mutable_nested()->set_reverse(true);
  const v1::ShardSearchResponse response = fixture.search(sorted);
  uint64_t replies = 0, with_replies = 0;
  for (const auto& [id, comments] : model) {
    const uint64_t before = replies;
    for (const Comment& comment : comments) replies += comment.replies.size();
    with_replies += replies > before;
  }
  EXPECT_EQ(response.aggregations(0).filters().doc_counts(0), replies);
  EXPECT_EQ(response.aggregations(0).filters().sub_aggregations(0).filters().doc_counts(0), with_replies);
  const v1::TopHits& hits = response.top_hits();
  for (int i = 0; i < hits.docs_size(); ++i) {
    int sum = 0;
    for (const Comment& comment : model.at(fixture.id_of(hits.docs(i))))
      sum += comment.author == "b" ? comment.stars : 0;
    ASSERT_EQ(hits.sort_keys(i).values(0).long_value(), sum);
  }
}

void NestedTest::find_in_random_documents() {
  std::mt19937 random(test_seed(17));
  auto word = [&] { return std::string(1, static_cast<char>('a' + random() % 5)); };
  for (int i = 0; i < 6000; ++i) {
    Comments comments(random() % 4);
    for (Comment& comment : comments) {
      comment = {word(), static_cast<int>(random() % 5 + 1), {}};
      for (auto replies = random() % 3; replies > 0; --replies) comment.replies.push_back(word());
    }
    put("d" + std::to_string(random() % 4000), comments);
    if (i % 7 == 0) remove("d" + std::to_string(random() % 4000));
    if (i % 1500 == 0) fixture.shard().refresh();
  }
  put("larger than a batch", Comments(5000, {"b", 4, {"c"}}));
  fixture.shard().refresh();
  ASSERT_GT(fixture.shard().snapshot()->segment_count(), 1u);
  check();
  fixture.shard().force_merge(1, false);
  ASSERT_EQ(fixture.shard().snapshot()->segment_count(), 1u);
  fixture.shard().snapshot()->segments()[0].core()->verify();
  check();
}

TEST_F(NestedTest, FindsDocumentsWhoseNestedDocumentMatchesAsAWhole) { find_in_random_documents(); }

class SortedNestedTest : public NestedTest {
 protected:
  SortedNestedTest() : NestedTest("number") {}
};

TEST_F(SortedNestedTest, FindsDocumentsWhoseNestedDocumentMatchesAsAWhole) { find_in_random_documents(); }

TEST_F(NestedTest, FindsRareMatchesBetweenEmptyWindows) {
  for (int i = 0; i < 13'000; ++i)
    put(std::to_string(i), i % 50 == 0 ? Comments{{i % 6450 <= 50 ? "rare" : "a", 1, {}}} : Comments{});
  fixture.shard().refresh();
  expect_hits(nested("comments", term("comments.author", "rare")),
              [](const Comment& comment) { return comment.author == "rare"; });
}

TEST_F(NestedTest, CombinesTheScoresOfNestedDocuments) {
  put("1", {{"a", 1, {}}, {"a", 3, {}}, {"b", 5, {}}});
  fixture.shard().refresh();
  v1::Query scored;  // the score is the number of stars
  *scored.mutable_function_score()->mutable_query() = term("comments.author", "a");
  scored.mutable_function_score()->set_boost_mode(v1::FunctionScoreQuery::BOOST_REPLACE);
  auto* factor = scored.mutable_function_score()->add_functions()->mutable_field_value_factor();
  factor->set_field("comments.stars");
  factor->set_factor(1);
  auto score = [&](v1::NestedQuery::ScoreMode mode) {
    auto response = search(nested("comments", scored, mode));
    return response.top_hits().scores_size() == 1 ? response.top_hits().scores(0) : -1;
  };
  EXPECT_EQ(score(v1::NestedQuery::SCORE_AVG), 2);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_SUM), 4);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_MIN), 1);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_MAX), 3);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_NONE), 0);
}

TEST_F(NestedTest, AggregatesNestedDocumentsAndTheDocumentsAroundThem) {
  put("1", {{"a", 1, {"x", "y"}}, {"a", 3, {}}, {"b", 5, {"x"}}});
  put("2", {{"b", 2, {"x"}}});
  put("3", {});
  fixture.shard().refresh();
  v1::ShardSearchRequest request;
  auto& comments = *request.add_aggregations();
  comments.set_name("comments");
  comments.mutable_nested()->set_path("comments");
  auto& authors = *comments.add_sub_aggregations();
  authors.set_name("authors");
  authors.mutable_terms()->mutable_source()->set_field("comments.author");
  authors.mutable_terms()->set_size(10);
  authors.mutable_terms()->set_shard_size(10);
  authors.mutable_terms()->add_order()->set_path("_key");
  authors.mutable_terms()->mutable_order(0)->set_ascending(true);
  auto& documents = *authors.add_sub_aggregations();
  documents.set_name("documents");
  documents.mutable_nested()->set_reverse(true);
  auto& replies = *authors.add_sub_aggregations();
  replies.set_name("replies");
  replies.mutable_nested()->set_path("comments.replies");
  auto response = fixture.search(request);
  const auto& all = response.aggregations(0).filters();
  EXPECT_EQ(all.doc_counts(0), 4u);
  const auto& buckets = all.sub_aggregations(0).terms().buckets();
  ASSERT_EQ(buckets.size(), 2);
  EXPECT_EQ(buckets[0].doc_count(), 2u);                                  // comments by a
  EXPECT_EQ(buckets[0].sub_aggregations(0).filters().doc_counts(0), 1u);  // in one document
  EXPECT_EQ(buckets[0].sub_aggregations(1).filters().doc_counts(0), 2u);  // with two replies
  EXPECT_EQ(buckets[1].doc_count(), 2u);
  EXPECT_EQ(buckets[1].sub_aggregations(0).filters().doc_counts(0), 2u);
  EXPECT_EQ(buckets[1].sub_aggregations(1).filters().doc_counts(0), 2u);
}

TEST_F(NestedTest, FailsForAnUnknownPathUnlessItIsIgnored) {
  put("1", {});
  fixture.shard().refresh();
  v1::Query query = nested("number", term("number", "1"));
  EXPECT_THROW(search(query), Error);
  query.mutable_nested()->set_ignore_unmapped(true);
  EXPECT_EQ(search(query).top_hits().total_hits(), 0u);
}

}  // namespace
}  // namespace diagon
