#include "segment/write_buffer.h"

#include <algorithm>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "mapping/source_filter.h"
#include "segment/parsed_document.h"
#include "segment/segment_fields.h"
#include "segment/stored_fields.h"

namespace diagon {
namespace {

// Segments written by a refresh are soon merged, and the merge compresses better.
constexpr int kFastCompression = 1;

// The maximum memory for the terms of one document. The buffer can only be flushed between documents.
constexpr size_t kMaxDocumentMemory = size_t{256} << 20;

[[noreturn]] void fail_second_value(const FieldDef& field) {
  throw Error(ErrorCode::kIllegalArgument,
              "DocValuesField \"" + field.name +
                  "\" appears more than once in this document (only one value is allowed per field)");
}

}  // namespace

WriteBuffer::WriteBuffer() : parsed_(std::make_unique<ParsedDocument>()) {}
WriteBuffer::~WriteBuffer() = default;

// copy_to and multi-fields multiply the values of a document, so its size does not bound their memory.
bool WriteBuffer::parse(const Schema& schema, const StoredDocument& document, const ParseOptions& options,
                        v1::IndexMapping& missing) {
  try {
    std::optional<AllocationGuard> guard;
    if (!options.acknowledged) guard.emplace();
    parsed_->clear();
    parser_.parse(schema, document.id, document.source, options, *parsed_, missing);
    if (missing.properties_size() > 0) return false;
    parsed_->add_completions(options.acknowledged);
    return true;
  } catch (const std::bad_alloc&) {
    if (options.acknowledged) throw;
    parsed_ = std::make_unique<ParsedDocument>();
    throw Error(ErrorCode::kCircuitBreaking, kMemoryExhausted);
  }
}

bool WriteBuffer::add(const Schema& schema, StoredDocument document, const ParseOptions& options,
                      v1::IndexMapping& missing) {
  if (!parse(schema, document, options, missing)) return false;
  uint32_t doc = doc_count();
  try {
    index(schema, doc, document.routing, options.acknowledged);
  } catch (...) {  // the fields already have some of its values, so it becomes a deleted document
    end_document();
    documents_.emplace_back();
    removed_.push_back(doc);
    throw;
  }
  if (schema.stored_paths()) document.stored_fields = filter_source(document.source, *schema.stored_paths(), "", true);
  if (schema.mapping().has_source_enabled() && !schema.mapping().source_enabled()) document.source = {};
  if (schema.mapping().has_source_filter())
    document.source = filter_source(document.source, schema.mapping().source_filter());
  remove(document.id);
  uint32_t number = ids_.intern(document.id);
  if (number == newest_.size()) newest_.emplace_back();
  newest_[number] = doc;
  memory_ += sizeof(StoredDocument) + document.id.size() * 2 + document.routing.size() + document.source.size() +
             document.stored_fields.size() + 64;
  documents_.push_back(std::move(document));
  return true;
}

FieldBuffer& WriteBuffer::buffer_of(const FieldDef& field, Place place) {
  FieldBuffer*& known = place.fields->by_number[field.number];
  if (known == nullptr) {
    auto& owner = place.fields->by_name[field.name];
    if (!owner) owner = std::make_unique<FieldBuffer>(field);
    known = owner.get();
  }
  return touch(*known, place.doc);
}

FieldBuffer& WriteBuffer::touch(FieldBuffer& buffer, uint32_t doc) {
  if (buffer.is_open() && buffer.doc() == doc) return buffer;
  if (buffer.is_open()) {
    buffer.end();
  } else {
    memory_ -= buffer.memory_bytes();
    touched_.push_back(&buffer);
  }
  buffer.begin(doc);
  return buffer;
}

void WriteBuffer::add_text(const FieldDef& field, std::string_view value, Place place) {
  TokenStream& tokens = parsed_->tokens;
  field.analyzer->analyze(value, tokens);
  if (tokens.kept_bytes() > kMaxTermBytes) {
    for (size_t i = 0; i < tokens.size(); ++i) {
      if (tokens[i].text.size() > kMaxTermBytes) fail_immense_term(field);
    }
  }
  FieldBuffer& buffer = buffer_of(field, place);
  if (!field.analyzer->is_native()) buffer.check_tokens(tokens);
  size_t before = buffer.memory_bytes();
  buffer.add_tokens(tokens, field.position_increment_gap);
  text_memory_ += buffer.memory_bytes() - before;
  if (text_memory_ > kMaxDocumentMemory) {
    throw Error(ErrorCode::kIllegalArgument,
                "the texts of a document take more than [" + std::to_string(kMaxDocumentMemory) + "] bytes of memory");
  }
}

void WriteBuffer::follow_mapping(const Schema& schema) {
  if (mapping_version_ == schema.mapping().version() && !by_nested_.empty() &&
      by_nested_[0]->by_number.size() == schema.fields().size())
    return;
  mapping_version_ = schema.mapping().version();
  by_nested_.assign(schema.nested().size() + 1, &fields_[""]);
  for (const auto& [path, nested] : schema.nested()) by_nested_[nested.number] = &fields_[path];
  for (Fields* fields : by_nested_) fields->by_number.assign(schema.fields().size(), nullptr);
}

// Numbers the nested documents of the current document.
void WriteBuffer::add_nested_documents(uint32_t doc) {
  places_.assign(1, {by_nested_[0], doc});
  for (size_t i = 1; i < parsed_->documents.size(); ++i) {
    const auto& document = parsed_->documents[i];
    Fields* fields = by_nested_[document.nested->number];
    places_.push_back({fields, static_cast<uint32_t>(fields->parents.size())});
    fields->parents.push_back(places_[document.parent].doc);
    memory_ += sizeof(uint32_t);
  }
}

void WriteBuffer::index(const Schema& schema, uint32_t doc, const std::string& routing, bool acknowledged) {
  follow_mapping(schema);
  text_memory_ = 0;
  ParsedDocument& parsed = *parsed_;
  add_nested_documents(doc);
  for (size_t i = 0; i < parsed.text_count; ++i) {
    const auto& [field, document, value] = parsed.texts[i];
    if (!field->indexed) continue;
    try {
      add_text(*field, value, places_[document]);
    } catch (const Error& error) {
      if (!acknowledged || error.code() == ErrorCode::kCircuitBreaking)
        throw Error(error.code(), "failed to analyze field [" + field->name + "]: " + error.what());
      parsed.ignored_fields.push_back(field);
    }
    if (!field->norms || !buffer_of(*field, places_[document]).has_tokens())
      parsed.named_fields.push_back({field, document});
  }
  for (size_t i = 0; i < parsed.term_count; ++i) {
    const auto& [field, document, value] = parsed.terms[i];
    if (field->vector) {
      if (!buffer_of(*field, places_[document]).add_vector(value) && !acknowledged) fail_second_value(*field);
      parsed.named_fields.push_back({field, document});
      continue;
    }
    if (!field->has_terms() && !field->has_column()) {
      if (field->stored) parsed.named_fields.push_back({field, document});
      continue;
    }
    FieldBuffer& buffer = buffer_of(*field, places_[document]);
    if (field->type == v1::GEO_SHAPE && buffer.has_value()) {
      if (acknowledged) continue;
      fail_second_value(*field);
    }
    buffer.add_term(value, field->has_terms(), field->has_column());
    if (!field->has_column() && !field->is_hidden()) parsed.named_fields.push_back({field, document});
  }
  for (const auto& [field, document, value] : parsed.numbers) {
    if (field->has_column()) buffer_of(*field, places_[document]).add_number(value);
  }
  for (const auto& [field, document, name, frequency] : parsed.features) {
    buffer_of(*field, places_[document]).add_feature(name, frequency);
    parsed.named_fields.push_back({field, document});
  }
  for (const auto& [field, document] : parsed.named_fields) add_field_name("_field_names", *field, places_[document]);
  for (const FieldDef* field : parsed.ignored_fields) add_field_name("_ignored", *field, places_[0]);
  if (!routing.empty()) metadata("_routing", places_[0]).add_term(routing, true, false);
  if (parsed.documents_for > 1) metadata("_doc_count", places_[0]).add_number(parsed.documents_for);
  end_document();
}

void WriteBuffer::end_document() {
  for (FieldBuffer* buffer : touched_) {
    buffer->end();
    memory_ += buffer->memory_bytes();
  }
  touched_.clear();
}

FieldBuffer& WriteBuffer::metadata(const char* name, Place place) {
  static const FieldDef plain{};
  auto& owner = place.fields->by_name[name];
  if (!owner) owner = std::make_unique<FieldBuffer>(plain);
  return touch(*owner, place.doc);
}

void WriteBuffer::add_field_name(const char* list, const FieldDef& field, Place place) {
  metadata(list, place).add_term(field.name, true, false);
}

const StoredDocument* WriteBuffer::find(std::string_view id) const {
  uint32_t number = ids_.find(id);
  if (number == TermTable::kNone || newest_[number] == UINT32_MAX) return nullptr;
  return &documents_[newest_[number]];
}

void WriteBuffer::remove(std::string_view id) {
  uint32_t number = ids_.find(id);
  if (number == TermTable::kNone || newest_[number] == UINT32_MAX) return;
  removed_.push_back(newest_[number]);
  newest_[number] = UINT32_MAX;
}

std::vector<uint32_t> WriteBuffer::sort_documents(const IndexSort& sort) const {
  if (sort.empty()) return {};
  const auto& buffers = fields_.at("").by_name;
  std::vector<std::vector<uint64_t>> keys;
  for (const auto& field : sort) {
    auto buffer = buffers.find(field.field());
    keys.push_back(buffer == buffers.end() ? SortKeys(field, doc_count()).finish()
                                           : buffer->second->sort_keys(field, doc_count()));
  }
  return order_by_keys(keys);
}

BitSet WriteBuffer::write_segment(const IndexSort& sort, SectionWriter& out) const {
  uint32_t max_doc = doc_count();
  const std::vector<uint32_t> old_to_new = sort_documents(sort);
  BitSet live(max_doc, true);
  for (uint32_t doc : removed_) live.clear(old_to_new.empty() ? doc : old_to_new[doc]);
  std::vector<uint32_t> documents(max_doc);
  for (uint32_t doc = 0; doc < max_doc; ++doc) documents[old_to_new.empty() ? doc : old_to_new[doc]] = doc;
  StoredFieldsWriter stored(out, kFastCompression, {});
  for (uint32_t doc : documents) {
    const StoredDocument& document = documents_[doc];
    stored.add(document.id, document.routing, document.seq_no, document.version, document.primary_term,
               join_stored_fields(document.source, document.stored_fields));
  }
  stored.finish(&live);
  for (const auto& [name, field] : fields_.at("").by_name) field->write(name, max_doc, old_to_new, out);
  write_nested(old_to_new, out);
  return live;
}

std::unique_ptr<const ShardSnapshot> WriteBuffer::snapshot(std::shared_ptr<const Schema> schema) const {
  SectionWriter out;
  write_segment({}, out);
  auto core = std::make_shared<const SegmentCore>("", SectionFile::of_bytes(out.finish(), "documents in memory"));
  return std::make_unique<const ShardSnapshot>(0, std::vector<Segment>{Segment(core, nullptr)}, std::move(schema));
}

void WriteBuffer::write_nested(const std::vector<uint32_t>& old_to_new, SectionWriter& out) const {
  std::map<std::string_view, std::vector<uint32_t>> orders{{"", old_to_new}};  // new numbers by path
  size_t written = 0;
  for (const auto& [path, fields] : fields_) {
    if (path.empty() || fields.parents.empty()) continue;
    const std::vector<uint32_t>* outer = &old_to_new;  // of the innermost path around this one
    for (const auto& [other, order] : orders) {
      if (is_inside(path, other)) outer = &order;
    }
    std::vector<uint32_t> parents = fields.parents;
    std::vector<uint32_t>& order = orders[path];
    if (!outer->empty()) {
      for (uint32_t& parent : parents) parent = (*outer)[parent];
      order = order_by_keys({{parents.begin(), parents.end()}});
      std::sort(parents.begin(), parents.end());
    }
    begin_nested_documents(written++, path, parents, out);
    for (const auto& [name, field] : fields.by_name)
      field->write(name, static_cast<uint32_t>(parents.size()), order, out);
  }
}

void WriteBuffer::clear() {
  documents_.clear();
  ids_ = TermTable();
  newest_.clear();
  removed_.clear();
  fields_.clear();
  by_nested_.clear();
  memory_ = 0;
}

}  // namespace diagon
