#include "search/derived_hits.h"

#include <set>

#include "base/message_fields.h"
#include "query/children.h"
#include "query/clauses/clauses.h"
#include "search/highlight/field_highlighter.h"

namespace diagon {
namespace {

// Adds the clauses that may search the field. The index of a derived field can not compile nested or join queries.
void add_text_clauses(const v1::Query& query, v1::BoolQuery& out) {
  if (field_of(query) != nullptr || query.has_multi_match() || query.has_each_field()) {
    if (!query.has_geo() && !query.has_geo_shape()) *out.add_should() = query;
    return;
  }
  for_each_child(query, [&](const v1::Query& child, ChildRole role) {
    if (role == ChildRole::kClause) add_text_clauses(child, out);
  });
}

void add_derived_values(const DerivedField& derived, size_t segment, uint32_t doc, v1::FieldValues& out) {
  const FieldDef& field = derived.field();
  out.set_field(field.name);
  if (!field.is_date()) {
    merge_field(derived.values(segment, {&doc, 1}).texts(), *out.mutable_objects());
    return;
  }
  *out.mutable_format() = field.value_format();
  if (!derived.definition().format().empty()) out.mutable_format()->set_pattern(derived.definition().format());
  const uint32_t first = 0;
  each_value(
      derived.index(segment, {&doc, 1})->snapshot->segment(0).column(field.name), {&first, 1},
      [&](size_t, int64_t millis) { out.add_values()->set_long_value(millis); }, [](size_t) {});
}

}  // namespace

DerivedHits::DerivedHits(const QueryContext& context, const v1::FetchSpec& spec) {
  if (DerivedField::expand(context, "*").empty()) return;
  std::set<std::string> names;
  for (const auto& asked : spec.fields()) {
    for (const std::string& name : DerivedField::expand(context, asked.field())) {
      if (!asked.format().empty()) reject_argument("Field [" + name + "] of type [derived] doesn't support formats.");
      names.insert(name);
    }
    if (asked.field().find('*') == std::string::npos) continue;
    // A derived object has no list of its paths, so a pattern finds those that the query names.
    v1::BoolQuery leaves;
    add_text_clauses(spec.query(), leaves);
    for (const v1::Query& leaf : leaves.should()) {
      if (const std::string* name = field_of(leaf); name && matches_wildcard(asked.field(), *name)) names.insert(*name);
    }
  }
  for (const std::string& name : names) {
    if (auto field = DerivedField::find(context, name)) returned_.push_back(std::move(field));
  }
  for (const auto& asked : spec.highlight().fields()) {
    for (const std::string& name : DerivedField::expand(context, asked.field())) {
      auto field = DerivedField::find(context, name);
      if (field == nullptr || !(field->field().is_text() || field->field().is_keyword())) continue;
      v1::FetchSpec own;
      own.mutable_highlight()->set_html_encoder(spec.highlight().html_encoder());
      own.mutable_highlight()->set_max_analyzed_offset(spec.highlight().max_analyzed_offset());
      *own.mutable_highlight()->add_fields() = asked;
      own.mutable_highlight()->mutable_fields(0)->clear_highlight_query();
      add_text_clauses(asked.has_highlight_query() ? asked.highlight_query() : spec.query(),
                       *own.mutable_query()->mutable_bool_());
      highlighted_.emplace_back(std::move(field), std::move(own));
    }
  }
}

void DerivedHits::add(size_t segment, uint32_t doc, v1::FetchedDocument& out) const {
  for (const auto& field : returned_) {
    v1::FieldValues values;
    add_derived_values(*field, segment, doc, values);
    if (!values.values().empty() || !values.objects().empty()) *out.add_fields() = std::move(values);
  }
  for (const auto& [field, spec] : highlighted_) {
    const auto index = field->index(segment, {&doc, 1});
    FieldHighlighter(index->context, spec).add({"", "", index->sources[0]}, out);
  }
}

}  // namespace diagon
