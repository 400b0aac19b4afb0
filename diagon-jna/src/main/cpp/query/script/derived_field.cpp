#include "query/script/derived_field.h"

#include <algorithm>
#include <set>

#include "base/message_fields.h"
#include "segment/write_buffer.h"

namespace diagon {
namespace {

constexpr ParseOptions kDerivedOptions{{SIZE_MAX, 50}};

v1::ScriptField derived_script(const v1::DerivedField& definition, const std::string& name, bool ignore_failure) {
  v1::ScriptField field;
  *field.mutable_script() = definition.script();
  if (size_t dot = name.find('.'); dot != std::string::npos) field.mutable_script()->set_field(name.substr(dot + 1));
  field.set_ignore_failure(ignore_failure);
  return field;
}

std::string as_json_string(std::string_view text) {
  std::string json = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\' || static_cast<unsigned char>(c) < ' ')
      json += {'\\', 'u', '0', '0', static_cast<char>('0' + (c >> 4)), "0123456789abcdef"[c & 15]};
    else
      json += c;
  }
  return json + '"';
}

// The type that dynamic mapping gives to the first value in the first block of documents of a segment.
v1::FieldType infer_type(const QueryContext& context, const v1::DerivedField& definition, const std::string& name) {
  const Script script(derived_script(definition, name, true), context);
  const Schema empty({}, context.schema().shared_analyzers());
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    const SegmentReader& reader = context.snapshot.segment(segment);
    std::vector<uint32_t> docs;
    for (uint32_t doc = 0; doc < reader.max_doc() && docs.size() < kSmallScriptBlock; ++doc) {
      if (reader.is_live(doc)) docs.push_back(doc);
    }
    const v1::ScriptValues values = script.values(segment, docs, nullptr);
    for (const std::string& value : values.texts()) {
      v1::IndexMapping missing;
      if (!WriteBuffer().add(empty, {"_id", "", "{\"value\":" + value + "}"}, kDerivedOptions, missing))
        return missing.properties(0).type();
    }
  }
  return v1::FIELD_TYPE_UNSPECIFIED;
}

// Every matching term scores its boost, as in OpenSearch.
std::shared_ptr<const Schema> derived_schema(const Schema& shard, const v1::DerivedField& definition,
                                             const std::string& name, v1::FieldType type) {
  v1::IndexMapping mapping;
  mapping.set_disable_objects(true);
  mapping.set_dynamic(v1::DYNAMIC_FALSE);
  change_map(
      [&] { (*mapping.mutable_settings()->mutable_similarities())["default"].set_type(v1::Similarity::BOOLEAN); });
  v1::FieldMapping& field = *mapping.add_properties();
  field.set_name(name);
  field.set_type(type == v1::OBJECT ? v1::KEYWORD : type == v1::FLOAT ? v1::DOUBLE : type);
  field.set_ignore_malformed(definition.ignore_malformed() || type == v1::OBJECT);
  return std::make_shared<const Schema>(std::move(mapping), shard.shared_analyzers());
}

}  // namespace

DerivedField::Index::Index(const QueryContext& outer, std::unique_ptr<const ShardSnapshot> documents)
    : snapshot(std::move(documents)), context{*snapshot, outer.now_millis, nullptr, 0, &memory, outer.deadline} {
  context.rules = outer.rules;
}

const v1::DerivedField* DerivedField::definition(const QueryContext& context, const std::string& name) {
  if (name.empty() || context.derived->are_disabled()) return nullptr;
  for (const auto* defined : {&context.derived->by_name(), &context.schema().mapping().derived()}) {
    if (defined->empty()) continue;
    auto found = defined->find(name.substr(0, name.find('.')));
    if (found == defined->end()) continue;
    const bool has_path = found->first != name;
    if (context.schema().find(name) != nullptr || name.ends_with('.') || name.find('*') != std::string::npos ||
        (has_path && found->second.type() != v1::OBJECT))
      return nullptr;
    return &found->second;
  }
  return nullptr;
}

std::unique_ptr<const DerivedField> DerivedField::find(const QueryContext& context, const std::string& name) {
  const v1::DerivedField* found = definition(context, name);
  if (found == nullptr) return nullptr;
  v1::FieldType type = found->type();
  if (size_t dot = name.find('.'); dot != std::string::npos) {
    auto given = found->properties().find(name.substr(dot + 1));
    type = given != found->properties().end() ? given->second : infer_type(context, *found, name);
  }
  return type == v1::FIELD_TYPE_UNSPECIFIED ? nullptr : std::make_unique<DerivedField>(context, *found, name, type);
}

std::vector<std::string> DerivedField::expand(const QueryContext& context, const std::string& pattern) {
  if (definition(context, pattern) != nullptr) return {pattern};
  std::set<std::string> names;
  for (const auto* defined : {&context.derived->by_name(), &context.schema().mapping().derived()}) {
    for (const auto& [name, field] : *defined) {
      if (matches_wildcard(pattern, name) && definition(context, name) != nullptr) names.insert(name);
    }
  }
  return {names.begin(), names.end()};
}

DerivedField::DerivedField(const QueryContext& context, const v1::DerivedField& definition, const std::string& name,
                           v1::FieldType type)
    : context_(context),
      definition_(definition),
      script_(derived_script(definition, name, definition.ignore_malformed()), context),
      schema_(derived_schema(context.schema(), definition, name, type)) {
  if (schema_->fields().empty()) reject_argument("the derived field [" + name + "] has an unsupported type");
}

v1::ScriptValues DerivedField::values(size_t segment, std::span<const uint32_t> docs) const {
  return script_.values(segment, docs, nullptr);
}

std::unique_ptr<const DerivedField::Index> DerivedField::index(size_t segment, std::span<const uint32_t> docs) const {
  if (docs.empty())
    return std::make_unique<Index>(context_, std::make_unique<ShardSnapshot>(0, std::vector<Segment>(), schema_));
  const v1::ScriptValues emitted = values(segment, docs);
  const std::string start = "{" + as_json_string(field().name) + ":[";
  std::vector<std::string> sources(docs.size(), start);
  WriteBuffer buffer;
  for (int i = 0, next = 0; i < static_cast<int>(docs.size()); ++i) {
    std::string& source = sources[static_cast<size_t>(i)];
    const int end =
        std::min(next + static_cast<int>(i < emitted.counts_size() ? emitted.counts(i) : 1), emitted.texts_size());
    for (; next < end; ++next) source += (source.size() == start.size() ? "" : ",") + emitted.texts(next);
    source += "]}";
    v1::IndexMapping missing;
    buffer.add(*schema_, {"_id", "", source}, kDerivedOptions, missing);
  }
  auto result = std::make_unique<Index>(context_, buffer.snapshot(schema_));
  result->memory.reserve(3 * buffer.memory_bytes(), "derived field");
  result->sources = std::move(sources);
  return result;
}

}  // namespace diagon
