#include "search/fetcher.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/cancellation.h"
#include "base/event_loop.h"
#include "base/message_fields.h"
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
#include "search/field_value_fetcher.h"
#include "search/highlight/field_highlighter.h"
#include "search/hit_documents.h"
#include "search/inner_hits.h"
#include "search/percolated_hits.h"
#include "search/score_explainer.h"
#include "search/source_fields.h"

namespace diagon {
namespace {

// The stored fields are read from documents, so this makes a request for `fields` of them.
v1::FetchSpec stored_in_documents(const v1::FetchSpec& spec) {
  v1::FetchSpec stored;
  for (const auto& pattern : spec.stored_fields()) stored.add_fields()->set_field(pattern);
  return stored;
}

// Most hits have nothing else, and a message would cost a tenth of their time.
void append_id_and_source(std::string_view id, std::string_view source, std::string& out) {
  auto size_of = [](std::string_view field) {
    return field.empty() ? 0 : 1 + google::protobuf::io::CodedOutputStream::VarintSize64(field.size()) + field.size();
  };
  append_field_head(v1::ShardFetchResponse::kDocumentsFieldNumber, size_of(id) + size_of(source), out);
  if (!id.empty()) append_field_head(v1::FetchedDocument::kIdFieldNumber, id.size(), out);
  out += id;
  if (!source.empty()) append_field_head(v1::FetchedDocument::kSourceFieldNumber, source.size(), out);
  out += source;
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
  // Whether a hit needs more than its stored parts.
  bool has_steps() const {
    return profile != nullptr || nested || !spec.stored_fields().empty() || !spec.docvalue_fields().empty() ||
           !scripts.empty() || !spec.fields().empty() || spec.has_highlight() || !named.empty() || spec.explain() ||
           !percolated.empty();
  }
  // Whether the request asks for no more than the id and the whole source.
  bool is_plain() const { return !has_steps() && !filtering && inner_hits.empty() && !wanted_parts().numbers; }
  StoredDocument& read_next(HitDocuments& hits) {
    StoredDocument* stored = nullptr;
    step("stored_fields", true, [&] { stored = &hits.next(); });
    return *stored;
  }
  // `stored` is the last document of `hits`.
  void add(const HitDocuments& hits, StoredDocument& stored, v1::FetchedDocument& out);
  // Leaves a nested document with its own object as its source.
  void run_steps(size_t segment, uint32_t doc, StoredDocument& stored, v1::FetchedDocument& out);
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

void DocumentFetcher::Parts::add(const HitDocuments& hits, StoredDocument& stored, v1::FetchedDocument& out) {
  if (has_steps() || filtering) EventLoop::leave_if_large(stored.source.size() + stored.stored_fields.size());
  out.mutable_id()->swap(stored.id);
  if (!nested && !stored.routing.empty()) out.set_routing(stored.routing);
  if (spec.version()) out.set_version(stored.version);
  if (spec.seq_no_and_primary_term()) {
    out.set_seq_no(stored.seq_no);
    out.set_primary_term(stored.primary_term);
  }
  if (has_steps() || hits.may_have_ignored_fields()) run_steps(hits.segment(), hits.doc(), stored, out);
  if (!spec.source()) return;
  step("source", true, [&] {
    CancellationScope::check();
    if (filtering && !stored.source.empty())
      out.set_source(filtering->apply(stored.source, nested ? context.nested->path : ""));
    else
      out.mutable_source()->swap(stored.source);
  });
}

void DocumentFetcher::Parts::run_steps(size_t segment, uint32_t doc, StoredDocument& stored, v1::FetchedDocument& out) {
  CancellationScope::check();
  const v1::IndexMapping& mapping = context.schema().mapping();
  if (!spec.fields().empty() && mapping.has_source_enabled() && !mapping.source_enabled())
    reject_argument("Unable to retrieve the requested [fields] since _source is disabled in the mappings for index [" +
                    context.snapshot.name().index + "]");
  const SegmentReader& reader = context.snapshot.segment(segment);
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
  for (std::string& name : reader.ignored_fields(doc)) out.add_ignored_fields(std::move(name));
  step("script_fields", !scripts.empty(), [&] { add_script_fields(segment, doc, out); });
  step("fields", !spec.fields().empty(), [&] { source_fields.add(stored.source, out); });
  if (spec.has_highlight()) step("highlight", true, [&] { highlights.add(stored, out, &reader, doc); });
  step("matched_queries", !named.empty(), [&] { named.add(segment, doc, out); });
  step("explain", spec.explain(), [&] { explainer.add(segment, doc, out); });
  percolated.add(reader, doc, out);
  derived.add(segment, doc, out);
  if (nested) stored.source.swap(object);
}

void DocumentFetcher::Parts::add_script_fields(size_t segment, uint32_t doc, v1::FetchedDocument& out) const {
  for (size_t i = 0; i < scripts.size(); ++i) {
    v1::ScriptValues values = scripts[i].values(segment, {&doc, 1}, nullptr);
    if (values.texts().empty()) continue;
    v1::FieldValues& field = *out.add_fields();
    field.set_field(spec.script_fields(static_cast<int>(i)).name());
    merge_field(values.texts(), *field.mutable_objects());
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
  add(stored, read_next(stored), out);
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
  const bool is_plain = parts_->is_plain();
  for (; count < docs.size() && out.size() < max_bytes; ++count) {
    if (count == 1) out.reserve(std::min(out.size() * docs.size(), max_bytes) * 5 / 4);
    StoredDocument* plain = is_plain ? &stored.next() : nullptr;
    if (is_plain && plain->routing.empty() && !stored.may_have_ignored_fields()) {
      append_id_and_source(plain->id, parts_->spec.source() ? plain->source : std::string_view(), out);
      continue;
    }
    document.Clear();
    is_plain ? parts_->add(stored, *plain, document) : parts_->add_with_inner_hits(stored, docs, count, document);
    const size_t size = document.ByteSizeLong();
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
  constexpr size_t kUsualDocumentBytes = 1800;
  const size_t max_bytes = context.search == nullptr
                               ? kMaxFetchedBytes
                               : std::clamp(docs.size() * kUsualDocumentBytes, kMaxFetchedBytes, 2 * kMaxFetchedBytes);
  EncodedDocuments out;
  if (!spec.profile()) {
    out.count = DocumentFetcher(context, spec).encode(docs, max_bytes, out.bytes);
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
    out.count = fetcher->encode(docs, max_bytes, out.bytes);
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
