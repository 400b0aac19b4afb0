// Over 400 lines, because the definition of a field and of its hidden multi-fields is built in one pass.
#include "mapping/schema.h"
#include "base/message_fields.h"
#include "mapping/field_names.h"

#include <simdjson.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <set>
#include <utility>

#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "base/error.h"
#include "base/text_library.h"

namespace diagon {
namespace {

std::string joined(const std::string& prefix, const std::string& name) {
  return prefix.empty() ? name : prefix + "." + name;
}

v1::FieldType bound_type(v1::FieldType range) {
  switch (range) {
    case v1::INTEGER_RANGE: return v1::INTEGER;
    case v1::LONG_RANGE: return v1::LONG;
    case v1::FLOAT_RANGE: return v1::FLOAT;
    case v1::DOUBLE_RANGE: return v1::DOUBLE;
    case v1::DATE_RANGE: return v1::DATE;
    default: return v1::IP;
  }
}

// Throws if a context of places is taken from a field that has none.
void check_contexts(const Schema& schema, const FieldDef& field) {
  for (const auto& context : field.contexts) {
    if (!context.geo() || context.path().empty()) continue;
    const FieldDef* source = schema.find(context.path());
    if (source != nullptr && source->type == v1::GEO_POINT) continue;
    throw Error(ErrorCode::kParsing,
                "field [" + context.path() + "] referenced in context [" + context.name() + "] " +
                    (source == nullptr ? "is not defined in the mapping"
                                       : "must be mapped to geo_point, found [" + source->type_name() + "]"));
  }
}

// Returns "" if the mapping lacks the parameter. The mapping has it as a string in JSON, with its quotes.
std::string text_parameter(const v1::FieldMapping& mapping, const std::string& name) {
  auto found = mapping.other_parameters().find(name);
  if (found == mapping.other_parameters().end() || !found->second.starts_with('"')) return "";
  return found->second.substr(1, found->second.size() - 2);
}

std::string other_parameters_as_json(const v1::FieldMapping& mapping) {
  std::string members;
  for (const auto& [name, json] : std::map(mapping.other_parameters().begin(), mapping.other_parameters().end()))
    members += (members.empty() ? "\"" : ",\"") + name + "\":" + json;
  return "{" + members + "}";
}

// Names with {name} or {dynamic_type} are only known when a document arrives.
bool is_known(const std::string& name) { return !name.empty() && name.find('{') == std::string::npos; }

void check_template(const v1::DynamicTemplate& given, const AnalyzerRegistry& analyzers) {
  if (given.regex()) {
    for (const auto* patterns : {&given.match(), &given.unmatch(), &given.path_match(), &given.path_unmatch()}) {
      for (const std::string& pattern : *patterns) text_library::matches(pattern, "");
    }
  }
  const v1::FieldMapping& mapping = given.mapping();
  if (is_known(mapping.analyzer())) analyzers.analyzer(mapping.analyzer());
  if (is_known(mapping.search_analyzer())) analyzers.analyzer(mapping.search_analyzer());
  if (is_known(mapping.normalizer())) analyzers.normalizer(mapping.normalizer());
  if (is_known(mapping.format())) DateFormat{mapping.format()};
}

}  // namespace

Schema::Schema(v1::IndexMapping mapping, std::shared_ptr<const AnalyzerRegistry> analyzers) try
    : mapping_(std::move(mapping)), analyzers_(std::move(analyzers)) {
  // Each analyzer copies its stop words, so a small definition may be large here.
  const AllocationGuard guard(AllocationGuard::Work::kBackground);
  const uint64_t before = thread_allocated_bytes();
  ObjectDef root;
  if (mapping_.dynamic() != v1::DYNAMIC_UNSPECIFIED) root.dynamic = mapping_.dynamic();
  root.enabled = !mapping_.has_enabled() || mapping_.enabled();
  root.is_flat = mapping_.disable_objects();
  objects_[""] = root;
  add_object(mapping_.properties(), "", root);
  for (const auto& [name, field] : fields_) {
    by_name_[name] = &field;
    for (const FieldDef* sub : field.multi_fields) fields_.at(sub->name).parent = &field;
    for (std::string_view target : std::set<std::string_view>(field.copy_to.begin(), field.copy_to.end())) {
      if (auto found = fields_.find(target); found != fields_.end() && target != name)
        found->second.copied_from.push_back(&field);
    }
    field_count_ += field.is_hidden() ? 0 : 1;
    has_library_analyzers_ |= field.library_analyzer() != nullptr;
  }
  for (const auto& [name, target] : aliases_) {
    if (auto found = fields_.find(target); found != fields_.end()) by_name_.try_emplace(name, &found->second);
  }
  field_count_ += objects_.size() - 1;
  find_members();
  find_stored_paths();
  const uint64_t compiled_bytes = thread_allocated_bytes() - before;
  held_.set(compiled_bytes + parsed_bytes(mapping_));
} catch (const std::bad_alloc&) {
  throw Error(ErrorCode::kCircuitBreaking, kMemoryExhausted);
}

void Schema::find_members() {
  std::map<std::string_view, std::vector<Members::Member>> by_parent;
  auto add = [&](std::string_view path, const FieldDef* field, const ObjectDef* object) {
    const size_t begin = path.rfind('.') + 1;  // 0 without a dot
    // The document parser skips its name checks for members, so hidden fields and possible metadata names stay out.
    if (begin < path.size() && begin != 1 && path[begin] != '_' && find(path) == field)
      by_parent[path.substr(0, begin == 0 ? 0 : begin - 1)].push_back({path.substr(begin), field, object});
  };
  for (const auto& [path, field] : fields_) add(path, &field, nullptr);
  for (const auto& [path, object] : objects_) add(path, nullptr, &object);
  for (auto& [path, object] : objects_) object.members = Members(by_parent[path]);
}

bool Schema::has_whole_sources() const noexcept {
  return !mapping_.has_source_filter() && (!mapping_.has_source_enabled() || mapping_.source_enabled());
}

void Schema::find_stored_paths() {
  if (has_whole_sources()) return;
  std::set<std::string_view> stored;
  for (const auto& [path, field] : fields_) {
    if (field.stored || field.keeps_terms) stored.insert(field.outermost().name);
  }
  auto is_stored = [&](std::string_view path) { return stored.contains(path); };
  for (const auto& [path, field] : fields_) {
    if (!is_stored(path) && std::ranges::none_of(field.copy_to, is_stored)) continue;
    if (!stored_paths_) stored_paths_.emplace();
    stored_paths_->add_includes(path);
  }
}

void Schema::add_object(const google::protobuf::RepeatedPtrField<v1::FieldMapping>& properties,
                        const std::string& prefix, const ObjectDef& parent) {
  for (const auto& child : properties) {
    std::string name = joined(prefix, child.name());
    if (fields_.contains(name) || objects_.contains(name)) repeated_names_.insert(name);
    if (is_object(child.type())) {
      ObjectDef object = parent;
      if (child.type() == v1::NESTED) object.nested = add_nested(child, name, parent.nested);
      if (child.dynamic() != v1::DYNAMIC_UNSPECIFIED) object.dynamic = child.dynamic();
      object.enabled = parent.enabled && (!child.has_enabled() || child.enabled());
      object.is_flat = child.disable_objects();
      objects_[name] = object;
      add_object(child.properties(), name, object);
    } else if (child.type() == v1::ALIAS) {
      aliases_[name] = child.alias_path();
    } else {
      add_field(child, name, parent.nested);
    }
  }
}

const NestedDef* Schema::add_nested(const v1::FieldMapping& mapping, const std::string& path, const NestedDef* outer) {
  NestedDef& nested = nested_[path];
  nested = {path, static_cast<uint32_t>(nested_.size()), outer, mapping.include_in_parent(), mapping.include_in_root()};
  return &nested;
}

const Analyzer* Schema::index_analyzer(const std::string& name) const {
  const Analyzer* analyzer = analyzers_->analyzer(name);
  if (!analyzer->description().is_updateable()) return analyzer;
  throw Error(ErrorCode::kMapperParsing,
              "analyzer [" + name + "] contains filters that are not allowed to run in index time mode.");
}

void Schema::set_analyzers(const v1::FieldMapping& mapping, FieldDef& text) const {
  auto choose = [&](const std::string& name, const char* default_name, const Analyzer* otherwise) {
    const Analyzer* chosen = name.empty() ? analyzers_->find(default_name) : analyzers_->analyzer(name);
    return chosen == nullptr ? otherwise : chosen;
  };
  text.analyzer = index_analyzer(mapping.analyzer().empty() ? "default" : mapping.analyzer());
  text.search_analyzer = choose(mapping.search_analyzer(), "default_search", text.analyzer);
  text.quote_analyzer =
      choose(text_parameter(mapping, "search_quote_analyzer"), "default_search_quoted", text.search_analyzer);
  if (!mapping.has_position_increment_gap())
    text.position_increment_gap = text.analyzer->description().position_increment_gap();
  if (mapping.shingle_size() <= 1) return;
  for (const Analyzer** each : {&text.analyzer, &text.search_analyzer, &text.quote_analyzer})
    *each = analyzers_->shingled(**each, mapping.shingle_size());
}

FieldDef* Schema::add_field(const v1::FieldMapping& mapping, const std::string& name, const NestedDef* nested) {
  const DepthGuard guard("the mapping");
  auto [at, added] = fields_.try_emplace(name);
  FieldDef& field = at->second;
  if (added) field.number = static_cast<uint32_t>(fields_.size() - 1);
  if (!added || objects_.contains(name) || aliases_.contains(name)) repeated_names_.insert(name);
  field.name = name;
  field.nested = nested;
  const FieldTypeDef type = definition_of(mapping.type());
  field.type = type.basic;
  field.mapped_type = type.type;
  field.is_hash = type.type == v1::MURMUR3;
  field.indexed = type.indexed && (!mapping.has_index() || mapping.index());
  field.stored = mapping.store();
  field.doc_values = !field.is_text() && (mapping.has_doc_values() ? mapping.doc_values() : type.doc_values);
  field.norms = mapping.has_norms() ? mapping.norms() : field.type == v1::TEXT;
  field.ignore_malformed = mapping.has_ignore_malformed() ? mapping.ignore_malformed() : settings().ignore_malformed();
  field.ignore_z_value = !mapping.has_ignore_z_value() || mapping.ignore_z_value();
  field.coerce = mapping.has_coerce()      ? mapping.coerce()
                 : settings().has_coerce() ? settings().coerce()
                                           : field.type != v1::GEO_SHAPE;
  field.clockwise = mapping.clockwise();
  auto points_only = mapping.other_parameters().find("points_only");  // JSON
  field.points_only = points_only != mapping.other_parameters().end() && points_only->second == "true";
  field.similarity = &similarity(text_parameter(mapping, "similarity"));
  field.scores_terms =
      mapping.use_similarity() ||
      (mapping.type() != v1::KEYWORD && mapping.type() != v1::FLAT_OBJECT && mapping.type() != v1::CONSTANT_KEYWORD);
  field.splits_queries = mapping.split_queries_on_whitespace();
  if (mapping.has_boost()) field.boost = mapping.boost();
  field.positive_score_impact = !mapping.has_positive_score_impact() || mapping.positive_score_impact();
  field.ignore_above = mapping.ignore_above();
  if (mapping.has_position_increment_gap()) field.position_increment_gap = mapping.position_increment_gap();
  if (mapping.scaling_factor() > 0) field.scaling_factor = mapping.scaling_factor();
  if (mapping.has_null_value()) field.null_value = mapping.null_value();
  field.copy_to.assign(mapping.copy_to().begin(), mapping.copy_to().end());
  const std::string& options = mapping.index_options();
  if (field.type == v1::COMPLETION) {
    field.analyzer = index_analyzer(mapping.analyzer().empty() ? "simple" : mapping.analyzer());
    field.search_analyzer =
        mapping.search_analyzer().empty() ? field.analyzer : analyzers_->analyzer(mapping.search_analyzer());
    field.preserve_separators = !mapping.has_preserve_separators() || mapping.preserve_separators();
    if (mapping.has_max_input_length()) field.max_input_length = mapping.max_input_length();
    field.contexts.assign(mapping.contexts().begin(), mapping.contexts().end());
  } else if (field.is_text()) {
    auto fielddata = mapping.other_parameters().find("fielddata");  // JSON
    field.fielddata = fielddata != mapping.other_parameters().end() && fielddata->second == "true";
    auto filter = mapping.other_parameters().find("fielddata_frequency_filter");
    if (field.fielddata && filter != mapping.other_parameters().end()) add_filtered(filter->second, field);
    set_analyzers(mapping, field);
    field.freqs = options != "docs";
    field.positions = options.empty() || options == "positions" || options == "offsets";
    field.offsets = options == "offsets";
    field.positions_in_source = field.type == v1::MATCH_ONLY_TEXT && is_in_source(field);
    if (field.positions_in_source) field.freqs = field.positions = false;
    auto vectors = mapping.other_parameters().find("term_vector");  // JSON
    field.keeps_terms = vectors != mapping.other_parameters().end() && vectors->second != "\"no\"";
    field.term_vectors =
        vectors != mapping.other_parameters().end() && vectors->second.starts_with("\"with_positions_offsets");
  } else if (field.is_keyword()) {
    if (!mapping.normalizer().empty()) field.normalizer = analyzers_->normalizer(mapping.normalizer());
    if (mapping.type() == v1::ICU_COLLATION_KEYWORD)
      field.normalizer = analyzers_->collation(other_parameters_as_json(mapping));
    field.freqs = options == "freqs" || field.norms;
  } else if (field.is_date() || field.type == v1::DATE_RANGE) {
    field.format = std::make_shared<const DateFormat>(mapping.format().empty() ? kDefaultDateFormat : mapping.format(),
                                                      text_parameter(mapping, "locale"));
    field.print_format = text_parameter(mapping, "print_format");
    if (!field.print_format.empty()) DateFormat{field.print_format};
  }
  field.ignores_repeats = field.norms && (field.is_text() ? options == "docs" : options != "freqs");
  if (field.is_feature()) field.freqs = true;
  if (field.type == v1::KNN_VECTOR) {
    field.doc_values = false;
    field.vector = VectorType::of(mapping.vector());
    field.ef_search = mapping.vector().ef_search();
    field.positive_product = mapping.vector().positive_product();
  }
  if (field.type == v1::FLAT_OBJECT) {
    v1::FieldMapping paths;
    paths.set_type(v1::KEYWORD);
    paths.set_doc_values(false);
    field.paths = add_field(paths, name + ".paths.", nested);
  }
  field.is_version = mapping.type() == v1::VERSION;
  if ((field.type == v1::BOOLEAN || field.is_version) && field.indexed) {
    v1::FieldMapping terms;
    terms.set_type(v1::KEYWORD);
    terms.set_doc_values(false);
    terms.set_use_similarity(true);
    field.terms = add_field(terms, name + ".terms.", nested);
  }
  if (field.type == v1::PERCOLATOR) {
    v1::FieldMapping hidden;
    hidden.set_doc_values(false);
    hidden.set_type(v1::KEYWORD);
    field.query_terms = add_field(hidden, name + ".terms.", nested);
    hidden.set_type(v1::INTEGER);
    field.term_count = add_field(hidden, name + ".count.", nested);
  }
  if (field.type == v1::DATE_NANOS) {
    v1::FieldMapping millis;
    millis.set_type(v1::DATE);
    millis.set_format(field.format->pattern());
    merge_field(mapping.other_parameters(), *millis.mutable_other_parameters());
    millis.set_doc_values(field.doc_values);
    field.millis = add_field(millis, name + ".millis.", nested);
  }
  if (field.is_range()) {
    auto bound = std::make_shared<FieldDef>();
    bound->name = name;
    bound->type = bound_type(field.type);
    bound->coerce = field.coerce;
    bound->format = field.format;
    field.bound = std::move(bound);
  }
  if (mapping.type() == v1::TOKEN_COUNT) {
    field.counts_tokens = true;
    field.counts_gaps = !mapping.has_enable_position_increments() || mapping.enable_position_increments();
    field.analyzer = index_analyzer(mapping.analyzer());
  }
  if (mapping.type() == v1::CONSTANT_KEYWORD) {
    if (!field.null_value) throw Error(ErrorCode::kMapperParsing, "a constant_keyword needs a value [" + name + "]");
    field.constant = true;
    if (added) constants_.push_back(&field);
  }
  if (mapping.type() == v1::JOIN) add_join(mapping, field);
  for (const auto& sub : mapping.fields())
    field.multi_fields.push_back(add_field(sub, name + "." + sub.name(), nested));
  if (field.type == v1::TEXT && field.indexed) add_phrases_and_prefixes(mapping, field);
  return &field;
}

// Segments keep fielddata by name. The name has the filter, because an update of the mapping may change it.
void Schema::add_filtered(const std::string& filter, FieldDef& text) {
  simdjson::dom::parser parser;
  const auto members = parser.parse(filter);
  // Version 1.0 has stored any JSON.
  auto number = [&](const char* name, double absent) {
    const char* quoted = nullptr;
    if (members[name].get(quoted) == simdjson::SUCCESS) return std::strtod(quoted, nullptr);
    return members[name].is_number() ? double(members[name]) : absent;
  };
  v1::FieldMapping mapping;
  mapping.set_type(text.type);
  mapping.set_index(false);
  FieldDef* hidden = add_field(mapping, text.name + "." + filter + ".", text.nested);
  hidden->filter = {text.name, number("min", 0), number("max", INT32_MAX), number("min_segment_size", 0)};
  text.filtered = hidden;
}

void Schema::add_phrases_and_prefixes(const v1::FieldMapping& mapping, FieldDef& text) {
  text.is_search_as_you_type = mapping.type() == v1::SEARCH_AS_YOU_TYPE;
  if (!text.is_search_as_you_type && !mapping.index_phrases() && !mapping.has_index_prefixes()) return;
  v1::FieldMapping sub = mapping;
  sub.set_type(v1::TEXT);
  sub.clear_fields();
  sub.clear_copy_to();
  sub.clear_store();
  sub.clear_boost();
  sub.clear_index_phrases();
  sub.clear_index_prefixes();
  if (mapping.index_phrases()) {
    sub.set_shingle_size(2);
    text.shingles = {text.multi_fields.emplace_back(add_field(sub, text.name + ".phrases.", text.nested))};
  }
  if (!text.is_search_as_you_type && !mapping.has_index_prefixes()) return;

  std::vector<FieldDef*> searched{&text};
  for (const auto& each : mapping.fields()) {
    if (each.shingle_size() == text.shingles.size() + 2)
      text.shingles.push_back(searched.emplace_back(&fields_.at(text.name + "." + each.name())));
  }
  constexpr uint32_t kMaxTypedPrefix = 20;
  const uint32_t min = text.is_search_as_you_type ? 1 : mapping.index_prefixes().min_chars();
  const uint32_t max = text.is_search_as_you_type ? kMaxTypedPrefix : mapping.index_prefixes().max_chars();
  sub.set_shingle_size(static_cast<uint32_t>(searched.size()));
  sub.set_norms(false);
  FieldDef* prefixes =
      add_field(sub, text.name + (text.is_search_as_you_type ? "._index_prefix" : ".prefixes."), text.nested);
  prefixes->analyzer = analyzers_->prefixed(*prefixes->analyzer, min, max);
  text.multi_fields.push_back(prefixes);
  for (FieldDef* each : searched) {
    each->prefixes = prefixes;
    each->min_prefix = min;
    each->max_prefix = max;
  }
}

const v1::Similarity& Schema::similarity(const std::string& name) const {
  static const v1::Similarity kBoolean = [] {
    v1::Similarity boolean;
    boolean.set_type(v1::Similarity::BOOLEAN);
    return boolean;
  }();
  auto found = settings().similarities().find(name.empty() ? "default" : name);
  if (found != settings().similarities().end()) return found->second;
  if (name.empty() || name == "BM25") return v1::Similarity::default_instance();
  if (name == "boolean") return kBoolean;
  throw Error(ErrorCode::kMapperParsing, "Unknown Similarity type [" + name + "]");
}

void Schema::add_join(const v1::FieldMapping& mapping, FieldDef& field) {
  if (join_ != nullptr) throw Error(ErrorCode::kMapperParsing, "an index can have only one join field");
  join_ = std::make_unique<JoinDef>();
  join_->field = &field;
  field.join = join_.get();
  v1::FieldMapping keyword;
  keyword.set_type(v1::KEYWORD);
  keyword.set_use_similarity(true);
  for (const auto& relation : mapping.relations()) {
    const FieldDef* parent_id = add_field(keyword, field.name + "#" + relation.parent(), field.nested);
    fields_.at(parent_id->name).join = join_.get();
    join_->relations.push_back(
        {relation.parent(), {relation.children().begin(), relation.children().end()}, parent_id});
  }
}

// More than half of the slots stay empty, so linear probing is short and always ends.
Members::Members(const std::vector<Member>& members) : slots_(std::bit_ceil(2 * members.size() + 1)) {
  for (const Member& member : members) {
    size_t at = seeded_hash(member.name);
    while (!slots_[at &= slots_.size() - 1].name.empty()) ++at;
    slots_[at] = member;
  }
}

const Members::Member* Members::find(std::string_view name) const noexcept {
  for (size_t at = seeded_hash(name); !slots_[at &= slots_.size() - 1].name.empty(); ++at) {
    if (slots_[at].name == name) return &slots_[at];
  }
  return nullptr;
}

const FieldDef* Schema::find(std::string_view name) const {
  auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : found->second;
}

std::optional<FieldDef> Schema::find_in_flat_object(std::string_view name) const {
  size_t dot = name.rfind('.');
  // Each step of the last loop hashes a prefix. So for a long name, it begins at the longest prefix that is a field.
  constexpr size_t kShortName = 256;
  if (name.size() > kShortName) {
    CancellationScope::check();
    dot = 0;
    for (const auto& known : by_name_) {
      const size_t size = known.first.size();
      if (size > dot && size < name.size() && name[size] == '.' && name.starts_with(known.first)) dot = size;
    }
  }
  for (; dot != std::string_view::npos && dot > 0; dot = name.rfind('.', dot - 1)) {
    const FieldDef* object = find(name.substr(0, dot));
    if (object == nullptr) continue;
    if (object->paths == nullptr) return std::nullopt;
    FieldDef field = *object->paths;
    field.path = std::string(name.substr(dot + 1)) + "=";
    return field;
  }
  return std::nullopt;
}

FieldDef Schema::unmapped_text(const std::string& name) const {
  FieldDef field;
  field.name = name;
  field.type = v1::TEXT;
  field.doc_values = false;
  field.norms = field.freqs = field.positions = true;
  field.similarity = &similarity();
  set_analyzers({}, field);
  return field;
}

std::vector<const FieldDef*> Schema::expand(std::string_view pattern) const {
  std::vector<const FieldDef*> found;
  if (pattern.find('*') == std::string_view::npos) {
    if (const FieldDef* field = find(pattern)) found.push_back(field);
    return found;
  }
  for (const auto& [name, field] : fields_) {
    CancellationScope::check();
    if (!field.is_hidden() && matches_wildcard(pattern, name)) found.push_back(&field);
  }
  for (const auto& [name, target] : aliases_) {
    // The loop above has already added a target that matches the pattern.
    if (!matches_wildcard(pattern, name) || matches_wildcard(pattern, target)) continue;
    if (const FieldDef* field = find(name)) found.push_back(field);
  }
  return found;
}

const ObjectDef* Schema::object(std::string_view path) const {
  auto found = objects_.find(path);
  return found == objects_.end() ? nullptr : &found->second;
}

std::string_view Schema::owner(std::string_view path) const {
  size_t end = path.find('.');
  for (int levels = 0; levels < kMaxMappedLevels && end != std::string_view::npos; ++levels)
    end = path.find('.', end + 1);
  path = path.substr(0, end);
  do {
    size_t dot = path.rfind('.');
    path = path.substr(0, dot == std::string_view::npos ? 0 : dot);
  } while (object(path) == nullptr);
  return path;
}

// Takes linear time, because nothing can stop it.
bool matches_wildcard(std::string_view pattern, std::string_view text) {
  CancellationScope::spend(pattern.size() + text.size());
  for (; !pattern.empty() && pattern.front() != '*'; pattern.remove_prefix(1), text.remove_prefix(1)) {
    if (!text.starts_with(pattern.front())) return false;
  }
  if (pattern.empty()) return text.empty();
  for (; pattern.back() != '*'; pattern.remove_suffix(1), text.remove_suffix(1)) {
    if (!text.ends_with(pattern.back())) return false;
  }
  // The pattern begins and ends with "*". Each part between two of them takes its first place in the text.
  while (pattern.size() > 1) {
    pattern.remove_prefix(1);
    const std::string_view part = pattern.substr(0, pattern.find('*'));
    if (part.empty()) continue;
    if (part.size() > text.size()) return false;
    const void* found = ::memmem(text.data(), text.size(), part.data(), part.size());
    if (found == nullptr) return false;
    text.remove_prefix(static_cast<size_t>(static_cast<const char*>(found) - text.data()) + part.size());
    pattern.remove_prefix(part.size());
  }
  return true;
}

std::shared_ptr<const Schema> schema_of(const v1::ShardConfig& config) {
  return std::make_shared<const Schema>(
      config.mapping(), std::make_shared<const AnalyzerRegistry>(config.analysis(), config.index_name()));
}

void check_definition(const v1::ShardConfig& config) {
  auto schema = schema_of(config);
  if (const auto& repeated = schema->repeated_names(); !repeated.empty())
    throw Error(ErrorCode::kMapperParsing, "Field [" + *repeated.begin() + "] is defined more than once");
  for (const auto& [name, field] : schema->fields()) check_contexts(*schema, field);
  for (const std::string& format : config.mapping().dynamic_date_formats()) DateFormat{format};
  for (const auto& given : config.mapping().dynamic_templates()) {
    try {
      check_template(given, schema->analyzers());
    } catch (const Error& error) {
      throw Error(ErrorCode::kMapperParsing, "dynamic template [" + given.name() + "] has invalid content", error);
    }
  }
}

}  // namespace diagon
