#include "search/field_value_fetcher.h"

#include <algorithm>

#include "search/field_comparator.h"

namespace diagon {

FieldValueFetcher::FieldValueFetcher(const QueryContext& context, const v1::FetchSpec& spec) {
  for (const auto& field : spec.docvalue_fields()) add_field(context, field.field(), field.format());
}

void FieldValueFetcher::add_field(const QueryContext& context, const std::string& name, const std::string& format) {
  const Schema& schema = context.schema();
  if (name == "_seq_no") {
    if (!format.empty())
      throw Error(ErrorCode::kIllegalArgument,
                  std::string("Field [_seq_no] of type [_seq_no] does not support custom formats"));
    seq_no_ = true;
    return;
  }
  auto add = [&](const FieldDef& field, const std::string& shown) {
    v1::ValueFormat written = field.value_format();
    if (!format.empty() && format != "use_field_mapping") written.set_pattern(format);
    fields_.push_back({&field, shown, written});
  };
  if (name.find('*') != std::string::npos) {
    for (const FieldDef* field : schema.expand(name)) {
      if (field->doc_values && field->has_column() && !field->is_range()) add(*field, field->name);
    }
    return;
  }
  const FieldDef* field = context.field(name);
  if (field == nullptr) return;
  if (field->path.empty()) {
    field = &require_doc_values(context, *field);
  } else {
    FieldDef paths = *field;
    paths.fielddata = true;  // flat objects have no column, so it is built from their terms
    require_doc_values(context, paths);
  }
  if (field->is_range() || field->type == v1::GEO_SHAPE)
    throw Error(ErrorCode::kIllegalArgument,
                "Field [" + field->name + "] of type [" + field->type_name() + "] can not be returned from doc values");
  add(*field, name);
}

void FieldValueFetcher::add(const SegmentReader& reader, uint32_t doc, v1::FetchedDocument& out) const {
  for (const DocValueField& field : fields_) {
    const Column* column = reader.column(field.field->name);
    if (column == nullptr || !column->has_value(doc)) continue;
    const std::string& path = field.field->path;  // the terms of a flat object start with their path
    v1::FieldValues& values = *out.add_fields();
    values.set_field(field.name);
    *values.mutable_format() = field.format;
    for (auto [i, end] = column->indexes_of(doc); i < end; ++i) {
      if (column->kind != Column::Kind::kOrdinal) {
        set_number(column->kind, column->value_at(i), *values.add_values());
        continue;
      }
      const std::string term = column->term(column->value_at(i));
      if (term.starts_with(path)) values.add_values()->set_string_value(term.substr(path.size()));
    }
    if (column->kind == Column::Kind::kUnsigned) {  // OpenSearch lists them in the order of signed numbers
      auto& all = *values.mutable_values();
      std::stable_partition(all.pointer_begin(), all.pointer_end(),
                            [](const v1::SortValue* value) { return value->unsigned_long_value() > INT64_MAX; });
    }
    if (values.values().empty()) out.mutable_fields()->RemoveLast();
  }
  if (seq_no_) {
    v1::FieldValues& values = *out.add_fields();
    values.set_field("_seq_no");
    values.mutable_format()->set_kind(v1::ValueFormat::LONG);
    values.add_values()->set_long_value(reader.seq_no_of(doc));
  }
}

}  // namespace diagon
