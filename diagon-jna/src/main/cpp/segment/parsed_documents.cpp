// Over 400 lines, because the steps of the builder share the values of one document.
#include "segment/parsed_documents.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "base/feature_level.h"
#include "geo/stored_shape.h"
#include "mapping/completion.h"
#include "mapping/completion_contexts.h"
#include "mapping/source_filter.h"
#include "segment/source_shape.h"
#include "segment/stored_fields.h"
#include "segment/stored_offsets.h"
#include "segment/term_table.h"

namespace diagon {
namespace {

constexpr int64_t kMaxPosition = INT32_MAX - 128;  // as in Lucene
// The maximum memory for the terms of one document. The buffer can only be flushed between documents.
constexpr size_t kMaxDocumentMemory = size_t{256} << 20;
constexpr size_t kBufferedTokenBytes = 24;  // here and in the buffer
// The most that a value or a token needs in the buffer and while its segment is written. That is if its term is new.
constexpr size_t kMaxIndexedBytes = 120;
// The same for the first value of a field at a nested path.
constexpr size_t kIndexedFieldBytes = 3 << 10;
// Of one document. They need as much memory as tokens, and must not make a huge document fail.
constexpr size_t kMaxStoredOffsets = 1 << 18;

FieldDef metadata_field(const char* name, uint32_t index, v1::FieldType type, bool has_column) {
  FieldDef field;
  field.name = name;
  field.number = index - ParsedDocuments::kMetadataFields;
  field.type = type;
  field.doc_values = has_column;
  field.freqs = field.positions = field.is_text();
  return field;
}

struct MetadataFields {
  FieldDef field_names = metadata_field("_field_names", 0, v1::KEYWORD, false);
  FieldDef ignored = metadata_field("_ignored", 1, v1::KEYWORD, false);
  FieldDef routing = metadata_field("_routing", 2, v1::KEYWORD, true);
  FieldDef doc_count = metadata_field("_doc_count", 3, v1::LONG, true);
  FieldDef offsets = metadata_field(StoredOffsets::kField, 4, v1::TEXT, false);
};

const MetadataFields& metadata_fields() {
  static const MetadataFields fields;
  return fields;
}

[[noreturn]] void fail_second_value(const FieldDef& field) {
  reject_argument("DocValuesField \"" + field.name +
                  "\" appears more than once in this document (only one value is allowed per field)");
}

// Throws if Lucene would not index these tokens after the given position and length.
void check_tokens(const FieldDef& field, const TokenStream& tokens, int64_t position, int64_t length) {
  for (size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if (token.text.size() > kMaxTermBytes) fail_immense_term(field);
    if ((position += token.position_increment) < 0) reject_argument("first position increment must be > 0 (got 0)");
    if (position > kMaxPosition) reject_argument("position " + std::to_string(position) + " is too large");
    if (i > 0 && token.start < tokens[i - 1].start) reject_argument("offsets must not go backwards");
    if (token.frequency != 1 && (field.positions || !field.freqs))
      reject_argument("custom term frequencies need the index_options [freqs]");
    if ((length += token.frequency) > INT32_MAX) reject_argument("too many tokens");
  }
}

}  // namespace

// Appends the values of one document. It keeps its memory for the next one.
class ParsedDocuments::Builder final : public FieldSink {
 public:
  explicit Builder(ParsedDocuments& out) : out_(out) {}

  bool build(const Schema& schema, const StoredDocument& document, const ParseOptions& options,
             v1::IndexMapping& missing) {
    first_value_ = out_.values_.size();
    first_nested_ = out_.nested_.size();
    current_ = 0;
    text_memory_ = offset_count_ = 0;
    offsets_.clear();
    acknowledged_ = options.acknowledged;
    texts_.clear();
    completions_.clear();
    features_.clear();
    shapes_.clear();
    ignored_.clear();
    parser_.parse(schema, document.id, document.source, options, *this, missing);
    if (missing.properties_size() > 0) return false;
    add_completions();
    add_texts();
    add_shapes();
    choose_values(schema);
    if (!document.routing.empty()) add_term(metadata_fields().routing, 0, document.routing);
    return true;
  }
  // Cuts the source, after build() has succeeded.
  void add_document(const Schema& schema, StoredDocument& document) {
    const v1::IndexMapping& mapping = schema.mapping();
    std::string stored_fields;
    std::optional<std::string> filtered;
    if (schema.stored_paths())
      stored_fields =
          SourceFiltering(*schema.stored_paths(), SourceFiltering::Use::kStoredFields).apply(document.source);
    if (mapping.has_source_enabled() && !mapping.source_enabled())
      filtered.emplace();
    else if (mapping.has_source_filter())
      filtered = SourceFiltering(mapping.source_filter(), SourceFiltering::Use::kStoredSource).apply(document.source);
    const std::string& source = filtered ? *filtered : document.source;
    find_column_values(schema);
    if (stored_fields.empty() && !source.ends_with('\0'))
      cut_source(source, column_values_, shape_, record_);
    else
      cut_source(join_stored_fields(source, stored_fields), column_values_, shape_, record_);
    const bool repeats_shape = out_.size() > 0 && out_.bytes(out_.documents_.back().shape) == shape_;
    const Range shape = repeats_shape ? out_.documents_.back().shape : keep(shape_);
    out_.documents_.push_back({&schema, range(first_value_, out_.values_.size()),
                               range(first_nested_, out_.nested_.size()), shape, keep(record_)});
    if (filtered) document.source = std::move(*filtered);
    document.stored_fields = std::move(stored_fields);
    for (std::string_view name : ignored_) document.ignored_fields.emplace_back(name);
  }

  void text(const FieldDef& field, std::string_view value) override {
    for_each_document(field, [&](uint32_t document) { texts_.push_back({&field, document, keep(value)}); });
  }
  void term(const FieldDef& field, std::string_view value) override {
    if (field.type == v1::GEO_SHAPE && !field.doc_values && FeatureLevelScope::allows_version_1_1())
      return for_each_document(field, [&](uint32_t document) { shapes_[{&field, document}].push_back(keep(value)); });
    for_each_document(field, [&](uint32_t document) { add_term(field, document, value); });
  }
  void number(const FieldDef& field, int64_t value) override {
    for_each_document(field, [&](uint32_t document) { add({&field, value, {}, document, Value::Kind::kNumber}); });
  }
  bool feature(const FieldDef& field, std::string_view name, uint32_t frequency) override {
    if (!features_.emplace(&field, current_, name).second) return false;
    for_each_document(field, [&](uint32_t document) {
      add({&field, frequency, keep(name), document, Value::Kind::kFeature});
      add_name(field, document);
    });
    return true;
  }
  void exists(const FieldDef& field) override {
    for_each_document(field, [&](uint32_t document) { add_name(field, document); });
  }
  void too_long(const FieldDef& field) override {
    if (field.has_column()) exists(field);
  }
  void doc_count(int64_t count) override {
    if (count > 1) add({&metadata_fields().doc_count, count, {}, 0, Value::Kind::kNumber});
  }
  void completion(const FieldDef& field, const std::vector<std::string>& contexts, std::string_view term) override {
    for_each_document(field, [&](uint32_t document) {
      completions_.push_back({&field, document, contexts, std::string(term)});
    });
  }
  void ignored(const FieldDef& field) override {
    add_term(metadata_fields().ignored, 0, field.name);
    ignored_.insert(field.name);
  }
  void begin_nested(const NestedDef& nested) override {
    const NestedDef* around = current_ == 0 ? nullptr : nested_of(current_).definition;
    if (around != nested.outer) reject_argument("a nested object is outside of its parent [" + nested.path + "]");
    out_.nested_.push_back({&nested, current_});
    current_ = static_cast<uint32_t>(out_.nested_.size() - first_nested_);
  }
  void end_nested() override { current_ = nested_of(current_).parent; }

 private:
  struct Text {
    const FieldDef* field;
    uint32_t document;
    Range bytes;
  };
  struct Completed {
    const FieldDef* field;
    uint32_t document;
    std::vector<std::string> contexts;
    std::string term;
  };

  static Range range(size_t begin, size_t end) {
    if (end > INT32_MAX) reject_argument("the values of a document take more than 2 GiB of memory");
    return {static_cast<uint32_t>(begin), static_cast<uint32_t>(end - begin)};
  }
  Range keep(std::string_view bytes) {
    const Range kept = range(out_.bytes_.size(), out_.bytes_.size() + bytes.size());
    out_.bytes_ += bytes;
    return kept;
  }
  void add(const Value& value) { out_.values_.push_back(value); }
  void add_term(const FieldDef& field, uint32_t document, std::string_view term) {
    if (field.vector) return add({&field, 0, keep(term), document, Value::Kind::kVector});
    add({&field, TermKey(term).hash(), keep(term), document, Value::Kind::kTerm});
  }
  // For a field that has neither a length nor a column.
  void add_name(const FieldDef& field, uint32_t document) {
    add_term(metadata_fields().field_names, document, field.name);
  }
  const Nested& nested_of(uint32_t document) const { return out_.nested_[first_nested_ + document - 1]; }
  std::span<Value> own_values() const { return std::span(out_.values_).subspan(first_value_); }

  // Calls f with each document that gets the current value of the field.
  template <typename F>
  void for_each_document(const FieldDef& field, F&& f) const {
    if (field.nested == nullptr) return f(0);
    uint32_t at = current_;
    while (at != 0 && nested_of(at).definition != field.nested) at = nested_of(at).parent;  // copy_to may lead outwards
    f(at);
    bool in_root = false;
    while (at != 0) {
      in_root |= nested_of(at).definition->include_in_root;
      if (!nested_of(at).definition->include_in_parent) break;
      f(at = nested_of(at).parent);
    }
    if (in_root && at != 0) f(0);
  }

  // Adds the terms of completion fields with contexts, after the document is parsed: a context may be a value of
  // another field.
  void add_completions() {
    for (Completed& completion : completions_) {
      try {
        add_completion(completion);
      } catch (const Error&) {
        if (!acknowledged_) throw;
      }
    }
  }
  void add_completion(Completed& completion) {
    auto& [field, document, contexts, term] = completion;
    for (size_t i = 0; i < field->contexts.size(); ++i) {
      if (!field->contexts[i].path().empty()) add_contexts(field->contexts[i], context_byte(i), document, contexts);
    }
    std::ranges::sort(contexts);
    contexts.erase(std::unique(contexts.begin(), contexts.end()), contexts.end());
    if (contexts.empty())
      reject_argument("Contexts are mandatory in context enabled completion field [" + field->name + "]");
    for (const std::string& context : contexts) {
      if (!acknowledged_) check_context(context);
      if (context.size() + term.size() >= kMaxTermBytes) fail_immense_term(*field);
      add_term(*field, document, context + Completion::kContextEnd + term);
    }
  }
  // Adds the values that the document has in the field of the context.
  void add_contexts(const v1::CompletionContext& context, char first, uint32_t document,
                    std::vector<std::string>& contexts) const {
    auto is_source = [&](const auto& value) {
      const bool is_kept = !value.field->is_text() || value.field->indexed || value.field->stored || acknowledged_;
      return value.document == document && value.field->name == context.path() && is_kept;
    };
    CancellationScope::spend(own_values().size() + texts_.size());
    for (const Value& value : own_values()) {
      if (!is_source(value)) continue;
      if (value.kind == Value::Kind::kTerm) contexts.push_back(first + std::string(out_.bytes(value.range)));
      if (value.kind == Value::Kind::kNumber)
        contexts.push_back(first + context_of(context, *value.field, value.number));
    }
    for (const Text& text : texts_) {
      if (is_source(text)) contexts.push_back(first + std::string(out_.bytes(text.bytes)));
    }
  }

  void add_texts() {
    std::erase_if(texts_, [this](const Text& text) {
      if (text.field->indexed) return false;
      if (text.field->stored && !text.field->norms && FeatureLevelScope::allows_version_1_1())
        add_name(*text.field, text.document);
      return true;
    });
    auto key = [](const Text& text) { return std::pair(text.document, text.field->number); };
    if (!std::ranges::is_sorted(texts_, {}, key)) std::ranges::stable_sort(texts_, {}, key);
    for (size_t i = 0; i < texts_.size();) {
      const Text first = texts_[i];
      const size_t first_token = out_.tokens_.size();
      int64_t position = -1, length = 0;
      for (; i < texts_.size() && key(texts_[i]) == key(first); ++i) {
        try {
          add_tokens(*first.field, out_.bytes(texts_[i].bytes), position, length);
        } catch (const Error& error) {
          if (!acknowledged_ || error.code() == ErrorCode::kCircuitBreaking)
            throw Error(error.code(), "failed to analyze field [" + first.field->name + "]: " + error.what());
          ignored(*first.field);
        }
      }
      add({first.field, length, range(first_token, out_.tokens_.size()), first.document, Value::Kind::kText});
      if (!first.field->norms || length == 0) add_name(*first.field, first.document);
      if (!offsets_.empty()) add_offsets(first.document);
    }
  }
  void add_offsets(uint32_t document) {
    const size_t first_token = out_.tokens_.size();
    for (const auto& [term, numbers] : std::exchange(offsets_, {})) {
      const Range bytes = keep(term);
      for (uint32_t number : numbers) out_.tokens_.push_back({bytes, number});
    }
    add({&metadata_fields().offsets, 0, range(first_token, out_.tokens_.size()), document, Value::Kind::kText});
  }
  void add_tokens(const FieldDef& field, std::string_view text, int64_t& position, int64_t& length) {
    field.analyzer->analyze(text, stream_);
    // Native chains make no invalid tokens.
    if (!field.analyzer->is_native() || stream_.kept_bytes() > kMaxTermBytes ||
        position > kMaxPosition - static_cast<int64_t>(AnalysisLimits::kTokens))
      check_tokens(field, stream_, position, length);
    size_t bytes = 0;
    for (size_t i = 0; i < stream_.size(); ++i) bytes += stream_[i].text.size();
    if ((text_memory_ += bytes + stream_.size() * kBufferedTokenBytes) > kMaxDocumentMemory)
      reject_argument("the texts of a document take more than [" + std::to_string(kMaxDocumentMemory) +
                      "] bytes of memory");
    if (auto numbers = StoredOffsets::encode(field, text, stream_, position + 1, kMaxStoredOffsets - offset_count_);
        !numbers.empty() && FeatureLevelScope::allows_version_1_1()) {
      offset_count_ += numbers.size();
      offsets_.emplace(StoredOffsets::term_of(field, text), std::move(numbers));
    }
    uint32_t at = range(out_.bytes_.size(), out_.bytes_.size() + bytes).begin;
    out_.bytes_.resize(at + bytes);
    const bool counts_overlaps = field.similarity->counts_overlaps();
    for (size_t i = 0; i < stream_.size(); ++i) {
      const diagon::Token& token = stream_[i];
      position += token.position_increment;
      length += token.frequency - (token.position_increment == 0 && !counts_overlaps ? 1 : 0);
      const auto size = static_cast<uint32_t>(token.text.copy(out_.bytes_.data() + at, token.text.size()));
      out_.tokens_.push_back(
          {{std::exchange(at, at + size), size},
           token.frequency == 1 ? static_cast<uint32_t>(position) : kFrequencyMark | token.frequency});
    }
    position += int64_t{stream_.final_increment} + field.position_increment_gap;
  }

  // Drops the values that no part of a segment takes, and lists the fields without a column in _field_names.
  void choose_values(const Schema& schema) {
    std::set<std::pair<const FieldDef*, uint32_t>> singles;
    const size_t end = out_.values_.size();
    size_t kept = first_value_;
    for (size_t i = first_value_; i < end; ++i) {
      const Value value = out_.values_[i];
      const FieldDef& field = *value.field;
      const bool has_column = field.has_column(), is_metadata = field.number >= schema.fields().size();
      if ((field.vector || field.type == v1::GEO_SHAPE) && (field.vector || has_column) &&
          !singles.emplace(&field, value.document).second) {
        if (!acknowledged_) fail_second_value(field);
        continue;
      }
      if (value.kind == Value::Kind::kVector) add_name(field, value.document);
      if (value.kind == Value::Kind::kNumber && !has_column && !FeatureLevelScope::allows_version_1_1()) continue;
      if ((value.kind == Value::Kind::kNumber || value.kind == Value::Kind::kTerm) && !has_column) {
        if (field.has_terms() ? !field.is_hidden() && !is_metadata : field.stored) add_name(field, value.document);
        if (!field.has_terms()) continue;
      }
      out_.values_[kept++] = value;
    }
    out_.values_.erase(out_.values_.begin() + static_cast<ptrdiff_t>(kept),
                       out_.values_.begin() + static_cast<ptrdiff_t>(end));
  }

  // Without doc values, several objects of a document may each have a shape. The column has their collection.
  void add_shapes() {
    for (const auto& [place, ranges] : shapes_) {
      std::vector<std::string_view> values;
      for (Range each : ranges) values.push_back(out_.bytes(each));
      add_term(*place.first, place.second, join_shapes(values));
    }
  }

  // The values that may be cut out of the source.
  void find_column_values(const Schema& schema) {
    auto is_in_column = [&schema](const Value& value) {
      return value.document == 0 && value.field->number < schema.fields().size() &&
             value.kind != Value::Kind::kFeature && (value.kind == Value::Kind::kVector || value.field->has_column());
    };
    counts_.resize(std::max(counts_.size(), schema.fields().size()));
    column_values_.clear();
    std::map<const NestedDef*, uint32_t> seen;  // nested documents up to `counted`
    uint32_t counted = 0;
    for (const Value& value : own_values()) {
      if (is_in_column(value)) column_values_.push_back({value.field, value.number, out_.bytes(value.range)});
      const NestedDef* nested = value.field->nested;
      if (value.kind != Value::Kind::kVector || value.document < std::max(counted, 1u)) continue;
      while (counted < value.document) ++seen[nested_of(++counted).definition];
      column_values_.push_back({value.field, 0, out_.bytes(value.range), seen[nested] - 1});
    }
    for (const ColumnValue& value : column_values_) counts_[value.field->number] = 0;
    for (const ColumnValue& value : column_values_) counts_[value.field->number] += value.nested ? 0 : 1;
    std::erase_if(column_values_,
                  [this](const ColumnValue& value) { return !value.nested && counts_[value.field->number] > 1; });
  }

  ParsedDocuments& out_;
  DocumentParser parser_;
  TokenStream stream_;
  size_t first_value_ = 0, first_nested_ = 0, text_memory_ = 0, offset_count_ = 0;
  uint32_t current_ = 0;  // like Value::document
  bool acknowledged_ = false;
  std::vector<Text> texts_;
  std::map<std::string, std::vector<uint32_t>> offsets_;  // of the texts of one field, by term
  std::vector<Completed> completions_;
  std::set<std::tuple<const FieldDef*, uint32_t, std::string>> features_;
  std::set<std::string_view> ignored_;
  std::map<std::pair<const FieldDef*, uint32_t>, std::vector<Range>> shapes_;  // by field and document
  std::vector<ColumnValue> column_values_;
  std::vector<uint32_t> counts_;  // by number of the field
  std::string shape_, record_;
};

ParsedDocuments::ParsedDocuments() = default;
ParsedDocuments::~ParsedDocuments() = default;

// copy_to and multi-fields multiply the values of a document, so its size does not bound their memory.
bool ParsedDocuments::add(const Schema& schema, StoredDocument& document, const ParseOptions& options,
                          v1::IndexMapping& missing) {
  struct Undo {
    ParsedDocuments& all;
    size_t documents = all.size(), values = all.values_.size(), nested = all.nested_.size();
    size_t tokens = all.tokens_.size(), bytes = all.bytes_.size();
    ~Undo() {
      if (all.size() != documents) return;
      all.values_.resize(values);
      all.nested_.resize(nested);
      all.tokens_.resize(tokens);
      all.bytes_.resize(bytes);
    }
  } undo{*this};
  try {
    // The mapping of an acknowledged document may have grown since. If it does not fit, its shard fails, not its node.
    const AllocationGuard guard(options.acknowledged ? AllocationGuard::Work::kEssential
                                                     : AllocationGuard::Work::kRequest);
    if (builder_ == nullptr) builder_ = std::make_unique<Builder>(*this);
    if (!builder_->build(schema, document, options, missing)) return false;
    // Lack of memory fails the shard during indexing, and delays a refresh. So their memory is checked now.
    const size_t values = values_.size() - undo.values;
    const size_t paths = 1 + std::min(nested_.size() - undo.nested, schema.nested().size());
    AllocationGuard::admit((values + tokens_.size() - undo.tokens) * kMaxIndexedBytes +
                           std::min(values, paths * schema.fields().size()) * kIndexedFieldBytes +
                           3 * (bytes_.size() - undo.bytes));
    builder_->add_document(schema, document);
    return true;
  } catch (const std::bad_alloc&) {
    builder_ = nullptr;
    if (options.acknowledged) throw;
    throw Error(ErrorCode::kCircuitBreaking, kMemoryExhausted);
  }
}

void ParsedDocuments::clear() noexcept {
  documents_.clear();
  values_.clear();
  nested_.clear();
  tokens_.clear();
  bytes_.clear();
}

void ParsedDocuments::free_scratch() noexcept {
  builder_ = nullptr;
  // A refused document may have grown the arrays. A short array is copied, and a nearly full one stays.
  auto shrink = [](auto& array) {
    if (array.capacity() / 4 > array.size() + (1 << 16)) array.shrink_to_fit();
  };
  shrink(values_);
  shrink(nested_);
  shrink(tokens_);
  shrink(bytes_);
}

size_t ParsedDocuments::memory_bytes() const noexcept {
  return values_.capacity() * sizeof(Value) + nested_.capacity() * sizeof(Nested) + tokens_.capacity() * sizeof(Token) +
         bytes_.capacity();
}

}  // namespace diagon
