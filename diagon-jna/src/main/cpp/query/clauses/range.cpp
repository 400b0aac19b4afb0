#include "mapping/value_range.h"
#include "query/clauses/clauses.h"
#include "query/scorers/column_scorer.h"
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

bool relates(v1::RangeQuery::Relation relation, const TermRange& wanted, std::string_view low, std::string_view high) {
  switch (relation) {
    case v1::RangeQuery::CONTAINS: return low <= *wanted.low && high >= *wanted.high;
    case v1::RangeQuery::WITHIN: return low >= *wanted.low && high <= *wanted.high;
    default: return low <= *wanted.high && high >= *wanted.low;
  }
}

// Documents of a range field with a value that relates to the range of the query. Compares each distinct value of a
// segment once. Values ascend by their lower bounds, so those beyond the range are not read.
WeightPtr range_relation_weight(Compiler& compiler, const FieldDef& field, const v1::RangeQuery& query, float boost) {
  if (!field.indexed) fail_not_indexed(field);
  auto bounds = range_terms(field, query, compiler.context().now_millis);
  if (!bounds && is_reversed(field, query, compiler.context().now_millis)) {
    reject_query("Range query `from` value (" + text_of(query.from()) + ") is greater than `to` value (" +
                 text_of(query.to()) + ")");
  }
  if (!bounds) return match_none_weight();
  TermRange wanted{bounds->low, bounds->high, true, true};
  auto scorer = [&snapshot = compiler.snapshot(), name = field.name, relation = query.relation(),
                 wanted](size_t segment) -> std::unique_ptr<Scorer> {
    const Column* column = snapshot.segment(segment).column(name);
    if (column == nullptr) return nullptr;
    std::vector<bool> accepted(column->terms.size());
    uint64_t count = 0;
    size_t length = wanted.low->size();
    TermIterator terms(column->terms);
    for (bool at = terms.seek_ceil(relation == v1::RangeQuery::WITHIN ? *wanted.low : ""); at; at = terms.next()) {
      const uint32_t i = terms.ordinal();
      const std::string_view value = terms.term(), low = value.substr(0, length);
      if (low > *wanted.high) break;
      accepted[i] = relates(relation, wanted, low, value.substr(length));
      count += accepted[i] ? 1 : 0;
    }
    if (count == 0) return nullptr;
    // The estimate assumes that all values are equally frequent.
    uint64_t cost = column->docs_with_value * count / accepted.size() + 1;
    return column_scorer(
        *column, [accepted = std::move(accepted)](uint64_t code) { return bool{accepted[code]}; }, cost);
  };
  return constant_score_weight(filter_weight(scorer), boost);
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
