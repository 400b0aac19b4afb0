#include "query/time_range.h"

#include "base/error.h"
#include "diagon/v1/search.pb.h"
#include "mapping/schema.h"
#include "mapping/value_range.h"

namespace diagon {

v1::TimeRange wanted_time_range(const v1::MayMatchRequest& request) {
  v1::ShardSearchRequest search;
  if (!search.ParseFromString(request.search())) reject_argument("request is malformed");
  const auto schema = schema_of(request.config());
  const v1::RangeQuery& query = search.query().range();
  const FieldDef* field = schema->find(query.field());
  if (field == nullptr) reject_argument("field is not mapped [" + query.field() + "]");
  const ValueRange wanted = value_range(*field, query, search.now_millis());
  v1::TimeRange range;
  range.set_min(wanted.empty ? INT64_MAX : wanted.low);
  range.set_max(wanted.empty ? INT64_MIN : wanted.high);
  return range;
}

}  // namespace diagon
