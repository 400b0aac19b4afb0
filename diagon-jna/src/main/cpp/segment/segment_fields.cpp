#include "segment/segment_fields.h"

#include <algorithm>
#include <atomic>
#include <mutex>

#include "base/error.h"
#include "base/memory.h"
#include "columns/column_writer.h"
#include "segment/segment_reader.h"

namespace diagon {
namespace {

template <typename T>
std::unique_ptr<const T> require_field(std::unique_ptr<const T> opened, const std::string& field) {
  if (opened == nullptr) throw Error(ErrorCode::kCorruptIndex, "field is incomplete [" + field + "]");
  return opened;
}

template <typename T>
const T* find_field(const std::map<std::string, std::unique_ptr<const T>, std::less<>>& fields, std::string_view name) {
  auto found = fields.find(name);
  return found == fields.end() ? nullptr : found->second.get();
}

std::shared_ptr<const SectionFile> uninvert(const std::string& name, const InvertedField& field, uint32_t max_doc) {
  std::vector<std::string> terms;
  ColumnWriter column(Column::Kind::kOrdinal);
  auto cursor = field.terms();
  while (cursor->next()) {
    auto postings = field.postings(cursor->postings());
    for (uint32_t doc = postings->next(); doc != kNoMoreDocs; doc = postings->next())
      column.add(doc, static_cast<int64_t>(terms.size()));
    terms.emplace_back(cursor->term());
  }
  SectionWriter out;
  column.finish(name, max_doc, {terms.begin(), terms.end()}, out);
  return SectionFile::of_bytes(out.finish(), "fielddata of " + name);
}

std::shared_ptr<const SectionFile> metadata_column(const std::string& name, const SegmentReader& reader) {
  const bool is_id = name == "_id";
  ColumnWriter column(is_id ? Column::Kind::kOrdinal : Column::Kind::kLong);
  std::vector<std::pair<std::string, uint32_t>> ids;
  for (uint32_t doc = 0; doc < reader.max_doc(); ++doc) {
    if (is_id)
      ids.emplace_back(reader.id_of(doc), doc);
    else
      column.add(doc, reader.seq_no_of(doc));
  }
  std::ranges::sort(ids);
  std::vector<std::string_view> terms;
  for (const auto& [id, doc] : ids) {
    if (terms.empty() || terms.back() != id) terms.push_back(id);
    column.add(doc, static_cast<int64_t>(terms.size() - 1));
  }
  SectionWriter out;
  column.finish(name, reader.max_doc(), terms, out);
  return SectionFile::of_bytes(out.finish(), "fielddata of " + name);
}

std::string prefix_of(size_t number) { return "n/" + std::to_string(number) + "/"; }

}  // namespace

// The columns of text fields, by field.
struct SegmentFields::Fielddata {
  struct Loaded {
    std::shared_ptr<const SectionFile> file;
    std::unique_ptr<const Column> column;
  };
  std::mutex mutex;
  std::map<std::string, Loaded, std::less<>> fields;
  std::atomic<bool> empty{true};
  TrackedMemory held{MemoryCategory::kOrdinals};
};

// The fields of a remote file. A field is null until its first use.
struct SegmentFields::Remote {
  std::shared_ptr<const SectionFile> file;
  std::mutex mutex;
  std::map<std::string, std::unique_ptr<const InvertedField>, std::less<>> inverted;
  std::map<std::string, std::unique_ptr<const Column>, std::less<>> columns;
  std::map<std::string, std::unique_ptr<const VectorField>, std::less<>> vectors;

  template <typename T, typename Open>
  const T* get(std::map<std::string, std::unique_ptr<const T>, std::less<>>& fields, std::string_view name, Open open) {
    std::lock_guard lock(mutex);
    auto found = fields.find(name);
    if (found == fields.end()) return nullptr;
    if (found->second == nullptr) found->second = open(found->first);
    return found->second.get();
  }
};

SegmentFields::SegmentFields(const SectionFile& file, uint32_t max_doc)
    : max_doc_(max_doc), fielddata_(std::make_shared<Fielddata>()) {
  if (file.is_remote()) {
    remote_ = std::make_shared<Remote>();
    remote_->file = file.with_prefix("");
    for (const std::string& field : file.children("i/")) remote_->inverted.try_emplace(field);
    for (const std::string& field : file.children("c/")) remote_->columns.try_emplace(field);
    for (const std::string& field : file.children("v/")) remote_->vectors.try_emplace(field);
    return;
  }
  for (const std::string& field : file.children("i/"))
    inverted_[field] = require_field(open_inverted(file, field, max_doc), field);
  for (const std::string& field : file.children("c/"))
    columns_[field] = require_field(open_column(file, field, max_doc), field);
  for (const std::string& field : file.children("v/"))
    vectors_[field] = std::make_unique<VectorField>(file, field, max_doc);
}

void SegmentFields::verify() const {
  for (const auto& [name, field] : inverted_) field->verify();
  for (const auto& [name, column] : columns_) verify_column(*column, name);
  for (const auto& [name, field] : vectors_) field->verify();
}

const InvertedField* SegmentFields::inverted(std::string_view field) const {
  if (remote_ == nullptr) return find_field(inverted_, field);
  return remote_->get(remote_->inverted, field, [this](const std::string& name) {
    auto opened = require_field(open_inverted(*remote_->file, name, max_doc_), name);
    opened->verify();
    return opened;
  });
}

const Column* SegmentFields::column(std::string_view field) const {
  auto open = [this](const std::string& name) {
    auto opened = require_field(open_column(*remote_->file, name, max_doc_), name);
    verify_column(*opened, name);
    return opened;
  };
  const Column* stored = remote_ == nullptr ? find_field(columns_, field) : remote_->get(remote_->columns, field, open);
  if (stored != nullptr || fielddata_ == nullptr || fielddata_->empty) return stored;
  std::lock_guard lock(fielddata_->mutex);
  auto loaded = fielddata_->fields.find(field);
  return loaded == fielddata_->fields.end() ? nullptr : loaded->second.column.get();
}

const VectorField* SegmentFields::vectors(std::string_view field) const {
  if (remote_ == nullptr) return find_field(vectors_, field);
  return remote_->get(remote_->vectors, field, [this](const std::string& name) {
    auto opened = std::make_unique<const VectorField>(*remote_->file, name, max_doc_);
    opened->verify();
    return opened;
  });
}

void SegmentFields::load_fielddata(const std::string& field, const SegmentReader& reader) const {
  const InvertedField* source = inverted(field);
  if (fielddata_ == nullptr || (source == nullptr && field != "_id" && field != "_seq_no")) return;
  std::lock_guard lock(fielddata_->mutex);
  auto [at, added] = fielddata_->fields.try_emplace(field);
  if (!added) return;
  try {
    at->second.file = source != nullptr ? uninvert(field, *source, max_doc_) : metadata_column(field, reader);
    at->second.column = open_column(*at->second.file, field, max_doc_);
  } catch (...) {
    fielddata_->fields.erase(at);
    throw;
  }
  fielddata_->held.add(at->second.file->bytes().size());
  fielddata_->empty = false;
}

std::map<std::string, uint64_t> SegmentFields::fielddata_bytes() const {
  std::map<std::string, uint64_t> bytes;
  if (fielddata_ == nullptr || fielddata_->empty) return bytes;
  std::lock_guard lock(fielddata_->mutex);
  for (const auto& [field, loaded] : fielddata_->fields) bytes[field] = loaded.file->bytes().size();
  return bytes;
}

void begin_nested_documents(size_t number, const std::string& path, const std::vector<uint32_t>& parents,
                            SectionWriter& out) {
  out.set_prefix(prefix_of(number));
  out.add("path", path);
  out.add_array("parents", parents);
}

std::vector<NestedDocuments> open_nested_documents(const SectionFile& file) {
  std::vector<NestedDocuments> all;
  while (file.has(prefix_of(all.size()) + "path")) {
    auto part = file.with_prefix(prefix_of(all.size()));
    auto parents = part->array<uint32_t>("parents");
    all.push_back(
        {std::string(part->section("path")), parents, SegmentFields(*part, static_cast<uint32_t>(parents.size()))});
  }
  return all;
}

bool is_inside(std::string_view path, std::string_view outer) noexcept {
  return path.size() > outer.size() && path.starts_with(outer) && path[outer.size()] == '.';
}

const NestedDocuments* find_outer(const std::vector<NestedDocuments>& all, std::string_view path) noexcept {
  auto found = std::find_if(all.rbegin(), all.rend(),
                            [path](const NestedDocuments& outer) { return is_inside(path, outer.path); });
  return found == all.rend() ? nullptr : &*found;
}

}  // namespace diagon
