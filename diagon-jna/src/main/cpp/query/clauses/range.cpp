#include "mapping/value_range.h"
#include "query/clauses/clauses.h"
#include "query/scorers/term_tree_scorer.h"
#include "values/number.h"
#include "values/version.h"

namespace diagon {
namespace {

ValueRange boolean_range(const v1::RangeQuery& query) {
  ValueRange bounds{0, 1, false};
  if (query.has_from()) bounds.low = (boolean_of(query.from()) ? 1 : 0) + (query.include_from() ? 0 : 1);
  if (query.has_to()) bounds.high = (boolean_of(query.to()) ? 1 : 0) - (query.include_to() ? 0 : 1);
  return bounds;
}

// A bound of a range is a term of up to 16 bytes. This number has the same order.
using RangeEnd = unsigned __int128;

RangeEnd range_end(std::string_view term) noexcept {
  RangeEnd number = 0;
  for (char byte : term) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

// The extremes of the lower and the upper bounds of some ranges.
struct RangeExtremes {
  RangeEnd min_low = ~RangeEnd{0}, max_low = 0, min_high = ~RangeEnd{0}, max_high = 0;

  static RangeExtremes of(std::string_view term) noexcept {
    const RangeEnd low = range_end(term.substr(0, term.size() / 2)), high = range_end(term.substr(term.size() / 2));
    return {low, low, high, high};
  }
  void add(const RangeExtremes& other) noexcept {
    *this = {std::min(min_low, other.min_low), std::max(max_low, other.max_low), std::min(min_high, other.min_high),
             std::max(max_high, other.max_high)};
  }
};

struct RangeMatcher {
  v1::RangeQuery::Relation relation;
  RangeEnd from, to;

  bool relates(RangeEnd low, RangeEnd high) const noexcept {
    switch (relation) {
      case v1::RangeQuery::CONTAINS: return low <= from && high >= to;
      case v1::RangeQuery::WITHIN: return low >= from && high <= to;
      default: return low <= to && high >= from;
    }
  }
  // If the widest and the narrowest possible range agree, so do all between them.
  Overlap overlap(const RangeExtremes& ranges) const noexcept {
    const bool widest = relates(ranges.min_low, ranges.max_high), narrowest = relates(ranges.max_low, ranges.min_high);
    return widest != narrowest ? Overlap::kPartly : widest ? Overlap::kAll : Overlap::kNone;
  }
  bool matches(std::string_view term) const noexcept { return overlap(RangeExtremes::of(term)) == Overlap::kAll; }
};

// Documents of a range field with a value that relates to the range of the query.
WeightPtr range_relation_weight(Compiler& compiler, const FieldDef& field, const v1::RangeQuery& query, float boost) {
  if (!field.indexed) fail_not_indexed(field);
  auto bounds = range_terms(field, query, compiler.context().now_millis);
  if (!bounds && is_reversed(field, query, compiler.context().now_millis)) {
    reject_query("Range query `from` value (" + text_of(query.from()) + ") is greater than `to` value (" +
                 text_of(query.to()) + ")");
  }
  if (!bounds) return match_none_weight();
  auto scorer = [matcher = RangeMatcher{query.relation(), range_end(bounds->low), range_end(bounds->high)}](
                    const Column& column) {
    return TermTreeScorer<RangeExtremes, RangeMatcher>::of(column, ColumnIndex::kRanges, matcher);
  };
  return constant_score_weight(column_filter_weight(compiler, field, scorer), boost);
}

}  // namespace

WeightPtr compile_range(Compiler& compiler, const v1::RangeQuery& query, float boost) {
  if (query.field() == "_seq_no") return seq_no_range_weight(compiler, query, boost);
  reject_if_computed(query.field(), "range");
  const FieldDef* field = compiler.context().field(query.field());
  if (field == nullptr) return match_none_weight();
  if (field->is_range()) return range_relation_weight(compiler, *field, query, boost);
  switch (field->is_hash ? v1::MURMUR3 : field->type) {
    case v1::BINARY: throw Error(ErrorCode::kQueryShard, "Binary fields do not support searching");
    case v1::KNN_VECTOR:
    case v1::MURMUR3:
    case v1::RANK_FEATURE:
    case v1::RANK_FEATURES:
    case v1::GEO_POINT:
    case v1::PERCOLATOR:
    case v1::GEO_SHAPE:
      throw Error(ErrorCode::kQueryShard,
                  "Field [" + field->name + "] of type [" + field->type_name() + "] does not support range queries");
    case v1::TEXT:
    case v1::MATCH_ONLY_TEXT:
    case v1::WILDCARD:
    case v1::FLAT_OBJECT:
    case v1::KEYWORD:
    case v1::IP: {
      TermRange range;
      if (!field->path.empty()) {  // all values of the path
        range.low = field->path;
        // UTF-8 has no byte 0xFF, so this bound is above every value.
        range.high = field->path + '\xFF';
      }
      auto bound = [field](const v1::Value& value) {
        return field->is_version ? sortable_version(text_of(value)) : term_of(*field, value);
      };
      if (query.has_from()) range.low = bound(query.from());
      if (query.has_to()) range.high = bound(query.to());
      range.include_low = query.include_from();
      range.include_high = query.include_to();
      return term_range_weight(compiler, *field, range, boost);
    }
    case v1::BOOLEAN: {
      const ValueRange bounds = boolean_range(query);
      return boolean_weight(compiler, *field, bounds.low, bounds.high, boost);
    }
    default: break;
  }
  const ValueRange bounds = value_range(*field, query, compiler.context().now_millis);
  if (bounds.empty) return match_none_weight();
  return column_range_weight(compiler, *field, bounds.low, bounds.high,
                             field->is_numeric() ? boost * field->boost : boost);
}

}  // namespace diagon
