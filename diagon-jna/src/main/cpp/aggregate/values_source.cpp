#include "aggregate/values_source.h"

#include <algorithm>

#include "base/error.h"
#include "mapping/document_parser.h"
#include "mapping/number_encoding.h"
#include "values/geo_point.h"
#include "values/ip.h"
#include "values/number.h"

namespace diagon {

namespace {

// All documents of an index have its name as _index, like the missing value of a field that is not mapped.
v1::ValueSource resolved(const v1::ValueSource& source, const QueryContext& context) {
  v1::ValueSource result = source;
  if (source.field() != "_index") return result;
  result.mutable_missing()->set_string_value(context.snapshot.name().index);
  result.set_value_type(v1::ValueFormat::STRING);
  return result;
}

}  // namespace

void reject_field_type(const std::string& field, const std::string& type, const char* aggregation) {
  reject_argument("Field [" + field + "] of type [" + type + "] is not supported for aggregation [" + aggregation +
                  "]");
}

ValuesSource::ValuesSource(const v1::ValueSource& requested, const QueryContext& context, const char* aggregation,
                           Accepts accepts, const ZoneRules& zone)
    : context_(context) {
  const v1::ValueSource source = resolved(requested, context);
  bool numbers_only = accepts == Accepts::kNumbers || accepts == Accepts::kRanges || accepts >= Accepts::kPoints;
  field_ = context.field(source.field());
  v1::ValueFormat::Kind type = v1::ValueFormat::KIND_UNSPECIFIED;  // of an unmapped field
  if (source.field() == "_index" && numbers_only) reject_field_type("_index", "_index", aggregation);
  if (field_ != nullptr && (field_->type == v1::FLAT_OBJECT || !field_->path.empty()))
    reject_field_type(source.field(), "flat_object", aggregation);
  if (field_ != nullptr) {
    const std::string& name = field_->name;
    if (accepts != Accepts::kTokens || !field_->is_text())
      field_ = &require_doc_values(context, *field_);
    else if (field_->fielddata || !context.schema().is_in_source(*field_))
      load_fielddata(context, *field_);
    else
      reads_texts_ = true;
    if (field_->millis != nullptr) field_ = field_->millis;
    kind_ = field_->column_kind();
    bool points = field_->type == v1::GEO_POINT;
    bool shapes = accepts == Accepts::kShapes && field_->type == v1::GEO_SHAPE;
    bool accepted =
        accepts == Accepts::kAll || shapes || (accepts == Accepts::kRanges && field_->is_range()) ||
        (accepts >= Accepts::kPoints ? points : !points && !field_->is_range() && field_->type != v1::GEO_SHAPE);
    if (!accepted || (numbers_only && is_string() && !field_->is_range() && !shapes))
      reject_field_type(name, field_->type_name(), aggregation);
    if (field_->is_range() && source.has_missing())
      throw Error(ErrorCode::kIllegalArgument,
                  "Can't apply missing values on a field of type [" + field_->type_name() + "]");
    format_ = field_->is_range() ? field_->bound->value_format() : field_->value_format();
  } else if (source.has_missing()) {
    bool keys = accepts == Accepts::kKeys || accepts == Accepts::kTokens;
    v1::Value::KindCase given = source.missing().kind_case();
    if (keys && source.value_type() != v1::ValueFormat::KIND_UNSPECIFIED)
      type = source.value_type();
    else if (keys || (given == v1::Value::kStringValue && !numbers_only))
      type = v1::ValueFormat::STRING;
    else
      type = given == v1::Value::kDoubleValue ? v1::ValueFormat::DOUBLE : v1::ValueFormat::LONG;
    kind_ = type == v1::ValueFormat::STRING || type == v1::ValueFormat::IP ? Column::Kind::kOrdinal
            : type == v1::ValueFormat::DOUBLE                              ? Column::Kind::kDouble
                                                                           : Column::Kind::kLong;
    format_.emplace().set_kind(type);
  }
  if (!source.format().empty() && format_) format_->set_pattern(source.format());
  if (!source.has_missing()) return;
  const v1::Value& missing = source.missing();
  if (is_string()) {
    missing_term_ = text_of(missing);
    if (missing_term_->size() > kMaxTermBytes) reject_argument("[missing] is longer than a term may be");
    if (field_ != nullptr) missing_term_ = field_->column_term(*missing_term_);
    if (type == v1::ValueFormat::IP) missing_term_ = ip_of(*missing_term_);
  } else if (type == v1::ValueFormat::DATE || (field_ != nullptr && field_->type == v1::DATE)) {
    const DateFormat format = !source.format().empty() ? DateFormat(source.format())
                              : field_ == nullptr      ? DateFormat(kDefaultDateFormat)
                                                       : *field_->format;
    missing_ = parse_date_math(text_of(missing), format, zone, context.now_millis, false);
  } else if (field_ != nullptr && field_->type == v1::GEO_POINT) {
    missing_ = encode_point(parse_point(text_of(missing), true));
  } else if ((type == v1::ValueFormat::BOOLEAN || (field_ != nullptr && field_->type == v1::BOOLEAN)) &&
             missing.kind_case() != v1::Value::kLongValue) {
    missing_ = text_of(missing) == "true" ? 1 : 0;
  } else if (field_ != nullptr && field_->type != v1::BOOLEAN) {
    Number number = number_of(missing);
    // The missing value may have a fraction even if the field contains integers.
    if (kind_ == Column::Kind::kLong && number.kind == Number::Kind::kDouble)
      missing_ = to_long(number.real);
    else
      missing_ = encode_number(*field_, number);
  } else {
    Number number = number_of(missing);
    missing_ = kind_ == Column::Kind::kDouble ? to_sortable(number.as_double()) : number.integer;
  }
}

void ValuesSource::reject(double number) {
  throw Error(ErrorCode::kIllegalArgument,
              "the aggregation needs finite values, found [" + std::to_string(number) + "]");
}

const Column* ValuesSource::column(size_t segment) const {
  if (field_ == nullptr || reads_texts_) return nullptr;
  return context_.snapshot.segment(segment).column_of_kind(field_->name, kind_);
}

std::optional<ValuesSource::Bounds> ValuesSource::bounds(Column::Kind kind) const {
  if (kind_ != kind || is_streamed() || hides_documents()) return std::nullopt;
  Bounds all{missing_.value_or(INT64_MAX), missing_.value_or(INT64_MIN), 0};
  bool any = missing_.has_value();
  for (size_t segment = 0; segment < context_.snapshot.segment_count(); ++segment) {
    const Column* values = column(segment);
    if (values == nullptr || values->value_count == 0) continue;
    all.min = std::min<int64_t>(all.min, values->min);
    all.max = std::max<int64_t>(all.max, values->max);
    all.docs_with_value += values->docs_with_value;
    any = true;
  }
  if (!any) return std::nullopt;
  return all;
}

}  // namespace diagon
