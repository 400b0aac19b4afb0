#include <gtest/gtest.h>

#include <random>

#include "columns/column_writer.h"
#include "geo/origin.h"
#include "query/geo_relation.h"
#include "query/roaring_bitmap.h"
#include "query/scorers/point_scorer.h"
#include "query/work.h"
#include "search/search_fixture.h"
#include "store/forged_file.h"
#include "suite.h"

namespace diagon {
namespace {

// Compares searches through the indexes with searches that read every value.
class ValueIndexTest : public testing::Test {
 protected:
  ~ValueIndexTest() override { force_way(way_); }

  int pick(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
  // From 1e-5 to 100.
  double any_size() { return std::pow(10, pick(700) / 100.0 - 5); }
  int64_t number() {
    return pick(50) == 0 ? (pick(2) == 0 ? INT64_MIN : INT64_MAX) : pick(pick(2) == 0 ? 30 : 3000) - 20;
  }
  // Points crowd at the poles, the date line, the equator and the prime meridian.
  GeoPoint point() {
    const double size = pick(10) == 0 ? 0 : any_size() / 1000;
    return wrap_point(
        {45 * (pick(5) - 2) + size * (pick(2001) - 1000), 180 * (pick(3) - 1) + size * (pick(2001) - 1000)});
  }
  static void set(v1::GeoPoint* out, GeoPoint point) {
    out->set_latitude(point.latitude);
    out->set_longitude(point.longitude);
  }

  // A document has from `least` to `most` values in each field.
  void add_segment(int least, int most) {
    for (int left = 2500; left > 0; --left) {
      std::string numbers, times, places, spans;
      for (int n = pick(8) == 0 ? least : 1 + pick(most); n > 0; --n) {
        const GeoPoint place = point();
        const std::string comma = n > 1 ? "," : "";
        const int time = 100'000 + pick(3000);
        numbers += std::to_string(number()) + comma;
        times += std::to_string(time) + comma;
        places += "[" + std::to_string(place.longitude) + "," + std::to_string(place.latitude) + "]" + comma;
        spans += "{\"gte\":" + std::to_string(time % 3000) + ",\"lte\":" + std::to_string(time % 3000 + pick(200)) +
                 "}" + comma;
      }
      fixture_.index(std::to_string(docs_++), "{\"number\":[" + numbers + "],\"price\":[" + numbers + "],\"when\":[" +
                                                  times + "],\"place\":[" + places + "],\"span\":[" + spans + "]}");
    }
    fixture_.shard().refresh();
  }

  void draw_polygon(v1::Geometry& shape, double size, double latitude) {
    shape.set_type(v1::Geometry::POLYGON);
    for (double scale : {size, size / (3 + pick(2 << pick(6)))}) {  // the second ring is a hole
      v1::Geometry& ring = *shape.add_geometries();
      ring.set_type(v1::Geometry::LINESTRING);
      for (auto [x, y] : {std::pair(-2, -1), {2, -2}, {1, 0}, {1, 2}, {-2, -1}}) {
        ring.add_coordinates(x * scale);
        ring.add_coordinates(latitude + y * scale);
      }
    }
  }

  void draw_geo(v1::Query& query) {
    const GeoPoint a = point(), b = point();
    if (pick(3) == 0) {
      query.mutable_geo_shape()->set_field("place");
      return draw_polygon(*query.mutable_geo_shape()->mutable_shape(), std::min(any_size(), 20.0), 45 * (pick(3) - 1));
    }
    v1::GeoQuery& geo = *query.mutable_geo();
    geo.set_field("place");
    if (pick(2) == 0) {
      set(geo.mutable_circle()->mutable_center(), a);
      return geo.mutable_circle()->set_radius_meters(any_size() * 250'000);
    }
    geo.mutable_box()->set_top(std::max(a.latitude, b.latitude));
    geo.mutable_box()->set_bottom(std::min(a.latitude, b.latitude));
    geo.mutable_box()->set_left(a.longitude);
    geo.mutable_box()->set_right(b.longitude);
  }

  void draw(v1::Query& query) {
    const char* field = pick(2) == 0 ? "number" : "price";
    switch (pick(9)) {
      case 0: query.mutable_match_all(); break;
      case 1:
        query.mutable_terms()->set_field(field);
        for (int n = pick(30); n >= 0; --n) query.mutable_terms()->add_values()->set_long_value(number());
        break;
      case 2: field = "span"; [[fallthrough]];
      case 3:
        query.mutable_range()->set_field(field);
        query.mutable_range()->mutable_from()->set_long_value(number() % 5000);
        query.mutable_range()->mutable_to()->set_long_value(query.range().from().long_value() + pick(2 << pick(12)));
        query.mutable_range()->set_relation(static_cast<v1::RangeQuery::Relation>(pick(3)));
        break;
      case 4: {
        v1::DistanceFeatureQuery& feature = *query.mutable_distance_feature();
        feature.set_pivot_meters(any_size() * 1000);
        feature.set_pivot_nanos(1'000'000 * (1 + pick(1000)));
        feature.set_field(pick(2) == 0 ? "place" : "when");
        feature.field() == "place" ? set(feature.mutable_point(), point())
                                   : feature.mutable_date()->set_long_value(99'000 + pick(5000));
        break;
      }
      case 5:
      case 6:
        for (int n = 0; n < 2; ++n) {
          v1::BoolQuery& all = *query.mutable_bool_();
          draw(*(pick(4) == 0   ? all.add_must_not()
                 : pick(3) == 0 ? all.add_filter()
                 : pick(2) == 0 ? all.add_must()
                                : all.add_should()));
        }
        break;
      default: draw_geo(query);
    }
  }

  void draw(v1::SortField& sort) {
    sort.set_descending(pick(2) == 0);
    if (pick(8) == 0) return sort.set_score(true);
    sort.set_field(pick(2) == 0 ? "place" : pick(2) == 0 ? "number" : "price");
    if (pick(3) == 0) sort.set_mode(std::array{v1::SortField::MIN, v1::SortField::MAX, v1::SortField::AVG}[pick(3)]);
    if (sort.field() == "place") {
      sort.mutable_distance()->set_unit_meters(1000);
      for (int n = pick(3) / 2; n >= 0; --n) set(sort.mutable_distance()->add_origins(), point());
    } else if (pick(3) == 0) {
      pick(2) == 0 ? sort.set_missing_first(true) : sort.mutable_missing_value()->set_long_value(number());
    }
  }

  const Column& column(const char* name) { return *fixture_.shard().snapshot()->segment(0).column(name); }

  const Way way_ = forced_way();
  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
  int docs_ = 0;
};

TEST_F(ValueIndexTest, SearchesFindTheHitsOfAScan) {
  add_segment(1, 1);
  add_segment(0, 1);
  add_segment(0, 3);
  for (int n = 0; n < 100; ++n) fixture_.remove(std::to_string(pick(docs_ / 2)));
  fixture_.shard().refresh();
  ASSERT_TRUE(column("number").number_index && column("place").point_index);
  for (int round = 0; round < test_volume(200, 2000); ++round) {
    v1::ShardSearchRequest request;
    draw(*request.mutable_query());
    for (int n = pick(3); n > 0; --n) draw(*request.add_sort());
    request.set_size(1 + pick(2 << pick(7)));
    request.set_track_total_hits_up_to(pick(2) == 0 ? 0 : UINT64_MAX);
    for (int page = 0; page < 2; ++page) {
      v1::ShardSearchRequest plain = request;
      plain.set_terminate_after(docs_ + 1);  // turns pruning off
      force_way(Way::kTest);
      const v1::TopHits expected = fixture_.search(plain).top_hits();
      for (Way way : {Way::kList, Way::kCheapest}) {
        force_way(way);
        v1::TopHits hits = fixture_.search(request).top_hits();
        if (request.track_total_hits_up_to() == 0) hits.clear_total_is_lower_bound();
        ASSERT_TRUE(hits.SerializeAsString() == expected.SerializeAsString()) << "round " << round << ", page " << page;
      }
      if (expected.sort_keys().empty()) break;
      *request.mutable_search_after() = expected.sort_keys().rbegin()->values();
    }
  }
}

TEST_F(ValueIndexTest, ShapeQueriesCountTheShapesThatRelate) {
  for (; docs_ < 1200; ++docs_) {
    const int x = pick(60) - 30, y = pick(60) - 30, size = 1 + pick(1 << pick(6));
    fixture_.index(std::to_string(docs_), "{\"area\":\"BBOX(" + std::to_string(x) + "," + std::to_string(x + size) +
                                              "," + std::to_string(y + size) + "," + std::to_string(y) + ")\"}");
  }
  fixture_.index("none", "{}");
  fixture_.shard().refresh();
  std::vector<StoredShape> shapes(docs_);
  for (int doc = 0; doc < docs_; ++doc) shapes[doc].decode(column("area").term(column("area").first_value(doc)));
  for (int round = 0; round < test_volume(24, 400); ++round) {
    v1::ShardSearchRequest request;
    request.set_track_total_hits_up_to(UINT64_MAX);
    v1::GeoShapeQuery& query = *request.mutable_query()->mutable_geo_shape();
    query.set_field("area");
    query.set_relation(static_cast<v1::GeoShapeQuery::Relation>(round % 4));
    draw_polygon(*query.mutable_shape(), 1 + pick(query.relation() == query.CONTAINS ? 3 : 30), pick(20));
    const std::vector regions{Region(parts_of_query(query.shape()).at(0))};
    const uint64_t expected = std::ranges::count_if(shapes, [&](const StoredShape& shape) {
      if (query.relation() == query.WITHIN) return is_within(shape, regions);
      if (query.relation() == query.CONTAINS) return covers(shape, regions[0]);
      return intersects(shape, regions[0]) == (query.relation() == query.INTERSECTS);
    });
    for (Way way : {Way::kList, Way::kTest}) {
      force_way(way);
      ASSERT_EQ(fixture_.search(request).top_hits().total_hits(), expected) << "round " << round;
    }
  }
}

TEST_F(ValueIndexTest, OldSegmentsGainItWhenTheyMerge) {
  set_written_file_version(kOldestFileVersion);
  add_segment(1, 1);
  set_written_file_version(kNewestFileVersion);
  EXPECT_FALSE(column("number").number_index || column("place").point_index);
  fixture_.index("new", "{}");
  fixture_.shard().refresh();
  fixture_.shard().force_merge(1, false);
  EXPECT_TRUE(column("number").number_index && column("place").point_index);
}

TEST_F(ValueIndexTest, NumbersThatAlmostAscendHaveNone) {
  for (int delay : {300, 30'000}) {
    std::vector<DocValue> values;
    for (uint32_t doc = 0; doc < 20'000; ++doc) values.push_back({doc, doc + pick(delay)});
    const ColumnInMemory stored(Column::Kind::kLong, values, {}, 20'000, ColumnWriter::Sorts::kIndexedNumbers);
    EXPECT_EQ(stored.column->number_index.has_value(), delay > 300);
  }
}

TEST_F(ValueIndexTest, AForgedIndexFailsOrStaysWithinItsSegment) {
  force_way(Way::kList);
  std::vector<DocValue> values;
  for (uint32_t doc = 0; doc < 3000; ++doc) values.push_back({doc, encode_point(point())});
  for (auto sorts : {ColumnWriter::Sorts::kIndexedNumbers, ColumnWriter::Sorts::kIndexedPoints}) {
    const ColumnInMemory stored(Column::Kind::kLong, values, {}, 3000, sorts);
    for (int round = 0; round < test_volume(50, 2000); ++round) {
      std::string bytes(stored.file->bytes());
      for (int n = pick(100); n >= 0; --n) bytes[random_() % bytes.size() * 99 / 100] ^= 1 << pick(8);
      correct_checksums(bytes);
      try {
        const auto file = SectionFile::of_bytes(bytes, "forged");
        const Column forged(*file, "", 3000);
        BitSet docs(3000);
        if (auto scorer = point_scorer(forged, {{-45, 0, 45, -179}})) add_matches(*scorer, docs);
        if (auto scorer = range_scorer(forged, 0, INT64_MAX)) add_matches(*scorer, docs);
      } catch (const Error& error) {
        EXPECT_EQ(error.code(), ErrorCode::kCorruptIndex);
      }
    }
  }
}

TEST_F(ValueIndexTest, ABitmapListsTheValuesOfEachKindOfContainer) {
  // The keys and sizes of runs, an array and bits; then these containers.
  std::vector<uint16_t> words{0, 2, 1, 1, 2, 8191, 1, 65533, 2, 7, 9};
  words.resize(words.size() + 4096, 0x8001);
  const auto bitmap =
      RoaringBitmap::parse(
          std::string("\x3B\x30\2\0\1", 5).append(reinterpret_cast<char*>(words.data()), 2 * words.size()), 32)
          .value();
  std::vector<int64_t> expected;
  for (int value = 0; value < 3 << 16; ++value) {
    if (bitmap.contains(value)) expected.push_back(value);
  }
  EXPECT_TRUE(bitmap.values(8197) == expected);
  EXPECT_FALSE(bitmap.values(8196));
}

TEST_F(ValueIndexTest, AnOriginBoundsTheExactDistances) {
  for (int round = 0; round < test_volume(10'000, 500'000); ++round) {
    const GeoOrigin origin(point());
    const GeoPoint a = point(), b = point(), c = pick(2) == 0 ? a : point();
    const auto [south, north] = std::minmax({a.latitude, b.latitude, c.latitude});
    const auto [west, east] = std::minmax({a.longitude, b.longitude, c.longitude});
    for (auto [least, greatest] : {origin.to_point(a), origin.to_box({south, west}, {north, east})}) {
      ASSERT_LE(least, haversine(origin.point(), a));
      ASSERT_GE(greatest, haversine(origin.point(), a));
    }
  }
}

TEST_F(ValueIndexTest, DisjointRingsCountAsOverlappingOnesDo) {
  add_segment(0, 1);
  for (int round = 0; round < 30; ++round) {
    v1::ShardSearchRequest request;
    v1::RangeAggregation& rings = *request.add_aggregations()->mutable_range();
    const GeoPoint origin = decode_point(column("place").first_value(pick(docs_)));
    rings.mutable_source()->set_field("place");
    rings.mutable_distance()->set_unit_meters(1000);
    set(rings.mutable_distance()->add_origins(), origin);
    const double border = distance_meters(origin, decode_point(column("place").first_value(pick(docs_)))) / 1000;
    rings.add_ranges()->set_to(border);
    rings.add_ranges()->set_from(border + pick(2));
    const auto disjoint = fixture_.search(request).aggregations(0).range().doc_counts();
    rings.add_ranges();
    const auto exact = fixture_.search(request).aggregations(0).range().doc_counts();
    EXPECT_TRUE(disjoint[0] == exact[0] && disjoint[1] == exact[1]) << "round " << round;
  }
}

}  // namespace
}  // namespace diagon
