// Over 400 lines, because writes and realtime gets find the current version of a document in the same way.
#include <algorithm>
#include <ranges>
#include <utility>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "base/event_loop.h"
#include "base/feature_level.h"
#include "base/utf8.h"
#include "shard/later_fields.h"
#include "shard/shard.h"
#include "store/cached_file.h"

namespace diagon {
namespace {

std::string quoted(std::string_view id, const std::string& rest) {
  return "[" + std::string(id) + "]: version conflict, " + rest;
}

// Describes the failed operations of a batch. A message may quote a whole value, or a long part of the mapping for each
// operation, and the caller has no memory for that. It reserves memory by the number of operations.
class FailureWriter {
 public:
  void describe(const Error& error, v1::Failure& failure) {
    allowed_ = std::min(allowed_ + kMeanReason, kDetailedBytes);
    const size_t length = written_ < allowed_ ? kLongReason : kShortReason;
    failure.set_code(static_cast<int32_t>(error.code()));
    // A message may end in a part of a character. Java could not read the result, and the shard would fail.
    failure.set_reason(
        map_code_points(std::string_view(error.what()).substr(0, length), [](int32_t valid) { return valid; }));
    written_ += failure.reason().size();
    if (error.cause() != nullptr) describe(*error.cause(), *failure.mutable_caused_by());
  }

 private:
  static constexpr size_t kDetailedBytes = 4 << 20, kLongReason = 4096, kMeanReason = 256, kShortReason = 128;
  size_t written_ = 0;
  size_t allowed_ = kLongReason;
};

[[noreturn]] void conflict(std::string_view id, const std::string& rest) {
  throw Error(ErrorCode::kVersionConflict, quoted(id, rest));
}

// The version of a tombstone counts only if its `millis` are after this time.
int64_t expired_millis(int64_t now_millis, int64_t gc_millis) {
  return now_millis - std::min(gc_millis, kTombstoneMillis);
}

v1::GetResponse list_tombstones(const v1::GetRequest::Tombstones& wanted, const Tombstones& tombstones) {
  v1::GetResponse response;
  const int64_t expired = expired_millis(wanted.now_millis(), wanted.gc_deletes_millis());
  for (const Tombstone& each : tombstones.all()) {
    if (each.numbers.seq_no > wanted.last_seq_no() || std::cmp_equal(response.documents_size(), wanted.size())) break;
    if (each.numbers.seq_no < wanted.first_seq_no() || each.millis <= expired) continue;
    v1::GetResponse::Document& deleted = *response.add_documents();
    deleted.set_id(each.id);
    deleted.set_version(each.numbers.version);
    deleted.set_seq_no(each.numbers.seq_no);
  }
  return response;
}

// `current` is that of the document, or of its deletion if it does not exist but is known.
void check_version(const v1::WriteOperation& operation, bool exists, bool known, const DocNumbers& current) {
  const std::string& id = operation.id();
  if (operation.type() == v1::WriteOperation::CREATE && exists) {
    conflict(id, "document already exists (current version [" + std::to_string(current.version) + "])");
  }
  if (operation.has_if_seq_no()) {
    if (!exists) {
      conflict(id, "required seqNo [" + std::to_string(operation.if_seq_no()) + "], primary term [" +
                       std::to_string(operation.if_primary_term()) + "]. but no document was found");
    }
    if (current.seq_no != operation.if_seq_no() || current.primary_term != operation.if_primary_term()) {
      conflict(id, "required seqNo [" + std::to_string(operation.if_seq_no()) + "], primary term [" +
                       std::to_string(operation.if_primary_term()) + "]. current document has seqNo [" +
                       std::to_string(current.seq_no) + "] and primary term [" + std::to_string(current.primary_term) +
                       "]");
    }
  }
  if (operation.version_type() != v1::INTERNAL && operation.version_type() != v1::FORCED && known) {
    bool greater = operation.version() > current.version;
    bool equal = operation.version_type() == v1::EXTERNAL_GTE && operation.version() == current.version;
    if (!greater && !equal) {
      conflict(id, std::string("current version [") + std::to_string(current.version) + "] is higher " +
                       (operation.version_type() == v1::EXTERNAL ? "or equal to" : "than") + " the one provided [" +
                       std::to_string(operation.version()) + "]");
    }
  }
}

// Throws if the document is invalid for a schema with its new fields, so that a rejected document adds none.
void check_with_new_fields(std::shared_ptr<const Schema> schema, StoredDocument document, ParseOptions options) {
  options.index_query = nullptr;  // the coordinator parses the queries of a percolator field only once it is mapped
  // A template may add an object or a copy_to, which shows more new fields to the next round.
  for (size_t round = 0; round < options.limits.depth; ++round) {
    v1::IndexMapping missing;
    if (ParsedDocuments().add(*schema, document, options, missing)) return;
    schema = with_fields(*schema, missing);
  }
}

template <typename Messages>
std::vector<IdKey> ids_of(const Messages& messages) {
  std::vector<IdKey> ids;
  for (const auto& message : messages) ids.emplace_back(message.id());
  return ids;
}

// Throws std::bad_alloc if the index has no memory left for a write. Otherwise only admitted writes would drop expired
// tombstones and write a full buffer, so the shard does that before it refuses.
void admit_for_owner(const v1::WriteBatch& batch, Shard& shard, std::mutex& state_mutex, Tombstones& tombstones) {
  const MemoryOwner* owner = MemoryOwner::current;
  if (owner == nullptr || batch.origin() != v1::PRIMARY) return;
  try {
    owner->admit(MemoryCategory::kWriteBuffers, 0);
  } catch (const std::bad_alloc&) {
    std::unique_lock state(state_mutex);
    tombstones.prune_oldest(batch.now_millis() - kTombstoneMillis);
    state.unlock();
    shard.refresh();
    owner->admit(MemoryCategory::kWriteBuffers, 0);
  }
}

// Whether the shard applies the next operation in the same call. Otherwise the host logs the results and calls again.
bool may_go_on(const v1::WriteBatch& batch, size_t definition_bytes, std::chrono::steady_clock::time_point start) {
  constexpr size_t kMaxDefinitionBytes = 1 << 20;
  if (definition_bytes >= kMaxDefinitionBytes) return false;
  if (batch.origin() != v1::PRIMARY) return true;
  const std::chrono::milliseconds max_time{batch.max_millis()};
  if (batch.max_millis() != 0 && std::chrono::steady_clock::now() - start >= max_time) return false;
  try {
    AllocationGuard::admit_growth();
  } catch (const std::bad_alloc&) {
    return false;
  }
  return true;
}

}  // namespace

std::shared_ptr<PreparedBatch> Shard::prepare(v1::WriteBatch batch, QueryIndexer index_query) {
  admit_for_owner(batch, *this, state_mutex_, tombstones_);
  if (is_buffer_full(max_buffer_bytes_)) {
    try {
      const std::unique_lock refreshing(refresh_mutex_, std::try_to_lock);
      if (refreshing.owns_lock()) refresh_exclusively();
    } catch (const Error&) {  // a later write or refresh tries again, and reports it
    }
  }
  if (has_remote_segments_) load_ids(ids_of(batch.operations()));
  return std::make_shared<PreparedBatch>(schema(), std::move(batch), index_query);
}

v1::WriteBatchResult Shard::write(v1::WriteBatch batch, QueryIndexer index_query, PreparedBatch* prepared) {
  admit_for_owner(batch, *this, state_mutex_, tombstones_);
  const FeatureLevelScope level(batch.feature_level());
  const auto tokens = prepared == nullptr ? prepare_tokens(*schema(), batch) : nullptr;
  const AnalysisScope scope(prepared == nullptr ? tokens.get() : prepared->tokens(), batch.origin() != v1::PRIMARY);
  // The next prepare() writes a full buffer beside other writes. Until then the buffer may grow.
  const size_t max_bytes = prepared == nullptr ? max_buffer_bytes_ : 2 * max_buffer_bytes_;
  v1::WriteBatchResult results;
  FailureWriter failures;
  Parsing parsing{prepared, index_query, {}};
  refresh_if_full(max_bytes);  // fails before anything is written
  if (has_remote_segments_) load_ids(ids_of(batch.operations()));
  if (batch.origin() == v1::PRIMARY && replayed_.schema) replayed_ = {};
  bool may_refresh = true;
  size_t definition_bytes = 0;
  const auto start = std::chrono::steady_clock::now();
  for (auto& operation : *batch.mutable_operations()) {
    if (batch.origin() == v1::HISTORY && !operation.definition().empty() && operation.definition() != replayed_.bytes)
      replayed_ = LoggedDefinition::parse(operation.definition(), *schema(), name_.index);
    v1::WriteResult& result = *results.add_results();
    try {
      if (v1::IndexMapping missing; !apply(operation, batch, parsing, result, missing)) {
        results.mutable_results()->RemoveLast();
        *results.mutable_mapping_update() = std::move(missing);
        break;
      }
    } catch (const Error& error) {
      // A replay ends here. A later operation would move the checkpoint past this one, and a commit would lose it.
      if (batch.origin() != v1::PRIMARY || error.code() == ErrorCode::kIo || error.code() == ErrorCode::kCorruptIndex ||
          error.code() == ErrorCode::kShardNotFound)
        throw;
      result.set_outcome(v1::WriteResult::FAILED);
      failures.describe(error, *result.mutable_failure());
    } catch (const RemoteFailure& failure) {
      if (batch.origin() != v1::PRIMARY) throw;
      result.set_outcome(v1::WriteResult::FAILED);
      failures.describe(Error(failure.code, failure.what()), *result.mutable_failure());
    }
    try {
      if (may_refresh) refresh_if_full(max_bytes);
    } catch (const Error& error) {
      if (error.code() != ErrorCode::kDiskFull && error.code() != ErrorCode::kCircuitBreaking) throw;
      may_refresh = false;  // the batch is in the buffer; the next one fails
    }
    definition_bytes += result.definition().size();
    if (!may_go_on(batch, definition_bytes, start)) break;
  }
  if (results.has_mapping_update() && batch.origin() == v1::PRIMARY && !has_remote_segments_) {
    const auto exists = [&](const std::string& id) {
      const std::lock_guard state(state_mutex_);
      // A segment may have moved to a bucket since. A failed read would lose the results, and so fail the shard.
      return has_remote_segments_ || find_version_locked(id, 0).exists;
    };
    add_later_fields(parsing.extended, {batch, results.results_size(), prepared, exists},
                     *results.mutable_mapping_update());
  }
  return results;
}

bool Shard::apply(v1::WriteOperation& operation, const v1::WriteBatch& batch, Parsing& parsing, v1::WriteResult& result,
                  v1::IndexMapping& missing) {
  const bool primary = batch.origin() == v1::PRIMARY, is_delete = operation.type() == v1::WriteOperation::DELETE;
  const std::string& id = operation.id();
  if (id.empty() || id.size() > 512)
    reject_argument("id is too long, must be no longer than 512 bytes but was: " + std::to_string(id.size()));
  if (operation.type() == v1::WriteOperation::UPDATE) reject_argument("the engine does not support updates");

  const bool is_prepared = operation.prepared() != 0 && parsing.prepared != nullptr;
  PreparedBatch::Entry own;
  if (!is_prepared) own.document = {id, operation.routing(), std::move(*operation.mutable_source())};
  auto& [document, parsed] = is_prepared ? parsing.prepared->entry(operation) : own;
  std::shared_ptr<const Schema> own_schema;
  if (!is_delete && !parsed) own_schema = replayed_.schema ? replayed_.schema : schema();
  std::optional<Error> failure;  // a version conflict comes first
  bool is_mapped = true;
  try {
    parsing.own.clear();
    if (own_schema != nullptr) {
      const ParseOptions options = parse_options(batch, operation, parsing.index_query);
      is_mapped = parsing.own.add(*own_schema, document, options, missing);
      if (!is_mapped && primary) {
        const AllocationGuard guard;
        std::string extension = missing.SerializeAsString();
        if (own_schema != parsing.extended_from || extension != parsing.extension) {
          parsing.extended = with_fields(*own_schema, missing);
          parsing.extended_from = own_schema;
          parsing.extension = std::move(extension);
        }
        check_with_new_fields(parsing.extended, document, options);
      }
      if (!is_mapped && replayed_.schema) {  // a damaged log has lost the definition of this document
        replayed_ = {};
        missing.Clear();
        own_schema = schema();
        is_mapped = parsing.own.add(*own_schema, document, options, missing);
      }
    }
  } catch (const Error& error) {
    failure = error;
  } catch (const std::bad_alloc&) {
    failure = Error(ErrorCode::kCircuitBreaking, kMemoryExhausted);
  }

  const std::lock_guard writing(write_mutex_);
  std::unique_lock state(state_mutex_);
  check_open_locked();
  const int64_t gc_millis = batch.has_gc_deletes_millis() ? batch.gc_deletes_millis() : kTombstoneMillis;
  const DocVersion current = find_version_locked(id, expired_millis(batch.now_millis(), gc_millis));
  DocNumbers numbers{operation.seq_no(), operation.version(), operation.primary_term()};
  if (primary) {
    check_version(operation, current.exists, current.known, current.numbers);
    numbers.seq_no = checkpoint_ + 1;
    numbers.primary_term = batch.primary_term();
    if (operation.version_type() == v1::INTERNAL) numbers.version = current.known ? current.numbers.version + 1 : 1;
    if (!is_delete && segment_docs_ + buffer_->documents.doc_count() >= max_docs_)
      reject_argument("number of documents in the shard cannot exceed [" + std::to_string(max_docs_) + "]");
  } else if (numbers.seq_no <= checkpoint_) {
    result.set_outcome(v1::WriteResult::NOOP);
    result.set_seq_no(numbers.seq_no);
    return true;
  }
  if (failure) throw *failure;
  if (!is_mapped) {
    if (!is_prepared) operation.set_source(std::move(own.document.source));  // for add_later_fields
    return false;
  }
  if (!is_delete) {
    state.unlock();
    const auto& used = parsed ? parsing.prepared->schema() : own_schema;
    const bool logs_definition = batch.returns_definitions() && buffer_->logged != used;
    if (logs_definition) {
      if (logged_.schema != used) logged_ = LoggedDefinition::of(used);
      result.set_definition(logged_.bytes);
    }
    try {
      const AllocationGuard guard(AllocationGuard::Work::kEssential);
      buffer_->documents.index(parsed ? parsing.prepared->documents() : parsing.own, parsed.value_or(0));
    } catch (const std::bad_alloc&) {
      state.lock();
      closed_ = true;  // the buffer has half of the document, so no refresh may write it
      // Every error of a replay fails its shard. The masters go on retrying a primary only after a lack of memory.
      throw Error(primary ? ErrorCode::kIo : ErrorCode::kCircuitBreaking, kMemoryExhausted);
    }
    if (logs_definition) buffer_->logged = used;
    state.lock();
  }
  try {
    if (current.exists) remove_locked(id);
  } catch (const RemoteFailure& remote) {
    if (is_delete) throw;
    closed_ = true;  // the buffer has half of the document, so no refresh may write it
    throw Error(ErrorCode::kIo, remote.what());
  }
  if (is_delete) {
    tombstones_.prune_oldest(batch.now_millis() - kTombstoneMillis);
    tombstones_.add({id, numbers, batch.now_millis() + std::max<int64_t>(0, gc_millis - kTombstoneMillis)});
  } else {
    document.seq_no = numbers.seq_no;
    document.version = numbers.version;
    document.primary_term = numbers.primary_term;
    buffer_->documents.store(std::exchange(document, {}));
    buffer_->memory.set(buffer_bytes_ = buffer_->documents.memory_bytes());
  }
  checkpoint_ = numbers.seq_no;
  using Result = v1::WriteResult;
  result.set_outcome(is_delete ? (current.exists ? Result::DELETED : Result::NOT_FOUND)
                               : (current.exists ? Result::UPDATED : Result::CREATED));
  result.set_version(numbers.version);
  result.set_seq_no(numbers.seq_no);
  result.set_primary_term(numbers.primary_term);
  return true;
}

const StoredDocument* Shard::find_buffered_locked(std::string_view id) const {
  const StoredDocument* document = buffer_->documents.find(id);
  return document == nullptr && frozen_ ? frozen_->buffer->documents.find(id) : document;
}

std::optional<Shard::SegmentDoc> Shard::find_in_segments_locked(const IdKey& id) const {
  if (id.counter != 0 && (!counter_limit_ || counter_limit_->first != id.stem)) {
    uint64_t limit = 0;
    for (const Segment& segment : segments_) limit = std::max(limit, segment.core()->stored().ids().counter_limit(id));
    counter_limit_.emplace(id.stem, limit);
  }
  if (id.counter != 0 && id.counter >= counter_limit_->second) return std::nullopt;
  for (size_t segment = segments_.size(); segment-- > 0;) {
    if (const auto doc = segments_[segment].find_live(id)) return SegmentDoc{segment, *doc};
  }
  return std::nullopt;
}

Shard::DocVersion Shard::find_version_locked(std::string_view id, int64_t expired_millis) const {
  if (const StoredDocument* document = find_buffered_locked(id))
    return {true, true, {document->seq_no, document->version, document->primary_term}};
  if (const auto found = find_in_segments_locked(IdKey(id)))
    return {true, true, segments_[found->segment].core()->stored().numbers(found->doc)};
  const Tombstone* deleted = tombstones_.find(id);
  if (deleted == nullptr || deleted->millis <= expired_millis) return {};
  return {false, true, deleted->numbers};
}

void Shard::remove_locked(std::string_view id) {
  if (buffer_->documents.remove(id)) return;
  unpublished_deletions_ = true;
  if (frozen_ && frozen_->buffer->documents.remove(id)) return;
  const auto found = find_in_segments_locked(IdKey(id));
  if (!found) return;
  Segment& segment = segments_[found->segment];
  auto& bits = mutable_live_docs_[segment.core().get()];
  if (!bits) {
    bits = segment.next_live_docs();
    segment = Segment(segment.core(), bits);
  }
  bits->clear(found->doc);
  segment.count_deletion();
}

void answer_get(const v1::GetRequest::Document& wanted, StoredDocument found, v1::GetResponse::Document& answer) {
  answer.set_seq_no(found.seq_no);
  answer.set_primary_term(found.primary_term);
  if (wanted.has_version() && wanted.version() != found.version) {
    answer.mutable_failure()->set_code(static_cast<int32_t>(ErrorCode::kVersionConflict));
    answer.mutable_failure()->set_reason(quoted(wanted.id(), "current version [" + std::to_string(found.version) +
                                                                 "] is different than the one provided [" +
                                                                 std::to_string(wanted.version()) + "]"));
    return;
  }
  answer.set_found(true);
  answer.set_routing(found.routing);
  answer.set_version(found.version);
  answer.mutable_ignored_fields()->Add(found.ignored_fields.begin(), found.ignored_fields.end());
  if (!wanted.source()) return;
  answer.set_source(std::move(found.source));
  answer.set_stored_fields(found.stored_fields);
}

void Shard::answer(const v1::GetRequest::Document& wanted, bool realtime, v1::GetResponse::Document& answer) const {
  const IdKey id(wanted.id());
  if (!realtime) {
    const auto searchable = snapshot();
    for (const Segment& segment : searchable->segments() | std::views::reverse) {
      if (const auto doc = segment.find_live(id))
        return answer_get(wanted, segment.document_for_get(*doc, wanted.source()), answer);
    }
  }
  auto lock = EventLoop::lock_or_leave(state_mutex_);
  if (const StoredDocument* document = realtime ? find_buffered_locked(wanted.id()) : nullptr)
    return answer_get(wanted, *document, answer);
  if (const auto found = realtime ? find_in_segments_locked(id) : std::nullopt) {
    const Segment segment(segments_[found->segment].core(), nullptr);
    lock.unlock();  // the core is immutable
    auto read = [&] { answer_get(wanted, segment.document_for_get(found->doc, wanted.source()), answer); };
    if (segment.is_remote() && run_if_cached(std::chrono::seconds(1), read)) return;
    if (segment.is_remote())
      load_in_rounds(StoredFieldsReader::kParts,
                     [&](size_t part) { segment.core()->stored().touch(found->doc, part, wanted.source()); });
    return read();
  }
  if (const Tombstone* deleted = tombstones_.find(wanted.id())) {
    answer.set_seq_no(deleted->numbers.seq_no);
    answer.set_primary_term(deleted->numbers.primary_term);
  }
}

v1::GetResponse answer_gets(const v1::GetRequest& request, const DocumentGetter& get) {
  v1::GetResponse response;
  size_t total = 0;
  for (const auto& wanted : request.documents()) {
    v1::GetResponse::Document& document = *response.add_documents();
    document.set_id(wanted.id());
    get(wanted, document);
    const size_t bytes = document.ByteSizeLong();
    if (request.max_source_bytes() > 0 && (total += bytes) > request.max_source_bytes()) {
      response.set_next_source_bytes(bytes);
      response.mutable_documents()->RemoveLast();
      break;
    }
  }
  return response;
}

v1::GetResponse Shard::get(const v1::GetRequest& request) const {
  if (request.has_tombstones()) {
    const std::lock_guard state(state_mutex_);
    return list_tombstones(request.tombstones(), tombstones_);
  }
  expire_pages();
  if (has_remote_segments_) load_ids(ids_of(request.documents()));
  const bool realtime = !request.has_realtime() || request.realtime();
  return answer_gets(request, [&](const auto& wanted, auto& document) { answer(wanted, realtime, document); });
}

}  // namespace diagon
