#include "columns/zone_map.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <random>

#include "columns/column.h"
#include "columns/column_writer.h"
#include "suite.h"

namespace diagon {
namespace {

TEST(ZoneMapTest, ZonesHaveTheMinimumAndMaximumOfTheirDocuments) {
  std::mt19937_64 random(test_seed());
  for (uint64_t spread : {uint64_t{200}, uint64_t{60'000}, uint64_t{4'000'000'000}, uint64_t{1} << 40}) {
    for (uint32_t docs : {1u, 127u, 128u, 129u, 30'000u}) {
      std::vector<DocValue> values;
      std::vector<std::optional<int64_t>> model(docs);
      for (uint32_t doc = 0; doc < docs; ++doc) {
        bool empty_zone = doc / ZoneMap::kDocs == 2;
        if (doc != 0 && (empty_zone || random() % 4 == 0)) continue;
        model[doc] = static_cast<int64_t>(random() % spread) - 100;
        values.push_back({doc, *model[doc]});
      }
      const ColumnInMemory stored(Column::Kind::kLong, values, {}, docs);
      const ZoneMap& zones = *stored.column->zones;
      auto bounds_of = [&](uint32_t first, uint32_t count) {
        CodeBounds bounds;
        for (uint32_t doc = first; doc < std::min(docs, first + count); ++doc) {
          const auto code = static_cast<uint64_t>(model[doc].value_or(0) - stored.column->base);
          if (model[doc]) bounds.add({code, code});
        }
        return bounds;
      };
      for (uint32_t first = 0; first < docs; first += ZoneMap::kDocs) {
        const CodeBounds wanted = bounds_of(first, ZoneMap::kDocs), zone = zones.zone(first / ZoneMap::kDocs);
        ASSERT_TRUE(wanted.least > wanted.greatest ? zone.least > zone.greatest
                                                   : zone.contains(wanted) && wanted.contains(zone));
        ASSERT_TRUE(zones.group(first / ZoneMap::kGroupDocs).contains(wanted));
        const auto count = static_cast<uint32_t>(1 + random() % (docs - first));
        ASSERT_TRUE(zones.of_docs(first, first + count - 1).contains(bounds_of(first, count)));
      }
    }
  }
}

}  // namespace
}  // namespace diagon
