#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "diagon/v1/query.pb.h"
#include "mapping/schema.h"

namespace diagon {

// A range of column values. Both bounds are inclusive.
struct ValueRange {
  int64_t low = INT64_MIN;
  int64_t high = INT64_MAX;
  bool empty = false;
};

// The column value of a date in a request, which may have date math. A date_nanos field has no values outside of its
// limits.
int64_t date_value(const FieldDef& field, const std::string& text, const DateFormat& format, const ZoneRules& zone,
                   int64_t now_millis, bool round_up);

// The column values of a number or date field that are in the range of a query. rounds: dates such as "2026-12" stand
// for the end of their period if they are upper bounds.
ValueRange value_range(const FieldDef& field, const v1::RangeQuery& query, int64_t now_millis, bool rounds = true);

// The bounds of a range as strings of one length, whose byte order is the order of the values. A range field indexes
// both of them as one term, the lower one first.
struct RangeTerms {
  std::string low, high;
};
// Returns nothing if the range is empty.
std::optional<RangeTerms> range_terms(const FieldDef& field, const v1::RangeQuery& range, int64_t now_millis,
                                      bool rounds = true);

// The bounds in a term of a field with ranges of numbers or dates.
ValueRange range_of(std::string_view term);

// Whether the lower bound of a query on a range field is above the upper one.
bool is_reversed(const FieldDef& field, const v1::RangeQuery& range, int64_t now_millis);

}  // namespace diagon
