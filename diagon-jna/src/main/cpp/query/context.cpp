#include "query/context.h"

#include <algorithm>
#include <string>

#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/scheduler.h"
#include "mapping/schema.h"
#include "query/script/derived_field.h"

namespace diagon {
namespace {

// The text leaves out the bytes of the request, because they depend on documents that its user may not see.
[[noreturn]] void too_large(const char* breaker, const char* what, uint64_t limit) {
  throw Error(ErrorCode::kCircuitBreaking, "[" + std::string(breaker) + "] Data too large, data for [" + what +
                                               "] would be larger than the limit of [" + std::to_string(limit) + "b]");
}

}  // namespace

void MemoryBudget::reserve(uint64_t bytes, const char* what) {
  if (bytes > limit_ - used()) too_large("request", what, limit_);
  const uint64_t allowed = native_memory::limit();
  // Large requests can fill the limit. A small one passes anyway, so each thread may exceed the limit by this share.
  const bool is_small = used() + bytes <= allowed / 256;
  while (allowed != 0 && !is_small) {
    // One merge may need more than the limit, for minutes. The AllocationGuard keeps merges within the process.
    const uint64_t total = native_memory::total() - native_memory::bytes(MemoryCategory::kMerges) + bytes;
    if (total <= allowed) break;
    if (!AllocationGuard::reclaim(bytes)) too_large("parent", what, allowed);
  }
  held_.add(bytes);
}

Deadline::Deadline(int64_t timeout_millis, const volatile int32_t* cancelled)
    : cancelled_(cancelled), limited_(timeout_millis > 0) {
  if (limited_) end_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_millis);
}

bool Deadline::expired() const {
  do {
    if (limited_ && std::chrono::steady_clock::now() >= end_) noticed_ = true;
    if (cancelled_ != nullptr && *cancelled_ != 0) throw Error(ErrorCode::kTaskCancelled, "task cancelled");
    CancellationScope::check();
    if (cancelled_ == nullptr) break;  // the work of no single request, which may hold a lock
  } while (!noticed_ && !scheduler::await_turn());
  return noticed_;
}

namespace {

// Returns null for other names. Queries on _id and _seq_no do not use their definitions, see is_computed.
const FieldDef* metadata_field(const std::string& name) {
  auto define = [](const char* field_name, v1::FieldType type, bool has_terms) {
    FieldDef field;
    field.name = field_name;
    field.type = type;
    field.indexed = has_terms;
    field.doc_values = field.fielddata = !has_terms;
    return field;
  };
  static const std::array kFields{define("_routing", v1::KEYWORD, true), define("_ignored", v1::KEYWORD, true),
                                  define("_id", v1::KEYWORD, false), define("_seq_no", v1::LONG, false)};
  auto found = std::ranges::find(kFields, name, &FieldDef::name);
  return found == kFields.end() ? nullptr : &*found;
}

}  // namespace

const FieldDef* QueryContext::field(const std::string& name) const {
  if (auto known = request_fields.find(name); known != request_fields.end()) return known->second.get();
  if (const FieldDef* found = schema().find(name)) return found;
  if (const FieldDef* found = metadata_field(name)) return found;
  auto found = schema().find_in_flat_object(name);
  const bool is_strict =
      unmapped != UnmappedFields::kMatchNothing ||
      (schema().settings().refuses_unmapped_fields() && DerivedField::definition(*this, name) == nullptr);
  if (!found && is_strict && !name.starts_with('_')) {
    if (unmapped != UnmappedFields::kAreText)
      throw Error(ErrorCode::kQueryShard, "No field mapping can be found for the field with name [" + name + "]");
    found = schema().unmapped_text(name);
  }
  return found ? (request_fields[name] = std::make_shared<const FieldDef>(std::move(*found))).get() : nullptr;
}

uint64_t documents_with_nested(const Snapshot& snapshot) {
  uint64_t documents = 0;
  auto count = [&](const Snapshot* level) {
    for (size_t i = 0; level != nullptr && i < level->segment_count(); ++i)
      documents += level->segment(i).counted_docs();
  };
  count(snapshot.nested(""));
  for (const auto& [path, nested] : snapshot.schema().nested()) count(snapshot.nested(path));
  return documents;
}

QueryContext QueryContext::at(const NestedDef* other) const {
  const Snapshot& documents = *snapshot.nested(other == nullptr ? "" : other->path);
  QueryContext context{documents, now_millis, statistics, max_buckets, memory,  deadline,
                       other,     nullptr,    nullptr,    unmapped,    explains};
  context.is_dls_rule = is_dls_rule;
  context.knn_results = knn_results;
  context.derived = derived;
  context.rules = rules;
  return context;
}

QueryContext QueryContext::without_statistics() const {
  QueryContext context = *this;
  context.statistics = nullptr;
  return context;
}

QueryContext QueryContext::for_thread(MemoryBudget& its_memory, const Deadline& its_deadline) const {
  QueryContext context{snapshot, now_millis, statistics, max_buckets, &its_memory, &its_deadline,
                       nested,   query,      search,     unmapped,    explains};
  context.derived = derived;
  context.rules = rules;
  return context;
}

TermStatistics term_statistics(const Snapshot& snapshot, std::string_view field, std::string_view term) {
  TermStatistics sum;
  CancellationScope::spend(snapshot.segment_count() + term.size());
  for (size_t i = 0; i < snapshot.segment_count(); ++i) {
    const InvertedField* inverted = snapshot.segment(i).inverted(field);
    if (inverted == nullptr) continue;
    if (auto found = inverted->find(term))
      sum = {sum.doc_freq + found->doc_freq, sum.total_term_freq + found->total_term_freq};
  }
  return sum;
}

NestedParents::NestedParents(const Snapshot& snapshot, size_t segment, const NestedDef& inner, const NestedDef* outer) {
  for (const NestedDef* at = &inner; at != outer; at = at->outer) {
    const SegmentReader& level = snapshot.nested(at->path)->segment(segment);
    levels_.push_back({level.parents(), level.nested_starts()});
  }
}

void check_id_fielddata(const QueryContext& context, std::string_view field) {
  if (!context.rules->refuses_id_fielddata() || field != "_id") return;
  throw Error(ErrorCode::kIllegalArgument,
              "Fielddata access on the _id field is disallowed, you can re-enable it by updating the dynamic cluster "
              "setting: indices.id_field_data.enabled");
}

void load_fielddata(const QueryContext& context, const FieldDef& field) {
  check_id_fielddata(context, field.name);
  constexpr uint64_t kBytesPerPosting = 24, kBytesPerId = 128;  // while the column is built
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) {
    const SegmentReader& segment = context.snapshot.segment(i);
    const InvertedField* inverted = segment.inverted(field.filter ? field.filter->field : field.name);
    if ((inverted == nullptr && field.is_text()) || segment.column(field.name) != nullptr) continue;
    // The column also has the documents that the user may not see.
    uint64_t bytes = inverted == nullptr ? segment.max_doc() * kBytesPerId
                                         : inverted->sum_doc_freq * kBytesPerPosting * segment.max_doc() /
                                               std::max(segment.counted_docs(), 1u);
    context.memory->reserve(bytes, "fielddata");
    segment.load_fielddata(field);
    context.memory->release(bytes);
  }
}

const FieldDef& require_doc_values(const QueryContext& context, const FieldDef& field) {
  if (field.fielddata) {
    const FieldDef& loaded = field.filtered != nullptr ? *field.filtered : field;
    load_fielddata(context, loaded);
    return loaded;
  }
  if (field.is_text()) {
    throw Error(ErrorCode::kIllegalArgument,
                "Text fields are not optimised for operations that require per-document field data like aggregations "
                "and sorting, so these operations are disabled by default. Please use a keyword field instead. "
                "Alternatively, set fielddata=true on [" +
                    field.name +
                    "] in order to load field data by uninverting the inverted index. Note that this can use "
                    "significant memory.");
  }
  if (metadata_field(field.name) != nullptr)
    throw Error(ErrorCode::kIllegalArgument,
                "Fielddata is not supported on field [" + field.name + "] of type [" + field.name + "]");
  if (field.is_feature() || field.vector)
    throw Error(ErrorCode::kIllegalArgument,
                "[" + field.type_name() + "] fields do not support sorting, scripting or aggregating");
  if (!field.doc_values) {
    throw Error(ErrorCode::kIllegalArgument, "Can't load fielddata on [" + field.name +
                                                 "] because fielddata is unsupported on fields of type [" +
                                                 field.type_name() + "]. Use doc values instead.");
  }
  return field;
}

}  // namespace diagon
