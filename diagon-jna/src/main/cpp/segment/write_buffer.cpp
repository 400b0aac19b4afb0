#include "segment/write_buffer.h"

#include <algorithm>
#include <tuple>

#include "segment/segment_fields.h"
#include "segment/stored_fields.h"

namespace diagon {

bool WriteBuffer::add(const Schema& schema, StoredDocument document, const ParseOptions& options,
                      v1::IndexMapping& missing) {
  parsed_.clear();
  if (!parsed_.add(schema, document, options, missing)) return false;
  index(parsed_, 0);
  store(std::move(document));
  return true;
}

void WriteBuffer::follow_mapping(const Schema& schema) {
  const size_t numbers = schema.fields().size() + ParsedDocuments::kMetadataFields;
  if (mapping_version_ == schema.mapping().version() && by_number_.size() == numbers) return;
  mapping_version_ = schema.mapping().version();
  by_nested_.assign(schema.nested().size() + 1, &fields_[""]);
  for (const auto& [path, nested] : schema.nested()) by_nested_[nested.number] = &fields_[path];
  by_number_.assign(numbers, {});
}

void WriteBuffer::index(const ParsedDocuments& documents, size_t number) {
  const ParsedDocuments::Document& document = documents[number];
  follow_mapping(*document.schema);
  // A lookup of a keyword has two cache misses. They are started one and two documents ahead.
  auto prefetch = [&](size_t ahead, void (TermTable::*step)(uint32_t) const noexcept) {
    if (number + ahead >= documents.size() || documents[number + ahead].schema != document.schema) return;
    for (const ParsedDocuments::Value& value : documents.values(documents[number + ahead].values)) {
      const auto& [fields, buffer] = by_number_[value.field->number + ParsedDocuments::kMetadataFields];
      if (value.kind == ParsedDocuments::Value::Kind::kTerm && buffer != nullptr)
        (buffer->terms().*step)(static_cast<uint32_t>(value.number));
    }
  };
  prefetch(2, &TermTable::prefetch_slot);
  prefetch(1, &TermTable::prefetch_term);
  places_.assign(1, {by_nested_[0], static_cast<uint32_t>(sources_.size())});
  for (const auto& [definition, parent] : documents.nested(document.nested)) {
    Fields* fields = by_nested_[definition->number];
    places_.push_back({fields, static_cast<uint32_t>(fields->parents.size())});
    fields->parents.push_back(places_[parent].doc);
    memory_ += sizeof(uint32_t);
  }
  for (const ParsedDocuments::Value& value : documents.values(document.values)) {
    const auto [fields, doc] = places_[value.document];
    auto& [last_fields, buffer] = by_number_[value.field->number + ParsedDocuments::kMetadataFields];
    if (std::exchange(last_fields, fields) != fields) {
      auto& owner = fields->by_name[value.field->name];
      if (owner == nullptr) {
        owner = std::make_unique<FieldBuffer>(*value.field);
        memory_ += sizeof(FieldBuffer) + value.field->name.size();
      }
      buffer = owner->takes(*value.field) ? owner.get() : nullptr;
    }
    if (buffer == nullptr) continue;
    memory_ -= buffer->memory_bytes();
    buffer->add(doc, value, documents);
    memory_ += buffer->memory_bytes();
  }
  const std::string_view shape = documents.bytes(document.shape);
  const bool repeats_shape = !sources_.empty() && shapes_.term(sources_.back().shape) == shape;
  memory_ -= shapes_.memory_bytes();
  records_ += documents.bytes(document.record);
  sources_.push_back({repeats_shape ? sources_.back().shape : shapes_.intern(shape), records_.size()});
  memory_ += shapes_.memory_bytes() + document.record.size + sizeof(CutSource);
}

void WriteBuffer::store(StoredDocument document) {
  constexpr size_t kIdEntryBytes = 64;
  const uint32_t number = ids_.intern(document.id);
  if (number == newest_.size()) newest_.push_back(UINT32_MAX);
  if (newest_[number] != UINT32_MAX) removed_.push_back(newest_[number]);
  newest_[number] = doc_count();
  memory_ += sizeof(StoredDocument) + document.id.size() * 2 + document.routing.size() + document.source.size() +
             document.stored_fields.size() + kIdEntryBytes;
  for (const std::string& name : document.ignored_fields) memory_ += sizeof(name) + name.size();
  documents_.push_back(std::move(document));
}

const StoredDocument* WriteBuffer::find(std::string_view id) const {
  uint32_t number = ids_.find(id);
  if (number == TermTable::kNone || newest_[number] == UINT32_MAX) return nullptr;
  return &documents_[newest_[number]];
}

bool WriteBuffer::remove(std::string_view id) {
  uint32_t number = ids_.find(id);
  if (number == TermTable::kNone || newest_[number] == UINT32_MAX) return false;
  removed_.push_back(std::exchange(newest_[number], UINT32_MAX));
  return true;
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

std::vector<uint32_t> WriteBuffer::write_segment(const IndexSort& sort, const RecordOptions& records,
                                                 SectionWriter& out) const {
  const std::vector<uint32_t> old_to_new = sort_documents(sort);
  write_stored(old_to_new, records, out);
  write_ids(old_to_new, out);
  if (auto root = fields_.find(""); root != fields_.end()) {
    for (const auto& [name, field] : root->second.by_name) field->write(name, doc_count(), old_to_new, out);
  }
  write_nested(old_to_new, out);
  SegmentCore::write_size(doc_count(), out);
  return old_to_new;
}

void WriteBuffer::write_ids(const std::vector<uint32_t>& old_to_new, SectionWriter& out) const {
  struct Id {
    uint32_t stem, doc;
    uint64_t counter;
  };
  TermTable stems;
  std::vector<Id> ids;
  for (const StoredDocument& document : documents_) {
    const IdKey key(document.id);
    ids.push_back({stems.intern(key.stem), static_cast<uint32_t>(ids.size()), key.counter});
  }
  const std::vector<uint32_t> order = stems.sorted();
  std::vector<uint32_t> ranks(order.size());
  for (uint32_t rank = 0; rank < order.size(); ++rank) ranks[order[rank]] = rank;
  for (Id& id : ids) id.stem = ranks[id.stem];
  auto key = [](const Id& id) { return std::tuple(id.stem, id.counter, ~id.doc); };
  if (!std::ranges::is_sorted(ids, {}, key)) std::ranges::sort(ids, {}, key);
  IdWriter writer(out, doc_count(), order.size());
  for (size_t i = 0; i < ids.size(); ++i) {
    writer.add(ids[i].counter, old_to_new.empty() ? ids[i].doc : old_to_new[ids[i].doc]);
    if (i + 1 == ids.size() || ids[i + 1].stem != ids[i].stem) writer.end_stem(stems.term(order[ids[i].stem]));
  }
  writer.finish();
}

void WriteBuffer::write_stored(const std::vector<uint32_t>& old_to_new, const RecordOptions& options,
                               SectionWriter& out) const {
  std::vector<StoredFieldsWriter::ShapeUse> shapes;
  for (uint32_t shape = 0; shape < shapes_.size(); ++shape) shapes.push_back({shapes_.term(shape), 0});
  for (const CutSource& source : sources_) ++shapes[source.shape].docs;
  StoredFieldsWriter stored(out, shapes, doc_count());
  std::vector<uint32_t> new_to_old(doc_count());
  uint64_t bytes = records_.size();
  for (uint32_t doc = 0; doc < doc_count(); ++doc) {
    new_to_old[old_to_new.empty() ? doc : old_to_new[doc]] = doc;
    if (stored.is_whole(sources_[doc].shape)) bytes += documents_[doc].source.size();
  }
  RecordWriter records(out, options, bytes);
  for (uint32_t doc : new_to_old) {
    const StoredDocument& document = documents_[doc];
    const size_t begin = doc == 0 ? 0 : sources_[doc - 1].record_end;
    stored.add(sources_[doc].shape, {document.seq_no, document.version, document.primary_term});
    if (stored.is_whole(sources_[doc].shape))
      records.add(join_stored_fields(document.source, document.stored_fields));
    else
      records.add(std::string_view(records_).substr(begin, sources_[doc].record_end - begin));
  }
  records.finish();
  stored.finish();
}

std::unique_ptr<const ShardSnapshot> WriteBuffer::snapshot(std::shared_ptr<const Schema> schema) const {
  SectionWriter out;
  write_segment({}, {}, out);
  auto core = std::make_shared<const SegmentCore>("", SectionFile::of_written(out));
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

}  // namespace diagon
