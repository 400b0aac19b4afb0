#include <map>
#include <random>
#include <set>

#include "base/error.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

struct Node {
  std::string kind, parent;
  int number;
};

v1::Query at_least(int64_t number) {
  v1::Query query;
  query.mutable_range()->set_field("number");
  query.mutable_range()->mutable_from()->set_long_value(number);
  query.mutable_range()->set_include_from(true);
  return query;
}

v1::Query has_child(const std::string& type, const v1::Query& inner,
                    v1::NestedQuery::ScoreMode mode = v1::NestedQuery::SCORE_NONE) {
  v1::Query query;
  query.mutable_has_child()->set_type(type);
  *query.mutable_has_child()->mutable_query() = inner;
  query.mutable_has_child()->set_score_mode(mode);
  return query;
}

v1::Query has_parent(const std::string& type, const v1::Query& inner) {
  v1::Query query;
  query.mutable_has_parent()->set_parent_type(type);
  *query.mutable_has_parent()->mutable_query() = inner;
  return query;
}

class JoinTest : public ::testing::Test {
 protected:
  explicit JoinTest(const char* sort = nullptr) : fixture(sort) {}

  void put(const std::string& id, const Node& node) {
    std::string parent = node.parent.empty() ? "" : R"(,"parent":")" + node.parent + "\"";
    fixture.index(
        id, R"({"join":{"name":")" + node.kind + "\"" + parent + R"(},"number":)" + std::to_string(node.number) + "}",
        "r");
    model[id] = node;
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
    for (const auto& [id, node] : model) {
      if (matches(id, node)) expected.insert(id);
    }
    auto ids = fixture.ids(search(query));
    EXPECT_EQ(std::set<std::string>(ids.begin(), ids.end()), expected) << query.ShortDebugString();
    for (int number : {30, 98}) fixture.expect_same_beside(at_least(number), query);
  }
  uint32_t children(const std::string& id, const std::string& kind, int number) const {
    uint32_t count = 0;
    for (const auto& [child, node] : model) count += node.kind == kind && node.parent == id && node.number >= number;
    return count;
  }
  void check() const;
  void find_in_random_documents();

  SearchFixture fixture;
  std::map<std::string, Node> model;
};

void JoinTest::check() const {
  for (int number : {0, 50, 97}) {
    expect_hits(has_child("answer", at_least(number), v1::NestedQuery::SCORE_SUM),
                [&](const std::string& id, const Node& node) {
                  return node.kind == "question" && children(id, "answer", number) > 0;
                });
    v1::Query some = has_child("vote", at_least(number));
    some.mutable_has_child()->set_min_children(2);
    some.mutable_has_child()->set_max_children(3);
    expect_hits(some, [&](const std::string& id, const Node& node) {
      uint32_t count = children(id, "vote", number);
      return node.kind == "answer" && count >= 2 && count <= 3;
    });
    expect_hits(has_parent("question", at_least(number)), [&](const std::string&, const Node& node) {
      auto parent = model.find(node.parent);
      return node.kind == "answer" && parent != model.end() && parent->second.kind == "question" &&
             parent->second.number >= number;
    });
  }
}

void JoinTest::find_in_random_documents() {
  std::mt19937 random(test_seed(17));
  for (int i = 0; i < 3000; ++i) {
    std::string number = std::to_string(random() % 300), parent = std::to_string(random() % 300);
    int value = static_cast<int>(random() % 100);
    switch (random() % 4) {
      case 0: put("q" + number, {"question", "", value}); break;
      case 1:
      case 2: put("a" + number, {"answer", "q" + parent, value}); break;
      default: put("v" + number, {"vote", "a" + parent, value});
    }
    if (i % 7 == 0) remove("q" + parent);
    if (i % 700 == 0) fixture.shard().refresh();
  }
  fixture.shard().refresh();
  ASSERT_GT(fixture.shard().snapshot()->segment_count(), 1u);
  check();
  fixture.shard().force_merge(1, false);
  ASSERT_EQ(fixture.shard().snapshot()->segment_count(), 1u);
  check();
}

TEST_F(JoinTest, FindsParentsAndChildrenInAnySegment) { find_in_random_documents(); }

class SortedJoinTest : public JoinTest {
 protected:
  SortedJoinTest() : JoinTest("number") {}
};

TEST_F(SortedJoinTest, FindsParentsAndChildrenInAnySegment) { find_in_random_documents(); }

TEST_F(JoinTest, CombinesTheScoresOfChildren) {
  put("1", {"question", "", 0});
  put("2", {"answer", "1", 1});
  fixture.shard().refresh();
  put("3", {"answer", "1", 3});
  fixture.shard().refresh();
  v1::Query scored;  // the score is the number
  scored.mutable_function_score()->set_boost_mode(v1::FunctionScoreQuery::BOOST_REPLACE);
  auto* factor = scored.mutable_function_score()->add_functions()->mutable_field_value_factor();
  factor->set_field("number");
  factor->set_factor(1);
  auto score = [&](v1::NestedQuery::ScoreMode mode) {
    auto response = search(has_child("answer", scored, mode));
    return response.top_hits().scores_size() == 1 ? response.top_hits().scores(0) : -1;
  };
  EXPECT_EQ(score(v1::NestedQuery::SCORE_AVG), 2);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_SUM), 4);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_MIN), 1);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_MAX), 3);
  EXPECT_EQ(score(v1::NestedQuery::SCORE_NONE), 1);
}

TEST_F(JoinTest, AggregatesChildrenAndParentsOfEachBucket) {
  put("1", {"question", "", 10});
  put("2", {"answer", "1", 10});
  fixture.shard().refresh();
  put("3", {"answer", "1", 20});
  put("4", {"question", "", 20});
  put("5", {"answer", "4", 20});
  fixture.shard().refresh();
  v1::ShardSearchRequest request;
  auto& numbers = *request.add_aggregations();
  numbers.set_name("numbers");
  numbers.mutable_histogram()->mutable_source()->set_field("number");
  numbers.mutable_histogram()->set_interval(10);
  auto add = [](v1::Aggregation& outer, bool parent) -> v1::Aggregation& {
    auto& join = *outer.add_sub_aggregations();
    join.set_name(parent ? "parent" : "children");
    join.mutable_join()->set_type("answer");
    join.mutable_join()->set_parent(parent);
    return join;
  };
  add(add(numbers, false), true);
  add(numbers, true);
  auto response = fixture.search(request);
  const auto& buckets = response.aggregations(0).histogram().sub_aggregations();
  ASSERT_EQ(buckets.size(), 4);
  EXPECT_EQ(buckets[0].filters().doc_counts(0), 2u);                                // answers to question 1
  EXPECT_EQ(buckets[0].filters().sub_aggregations(0).filters().doc_counts(0), 1u);  // and the question again
  EXPECT_EQ(buckets[1].filters().doc_counts(0), 1u);                                // the question of answer 2
  EXPECT_EQ(buckets[2].filters().doc_counts(0), 1u);
  EXPECT_EQ(buckets[3].filters().doc_counts(0), 2u);  // the questions of the answers 3 and 5
}

TEST_F(JoinTest, FailsForAnUnknownRelationUnlessItIsIgnored) {
  put("1", {"question", "", 1});
  fixture.shard().refresh();
  v1::Query query = has_child("question", at_least(0));
  EXPECT_THROW(search(query), Error);
  query.mutable_has_child()->set_ignore_unmapped(true);
  EXPECT_EQ(search(query).top_hits().total_hits(), 0u);
}

}  // namespace
}  // namespace diagon
