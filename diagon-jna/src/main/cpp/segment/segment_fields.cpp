#include "segment/segment_fields.h"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <numeric>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "base/event_loop.h"
#include "base/memory.h"
#include "columns/column_writer.h"
#include "mapping/schema.h"
#include "segment/segment_reader.h"

namespace diagon {
namespace {

ColumnInMemory uninvert(const InvertedField& field, const std::optional<FrequencyFilter>& filter, uint32_t max_doc) {
  std::vector<std::string> terms;
  std::vector<DocValue> values;
  for (auto cursor = field.terms(); cursor->next();) {
    if (filter && !filter->accepts(cursor->postings().doc_freq, field.doc_count)) continue;
    auto postings = field.postings(cursor->postings());
    for (uint32_t doc = postings->next(); doc != kNoMoreDocs; doc = postings->next())
      values.push_back({doc, std::ssize(terms)});
    terms.emplace_back(cursor->term());
  }
  return {Column::Kind::kOrdinal, std::move(values), std::vector<std::string_view>(terms.begin(), terms.end()),
          max_doc};
}

ColumnInMemory metadata_column(const std::string& name, const SegmentReader& reader) {
  const bool is_id = name == "_id";
  std::vector<DocValue> values;
  std::vector<std::pair<std::string, uint32_t>> ids;
  for (uint32_t doc = 0; doc < reader.max_doc(); ++doc) {
    if (is_id)
      ids.emplace_back(reader.id_of(doc), doc);
    else
      values.push_back({doc, reader.seq_no_of(doc)});
  }
  std::ranges::sort(ids);
  std::vector<std::string_view> terms;
  for (const auto& [id, doc] : ids) {
    if (terms.empty() || terms.back() != id) terms.push_back(id);
    values.push_back({doc, std::ssize(terms) - 1});
  }
  return {is_id ? Column::Kind::kOrdinal : Column::Kind::kLong, std::move(values), terms, reader.max_doc()};
}

std::string prefix_of(size_t number) { return "n/" + std::to_string(number) + "/"; }

}  // namespace

// The columns of text fields, by field.
struct SegmentFields::Fielddata {
  std::mutex mutex;
  std::map<std::string, ColumnInMemory, std::less<>> fields;
  std::map<std::string, uint64_t> bytes;  // by the field of the mapping
  std::atomic<bool> empty{true};
  TrackedMemory held{MemoryCategory::kOrdinals};
};

SegmentFields::SegmentFields(std::shared_ptr<const SectionFile> file, uint32_t max_doc)
    : file_(std::move(file)), max_doc_(max_doc), fielddata_(std::make_shared<Fielddata>()) {
  auto list = [this]<typename T>(const char* prefix, Fields<T>& fields) {
    fields.names = file_->children(prefix);
    fields.opened = std::vector<Lazy<Opened<T>>>(fields.names.size());
  };
  list("i/", inverted_);
  list("c/", columns_);
  list("v/", vectors_);
}

template <typename T>
const T* SegmentFields::find(const Fields<T>& fields, std::string_view name) const {
  const auto found = std::ranges::lower_bound(fields.names, name);
  if (found == fields.names.end() || *found != name) return nullptr;
  auto open = [&] {
    const uint64_t before = thread_allocated_bytes();
    auto opened = std::make_unique<Opened<T>>(*file_, *found, max_doc_);
    opened->held.set(thread_allocated_bytes() - before);
    return opened;
  };
  return &fields.opened[static_cast<size_t>(found - fields.names.begin())].get(open).reader;
}

void SegmentFields::verify() const {
  for (std::string_view name : inverted_.names) InvertedReader(*file_, name, max_doc_).verify();
  for (std::string_view name : columns_.names) const Column opened(*file_, name, max_doc_);
  for (std::string_view name : vectors_.names) VectorField(*file_, name, max_doc_).need_index();
}

const InvertedReader* SegmentFields::inverted(std::string_view field) const { return find(inverted_, field); }
const Column* SegmentFields::stored_column(std::string_view field) const { return find(columns_, field); }
const VectorField* SegmentFields::vectors(std::string_view field) const { return find(vectors_, field); }

const Column* SegmentFields::column(std::string_view field) const {
  const Column* stored = stored_column(field);
  if (stored != nullptr || fielddata_ == nullptr || fielddata_->empty) return stored;
  const auto lock = EventLoop::lock_or_leave(fielddata_->mutex);
  auto loaded = fielddata_->fields.find(field);
  return loaded == fielddata_->fields.end() ? nullptr : loaded->second.column.get();
}

void SegmentFields::load_fielddata(const FieldDef& field, const SegmentReader& reader) const {
  const std::string& mapped = field.filter ? field.filter->field : field.name;
  const InvertedField* source = inverted(mapped);
  if (fielddata_ == nullptr || (source == nullptr && mapped != "_id" && mapped != "_seq_no")) return;
  const auto lock = EventLoop::lock_or_leave(fielddata_->mutex);
  if (fielddata_->fields.contains(field.name)) return;
  ColumnInMemory column =
      source != nullptr ? uninvert(*source, field.filter, max_doc_) : metadata_column(mapped, reader);
  const uint64_t bytes = column.bytes();
  constexpr uint64_t kEntryBytes = 1024;
  // Each filter that the field has ever had keeps an entry, and its name may be larger than its column.
  fielddata_->held.add(bytes + kEntryBytes + field.name.size() + mapped.size());
  fielddata_->fields.emplace(field.name, std::move(column));
  fielddata_->bytes[mapped] += bytes;
  fielddata_->empty = false;
}

std::map<std::string, uint64_t> SegmentFields::fielddata_bytes() const {
  if (fielddata_ == nullptr || fielddata_->empty) return {};
  const auto lock = EventLoop::lock_or_leave(fielddata_->mutex);
  return fielddata_->bytes;
}

void begin_nested_documents(size_t number, const std::string& path, const std::vector<uint32_t>& parents,
                            SectionWriter& out) {
  out.set_prefix(prefix_of(number));
  out.add("path", path);
  out.add_array("parents", parents);
}

NestedDocuments::NestedDocuments(std::string its_path, std::shared_ptr<const SectionFile> file, uint32_t parent_count)
    : path(std::move(its_path)),
      parents_(file->section("parents")),
      parent_count_(parent_count),
      state_(std::make_unique<State>()) {
  if (parents_.size() / sizeof(uint32_t) > kMaxDocs) fail_corrupt("too many nested documents [" + path + "]");
  fields = SegmentFields(std::move(file), static_cast<uint32_t>(parents_.size() / sizeof(uint32_t)));
}

std::span<const uint32_t> NestedDocuments::parents() const {
  const std::span all(reinterpret_cast<const uint32_t*>(parents_.data()), fields.max_doc());
  if (state_->are_parents_checked) return all;
  parents_.keep();
  if (!std::ranges::is_sorted(all) || (!all.empty() && all.back() >= parent_count_))
    fail_corrupt("nested documents have no valid parents [" + path + "]");
  state_->are_parents_checked = true;
  return all;
}

std::span<const uint32_t> NestedDocuments::starts() const {
  auto build = [this] {
    auto built = std::make_unique<Starts>();
    built->docs.resize(parent_count_ + size_t{1});
    for (uint32_t parent : parents()) ++built->docs[parent + 1];
    std::partial_sum(built->docs.begin(), built->docs.end(), built->docs.begin());
    built->held.set(built->docs.size() * sizeof(uint32_t));
    return built;
  };
  return state_->starts.get(build).docs;
}

std::vector<NestedDocuments> open_nested_documents(const SectionFile& file, uint32_t max_doc) {
  std::vector<NestedDocuments> all;
  while (file.has(prefix_of(all.size()) + "path")) {
    std::string path(file.section(prefix_of(all.size()) + "path").read());
    if (!all.empty() && path <= all.back().path) fail_corrupt("nested paths do not ascend [" + path + "]");
    const NestedDocuments* outer = find_outer(all, path);
    all.emplace_back(std::move(path), file.with_prefix(prefix_of(all.size())),
                     outer == nullptr ? max_doc : outer->fields.max_doc());
  }
  return all;
}

bool is_inside(std::string_view path, std::string_view outer) noexcept {
  return path.size() > outer.size() && path.starts_with(outer) && path[outer.size()] == '.';
}

const NestedDocuments* find_nested(const std::vector<NestedDocuments>& all, std::string_view path) noexcept {
  const auto found = std::ranges::lower_bound(all, path, std::less<>(), &NestedDocuments::path);
  return found == all.end() || found->path != path ? nullptr : &*found;
}

const NestedDocuments* find_outer(const std::vector<NestedDocuments>& all, std::string_view path) noexcept {
  for (size_t dot; (dot = path.rfind('.')) != std::string_view::npos;) {
    if (const NestedDocuments* outer = find_nested(all, path = path.substr(0, dot))) return outer;
  }
  return nullptr;
}

}  // namespace diagon
