#include "mapping/value_range.h"

#include "base/error.h"
#include "mapping/number_encoding.h"
#include "values/ip.h"
#include "values/number.h"

namespace diagon {
namespace {

ValueRange date_range(const FieldDef& field, const v1::RangeQuery& query, int64_t now, bool rounds) {
  ZoneRules zone = query.has_time_zone() ? ZoneRules(query.time_zone()) : ZoneRules();
  std::optional<DateFormat> given;
  if (!query.format().empty()) given.emplace(query.format());
  const DateFormat& format = given ? *given : *field.format;
  ValueRange bounds;
  if (query.has_from()) {
    // gt excludes the whole unit of a rounded date and lte includes it, so these two round up.
    bounds.low = date_value(field, text_of(query.from()), format, zone, now, rounds && !query.include_from());
    if (!query.include_from()) {
      bounds.empty |= bounds.low == INT64_MAX;
      if (!bounds.empty) ++bounds.low;
    }
  }
  if (query.has_to()) {
    bounds.high = date_value(field, text_of(query.to()), format, zone, now, rounds && query.include_to());
    if (!query.include_to()) {
      bounds.empty |= bounds.high == INT64_MIN;
      if (!bounds.empty) --bounds.high;
    }
  }
  return bounds;
}

ValueRange number_range(const FieldDef& field, const v1::RangeQuery& query) {
  ValueRange bounds;
  // In an unsigned column, -1 stands for the largest value.
  if (field.column_kind() == Column::Kind::kUnsigned) bounds = {0, -1, false};
  if (query.has_from()) {
    EncodedBound low = encode_bound(field, number_of(query.from()), true, query.include_from());
    bounds.empty |= low.above_all;
    if (!low.below_all) bounds.low = low.value;
  }
  if (query.has_to()) {
    EncodedBound high = encode_bound(field, number_of(query.to()), false, query.include_to());
    bounds.empty |= high.below_all;
    if (!high.above_all) bounds.high = high.value;
  }
  return bounds;
}

// Eight bytes, the most significant one first.
std::string ordered_bytes(int64_t value) {
  // With the sign bit flipped, negative values sort before positive ones as bytes.
  uint64_t shifted = static_cast<uint64_t>(value) ^ uint64_t { 1 } << 63;
  std::string bytes(8, '\0');
  for (size_t i = 0; i < 8; ++i) bytes[i] = static_cast<char>(shifted >> (56 - 8 * i));
  return bytes;
}

// Moves an address to its neighbour. Returns false if there is none.
bool step(std::string& address, int by) {
  for (size_t i = address.size(); i-- > 0;) {
    auto byte = static_cast<uint8_t>(address[i]);
    address[i] = static_cast<char>(byte + by);
    if (byte != (by > 0 ? 0xFF : 0)) return true;
  }
  return false;
}

std::string address_of(const v1::Value& value) { return ip_of(text_of(value)); }

std::optional<RangeTerms> address_range(const v1::RangeQuery& range) {
  RangeTerms terms{std::string(16, '\0'), std::string(16, '\xFF')};
  if (range.has_from()) {
    terms.low = address_of(range.from());
    if (!range.include_from() && !step(terms.low, 1)) return std::nullopt;
  }
  if (range.has_to()) {
    terms.high = address_of(range.to());
    if (!range.include_to() && !step(terms.high, -1)) return std::nullopt;
  }
  return terms.low > terms.high ? std::nullopt : std::optional(terms);
}

}  // namespace

int64_t date_value(const FieldDef& field, const std::string& text, const DateFormat& format, const ZoneRules& zone,
                   int64_t now, bool round_up) {
  Instant time{parse_date_math(text, format, zone, now, round_up), round_up ? 999'999 : 0};
  if (field.type == v1::DATE) return time.millis;
  bool math = text.starts_with("now") || text.find("||") != std::string::npos;
  // Date math works in milliseconds, so a plain date is parsed again for its nanoseconds.
  if (!math) time = format.parse_instant(text, zone, round_up).value_or(time);
  constexpr int64_t kLastMilli = INT64_MAX / 1'000'000;
  return time.millis < 0 ? -1 : time.millis >= kLastMilli ? INT64_MAX : to_nanos(time, text);
}

ValueRange value_range(const FieldDef& field, const v1::RangeQuery& query, int64_t now_millis, bool rounds) {
  return field.is_date() ? date_range(field, query, now_millis, rounds) : number_range(field, query);
}

std::optional<RangeTerms> range_terms(const FieldDef& field, const v1::RangeQuery& range, int64_t now_millis,
                                      bool rounds) {
  if (field.type == v1::IP_RANGE) return address_range(range);
  ValueRange values = value_range(*field.bound, range, now_millis, rounds);
  if (values.empty || values.low > values.high) return std::nullopt;
  return RangeTerms{ordered_bytes(values.low), ordered_bytes(values.high)};
}

ValueRange range_of(std::string_view term) {
  auto bound = [&](size_t begin) {
    uint64_t value = 0;
    for (char byte : term.substr(begin, 8)) value = value << 8 | static_cast<uint8_t>(byte);
    return static_cast<int64_t>(value ^ uint64_t{1} << 63);
  };
  return {bound(0), bound(8), false};
}

bool is_reversed(const FieldDef& field, const v1::RangeQuery& range, int64_t now_millis) {
  if (!range.has_from() || !range.has_to()) return false;
  if (field.type == v1::IP_RANGE) return address_of(range.from()) > address_of(range.to());
  ValueRange values = value_range(*field.bound, range, now_millis);
  return !values.empty && values.low - (range.include_from() ? 0 : 1) > values.high + (range.include_to() ? 0 : 1);
}

}  // namespace diagon
