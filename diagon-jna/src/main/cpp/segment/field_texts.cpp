#include "segment/field_texts.h"

#include <charconv>

#include "base/error.h"
#include "base/event_loop.h"
#include "segment/stored_fields.h"

namespace diagon {
namespace {

bool has_array_of_objects(std::string_view record) {
  while (!record.empty()) {
    const std::string_view value = take_string(record);
    if (value.starts_with('[') && value.find('{') != std::string_view::npos) return true;
  }
  return false;
}

}  // namespace

FieldTexts::FieldTexts(const Schema& schema, const FieldDef& field, const SegmentReader& segment)
    : schema_(schema), field_(field), segment_(segment), has_terms_(segment.inverted(field.name) != nullptr) {
  std::vector<const FieldDef*> origins = field.outermost().copied_from;
  origins.push_back(&field.outermost());
  for (const FieldDef* origin : origins) {
    // Other types have their own rules for arrays and objects.
    if (!origin->is_text() && origin->type != v1::KEYWORD && origin->type != v1::WILDCARD) return;
    is_in_object_ |= origin->name.find('.') != std::string::npos;
  }
  if (const StoredFieldsReader* stored = segment.stored_fields()) {
    shapes_.emplace(stored->doc_shapes());
    records_.emplace(stored->records(), RecordCursor::Cache::kBypass);
  }
}

std::span<const std::string_view> FieldTexts::of(uint32_t doc) {
  texts_.clear();
  if (!copies_.empty()) copies_.clear();
  if (has_terms_ && !read_places(doc)) parse(segment_.document(doc, true).source);
  return texts_;
}

// Parses an example of the shape in which each hole has its own number. So the rules for names are those of a write.
FieldTexts::Places FieldTexts::places_in(std::string_view shape) {
  std::vector<std::pair<ShapeHole, size_t>> holes;  // with the index in the record
  size_t uncut = 0;
  const std::string example = example_source(shape, [&](const ShapeHole& hole) {
    holes.emplace_back(hole, hole.kind == Hole::kUncut ? uncut++ : 0);
    return std::to_string(holes.size());
  });
  // Version 1.0 has cut sources with comments, whose quotes mislead the search for holes.
  if (shape.empty() || example.find("/*") != std::string::npos || example.find("//") != std::string::npos) return {};
  try {
    parse(example);
  } catch (const Error& error) {
    if (error.code() != ErrorCode::kMapperParsing) throw;
    return {};
  }
  std::vector<Place> places;
  size_t number = 0;
  for (std::string_view value : std::exchange(texts_, {})) {
    const size_t previous = number;
    const char* end = value.data() + value.size();
    if (std::from_chars(value.data(), end, number).ptr != end || number <= previous || number > holes.size()) return {};
    const auto& [hole, index] = holes[number - 1];
    // A column whose terms are not visible may be masked.
    const bool is_term = hole.kind == Hole::kTerm && segment_.inverted(hole.field) != nullptr;
    const Column* column = is_term ? segment_.column(hole.field) : nullptr;
    if (hole.kind != Hole::kUncut && (column == nullptr || column->kind != Column::Kind::kOrdinal)) return {};
    places.push_back({column, index, hole.is_string});
  }
  return places;
}

bool FieldTexts::read_places(uint32_t doc) {
  if (!shapes_) return false;
  const uint64_t shape = (*shapes_)[doc];
  if (last_ == nullptr || last_->first != shape) {
    if (!by_shape_.contains(shape)) by_shape_.emplace(shape, places_in(segment_.stored_fields()->shape(shape)));
    last_ = &*by_shape_.find(shape);
  }
  if (!last_->second) return false;
  std::string_view record = records_->record(doc);
  EventLoop::leave_if_large(record.size());
  if (is_in_object_ && has_array_of_objects(record)) return false;  // the shape lacks the names in them
  size_t next = 0;
  for (const auto& [column, index, is_string] : *last_->second) {
    std::string_view json;
    if (column != nullptr) json = copies_.emplace_back(column->term(column->first_value(doc)));
    for (; column == nullptr && next <= index; ++next) json = take_string(record);
    add_json(json, is_string);
  }
  return true;
}

void FieldTexts::add_json(std::string_view json, bool is_string) {
  if (is_string && json.find('\\') == std::string_view::npos) return texts_.push_back(json);
  json_.parse(std::string(is_string ? "[\"" : "[").append(json).append(is_string ? "\"]" : "]"));
  const std::string root;
  for (std::string& value : json_.at({&root, 1})) texts_.push_back(copies_.emplace_back(std::move(value)));
}

void FieldTexts::parse(std::string_view source) {
  EventLoop::leave_if_large(source.size());
  ParseOptions options{{SIZE_MAX, SIZE_MAX}};
  options.acknowledged = options.leave_unmapped = true;
  options.only_field = &field_;
  v1::IndexMapping missing;
  if (!source.empty()) parser_.parse(schema_, "", source, options, *this, missing);
}

void FieldTexts::text(const FieldDef& field, std::string_view value) {
  if (&field == &field_) texts_.push_back(copies_.emplace_back(value));
}

void analyze_indexed(const FieldDef& field, std::string_view text, TokenStream& out) {
  try {
    field.analyzer->analyze(text, out);
  } catch (const Error& error) {
    if (error.code() != ErrorCode::kIllegalArgument) throw;
    out.clear();
  }
}

}  // namespace diagon
