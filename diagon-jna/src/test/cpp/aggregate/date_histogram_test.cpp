#include <gtest/gtest.h>

#include <random>

#include "aggregate/date_rounding.h"
#include "aggregate/intervals.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

TEST(CalendarIntervalsTest, FindsTheIntervalOfEachValue) {
  std::mt19937_64 random(test_seed(42));
  for (int round = 0; round < 200; ++round) {
    std::vector<int64_t> starts{-static_cast<int64_t>(random() % 5000)};
    for (size_t n = random() % 60; n > 0; --n)
      starts.push_back(starts.back() + 28 + static_cast<int64_t>(random() % (round % 2 == 0 ? 4 : 900)));
    int64_t most = starts.back() + static_cast<int64_t>(random() % 400);
    auto found = CalendarIntervals::of(starts, most);
    ASSERT_TRUE(found);
    for (int64_t value = starts[0]; value <= most; ++value) {
      size_t last = static_cast<size_t>(std::upper_bound(starts.begin(), starts.end(), value) - starts.begin()) - 1;
      ASSERT_EQ(found->number_of(static_cast<uint64_t>(value - starts[0])), last) << value;
    }
  }
}

// Compares both ways to round dates: without hard_bounds the histogram lists the starts of its intervals, with them it
// rounds each date.
class DateHistogramTest : public ::testing::Test {
 protected:
  static constexpr int64_t kDay = 86'400'000, kYear = 365 * kDay, kFirst = 1'200'000'000'000;

  void SetUp() override {
    for (int i = 0; i < 9000; ++i) {
      // Most dates are close to midnight in one of the time zones.
      int64_t time = kFirst + static_cast<int64_t>(random_() % (8 * kYear));
      if (i % 3 != 0) time = time / 3'600'000 * 3'600'000 + static_cast<int64_t>(random_() % 180'000);
      fixture_.index(std::to_string(i),
                     "{\"number\":" + std::to_string(i % 10) + ",\"when\":" + std::to_string(time) + "}");
      if (i == 4000) fixture_.shard().refresh();
    }
    fixture_.shard().refresh();
  }

  // A time zone with daylight saving time. forward_at and back_at are seconds after midnight in standard time.
  static v1::TimeZone zone(int32_t winter, int32_t forward_at, int32_t back_at) {
    v1::TimeZone zone;
    zone.add_offset_seconds(winter);
    for (int64_t year = 0; year < 9; ++year) {
      int64_t spring = (kFirst / kDay + year * 365 + 80) * kDay - winter * int64_t{1000};
      zone.add_transition_millis(spring + forward_at * int64_t{1000});
      zone.add_offset_seconds(winter + 3600);
      zone.add_transition_millis(spring + 230 * kDay + back_at * int64_t{1000});
      zone.add_offset_seconds(winter);
    }
    return zone;
  }

  std::string answer(v1::Aggregation aggregation, bool limited) {
    v1::ShardSearchRequest request;
    if (limited) aggregation.mutable_date_histogram()->set_hard_min_millis(0);
    *request.add_aggregations() = aggregation;
    auto response = fixture_.search(request);
    EXPECT_GT(response.aggregations(0).histogram().doc_counts_size(), 7);
    return response.aggregations(0).SerializeAsString();
  }

  std::mt19937_64 random_{test_seed(42)};
  SearchFixture fixture_;
};

TEST_F(DateHistogramTest, ListedIntervalsAgreeWithRoundingEachDate) {
  // The last zone sets clocks back one minute after midnight, across the start of a day.
  std::vector<v1::TimeZone> zones{{}, zone(-18'000, 7200, 3600), zone(3600, 0, 7200), zone(-12'600, 60, -3540)};
  for (size_t z = 0; z < zones.size(); ++z) {
    for (int unit = v1::DAY; unit <= v1::YEAR; ++unit) {
      for (int64_t offset : {int64_t{0}, int64_t{5'400'000}, -3 * kDay}) {
        for (bool metric : {false, true}) {
          v1::Aggregation months;
          months.set_name("a");
          auto& histogram = *months.mutable_date_histogram();
          histogram.mutable_source()->set_field("when");
          histogram.set_calendar_unit(static_cast<v1::CalendarUnit>(unit));
          histogram.set_offset_millis(offset);
          if (z > 0) *histogram.mutable_time_zone() = zones[z];
          if (metric) {
            auto& sum = *months.add_sub_aggregations();
            sum.set_name("s");
            sum.mutable_stats()->set_field("number");
          }
          EXPECT_EQ(answer(months, false), answer(months, true))
              << "zone " << z << ", unit " << unit << ", offset " << offset;
        }
      }
    }
  }
}

TEST(DateHistogramOfArraysTest, ADocumentCountsOnceWhereTheClocksGoBackAcrossMidnight) {
  SearchFixture fixture;
  // The local times are 23:59 and 00:00, and after the change 23:02 and 00:01.
  fixture.index("1", R"({"when": [86340000, 86400000, 86520000, 90060000]})");
  fixture.shard().refresh();
  v1::ShardSearchRequest request;
  auto& days = *request.add_aggregations()->mutable_date_histogram();
  days.mutable_source()->set_field("when");
  days.set_calendar_unit(v1::DAY);
  days.mutable_time_zone()->add_offset_seconds(0);
  days.mutable_time_zone()->add_transition_millis(86'460'000);
  days.mutable_time_zone()->add_offset_seconds(-3600);

  const auto counts = fixture.search(request).aggregations(0).histogram().doc_counts();

  EXPECT_EQ(std::vector<uint64_t>(counts.begin(), counts.end()), (std::vector<uint64_t>{1, 1}));
}

TEST(DateRoundingTest, ARangeHasEachSecondOfAnHourThatTheClocksRepeat) {
  constexpr int64_t kHour = 3'600'000;
  v1::DateHistogramAggregation spec;
  spec.set_calendar_unit(v1::SECOND);
  spec.mutable_time_zone()->add_offset_seconds(7200);
  spec.mutable_time_zone()->add_transition_millis(10 * kHour);
  spec.mutable_time_zone()->add_offset_seconds(3600);
  ValueRange range{};
  range.low = 8 * kHour;
  range.high = 12 * kHour - 1;

  int64_t expected = range.low;
  DateRounding(spec).each_key(range, [&](int64_t key) { EXPECT_EQ(key, std::exchange(expected, expected + 1000)); });

  EXPECT_EQ(expected, 12 * kHour);
}

TEST(DateRoundingTest, TheBucketOfATimeDoesNotDependOnOtherTimes) {
  std::mt19937_64 random(test_seed(42));
  const int64_t midnight = days_from_civil({2018, 1, 1}) * kDayMillis;  // starts each calendar unit
  auto near = [&] { return midnight + (static_cast<int64_t>(random() % 240) - 120) * 60'000; };
  for (int round = 0; round < 2000; ++round) {
    v1::DateHistogramAggregation spec;
    spec.set_calendar_unit(static_cast<v1::CalendarUnit>(v1::HOUR + random() % (v1::YEAR - v1::HOUR + 1)));
    if (round % 3 == 0) spec.set_fixed_millis(static_cast<int64_t>(1 + random() % 8) * 1'800'000);
    spec.set_offset_millis(round % 2 * 600'000);
    spec.mutable_time_zone()->add_offset_seconds(0);
    spec.mutable_time_zone()->add_transition_millis(near());
    spec.mutable_time_zone()->add_offset_seconds(round % 5 == 0 ? 3600 : -3600);
    std::vector<int64_t> times(2 + random() % 8);
    std::ranges::generate(times, near);
    DateRounding cached(spec), listed(spec);
    listed.calendar_intervals(std::ranges::min(times), std::ranges::max(times), 1000);
    for (int64_t time : times) {
      int64_t alone = 0, key = 0;
      DateRounding(spec).key_of(time, alone);
      for (DateRounding* rounding : {&cached, &listed}) {
        rounding->key_of(time, key);
        ASSERT_EQ(rounding->start_of(key), alone)
            << "round " << round << (rounding == &cached ? ", cached" : ", listed");
      }
    }
  }
}

}  // namespace
}  // namespace diagon
