#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <random>
#include <set>

#include "search/search_fixture.h"
#include "suite.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

constexpr int kDocuments = 400;
constexpr int kRounds = 200;

// Compares geo queries and sorts with the points of each document, which are tested one by one.
class GeoTest : public testing::Test {
 protected:
  GeoTest() {
    for (int i = 0; i < kDocuments; ++i) {
      std::string source = "{\"place\":[";
      for (int n = pick(4); n > 0; --n) {
        std::string latitude = std::to_string(between(-90, 90)), longitude = std::to_string(between(-180, 180));
        points_[std::to_string(i)].push_back(decode_point(encode_point({std::stod(latitude), std::stod(longitude)})));
        source += "{\"lat\":" + latitude + ",\"lon\":" + longitude + "}";
        if (n > 1) source += ",";
      }
      fixture_.index(std::to_string(i), source + "]}");
      if (pick(100) == 0) fixture_.shard().refresh();
    }
    fixture_.shard().refresh();
  }

  int pick(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
  double between(double low, double high) { return std::uniform_real_distribution<double>(low, high)(random_); }

  std::set<std::string> found(const v1::GeoQuery& query) {
    v1::ShardSearchRequest request;
    request.set_size(kDocuments);
    *request.mutable_query()->mutable_geo() = query;
    request.mutable_query()->mutable_geo()->set_field("place");
    auto ids = fixture_.ids(fixture_.search(request));
    return {ids.begin(), ids.end()};
  }
  std::set<std::string> expected(const std::function<bool(GeoPoint)>& contains) const {
    std::set<std::string> ids;
    for (const auto& [id, points] : points_) {
      for (GeoPoint point : points) {
        if (contains(point)) ids.insert(id);
      }
    }
    return ids;
  }

  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
  std::map<std::string, std::vector<GeoPoint>> points_;
};

double normalized(double longitude) { return std::remainder(longitude, 360); }

TEST_F(GeoTest, BoxesContainThePointsBetweenTheirSides) {
  for (int round = 0; round < kRounds; ++round) {
    v1::GeoQuery query;
    double a = between(-90, 90), b = between(-90, 90), west = between(-180, 180), east = between(-180, 180);
    query.mutable_box()->set_top(std::max(a, b));
    query.mutable_box()->set_bottom(std::min(a, b));
    query.mutable_box()->set_left(west);
    query.mutable_box()->set_right(east);
    EXPECT_EQ(found(query), expected([&](GeoPoint point) {
                bool behind_west = point.longitude >= west, before_east = point.longitude <= east;
                return point.latitude >= std::min(a, b) && point.latitude <= std::max(a, b) &&
                       (west <= east ? behind_west && before_east : behind_west || before_east);
              }));
  }
}

TEST_F(GeoTest, CirclesContainThePointsWithinTheirRadius) {
  // The chord between two points, from their positions in space.
  auto chord = [](GeoPoint a, GeoPoint b) {
    auto at = [](GeoPoint p) {
      double latitude = to_radians(p.latitude), longitude = to_radians(p.longitude);
      return std::array<double, 3>{std::cos(latitude) * std::cos(longitude), std::cos(latitude) * std::sin(longitude),
                                   std::sin(latitude)};
    };
    auto x = at(a), y = at(b);
    return std::hypot(x[0] - y[0], x[1] - y[1], x[2] - y[2]);
  };
  for (int round = 0; round < kRounds; ++round) {
    v1::GeoQuery query;
    GeoPoint center{pick(10) == 0 ? 90 : between(-90, 90), between(-180, 180)};
    double radius = std::pow(10, between(4, 7.3));
    query.mutable_circle()->mutable_center()->set_latitude(center.latitude);
    query.mutable_circle()->mutable_center()->set_longitude(center.longitude);
    query.mutable_circle()->set_radius_meters(radius);
    double longest = 2 * std::sin(std::min(radius / kEarthRadiusMeters, 3.14159265) / 2);
    EXPECT_EQ(found(query), expected([&](GeoPoint point) { return chord(center, point) <= longest; }));
  }
}

TEST_F(GeoTest, TrianglesContainThePointsOnTheInnerSideOfAllEdges) {
  for (int round = 0; round < kRounds; ++round) {
    // Longitudes relative to a meridian, so that many triangles cross the date line.
    double meridian = between(-180, 180);
    GeoPoint corners[3];
    v1::GeoQuery query;
    for (GeoPoint& corner : corners) {
      corner = {between(-90, 90), between(-80, 80)};
      auto* point = query.mutable_polygon()->mutable_outer()->add_points();
      point->set_latitude(corner.latitude);
      point->set_longitude(normalized(corner.longitude + meridian));
    }
    EXPECT_EQ(found(query), expected([&](GeoPoint point) {
                double longitude = normalized(point.longitude - meridian);
                int left = 0;
                for (int i = 0; i < 3; ++i) {
                  const GeoPoint &a = corners[i], &b = corners[(i + 1) % 3];
                  left += (b.longitude - a.longitude) * (point.latitude - a.latitude) >
                                  (b.latitude - a.latitude) * (longitude - a.longitude)
                              ? 1
                              : 0;
                }
                return left == 0 || left == 3;
              }));
  }
}

TEST_F(GeoTest, SortsByTheNearestPoint) {
  GeoPoint origin{between(-90, 90), between(-180, 180)};
  v1::ShardSearchRequest request;
  request.set_size(kDocuments);
  auto& sort = *request.add_sort();
  sort.set_field("place");
  sort.mutable_distance()->set_unit_meters(1000);
  sort.mutable_distance()->add_origins()->set_latitude(origin.latitude);
  sort.mutable_distance()->mutable_origins(0)->set_longitude(origin.longitude);
  auto response = fixture_.search(request);
  auto ids = fixture_.ids(response);
  ASSERT_EQ(ids.size(), kDocuments);
  double before = 0;
  for (int i = 0; i < kDocuments; ++i) {
    double nearest = std::numeric_limits<double>::infinity();
    for (GeoPoint point : points_[ids[static_cast<size_t>(i)]])
      nearest = std::min(nearest, distance_meters(origin, point) / 1000);
    EXPECT_EQ(response.top_hits().sort_keys(i).values(0).double_value(), nearest);
    EXPECT_LE(before, nearest);
    before = nearest;
  }
}

}  // namespace
}  // namespace diagon
