#include "segment/stored_batch.h"

#include <bitset>

#include "base/allocation_guard.h"
#include "base/assertions.h"
#include "base/error.h"

namespace diagon {
namespace {

// If `read` would wait for the disk, the reads of all values of the documents start first.
template <typename F>
void with_parallel_reads(const SourceShape& shape, std::span<const uint32_t> docs, F&& read) {
  try {
    const NoDiskWait scope;
    read();
  } catch (const WorkerThreadRequired&) {
    for (uint32_t doc : docs) shape.start_reads(doc);
    read();
  }
}

}  // namespace

SourceBatch::SourceBatch(const StoredFieldsReader& stored, std::span<const uint32_t> docs)
    : docs_(docs), records_(stored.records(), RecordCursor::Cache::kUse) {
  DIAGON_ASSERT(docs.size() <= kMaxDocs);
  const AllocationGuard guard(AllocationGuard::Work::kEssential);
  std::array<uint32_t, kMaxDocs> shapes, alike;
  std::bitset<kMaxDocs> done;
  stored.doc_shapes().gather(docs, shapes.data());
  for (size_t first = 0; first < docs.size(); ++first) {
    if (done[first]) continue;
    const SourceShape& shape = stored.bound_shape(shapes[first], uncached_);
    if (first == 0) values_.reserve(docs.size() * shape.value_count());
    size_t count = 0;
    for (size_t i = first; i < docs.size(); ++i) {
      if (shapes[i] != shapes[first]) continue;
      done[i] = true;
      rows_[i] = {&shape, values_.size() + count * shape.value_count()};
      alike[count++] = docs[i];
    }
    values_.resize(values_.size() + count * shape.value_count());
    with_parallel_reads(shape, {alike.data(), count}, [&] {
      shape.read_values({alike.data(), count}, values_.data() + rows_[first].first_value, terms_);
    });
  }
}

void SourceBatch::read(size_t i, std::string& source) {
  const AllocationGuard guard(AllocationGuard::Work::kEssential);  // a forged shape may repeat a long term
  const SourceShape& shape = *rows_[i].shape;
  const std::string_view record = shape.needs_record() ? records_.record(docs_[i]) : std::string_view();
  with_parallel_reads(shape, docs_.subspan(i, 1), [&] {
    shape.rebuild(docs_[i], record, values_.data() + rows_[i].first_value, terms_.data(), source);
  });
  records_.release_large_block();
}

StoredBatch::StoredBatch(const StoredFieldsReader& stored, std::span<const uint32_t> docs, Wanted wanted)
    : stored_(stored), docs_(docs), with_numbers_(wanted.numbers) {
  stored.ids().locate(docs, ids_.data());
  if (wanted.source) sources_.emplace(stored, docs);
}

void StoredBatch::read(size_t i, StoredDocument& document) {
  const DocNumbers numbers = with_numbers_ ? stored_.numbers(docs_[i]) : DocNumbers{};
  document.version = numbers.version;
  document.seq_no = numbers.seq_no;
  document.primary_term = numbers.primary_term;
  stored_.ids().read(ids_[i], document.id);
  document.routing = stored_.routing(docs_[i]);
  document.source.clear();
  document.stored_fields.clear();
  if (sources_) sources_->read(i, document.source);
  split_stored_fields(document.source, document.stored_fields);
}

}  // namespace diagon
