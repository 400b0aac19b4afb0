#include "geo/origin.h"

#include "base/also_avx2.h"

namespace diagon {
namespace {

DIAGON_ALSO_AVX2 void bound_haversines(const GeoOrigin origin, std::span<const GeoPoint> points,
                                       GeoOrigin::Haversines* __restrict out) noexcept {
  // The loop is vectorized only if it has no branch.
  if (!origin.is_valid()) return void(std::fill_n(out, points.size(), origin.to_point({})));
  for (size_t i = 0; i < points.size(); ++i) out[i] = origin.to_point(points[i]);
}

}  // namespace

void GeoOrigin::to_points(std::span<const GeoPoint> points, Haversines* out) const noexcept {
  bound_haversines(*this, points, out);
}

}  // namespace diagon
