#include "segment/segment.h"

#include <algorithm>

#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "mapping/schema.h"
#include "segment/stored_batch.h"

namespace diagon {

SegmentCore::SegmentCore(std::string name, std::shared_ptr<const SectionFile> file)
    : name_(std::move(name)), file_(std::move(file)) {
  AllocationGuard::admit_call();  // most callers have no guard
  const uint64_t before = thread_allocated_bytes();
  fields_ = SegmentFields(file_, file_->value<uint32_t>("docs"));
  nested_ = open_nested_documents(*file_, max_doc());
  held_.set(thread_allocated_bytes() - before);
  // A document takes some space, so a small file cannot ask for much memory.
  constexpr uint64_t kMaxDocsPerByte = 64;
  if (max_doc() > std::min<uint64_t>(kMaxDocs, file_->bytes().size() * kMaxDocsPerByte))
    fail_corrupt("segment has too many documents [" + name_ + "]");
}

void SegmentCore::write_size(uint32_t max_doc, SectionWriter& out) {
  out.set_prefix("");
  out.add_value("docs", max_doc);
}

void SegmentCore::verify() const {
  file_->verify();
  stored();
  fields_.verify();
  for (const NestedDocuments& documents : nested_) {
    documents.parents();
    documents.fields.verify();
  }
}

const NestedDocuments* SegmentCore::nested(std::string_view path) const { return find_nested(nested_, path); }

uint64_t SegmentCore::live_nested_docs(const BitSet* live, uint32_t live_count) const {
  if (const std::lock_guard lock(counted_mutex_); counted_.first == live_count) return counted_.second;
  uint64_t count = 0;
  std::vector<BitSet> live_at;  // for each path; an outer path precedes those in it
  for (const NestedDocuments& nested : nested_) {
    if (live == nullptr) {
      count += nested.fields.max_doc();
      continue;
    }
    const NestedDocuments* outer = find_outer(nested_, nested.path);
    BitSet own(nested.fields.max_doc());
    const BitSet& live_parents = outer == nullptr ? *live : live_at[static_cast<size_t>(outer - nested_.data())];
    for (uint32_t doc = 0; uint32_t parent : nested.parents()) {
      if (live_parents.get(parent)) {
        own.set(doc);
        ++count;
      }
      ++doc;
    }
    live_at.push_back(std::move(own));
  }
  const std::lock_guard lock(counted_mutex_);
  counted_ = {live_count, count};
  return count;
}

std::vector<const VectorField*> SegmentCore::vectors() const {
  std::vector<const VectorField*> all;
  auto add = [&all](const SegmentFields& fields) {
    for (std::string_view name : fields.vector_names()) all.push_back(fields.vectors(name));
  };
  add(fields_);
  for (const NestedDocuments& documents : nested_) add(documents.fields);
  return all;
}

Segment::Segment(std::shared_ptr<const SegmentCore> core, std::shared_ptr<const BitSet> live)
    : core_(std::move(core)), live_(std::move(live)), live_count_(live_ ? live_->count() : core_->max_doc()) {}

std::shared_ptr<BitSet> Segment::next_live_docs() const {
  struct Tracked {
    explicit Tracked(BitSet copy) : bits(std::move(copy)) { held.set(bits.word_count() * sizeof(uint64_t)); }
    BitSet bits;
    TrackedMemory held{MemoryCategory::kShards};
  };
  const auto tracked = std::make_shared<Tracked>(copy_live_docs());
  return {tracked, &tracked->bits};
}

std::optional<uint32_t> Segment::find_id(std::string_view id) const { return core_->stored().ids().find(IdKey(id)); }

std::optional<uint32_t> Segment::find_live(const IdKey& id) const {
  auto doc = core_->stored().ids().find(id);
  if (doc && live_ != nullptr && !live_->get(*doc)) return std::nullopt;
  return doc;
}

std::vector<std::string> SegmentReader::ignored_fields(uint32_t doc) const {
  std::vector<std::string> names;
  const InvertedField* ignored = inverted("_ignored");
  if (ignored == nullptr) return names;
  for (auto terms = ignored->terms(); terms->next();) {
    CancellationScope::spend(16);
    if (ignored->postings(terms->postings())->advance(doc) == doc) names.emplace_back(terms->term());
  }
  return names;
}

StoredDocument SegmentReader::document_for_get(uint32_t doc, bool with_source) const {
  StoredDocument found = document(doc, with_source);
  found.ignored_fields = ignored_fields(doc);
  return found;
}

StoredDocument Segment::document(uint32_t doc, bool with_source) const {
  StoredDocument found;
  StoredBatch(core_->stored(), {&doc, 1}, {.source = with_source, .numbers = true}).read(0, found);
  return found;
}

namespace {

template <typename Segments>
std::vector<uint32_t> bases_of(const Segments& segments) {
  std::vector<uint32_t> bases;
  uint32_t base = 0;
  for (const auto& segment : segments) {
    bases.push_back(base);
    base += segment.max_doc();
  }
  return bases;
}

template <typename Segments>
const GlobalOrdinals& ordinals_of(const GlobalOrdinalsCache& cache, const Segments& segments, std::string_view field) {
  return cache.get(field, [&segments](std::string_view name) {
    std::vector<const Column*> columns;
    for (const auto& segment : segments) columns.push_back(segment.column(name));
    return columns;
  });
}

}  // namespace

NestedSegment::NestedSegment(const NestedDocuments* documents, const SegmentReader& outer)
    : documents_(documents), fields_(documents == nullptr ? &kNoFields : &documents->fields), outer_(outer) {}

NestedSnapshot::NestedSnapshot(const std::string& path, const std::vector<Segment>& segments, const Snapshot& outer)
    : outer_(outer) {
  held_.set(sizeof(NestedSnapshot) + segments.size() * (sizeof(NestedSegment) + sizeof(uint32_t)));
  segments_.reserve(segments.size());
  for (size_t i = 0; i < segments.size(); ++i)
    segments_.emplace_back(segments[i].core()->nested(path), outer.segment(i));
  bases_ = bases_of(segments_);
}

const GlobalOrdinals& NestedSnapshot::ordinals(std::string_view field) const {
  return ordinals_of(ordinals_, segments_, field);
}

ShardSnapshot::ShardSnapshot(uint64_t generation, std::vector<Segment> segments, std::shared_ptr<const Schema> schema,
                             ShardName name, std::shared_ptr<RecentOrdinals> recent,
                             std::shared_ptr<QueryCache> query_cache)
    : generation_(generation),
      segments_(std::move(segments)),
      bases_(bases_of(segments_)),
      schema_(std::move(schema)),
      name_(std::move(name)),
      ordinals_(std::move(recent)),
      query_cache_(std::move(query_cache)) {}

const GlobalOrdinals& ShardSnapshot::ordinals(std::string_view field) const {
  return ordinals_of(ordinals_, segments_, field);
}

const Snapshot* ShardSnapshot::nested(std::string_view path) const {
  if (path.empty()) return this;
  const auto defined = schema_->nested().find(path);
  if (defined == schema_->nested().end()) return nullptr;
  const auto& [name, definition] = *defined;
  const Snapshot& outer = *nested(definition.outer == nullptr ? "" : definition.outer->path);
  const std::lock_guard lock(nested_mutex_);
  return &nested_.try_emplace(&definition, name, segments_, outer).first->second;
}

}  // namespace diagon
