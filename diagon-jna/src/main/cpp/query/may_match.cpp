#include "query/may_match.h"

#include "base/error.h"
#include "diagon/v1/search.pb.h"
#include "mapping/schema.h"
#include "mapping/value_range.h"

namespace diagon {

bool may_match(const v1::MayMatchRequest& request) {
  v1::ShardSearchRequest search;
  if (!search.ParseFromString(request.search())) reject_argument("request is malformed");
  const auto schema = schema_of(request.config());
  for (const v1::Query& filter : search.query().bool_().filter()) {
    for (const v1::TimeRange& range : request.ranges()) {
      const FieldDef* field = schema->find(range.field());
      if (field == nullptr || filter.range().field() != range.field()) continue;
      const ValueRange wanted = value_range(*field, filter.range(), search.now_millis());
      if (wanted.empty || wanted.high < range.min() || wanted.low > range.max()) return false;
    }
  }
  return true;
}

}  // namespace diagon
