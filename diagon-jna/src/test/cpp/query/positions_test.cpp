#include <algorithm>
#include <random>
#include <set>

#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "query/scorers/phrase_matcher.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

class PositionQueriesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    random_.seed(test_seed());
    for (int i = 0; i < 1500; ++i) {
      std::vector<std::string> words;
      for (int n = 1 + pick(30); n > 0; --n) words.push_back(word());
      for (int n = pick(3); n > 0; --n) words.push_back("rare" + std::to_string(pick(100)));
      std::shuffle(words.begin(), words.end(), random_);
      ModelDocument document{"d" + std::to_string(i), words, {}, {}, {}, {}};
      fixture_.index(document.id, document.source());
      documents_[document.id] = words;
      if (i % 600 == 0) fixture_.shard().refresh();
    }
    fixture_.shard().refresh();
  }

  int pick(int limit) { return static_cast<int>(random_() % static_cast<unsigned>(limit)); }
  std::string word() { return "w" + std::to_string(pick(6)); }

  std::map<std::string, float> scores(const v1::Query& query) {
    v1::ShardSearchRequest request;
    *request.mutable_query() = query;
    request.set_size(10'000);
    request.set_memory_limit_bytes(64 << 20);
    auto response = fixture_.search_each_way(request);
    std::map<std::string, float> result;
    auto ids = fixture_.ids(response);
    for (size_t i = 0; i < ids.size(); ++i) result[ids[i]] = response.top_hits().scores(static_cast<int>(i));
    return result;
  }

  std::mt19937 random_;
  SearchFixture fixture_;
  std::map<std::string, std::vector<std::string>> documents_;
};

TEST_F(PositionQueriesTest, PhrasesWithoutPositionsMatchWhatThoseWithPositionsMatch) {
  for (const auto& [id, words] : documents_) {
    std::string texts = "[\"";
    for (const std::string& each : words) texts += each + (pick(15) == 0 ? "\",\"" : " ");
    fixture_.index(id, "{\"body\":" + texts + "\"],\"message\":" + texts + "\"]}");
  }
  fixture_.shard().refresh();
  for (int round = 0; round < 40; ++round) {
    const std::string phrase = word() + " " + word() + (pick(2) == 0 ? " " + word() : pick(2) == 0 ? " rare1" : "");
    const int slop = pick(3);
    std::vector<std::string> ids[2];
    for (int i : {0, 1}) {
      v1::Query query;
      auto& match = *query.mutable_match_phrase();
      match.set_field(i == 0 ? "body" : "message");
      match.mutable_query()->set_string_value(phrase);
      match.set_slop(slop);
      for (const auto& [id, score] : scores(query)) ids[i].push_back(id);
    }
    ASSERT_EQ(ids[0], ids[1]) << phrase << "~" << slop;
  }
}

TEST_F(PositionQueriesTest, SloppyPhrasesScoreInBatchesAsOneByOne) {
  for (int round = 0; round < test_volume(10, 100); ++round) {
    v1::ShardSearchRequest request;
    request.set_size(5);
    auto& phrase = *request.mutable_query()->mutable_match_phrase();
    std::vector<std::vector<std::string>> terms;
    std::string& text = *phrase.mutable_query()->mutable_string_value();
    for (int n = 2 + pick(3); n > 0; --n) text += terms.emplace_back(1, word())[0] + " ";
    phrase.set_field("body");
    phrase.set_slop(1 + pick(4));
    const auto all = scores(request.query());
    // Documents with the same length and frequency have the same score.
    PhraseMatcher matcher(phrase_slots(terms, {0, 1, 2, 3}, phrase.slop()), phrase.slop());
    std::map<std::pair<size_t, float>, float> known;
    std::multiset<float, std::greater<>> best;
    for (const auto& [id, words] : documents_) {
      for (size_t slot = 0; slot < terms.size(); ++slot) {
        matcher.positions(slot).clear();
        for (uint32_t at = 0; at < words.size(); ++at) {
          if (words[at] == terms[slot][0]) matcher.positions(slot).push_back(at);
        }
      }
      const float frequency = matcher.frequency();
      ASSERT_EQ(all.contains(id), frequency > 0) << text << id;
      if (frequency == 0) continue;
      const float score = *best.insert(all.at(id));
      ASSERT_EQ(known.try_emplace({words.size(), frequency}, score).first->second, score) << text << id;
    }
    const auto top = fixture_.search(request).top_hits().scores();
    ASSERT_TRUE(std::equal(top.begin(), top.end(), best.begin())) << text;
  }
}

// The last position of the shortest match that begins with this word; -1: none.
int end_of(const std::vector<std::string>& words, int start, std::vector<std::string> wanted, bool ordered) {
  for (int at = start; at < static_cast<int>(words.size()); ++at) {
    auto found = std::find(wanted.begin(), wanted.end(), words[static_cast<size_t>(at)]);
    if (found == wanted.end() || (ordered && found != wanted.begin())) {
      if (at == start) return -1;
      continue;
    }
    wanted.erase(found);
    if (wanted.empty()) return at;
  }
  return -1;
}

TEST_F(PositionQueriesTest, IntervalsScoreTheShortestMatchesByTheirLength) {
  for (int round = 0; round < 40; ++round) {
    std::vector<std::string> wanted{"w0", "w1", "w2", "w3", "w4"};
    std::shuffle(wanted.begin(), wanted.end(), random_);
    wanted.resize(static_cast<size_t>(2 + pick(4)));
    bool ordered = pick(2) == 0;
    int max_gaps = pick(4) - 1;
    std::map<std::string, float> expected;
    for (const auto& [id, words] : documents_) {
      float frequency = 0;
      int last = static_cast<int>(words.size());
      for (int start = last - 1; start >= 0; --start) {  // a match hides those that contain it
        int end = end_of(words, start, wanted, ordered);
        if (end < 0 || end >= last) continue;
        last = end;
        int gaps = end - start + 1 - static_cast<int>(wanted.size());
        if (max_gaps < 0 || gaps <= max_gaps) frequency += 1.0f / static_cast<float>(gaps + 1);
      }
      if (frequency > 0) expected[id] = 1 - 1 / (1 + frequency);
    }
    v1::Query query;
    query.mutable_intervals()->set_field("body");
    auto& match = *query.mutable_intervals()->mutable_rule()->mutable_match();
    for (const std::string& word : wanted) match.mutable_query()->append(word + " ");
    match.set_mode(ordered ? v1::IntervalsRule::ORDERED : v1::IntervalsRule::UNORDERED);
    match.set_max_gaps(max_gaps);
    auto found = scores(query);
    ASSERT_EQ(found.size(), expected.size()) << query.ShortDebugString();
    for (const auto& [id, score] : expected) ASSERT_NEAR(found[id], score, 1e-5) << id << query.ShortDebugString();
  }
}

TEST_F(PositionQueriesTest, AdjacentSpansScoreLikeAPhrase) {
  v1::Query phrase, spans;
  phrase.mutable_match_phrase()->set_field("body");
  phrase.mutable_match_phrase()->mutable_query()->set_string_value("w0 w1 w2");
  spans.mutable_span()->set_type(v1::SpanQuery::NEAR);
  spans.mutable_span()->set_in_order(true);
  for (const char* word : {"w0", "w1", "w2"}) {
    auto& term = *spans.mutable_span()->add_clauses()->mutable_span();
    term.set_type(v1::SpanQuery::TERM);
    term.add_clauses()->mutable_term()->set_field("body");
    term.mutable_clauses(0)->mutable_term()->mutable_value()->set_string_value(word);
  }
  EXPECT_FALSE(scores(phrase).empty());
  EXPECT_EQ(scores(spans), scores(phrase));
  for (int slop = 0; slop < 6; ++slop) {  // one of the ways evaluates all candidates
    spans.mutable_span()->set_slop(slop);
    spans.mutable_span()->set_in_order(slop % 3 != 0);
    EXPECT_GT(scores(spans).size(), scores(phrase).size());
  }
}

TEST_F(PositionQueriesTest, APatternFindsThePositionsOfManyRareTerms) {
  v1::Query query;
  query.mutable_intervals()->set_field("body");
  auto& near = *query.mutable_intervals()->mutable_rule()->mutable_all_of();
  near.set_mode(v1::IntervalsRule::ORDERED);
  near.add_intervals()->mutable_match()->set_query("w0");
  near.add_intervals()->mutable_prefix()->set_prefix("rare");
  v1::Query phrase;
  auto& prefix = *phrase.mutable_match_phrase();
  prefix.set_field("body");
  prefix.mutable_query()->set_string_value("w0 rare");
  prefix.set_last_token_is_prefix(true);
  prefix.set_max_expansions(100);
  const auto found = scores(query), by_phrase = scores(phrase);
  size_t expected = 0;
  for (const auto& [id, words] : documents_) {
    bool matches = false;
    for (size_t i = 0; i + 1 < words.size(); ++i)
      matches = matches || (words[i] == "w0" && words[i + 1].starts_with("rare"));
    EXPECT_EQ(found.contains(id), matches) << id;
    EXPECT_EQ(by_phrase.contains(id), matches) << id;
    expected += matches ? 1 : 0;
  }
  EXPECT_GT(expected, 10u);
}

TEST_F(PositionQueriesTest, AChainOfGapsDoesNotOverflowTheStack) {
  v1::Query query;
  v1::SpanQuery& near = *query.mutable_span();
  near.set_type(v1::SpanQuery::NEAR);
  near.set_in_order(true);
  v1::TermQuery& term = *near.add_clauses()->mutable_span()->add_clauses()->mutable_term();
  near.mutable_clauses(0)->mutable_span()->set_type(v1::SpanQuery::TERM);
  term.set_field("body");
  term.mutable_value()->set_string_value("w0");
  auto add_gaps = [&near](int count) {
    for (int i = 0; i < count; ++i) {
      v1::SpanQuery& gap = *near.add_clauses()->mutable_span();
      gap.set_type(v1::SpanQuery::GAP);
      gap.set_field("body");
    }
  };
  add_gaps(300);
  EXPECT_FALSE(scores(query).empty());
  add_gaps(45'000);
  EXPECT_THROW(scores(query), Error);
}

TEST_F(PositionQueriesTest, AnEventLoopTakesNoDeepQuery) {
  v1::Query query;
  v1::Query* inner = &query;
  for (int i = 0; i < DepthGuard::kMaxDepthOfEventLoop; ++i) inner = inner->mutable_bool_()->add_should();
  inner->mutable_match_all();
  EXPECT_EQ(scores(query).size(), documents_.size());
  const EventLoop loop(INT64_MAX / 2);
  EXPECT_THROW(scores(query), WorkerThreadRequired);
}

TEST_F(PositionQueriesTest, AnOverdueEventLoopTakesNoQuery) {
  v1::Query query;
  query.mutable_match_all();
  const EventLoop loop(0);
  EXPECT_THROW(scores(query), Cancelled);
}

}  // namespace
}  // namespace diagon
