// Splits lines and polygons at the date line.

#include <cmath>
#include <numeric>
#include <string>
#include <tuple>
#include <utility>

#include "base/cancellation.h"
#include "base/error.h"
#include "geo/shape.h"

namespace diagon {
namespace {

constexpr double kDateLine = 180;
// The longest edge. It crosses the date line a few times only.
constexpr double kMaxDegrees = 3600;

std::string shown(Vertex v, const char* separator) { return format_degrees(v.x) + separator + format_degrees(v.y); }

void check_degrees(const LineString& line) {
  for (Vertex v : line) {
    if (!(std::abs(v.x) <= kMaxDegrees && std::abs(v.y) <= kMaxDegrees))
      reject_argument("coordinates must be between [-3600] and [3600], but were [" + shown(v, ", ") + "]");
  }
}

// The direction of a ring, from its southernmost vertex.
bool is_clockwise(const LineString& ring) {
  size_t count = ring.size() - 1, low = 0;
  for (size_t i = 1; i < count; ++i) {
    if (ring[i].y < ring[low].y || (ring[i].y == ring[low].y && ring[i].x < ring[low].x)) low = i;
  }
  // This vertex is on the convex hull. So its turn is the direction of the ring, even if the ring is concave.
  int direction = turn(ring[(low + count - 1) % count], ring[low], ring[(low + 1) % count]);
  if (direction == 0)
    reject_argument("Cannot determine orientation: edges adjacent to (" + shown(ring[low], ",") + ") coincide");
  return direction < 0;
}

void check_duplicates(const LineString& ring, bool parentheses) {
  for (size_t i = 1; i + 1 < ring.size(); ++i) {
    if (ring[i] != ring[i - 1]) continue;
    std::string point = "POINT (" + shown(ring[i], " ") + ")";
    reject_argument("Provided shape has duplicate consecutive coordinates at: " +
                    (parentheses ? "(" + point + ")" : point));
  }
}

// A ring may touch itself once. OpenSearch accepts that only if the second visit of the point is the last one of the
// ring.
void check_touching(const LineString& ring) {
  size_t count = ring.size() - 1, first = 0, second = count;
  std::vector<size_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  std::sort(order.begin(), order.end(), [&ring](size_t a, size_t b) {
    return std::tie(ring[a].x, ring[a].y, a) < std::tie(ring[b].x, ring[b].y, b);
  });
  for (size_t i = 1; i < count; ++i) {
    if (ring[order[i - 1]] == ring[order[i]] && order[i] < second) first = order[i - 1], second = order[i];
  }
  if (second == count) return;
  if (second != count - 1) reject_argument("Self-intersection at or near point [" + shown(ring[second], ",") + "]");
  if (second - first < 3 || count - (second - first) < 3) reject_argument("at least 4 polygon points required");
}

void check_holes(const std::vector<LineString>& rings, const Extent& extent) {
  // Each hole is searched in the outer ring. Far more than real polygons need would take too long.
  constexpr size_t kMaxComparisons = 2'000'000'000;
  if (rings.size() > kMaxComparisons / rings[0].size())
    reject_argument("a polygon with [" + std::to_string(rings[0].size()) + "] points has too many holes [" +
                    std::to_string(rings.size() - 1) + "]");
  auto less = [](Vertex a, Vertex b) { return a.x != b.x ? a.x < b.x : a.y < b.y; };
  LineString outer = rings[0];
  std::sort(outer.begin(), outer.end(), less);
  for (size_t i = 1; i < rings.size(); ++i) {
    const LineString& hole = rings[i];
    CancellationScope::spend(outer.size());
    auto is_shared = [&](Vertex v) { return std::binary_search(outer.begin(), outer.end(), v, less); };
    auto shared = std::find_if(hole.begin(), hole.end(), is_shared);
    if (std::any_of(shared, hole.end(), [&](Vertex v) { return v != *shared && is_shared(v); }))
      reject_argument("Invalid polygon, interior cannot share more than one point with the exterior");
    if (hole[0].x < extent.west || hole[0].x > extent.east)
      reject_argument("Invalid shape: Hole is not within polygon");
  }
}

// The part of a polygon on one side of a meridian. The outer ring is counterclockwise, the holes are clockwise.
class Clipping {
 public:
  Clipping(const std::vector<LineString>& rings, double meridian, bool east) : meridian_(meridian), east_(east) {
    for (size_t i = 0; i < rings.size(); ++i) add(rings[i], i > 0);
    connect();
  }

  std::vector<std::vector<LineString>> polygons() && {
    for (auto& polygon : polygons_) {
      if (holes_.empty()) break;
      EdgeTree area({polygon[0]});
      for (LineString& hole : holes_) {
        if (!hole.empty() && area.encloses(hole[0])) polygon.push_back(std::exchange(hole, {}));
      }
    }
    return std::move(polygons_);
  }

 private:
  bool is_beyond(Vertex v) const noexcept { return east_ ? v.x < meridian_ : v.x > meridian_; }
  Vertex at_meridian(Vertex a, Vertex b) const noexcept {
    return {meridian_, a.y + (meridian_ - a.x) / (b.x - a.x) * (b.y - a.y)};
  }

  // Splits a ring into the chains on this side, which begin and end at the meridian.
  void add(const LineString& ring, bool hole) {
    size_t count = ring.size() - 1, start = 0;
    // The loop below starts on the other side, so that no chain wraps around the end of the ring.
    while (start < count && !is_beyond(ring[start])) ++start;
    if (start == count) {
      if (hole)
        holes_.push_back(ring);
      else
        polygons_.push_back({ring});
      return;
    }
    LineString chain;
    for (size_t i = 0; i < count; ++i) {
      Vertex a = ring[(start + i) % count], b = ring[(start + i + 1) % count];
      if (is_beyond(a) && is_beyond(b)) continue;
      if (is_beyond(a) && b.x != meridian_) chain.push_back(at_meridian(a, b));
      if (!is_beyond(b)) {
        chain.push_back(b);
        continue;
      }
      if (a.x != meridian_) chain.push_back(at_meridian(a, b));
      bool has_area = std::any_of(chain.begin(), chain.end(), [this](Vertex v) { return v.x != meridian_; });
      if (has_area) chains_.push_back(std::move(chain));
      chain.clear();
    }
  }

  // Connects the chains along the meridian. The ends alternate between outside and inside, from south to north.
  void connect() {
    struct End {
      double y;
      size_t chain;
      bool is_last;
    };
    std::vector<End> ends;
    for (size_t i = 0; i < chains_.size(); ++i) {
      ends.push_back({chains_[i].front().y, i, false});
      ends.push_back({chains_[i].back().y, i, true});
    }
    std::sort(ends.begin(), ends.end(), [](const End& a, const End& b) { return a.y < b.y; });
    std::vector<size_t> next(chains_.size());
    for (size_t i = 0; i < next.size(); ++i) next[i] = i;
    for (size_t i = 0; i + 1 < ends.size(); i += 2) {
      const End &one = ends[i], &other = ends[i + 1];
      if (one.is_last != other.is_last)
        next[one.is_last ? one.chain : other.chain] = one.is_last ? other.chain : one.chain;
    }
    for (size_t i = 0; i < chains_.size(); ++i) {
      LineString ring;
      for (size_t at = i; !chains_[at].empty(); at = next[at]) {
        ring.insert(ring.end(), chains_[at].begin(), chains_[at].end());
        chains_[at].clear();
      }
      if (ring.empty()) continue;
      ring.push_back(ring[0]);
      ring.erase(std::unique(ring.begin(), ring.end()), ring.end());
      polygons_.push_back({std::move(ring)});
    }
  }

  double meridian_;
  bool east_;
  std::vector<LineString> chains_, holes_;
  std::vector<std::vector<LineString>> polygons_;
};

void add_polygon(std::vector<LineString> rings, double shift, std::vector<ShapePart>& parts) {
  for (LineString& ring : rings) {
    for (Vertex& v : ring) {
      v.x += shift;
      if (std::abs(v.x) > kDateLine) v.x = normalize_longitude(v.x);
      v.y = normalize_latitude(v.y);
    }
  }
  parts.push_back({ShapePart::Kind::kPolygon, std::move(rings)});
}

}  // namespace

void split_polygon(std::vector<LineString> rings, bool clockwise, std::vector<ShapePart>& parts) {
  if (rings.empty()) return;
  for (const LineString& ring : rings) {
    check_degrees(ring);
    if (ring.size() < 4) reject_argument("at least 4 polygon points required");
  }
  bool crosses = false;
  Extent extent;
  for (Vertex v : rings[0]) extent.add(v);
  check_holes(rings, extent);
  for (size_t i = 0; i < rings.size(); ++i) {
    LineString& ring = rings[i];
    bool turns_right = is_clockwise(ring);
    check_duplicates(ring, turns_right == (i > 0));
    if (i == 0) {
      double width = extent.east - extent.west;
      // A ring from -180 to 180 spans the whole map. The shift below would move both of its sides to the same meridian.
      crosses = turns_right != clockwise && width > kDateLine && width != 2 * kDateLine;
    }
    if (crosses) {
      // In longitudes from 0 to 360 the ring is contiguous. The shift may reverse its direction.
      for (Vertex& v : ring) v.x += v.x < 0 ? 2 * kDateLine : 0;
      turns_right = is_clockwise(ring);
    }
    if (turns_right != (i > 0)) std::reverse(ring.begin(), ring.end());
  }
  extent = {};
  for (Vertex v : rings[0]) extent.add(v);
  if (extent.east <= kDateLine && extent.west >= -kDateLine) {
    check_touching(rings[0]);
    add_polygon(std::move(rings), 0, parts);
    return;
  }
  for (auto& polygon : Clipping(rings, kDateLine, true).polygons()) add_polygon(std::move(polygon), -360, parts);
  for (auto& polygon : Clipping(rings, -kDateLine, false).polygons()) add_polygon(std::move(polygon), 360, parts);
  for (auto& polygon : Clipping(rings, kDateLine, false).polygons()) {
    for (auto& middle : Clipping(polygon, -kDateLine, true).polygons()) add_polygon(std::move(middle), 0, parts);
  }
}

void split_line(const LineString& line, std::vector<ShapePart>& parts) {
  check_degrees(line);
  LineString part;
  double shift = 0;  // from the longitudes of the line to those of the part
  auto end_part = [&] {
    if (part.size() > 1) parts.push_back({ShapePart::Kind::kLine, {std::move(part)}});
    part.clear();
  };
  auto normalized = [](Vertex v) {
    if (std::abs(v.y) > 90 && std::abs(std::remainder(v.y, 360)) > 90) v.x += normalize_longitude(v.x) > 0 ? -180 : 180;
    return Vertex{v.x, normalize_latitude(v.y)};
  };
  for (size_t i = 1; i < line.size(); ++i) {
    Vertex a = normalized(line[i - 1]), b = normalized(line[i]);
    while (true) {
      bool west = b.x < a.x;
      double inside = normalize_longitude(a.x);
      // A vertex on the date line belongs to the side on which the edge continues.
      if (inside == kDateLine && !west) inside = -kDateLine;
      // The shift is a multiple of 360. Rounding removes the error of the subtraction, so that shifts compare exactly.
      double wanted = std::round(inside - a.x);
      if (part.empty() || wanted != shift) {
        end_part();
        shift = wanted;
        part.push_back({a.x + shift, a.y});
      }
      double limit = (west ? -kDateLine : kDateLine) - shift;
      if (west ? b.x >= limit : b.x <= limit) break;
      Vertex middle{limit, a.y + (b.y - a.y) * ((limit - a.x) / (b.x - a.x))};
      part.push_back({limit + shift, middle.y});
      end_part();
      a = middle;
    }
    part.push_back({b.x + shift, b.y});
  }
  end_part();
}

}  // namespace diagon
