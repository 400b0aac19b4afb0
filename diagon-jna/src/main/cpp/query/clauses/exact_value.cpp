#include <algorithm>
#include <cmath>

#include "mapping/number_encoding.h"
#include "query/clauses/clauses.h"
#include "query/scorers/column_scorer.h"
#include "values/ip.h"
#include "values/number.h"

namespace diagon {

[[noreturn]] void fail_not_indexed(const FieldDef& field) {
  throw Error(ErrorCode::kIllegalArgument, "Cannot search on field [" + field.name + "] since it is not indexed.");
}

bool boolean_of(const v1::Value& value) {
  std::string text = text_of(value);
  if (text == "true") return true;
  if (text == "false") return false;
  throw Error(ErrorCode::kIllegalArgument, "Can't parse boolean value [" + text + "], expected [true] or [false]");
}

std::string term_of(const FieldDef& field, const v1::Value& value) {
  std::string text = text_of(value);
  if (field.type == v1::IP) return ip_of(text);
  return field.is_keyword() && field.normalizer != nullptr ? field.normalizer->normalize(text) : field.path + text;
}

std::optional<int64_t> point_of(const FieldDef& field, const v1::Value& value) {
  if (field.type == v1::GEO_POINT || field.type == v1::GEO_SHAPE)
    throw Error(
        ErrorCode::kQueryShard,
        "Geometry fields do not support exact searching, use dedicated geometry queries instead: [" + field.name + "]");
  if (field.type == v1::PERCOLATOR)
    throw Error(ErrorCode::kQueryShard, "Percolator fields are not searchable directly, use a percolate query instead");
  if (field.type == v1::BOOLEAN) return boolean_of(value) ? 1 : 0;
  Number number = number_of(value);
  bool whole = field.column_kind() != Column::Kind::kDouble;
  if (whole && number.kind == Number::Kind::kDouble && number.real != std::trunc(number.real)) return std::nullopt;
  return encode_number(field, number);
}

WeightPtr column_filter_weight(Compiler& compiler, const FieldDef& field,
                               std::function<std::unique_ptr<ColumnScorer>(const Column&)> make) {
  std::vector<std::shared_ptr<const DocSet>> found(compiler.snapshot().segment_count());
  return filter_weight(compiler,
                       [&snapshot = compiler.snapshot(), name = field.name, make = std::move(make),
                        found = std::move(found)](size_t segment) mutable -> std::unique_ptr<Scorer> {
                         if (found[segment] != nullptr) return doc_set_scorer(found[segment]);
                         const Column* column = snapshot.segment(segment).column(name);
                         auto scorer = column == nullptr ? nullptr : make(*column);
                         if (scorer != nullptr) scorer->share_matches(found[segment]);
                         return scorer;
                       });
}

WeightPtr column_range_weight(Compiler& compiler, const FieldDef& field, int64_t low, int64_t high, float boost) {
  if (!field.has_column()) fail_not_indexed(field);
  const Snapshot& snapshot = compiler.snapshot();
  auto scorer = [&snapshot, name = field.name, low, high](size_t segment) -> std::unique_ptr<Scorer> {
    const Column* column = snapshot.segment(segment).column(name);
    return column == nullptr ? nullptr : range_scorer(*column, low, high);
  };
  auto count = [&snapshot, name = field.name, low, high](size_t segment) -> std::optional<uint64_t> {
    const Column* column = snapshot.segment(segment).column(name);
    return column == nullptr ? 0 : count_in_range(*column, low, high);
  };
  return constant_score_weight(filter_weight(compiler, scorer, count), boost);
}

WeightPtr boolean_weight(Compiler& compiler, const FieldDef& field, int64_t low, int64_t high, float boost) {
  if (low > high) return match_none_weight();
  if (low < high || field.terms == nullptr || !compiler.scores())
    return column_range_weight(compiler, field, low, high, boost);
  return term_weight(compiler, *field.terms, low == 1 ? "T" : "F", boost * field.boost);
}

PatternPtr TermRange::pattern() const {
  // A zero byte gives the next string.
  return std::make_shared<TermPattern>(low && !include_low ? *low + '\0' : low.value_or(""),
                                       high && include_high ? *high + '\0' : high);
}

WeightPtr term_range_weight(Compiler& compiler, const FieldDef& field, const TermRange& range, float boost) {
  const PatternPtr pattern = range.pattern();
  auto in_range = [pattern](std::string_view term) { return pattern->matches(term); };
  if (compiler.visitor() != nullptr && field.type != v1::IP && !field.is_version && (range.low || range.high))
    compiler.visitor()->visit_range(field, in_range, range.low.value_or("") + " TO " + range.high.value_or(""));
  if (!field.has_column() && !field.has_terms()) fail_not_indexed(field);
  return pattern_weight(compiler, field, pattern, boost);
}

WeightPtr exact_value_weight(Compiler& compiler, const FieldDef& field, const v1::Value& value, float boost) {
  if (field.is_hash) throw Error(ErrorCode::kQueryShard, "Murmur3 fields are not searchable: [" + field.name + "]");
  switch (field.type) {
    case v1::TEXT:
    case v1::MATCH_ONLY_TEXT:
    case v1::WILDCARD:
    case v1::FLAT_OBJECT:
    case v1::KEYWORD: {
      std::string term = term_of(field, value);
      if (field.has_terms()) return field_term_weight(compiler, field, term, boost);
      return term_range_weight(compiler, field, {term, term, true, true}, boost * field.boost);
    }
    case v1::BOOLEAN: return boolean_weight(compiler, field, boolean_of(value), boolean_of(value), boost);
    case v1::COMPLETION:
    case v1::RANK_FEATURE:
    case v1::RANK_FEATURES: reject_query("Queries on [" + field.type_name() + "] fields are not supported");
    case v1::KNN_VECTOR:
      throw Error(ErrorCode::kQueryShard,
                  "KNN vector do not support exact searching, use KNN queries instead: [" + field.name + "]");
    case v1::BINARY: throw Error(ErrorCode::kQueryShard, "Binary fields do not support searching");
    case v1::IP: {
      std::string text = text_of(value);
      if (text.find('/') != std::string::npos) {
        auto network = parse_cidr(text);
        if (!network) reject_ip(text);
        return term_range_weight(compiler, field, {network->first, network->last, true, true}, boost);
      }
      if (!field.has_terms()) return term_range_weight(compiler, field, {ip_of(text), ip_of(text), true, true}, boost);
      return term_in_set_weight(compiler, field, {ip_of(text)}, boost);
    }
    case v1::INTEGER_RANGE:
    case v1::LONG_RANGE:
    case v1::FLOAT_RANGE:
    case v1::DOUBLE_RANGE:
    case v1::DATE_RANGE:
    case v1::IP_RANGE:
    case v1::DATE_NANOS:
    case v1::DATE: {
      v1::RangeQuery range;
      range.set_field(field.name);
      *range.mutable_from() = *range.mutable_to() = value;
      range.set_include_from(true);
      range.set_include_to(true);
      return compile_range(compiler, range, boost * field.boost);
    }
    default: {
      auto point = point_of(field, value);
      if (!point) return match_none_weight();
      return column_range_weight(compiler, field, *point, *point, boost * field.boost);
    }
  }
}

}  // namespace diagon
