#pragma once

#include <string>

#include "diagon/v1/query.pb.h"

namespace diagon {

// A shape of a document as OpenSearch writes it in hits.
std::string to_geojson(const v1::Geometry& shape);
std::string to_wkt(const v1::Geometry& shape);

}  // namespace diagon
