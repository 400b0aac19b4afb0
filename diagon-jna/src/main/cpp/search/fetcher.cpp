#include "search/fetcher.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "encoding/packing.h"
#include "mapping/schema.h"
#include "mapping/source_filter.h"
#include "query/children.h"
#include "query/clauses/clauses.h"
#include "query/compiler.h"
#include "query/context.h"
#include "query/nested_objects.h"
#include "query/profiler.h"
#include "query/scorer.h"
#include "query/script/script.h"
#include "search/derived_hits.h"
#include "search/field_comparator.h"
#include "search/highlight/field_highlighter.h"
#include "search/hit_documents.h"
#include "search/inner_hits.h"
#include "search/percolated_hits.h"
#include "search/score_explainer.h"
#include "search/source_fields.h"

namespace diagon {
namespace {

// Reads the docvalue_fields of a hit.
class FieldValueFetcher {
 public:
  FieldValueFetcher(const QueryContext& context, const v1::FetchSpec& spec);

  void add(const SegmentReader& reader, uint32_t doc, v1::FetchedDocument& out) const;

 private:
  struct DocValueField {
    const FieldDef* field;
    std::string name;  // as requested; differs from field->name for an alias
    v1::ValueFormat format;
  };

  void add_field(const QueryContext& context, const std::string& name, const std::string& format);

  std::vector<DocValueField> fields_;
  bool seq_no_ = false;  // docvalue_fields has _seq_no, which has no column
};

FieldValueFetcher::FieldValueFetcher(const QueryContext& context, const v1::FetchSpec& spec) {
  for (const auto& field : spec.docvalue_fields()) add_field(context, field.field(), field.format());
}

// The stored fields are read from documents, so this makes a request for `fields` of them.
v1::FetchSpec stored_in_documents(const v1::FetchSpec& spec) {
  v1::FetchSpec stored;
  for (const auto& pattern : spec.stored_fields()) stored.add_fields()->set_field(pattern);
  return stored;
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

// Finds the named queries (_name) that a hit matches.
class NamedQueries {
 public:
  NamedQueries(const QueryContext& context, const v1::FetchSpec& spec);

  bool empty() const noexcept { return named_.empty(); }
  void add(size_t segment, uint32_t doc, v1::FetchedDocument& out) const;

 private:
  static void find(const QueryContext& context, const v1::Query& query, std::vector<const v1::Query*>& named);

  bool scores_;
  std::vector<std::pair<std::string, std::unique_ptr<Weight>>> named_;
};

NamedQueries::NamedQueries(const QueryContext& context, const v1::FetchSpec& spec)
    : scores_(spec.named_query_scores()) {
  std::vector<const v1::Query*> named;
  find(context, spec.query(), named);
  if (spec.has_post_filter()) find(context, spec.post_filter(), named);
  for (const auto& rescore : spec.rescores()) find(context, rescore.query(), named);
  for (const v1::Query* query : named) {
    Compiler compiler(context, scores_);
    named_.emplace_back(query->name(), scores_ ? compiler.compile(*query, 1)
                                               : compiler.compile_filter(*query, Compiler::Boosts::kKeep));
  }
}

// Queries within a nested query match nested documents, so they are not named in hits.
void NamedQueries::find(const QueryContext& context, const v1::Query& query, std::vector<const v1::Query*>& named) {
  if (!query.name().empty()) named.push_back(&query);
  const size_t outer = named.size();
  for_each_child(query, [&](const v1::Query& child, ChildRole role) {
    if (role != ChildRole::kNested && role != ChildRole::kKnnFilter) find(context, child, named);
  });
  if (named.size() == outer) return;
  Compiler compiler(context, false);
  if (requires_match_none(compiler, query)) named.resize(outer);
}

void NamedQueries::add(size_t segment, uint32_t doc, v1::FetchedDocument& out) const {
  for (const auto& [name, weight] : named_) {
    auto scorer = weight->scorer(segment);
    auto score = scorer == nullptr ? std::nullopt : score_of(*scorer, doc, scores_);
    if (!score) continue;
    out.add_matched_queries(name);
    if (scores_) out.add_matched_query_scores(*score);
  }
}

}  // namespace

size_t segment_of(const Snapshot& snapshot, uint32_t doc) {
  for (size_t i = 0; i < snapshot.segment_count(); ++i) {
    uint32_t base = snapshot.base_of(i);
    if (doc >= base && doc - base < snapshot.segment(i).max_doc()) return i;
  }
  throw Error(ErrorCode::kIllegalArgument, "no such document [" + std::to_string(doc) + "]");
}

struct DocumentFetcher::Parts {
  Parts(const QueryContext& query_context, const v1::FetchSpec& fetch_spec)
      : context(query_context),
        spec(fetch_spec),
        source_fields(context, spec),
        stored_fields(context, stored_in_documents(spec), true),
        highlights(context, spec),
        named(context, spec),
        explainer(context, spec),
        percolated(context, spec),
        derived(context, spec) {
    if (context.nested != nullptr) nested.emplace(context);
    if (spec.has_source_filter()) filtering.emplace(spec.source_filter(), SourceFiltering::Use::kResponse);
    for (const auto& field : spec.script_fields()) scripts.emplace_back(field, context);
    for (const v1::InnerHits& hits : spec.inner_hits()) inner_hits.push_back(InnerHitsFetcher::make(context, hits));
  }

  StoredBatch::Wanted wanted_parts() const {
    return {.source = spec.source() || highlights.needs_source() || source_fields.needs_source() ||
                      stored_fields.needs_source(),
            .numbers = spec.version() || spec.seq_no_and_primary_term()};
  }
  void add(HitDocuments& hits, v1::FetchedDocument& out);
  // Adds docs[i], which is the next one of `stored`.
  void add_with_inner_hits(HitDocuments& stored, std::span<const uint32_t> docs, size_t i, v1::FetchedDocument& out);
  void add_script_fields(size_t segment, uint32_t doc, v1::FetchedDocument& out) const;
  // Calls f(), and measures it if the request is profiled and asks for what this step does.
  template <typename F>
  void step(const char* name, bool wanted, F&& f) {
    if (profile == nullptr || !wanted) return f();
    auto& steps = *profile->mutable_children();
    auto known =
        std::find_if(steps.begin(), steps.end(), [name](const auto& each) { return each.description() == name; });
    const bool is_new = known == steps.end();
    v1::ProfiledPart& part = is_new ? *steps.Add() : *known;
    if (is_new) {
      part.set_description(name);
      part.add_steps()->set_name("process");
    }
    StepTimer timer(*part.mutable_steps(0));
    f();
  }

  const QueryContext& context;
  const v1::FetchSpec& spec;
  std::optional<FieldValueFetcher> fields;  // from the first hit on, because it may fail or load fielddata
  SourceFieldFetcher source_fields, stored_fields;
  FieldHighlighter highlights;
  NamedQueries named;
  ScoreExplainer explainer;
  PercolatedHits percolated;
  DerivedHits derived;
  std::vector<Script> scripts;  // one for each script field
  std::optional<NestedObjects> nested;
  std::optional<SourceFiltering> filtering;
  std::vector<std::unique_ptr<InnerHitsFetcher>> inner_hits;  // null if the index lacks the path or type
  v1::ProfiledPart* profile = nullptr;
};

DocumentFetcher::DocumentFetcher(const QueryContext& context, const v1::FetchSpec& spec, v1::ProfiledPart* profile)
    : parts_(std::make_unique<Parts>(context, spec)) {
  parts_->profile = profile;
}
DocumentFetcher::~DocumentFetcher() = default;

void DocumentFetcher::Parts::add(HitDocuments& hits, v1::FetchedDocument& out) {
  const v1::IndexMapping& mapping = context.schema().mapping();
  if (!spec.fields().empty() && mapping.has_source_enabled() && !mapping.source_enabled())
    reject_argument("Unable to retrieve the requested [fields] since _source is disabled in the mappings for index [" +
                    context.snapshot.name().index + "]");
  StoredDocument stored;
  step("stored_fields", true, [&] { stored = hits.next(); });
  const size_t segment = hits.segment();
  const uint32_t doc = hits.doc();
  const SegmentReader& reader = context.snapshot.segment(segment);
  out.set_id(std::move(stored.id));
  if (!nested && !stored.routing.empty()) out.set_routing(std::move(stored.routing));
  if (spec.version()) out.set_version(stored.version);
  if (spec.seq_no_and_primary_term()) {
    out.set_seq_no(stored.seq_no);
    out.set_primary_term(stored.primary_term);
  }
  std::string object;
  if (nested) {
    nested->identify(segment, doc, out);
    object = nested->read(stored.source, out);
    stored.source = nested->with_path(object);
    if (!stored.stored_fields.empty())
      stored.stored_fields = nested->with_path(nested->read(stored.stored_fields, out));
  }
  stored_fields.add(stored.stored_fields.empty() ? stored.source : stored.stored_fields, out);
  step("docvalue_fields", !spec.docvalue_fields().empty(),
       [&] { (fields ? *fields : fields.emplace(context, spec)).add(reader, doc, out); });
  if (hits.may_have_ignored_fields()) {
    for (std::string& name : reader.ignored_fields(doc)) out.add_ignored_fields(std::move(name));
  }
  step("script_fields", !scripts.empty(), [&] { add_script_fields(segment, doc, out); });
  step("fields", !spec.fields().empty(), [&] { source_fields.add(stored.source, out); });
  if (spec.has_highlight()) step("highlight", true, [&] { highlights.add(stored, out, &reader, doc); });
  step("matched_queries", !named.empty(), [&] { named.add(segment, doc, out); });
  step("explain", spec.explain(), [&] { explainer.add(segment, doc, out); });
  percolated.add(reader, doc, out);
  derived.add(segment, doc, out);
  if (!spec.source()) return;
  step("source", true, [&] {
    std::string& source = nested ? object : stored.source;
    if (filtering && !source.empty()) source = filtering->apply(source, nested ? context.nested->path : "");
    out.set_source(std::move(source));
  });
}

void DocumentFetcher::Parts::add_script_fields(size_t segment, uint32_t doc, v1::FetchedDocument& out) const {
  for (size_t i = 0; i < scripts.size(); ++i) {
    v1::ScriptValues values = scripts[i].values(segment, {&doc, 1}, nullptr);
    if (values.texts().empty()) continue;
    v1::FieldValues& field = *out.add_fields();
    field.set_field(spec.script_fields(static_cast<int>(i)).name());
    *field.mutable_objects() = std::move(*values.mutable_texts());
  }
}

void DocumentFetcher::Parts::add_with_inner_hits(HitDocuments& stored, std::span<const uint32_t> docs, size_t i,
                                                 v1::FetchedDocument& out) {
  // Inner hits are found for this many documents at once.
  constexpr size_t kGroup = 128;
  if (i % kGroup == 0) {
    step("inner_hits", !inner_hits.empty(), [&] {
      for (const auto& hits : inner_hits) {
        if (hits != nullptr) hits->find(docs.subspan(i, std::min(kGroup, docs.size() - i)));
      }
    });
  }
  add(stored, out);
  for (const auto& hits : inner_hits) {
    v1::FetchedHits& found = *out.add_inner_hits();
    if (hits != nullptr) hits->add(static_cast<uint32_t>(i % kGroup), found);
  }
}

void DocumentFetcher::fetch(std::span<const uint32_t> docs, size_t max_bytes,
                            google::protobuf::RepeatedPtrField<v1::FetchedDocument>& out) {
  HitDocuments stored(parts_->context.snapshot, docs, parts_->wanted_parts());
  for (size_t i = 0, bytes = 0; i < docs.size() && bytes < max_bytes; ++i) {
    v1::FetchedDocument& document = *out.Add();
    parts_->add_with_inner_hits(stored, docs, i, document);
    bytes += document.ByteSizeLong();
  }
}

size_t DocumentFetcher::encode(std::span<const uint32_t> docs, size_t max_bytes, std::string& out) {
  HitDocuments stored(parts_->context.snapshot, docs, parts_->wanted_parts());
  v1::FetchedDocument document;
  size_t count = 0;
  for (; count < docs.size() && out.size() < max_bytes; ++count) {
    document.Clear();
    parts_->add_with_inner_hits(stored, docs, count, document);
    const size_t size = document.ByteSizeLong();
    if (count == 0) out.reserve(std::min(size * docs.size(), max_bytes) * 5 / 4);
    append_field_head(v1::ShardFetchResponse::kDocumentsFieldNumber, size, out);
    out.append(size, '\0');
    document.SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t*>(out.data() + out.size() - size));
  }
  return count;
}

void append_field_head(uint32_t field, size_t size, std::string& out) {
  constexpr uint32_t kLengthDelimited = 2;
  append_vint(field << 3 | kLengthDelimited, out);
  append_vint(size, out);
}

EncodedDocuments fetch_documents(const QueryContext& context, const v1::FetchSpec& spec,
                                 std::span<const uint32_t> docs) {
  EncodedDocuments out;
  if (!spec.profile()) {
    out.count = DocumentFetcher(context, spec).encode(docs, kMaxFetchedBytes, out.bytes);
    return out;
  }
  v1::ShardFetchResponse rest;
  v1::ProfiledPart& profile = *rest.mutable_profile();
  profile.set_description("fetch");
  for (const char* step : {"prepare", "load_documents"}) profile.add_steps()->set_name(step);
  std::optional<DocumentFetcher> fetcher;
  {
    StepTimer timer(*profile.mutable_steps(0));
    fetcher.emplace(context, spec, &profile);
  }
  {
    StepTimer timer(*profile.mutable_steps(1), docs.size());
    out.count = fetcher->encode(docs, kMaxFetchedBytes, out.bytes);
  }
  rest.AppendToString(&out.bytes);
  return out;
}

std::string fetch_stored_field(const QueryContext& context, const std::string& field, uint32_t doc) {
  v1::FetchSpec spec;
  spec.add_stored_fields(field);
  v1::ShardFetchResponse fetched;
  DocumentFetcher(context, spec).fetch({&doc, 1}, kMaxFetchedBytes, *fetched.mutable_documents());
  return fetched.documents(0).SerializeAsString();
}

}  // namespace diagon
