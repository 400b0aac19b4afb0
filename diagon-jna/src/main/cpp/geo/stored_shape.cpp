#include "geo/stored_shape.h"

#include <bit>
#include <cmath>
#include <cstring>

#include "values/geo_point.h"

namespace diagon {
namespace {

constexpr size_t kKeyBytes = 5;
constexpr size_t kHeaderBytes = kKeyBytes + 4 * sizeof(int32_t);

struct StoredVertex {
  int32_t x, y;
  bool operator==(const StoredVertex&) const = default;
};

StoredVertex encode(Vertex v) noexcept {
  auto point = static_cast<uint64_t>(encode_point({v.y, v.x}));
  return {static_cast<int32_t>(point), static_cast<int32_t>(point >> 32)};
}

template <typename T>
void append(std::string& out, const T& value) {
  out.append(reinterpret_cast<const char*>(&value), sizeof(T));
}

template <typename T>
T read(std::string_view value, size_t at) noexcept {
  T result;
  std::memcpy(&result, value.data() + at, sizeof(T));
  return result;
}

// Puts a zero bit between the lower 16 bits.
uint32_t spread_16_bits(uint32_t bits) noexcept {
  bits = (bits | bits << 8) & 0x00FF00FF;
  bits = (bits | bits << 4) & 0x0F0F0F0F;
  bits = (bits | bits << 2) & 0x33333333;
  return (bits | bits << 1) & 0x55555555;
}

Vertex decode(StoredVertex v) noexcept {
  GeoPoint point =
      decode_point(static_cast<int64_t>(uint64_t{static_cast<uint32_t>(v.y)} << 32 | static_cast<uint32_t>(v.x)));
  return {point.longitude, point.latitude};
}

std::string key_of(const StoredExtent& extent) {
  uint32_t width = static_cast<uint32_t>(extent.east) - static_cast<uint32_t>(extent.west);
  uint32_t height = static_cast<uint32_t>(extent.north) - static_cast<uint32_t>(extent.south);
  // The middle as an unsigned number, the upper 16 bits.
  auto middle = [](int32_t low, uint32_t size) { return (static_cast<uint32_t>(low) + size / 2 + 0x80000000u) >> 16; };
  std::string key(1, static_cast<char>(std::bit_width(std::max(width, height)) / 3));
  append(key, __builtin_bswap32(spread_16_bits(middle(extent.west, width)) |
                                spread_16_bits(middle(extent.south, height)) << 1));
  return key;
}

void append_part(std::string& out, StoredShape::Kind kind, const LineString& line, StoredExtent& extent) {
  std::vector<StoredVertex> vertices;
  for (size_t i = 0; i < line.size(); ++i) {
    // A vertex in the middle of a straight line would move beside it when it is rounded.
    bool is_ring = kind == StoredShape::Kind::kRing || kind == StoredShape::Kind::kHole;
    if (is_ring && i > 0 && i + 1 < line.size() && is_on({line[i - 1], line[i + 1]}, line[i])) continue;
    StoredVertex v = encode(line[i]);
    extent.add({v.x, v.y, v.x, v.y});
    vertices.push_back(v);
  }
  append(out, static_cast<uint32_t>(vertices.size()) << 2 | static_cast<uint32_t>(kind));
  out.append(reinterpret_cast<const char*>(vertices.data()), vertices.size() * sizeof(StoredVertex));
}

}  // namespace

std::string encode_shape(const std::vector<ShapePart>& parts) {
  std::string body;
  StoredExtent extent;
  for (const ShapePart& part : parts) {
    auto kind = part.kind == ShapePart::Kind::kPoint  ? StoredShape::Kind::kPoint
                : part.kind == ShapePart::Kind::kLine ? StoredShape::Kind::kLine
                                                      : StoredShape::Kind::kRing;
    for (const LineString& line : part.lines) {
      append_part(body, kind, line, extent);
      if (kind == StoredShape::Kind::kRing) kind = StoredShape::Kind::kHole;
    }
  }
  std::string value = key_of(extent);
  append(value, extent);
  return value + body;
}

std::string join_shapes(const std::vector<std::string_view>& values) {
  StoredExtent extent;
  for (std::string_view value : values) extent.add(StoredExtent::of(value));
  std::string joined = key_of(extent);
  append(joined, extent);
  for (std::string_view value : values) joined += value.substr(kHeaderBytes);
  return joined;
}

StoredExtent StoredExtent::of(std::string_view value) noexcept {
  static_assert(sizeof(StoredExtent) == kHeaderBytes - kKeyBytes);
  return value.size() < kHeaderBytes ? StoredExtent() : read<StoredExtent>(value, kKeyBytes);
}

StoredExtent StoredExtent::around(const Extent& extent) noexcept {
  // One more to each side covers rounding errors.
  auto down = [](int32_t value) { return value == INT32_MIN ? value : value - 1; };
  auto up = [](int32_t value) { return value == INT32_MAX ? value : value + 1; };
  StoredVertex low = encode({extent.west, extent.south}), high = encode({extent.east, extent.north});
  return {down(low.x), down(low.y), up(high.x), up(high.y)};
}

Extent StoredExtent::decoded() const noexcept {
  Vertex low = decode({west, south}), high = decode({east, north});
  return {low.x, low.y, high.x, high.y};
}

void StoredExtent::add(const StoredExtent& other) noexcept {
  west = std::min(west, other.west);
  south = std::min(south, other.south);
  east = std::max(east, other.east);
  north = std::max(north, other.north);
}

void StoredShape::decode(std::string_view value) {
  parts_.clear();
  vertices_.clear();
  for (size_t at = kHeaderBytes; at + sizeof(uint32_t) <= value.size();) {
    auto header = read<uint32_t>(value, at);
    size_t count = header >> 2;
    at += sizeof(uint32_t);
    if (count > (value.size() - at) / sizeof(StoredVertex)) return;  // damaged
    size_t begin = vertices_.size();
    for (size_t i = 0; i < count; ++i, at += sizeof(StoredVertex))
      vertices_.push_back(diagon::decode(read<StoredVertex>(value, at)));
    if (count > 0) parts_.push_back({static_cast<Kind>(header & 3), begin, vertices_.size()});
  }
}

}  // namespace diagon
