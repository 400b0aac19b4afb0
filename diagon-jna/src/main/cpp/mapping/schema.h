#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/registry.h"
#include "base/hash_map.h"
#include "base/memory.h"
#include "columns/column.h"
#include "diagon/v1/mapping.pb.h"
#include "diagon/v1/shard.pb.h"
#include "values/date.h"
#include "vectors/vector_space.h"

namespace diagon {

// An object of type nested. Each of its values is a document of its own, so that a nested query matches the fields of
// one value together.
struct NestedDef {
  std::string path;
  uint32_t number = 0;               // from 1; 0 stands for the documents themselves
  const NestedDef* outer = nullptr;  // the innermost nested object around this one, if any
  // Index the fields also in the document around this one, or in the whole document.
  bool include_in_parent = false;
  bool include_in_root = false;

  // Whether this object is the other one or is in it; null: the document, which all are in.
  bool is_within(const NestedDef* other) const noexcept {
    const NestedDef* at = this;
    while (at != nullptr && at != other) at = at->outer;
    return at == other;
  }
};

struct FieldDef;

// A field of type join, which says for each document which kind of parent or child it is.
struct JoinDef {
  struct Relation {
    std::string parent;
    std::vector<std::string> children;
    // A keyword field. Children have the id of their parent there, and parents their own id.
    const FieldDef* parent_id;
  };
  const FieldDef* field = nullptr;
  std::vector<Relation> relations;

  // Return null if the kind of documents is not a parent or not a child.
  const Relation* of_parent(std::string_view kind) const noexcept;
  const Relation* of_child(std::string_view kind) const noexcept;
};

// The fielddata_frequency_filter of a text field: in how many documents of a segment a term must be. A bound up to 1 is
// a share of the documents that have the field.
struct FrequencyFilter {
  std::string field;
  double min, max, min_segment_size;

  bool accepts(uint64_t doc_freq, uint64_t doc_count) const noexcept;
};

// A field of the mapping, with the defaults of its type filled in.
struct FieldDef {
  std::string name;                                 // full path
  uint32_t number = 0;                              // index of the field in the schema
  const NestedDef* nested = nullptr;                // the innermost nested object with the field, if any
  v1::FieldType type = v1::FIELD_TYPE_UNSPECIFIED;  // the basic one
  v1::FieldType mapped_type = v1::FIELD_TYPE_UNSPECIFIED;
  bool indexed = true;
  bool stored = false;
  bool doc_values = true;  // the column is available to aggregations and sorts
  bool norms = false;
  bool freqs = false;
  bool positions = false;
  bool positions_in_source = false;  // match_only_text: phrases analyze the source again
  bool offsets = false;              // text: the mapping asks for StoredOffsets. Highlighting then accepts long texts.
  bool term_vectors = false;         // text: with positions and offsets, according to the mapping
  bool keeps_terms = false;          // text: has term vectors of any kind, according to the mapping
  bool ignores_repeats = false;      // has norms, but a term counts once for each document
  bool ignore_malformed = false;
  bool ignore_z_value = true;                   // geo_point, geo_shape: points may have a height
  bool clockwise = false;                       // geo_shape: the direction of outer rings
  bool points_only = false;                     // geo_shape
  bool fielddata = false;                       // text: aggregations and sorts may read the tokens
  bool preserve_separators = true;              // completion
  uint32_t max_input_length = 50;               // completion: characters
  std::vector<v1::CompletionContext> contexts;  // completion
  bool constant = false;                        // keyword: every document has the null_value
  bool counts_tokens = false;  // integer: the value is the number of tokens that the analyzer makes of the text
  bool counts_gaps = true;     // and of positions without a token
  bool is_hash = false;        // long: the value is the murmur3_64 of the text
  bool coerce = true;
  bool positive_score_impact = true;  // rank_feature
  bool scores_terms = true;           // false: every match of a term query scores the boost
  bool splits_queries = false;        // keyword: match queries split their text at white space
  bool is_version = false;            // keyword: the column has a form that sorts by precedence
  float boost = 1;                    // multiplies the scores of term queries
  const v1::Similarity* similarity = &v1::Similarity::default_instance();
  uint32_t ignore_above = 0;  // characters; 0: no limit
  uint32_t position_increment_gap = 100;
  double scaling_factor = 1;
  std::optional<v1::Value> null_value;
  std::vector<std::string> copy_to;
  std::vector<const FieldDef*> copied_from;   // the other fields that name this one in copy_to
  const Analyzer* analyzer = nullptr;         // text, completion
  const Analyzer* search_analyzer = nullptr;  // text, completion
  const Analyzer* quote_analyzer = nullptr;   // text: for phrase queries
  const Analyzer* normalizer = nullptr;       // keyword; null: none
  std::shared_ptr<const DateFormat> format;   // date, date_nanos, date_range
  std::string print_format;                   // date, date_nanos; empty: the first of `format`
  std::vector<const FieldDef*> multi_fields;
  const FieldDef* parent = nullptr;       // of a multi-field
  std::vector<const FieldDef*> shingles;  // text: the multi-fields that phrases use, with shingles of 2, 3, … tokens
  const FieldDef* prefixes = nullptr;     // text: the multi-field with the prefixes of its terms
  uint32_t min_prefix = 0;                // the lengths of these prefixes, in UTF-16 code units
  uint32_t max_prefix = 0;
  bool is_search_as_you_type = false;
  const FieldDef* terms = nullptr;        // boolean, version: a hidden field with the values as terms
  const FieldDef* paths = nullptr;        // flat_object: a hidden field with the terms "path=value"
  std::string path;                       // "path=" if the field stands for one path of a flat_object
  const FieldDef* query_terms = nullptr;  // percolator: hidden fields with the terms
  const FieldDef* term_count = nullptr;   // and the count of NeededTerms
  const FieldDef* millis = nullptr;       // date_nanos: a hidden date field with the same values, for aggregations
  const FieldDef* filtered = nullptr;     // text: a hidden field whose fielddata has the terms
  std::optional<FrequencyFilter> filter;  // that this filter of the hidden field accepts
  std::shared_ptr<const FieldDef> bound;  // range types: a field with the type of the bounds
  const JoinDef* join = nullptr;          // join, and its fields for the ids of parents
  std::optional<VectorType> vector;       // knn_vector
  uint32_t ef_search = 0;                 // knn_vector; 0: that of the index
  bool positive_product = false;          // knn_vector, see VectorMapping

  // The field whose values a multi-field gets, at any depth. Otherwise the field itself.
  const FieldDef& outermost() const noexcept { return parent == nullptr ? *this : parent->outermost(); }
  bool is_text() const noexcept { return type == v1::TEXT || type == v1::MATCH_ONLY_TEXT; }
  bool is_collated() const noexcept { return normalizer != nullptr && !normalizer->name().collation().empty(); }
  bool is_keyword() const noexcept { return type == v1::KEYWORD || type == v1::WILDCARD || type == v1::FLAT_OBJECT; }
  // Whether every matching term scores 1. Its frequencies do not count.
  bool has_constant_score() const noexcept {
    return type == v1::MATCH_ONLY_TEXT || type == v1::WILDCARD || similarity->type() == v1::Similarity::BOOLEAN;
  }
  // Users can not name a hidden field: their names do not end with a dot.
  bool is_hidden() const noexcept { return name.ends_with('.'); }
  // The analyzer or normalizer for the values of documents, if it is one of the text library; otherwise null.
  const Analyzer* library_analyzer() const noexcept {
    const Analyzer* used = is_text() && !indexed ? nullptr : analyzer != nullptr ? analyzer : normalizer;
    return used == nullptr || used->is_native() ? nullptr : used;
  }
  bool is_numeric() const noexcept { return type >= v1::LONG && type <= v1::SCALED_FLOAT; }
  bool is_date() const noexcept { return type == v1::DATE || type == v1::DATE_NANOS; }
  bool is_feature() const noexcept { return type == v1::RANK_FEATURE || type == v1::RANK_FEATURES; }
  bool is_range() const noexcept { return type >= v1::INTEGER_RANGE && type <= v1::IP_RANGE; }
  // Whether the field has terms: text, keyword, ip, completion and features.
  bool has_terms() const noexcept {
    return indexed && (is_text() || is_keyword() || type == v1::IP || type == v1::COMPLETION || is_feature());
  }
  // Whether segments have a column for the field.
  bool has_column() const noexcept { return !is_text() && (doc_values || (indexed && !has_terms())); }
  Column::Kind column_kind() const noexcept;
  std::string type_name() const;
  v1::ValueFormat value_format() const;
  // The term of the column for a key that a request names, in the form of responses.
  std::string column_term(std::string key) const;
};

struct ObjectDef;

// The fields and objects directly in an object, by their own names. So a parser needs no path to find them.
class Members {
 public:
  struct Member {
    std::string_view name;
    const FieldDef* field = nullptr;
    const ObjectDef* object = nullptr;  // if it is no field
  };

  Members() = default;
  explicit Members(const std::vector<Member>& members);
  // Null if there is none.
  const Member* find(std::string_view name) const noexcept;

 private:
  std::vector<Member> slots_{1};  // a hash table with linear probing; a free slot has no name
};

struct ObjectDef {
  v1::Dynamic dynamic = v1::DYNAMIC_TRUE;
  bool enabled = true;
  bool is_flat = false;               // disable_objects: the names of its fields may have dots, and it has no objects
  const NestedDef* nested = nullptr;  // the innermost nested object that this object is or is part of, if any
  Members members;                    // without aliases, and without names that have a dot or begin with '_'
};

// The engine's row for a type of FieldDeclarations in Java. DeclaredFieldsTest compares both.
struct FieldTypeDef {
  v1::FieldType type;
  std::string_view name;
  v1::FieldType basic = type;  // some types differ from another one only in how they read values
  bool indexed = true;         // false: never
  bool doc_values = true;      // by default; text has none
};

FieldTypeDef definition_of(v1::FieldType type) noexcept;
// An unknown name gives nothing.
std::optional<v1::FieldType> field_type_of(std::string_view name);
inline bool is_object(v1::FieldType type) noexcept { return type == v1::OBJECT || type == v1::NESTED; }

// The fields of an index by full path. Immutable and thread-safe.
class Schema {
 public:
  Schema(v1::IndexMapping mapping, std::shared_ptr<const AnalyzerRegistry> analyzers);

  // Unique in this process.
  uint64_t id() const noexcept { return id_; }
  // Follows aliases. Returns null if there is no such field.
  const FieldDef* find(std::string_view name) const;
  // Returns the field that stands for a path in a flat_object, such as labels.env; nothing if there is no such object.
  std::optional<FieldDef> find_in_flat_object(std::string_view name) const;
  // Returns the definition that an unmapped field has in queries of percolator fields with
  // index.percolator.map_unmapped_fields_as_text.
  FieldDef unmapped_text(const std::string& name) const;
  // Returns the fields whose names match a pattern with *.
  std::vector<const FieldDef*> expand(std::string_view pattern) const;
  // The paths of fields by the names of their aliases.
  const std::map<std::string, std::string, std::less<>>& aliases() const noexcept { return aliases_; }
  // Returns null if there is no such object. The path "" is the root.
  const ObjectDef* object(std::string_view path) const;
  // The path of the innermost mapped object around a path.
  std::string_view owner(std::string_view path) const;
  const std::map<std::string, FieldDef, std::less<>>& fields() const noexcept { return fields_; }
  // The nested objects by path.
  const std::map<std::string, NestedDef, std::less<>>& nested() const noexcept { return nested_; }
  // The fields that have the same value in every document.
  const std::vector<const FieldDef*>& constants() const noexcept { return constants_; }
  // Null if the mapping has no join field.
  const JoinDef* join() const noexcept { return join_.get(); }
  const v1::IndexMapping& mapping() const noexcept { return mapping_; }
  // The paths of documents that are stored outside of the source, because fields have "store" or "term_vector" and
  // the mapping disables or filters the source.
  const std::optional<v1::SourceFilter>& stored_paths() const noexcept { return stored_paths_; }
  // Whether the sources of the documents have all values of a field. A nested document has no source of its own.
  bool is_in_source(const FieldDef& field) const noexcept { return field.nested == nullptr && has_whole_sources(); }
  const v1::SchemaSettings& settings() const noexcept { return mapping_.settings(); }
  // An empty name stands for the default of the index. Throws kMapperParsing if there is no such similarity.
  const v1::Similarity& similarity(const std::string& name = "") const;
  // The number of fields that index.mapping.total_fields.limit counts.
  size_t field_count() const noexcept { return field_count_; }
  // The names with several definitions. Only version 1.0 has stored such mappings.
  const std::set<std::string>& repeated_names() const noexcept { return repeated_names_; }
  // Whether a field has a library_analyzer.
  bool has_library_analyzers() const noexcept { return has_library_analyzers_; }
  const AnalyzerRegistry& analyzers() const noexcept { return *analyzers_; }
  const std::shared_ptr<const AnalyzerRegistry>& shared_analyzers() const noexcept { return analyzers_; }

 private:
  void add_object(const google::protobuf::RepeatedPtrField<v1::FieldMapping>& properties, const std::string& prefix,
                  const ObjectDef& parent);
  const NestedDef* add_nested(const v1::FieldMapping& mapping, const std::string& path, const NestedDef* outer);
  // Throws kMapperParsing if there is no such analyzer, or if only searches may use it.
  const Analyzer* index_analyzer(const std::string& name) const;
  void set_analyzers(const v1::FieldMapping& mapping, FieldDef& text) const;
  FieldDef* add_field(const v1::FieldMapping& mapping, const std::string& name, const NestedDef* nested);
  void add_phrases_and_prefixes(const v1::FieldMapping& mapping, FieldDef& text);
  void add_filtered(const std::string& filter, FieldDef& text);
  void find_members();
  bool has_whole_sources() const noexcept;
  void find_stored_paths();
  void add_join(const v1::FieldMapping& mapping, FieldDef& field);

  v1::IndexMapping mapping_;
  std::shared_ptr<const AnalyzerRegistry> analyzers_;
  size_t field_count_ = 0;
  std::set<std::string> repeated_names_;
  std::optional<v1::SourceFilter> stored_paths_;
  std::map<std::string, FieldDef, std::less<>> fields_;
  std::vector<const FieldDef*> constants_;
  std::unique_ptr<JoinDef> join_;
  bool has_library_analyzers_ = false;
  std::map<std::string, ObjectDef, std::less<>> objects_;
  std::map<std::string, NestedDef, std::less<>> nested_;
  std::map<std::string, std::string, std::less<>> aliases_;
  HashMap<std::string_view, const FieldDef*> by_name_;  // fields and aliases
  TrackedMemory held_{MemoryCategory::kShards};
  static inline std::atomic<uint64_t> last_id_{0};
  uint64_t id_ = ++last_id_;
};

// Returns whether the text matches a pattern in which * stands for any sequence of characters.
bool matches_wildcard(std::string_view pattern, std::string_view text);

// Creates the schema of a shard. Throws if the definition has anything that the engine does not support.
std::shared_ptr<const Schema> schema_of(const v1::ShardConfig& config);

// Checks the definition of an index before it is stored. Throws if a shard with this definition would not open. Also
// checks what would only fail later: dynamic templates, dynamic date formats and the limits of config.analysis.
void check_definition(const v1::ShardConfig& config);

}  // namespace diagon
