#include <algorithm>

#include "base/error.h"
#include "base/utf8.h"
#include "shard/shard.h"

namespace diagon {
namespace {

std::string quoted(std::string_view id, const std::string& rest) {
  return "[" + std::string(id) + "]: version conflict, " + rest;
}

// Describes the failed operations of a batch. A message may quote a whole value, or a long part of the mapping for each
// operation, and the caller has no memory for that.
class FailureWriter {
 public:
  void describe(const Error& error, v1::Failure& failure) {
    const size_t length = written_ < kDetailedBytes ? kLongReason : kShortReason;
    failure.set_code(static_cast<int32_t>(error.code()));
    // A message may end in a part of a character. Java could not read the result, and the shard would fail.
    failure.set_reason(
        map_code_points(std::string_view(error.what()).substr(0, length), [](int32_t valid) { return valid; }));
    written_ += failure.reason().size();
    if (error.cause() != nullptr) describe(*error.cause(), *failure.mutable_caused_by());
  }

 private:
  static constexpr size_t kDetailedBytes = 4 << 20, kLongReason = 4096, kShortReason = 128;
  size_t written_ = 0;
};

ParseOptions options_of(const v1::WriteBatch& batch, const v1::WriteOperation& operation) {
  // A mapping is a nested message, and protobuf parses at most 100 levels.
  constexpr uint32_t kMaxDepth = 50;
  ParseOptions options{{SIZE_MAX, kMaxDepth},  SIZE_MAX, batch.origin() == v1::HISTORY,
                       batch.leave_unmapped(), false,    !operation.routing().empty()};
  if (batch.origin() == v1::PRIMARY) {
    options.limits.fields = batch.max_fields() == 0 ? 1000 : batch.max_fields();
    options.limits.depth = std::min(batch.max_depth() == 0 ? 20 : batch.max_depth(), kMaxDepth);
    options.max_nested = batch.has_max_nested_objects() ? batch.max_nested_objects() : 10'000;
  }
  return options;
}

[[noreturn]] void conflict(std::string_view id, const std::string& rest) {
  throw Error(ErrorCode::kVersionConflict, quoted(id, rest));
}

// Passes the texts of documents to the tokens that are prepared. See ParseOptions::only_library_texts.
class LibraryTextSink final : public FieldSink {
 public:
  explicit LibraryTextSink(PreparedTokens& tokens) : tokens_(tokens) {}

  void text(const FieldDef& field, std::string_view value) override { tokens_.add(*field.library_analyzer(), value); }
  void term(const FieldDef&, std::string_view) override {}
  void number(const FieldDef&, int64_t) override {}
  bool feature(const FieldDef&, std::string_view, uint32_t) override { return true; }
  void doc_count(int64_t) override {}
  void completion(const FieldDef&, const std::vector<std::string>&, std::string_view) override {}
  void ignored(const FieldDef&) override {}
  void begin_nested(const NestedDef&) override {}
  void end_nested() override {}

 private:
  PreparedTokens& tokens_;
};

}  // namespace

std::shared_ptr<const PreparedTokens> Shard::prepare(const v1::WriteBatch& batch) const {
  const std::shared_ptr<const Schema> current = schema();
  const AnalysisScope scope(nullptr, batch.origin() != v1::PRIMARY);
  auto tokens = std::make_shared<PreparedTokens>(current->shared_analyzers());
  LibraryTextSink sink(*tokens);
  DocumentParser parser;
  for (const auto& operation : batch.operations()) {
    if (operation.source().empty() || tokens->is_full()) continue;
    ParseOptions options = options_of(batch, operation);
    options.leave_unmapped = options.only_library_texts = true;
    try {
      v1::IndexMapping missing;
      parser.parse(*current, operation.id(), operation.source(), options, sink, missing);
    } catch (const Error&) {  // the write reports it
    }
  }
  tokens->flush();
  return tokens;
}

v1::WriteBatchResult Shard::write(v1::WriteBatch batch, QueryIndexer index_query,
                                  std::shared_ptr<const PreparedTokens> tokens) {
  if (tokens == nullptr && schema()->has_library_analyzers()) tokens = prepare(batch);
  const AnalysisScope scope(tokens.get(), batch.origin() != v1::PRIMARY);
  v1::WriteBatchResult results;
  FailureWriter failures;
  std::lock_guard lock(write_mutex_);
  check_open();
  refresh_if_full_locked();  // fails before anything is written
  for (auto& operation : *batch.mutable_operations()) {
    v1::WriteResult result;
    try {
      v1::IndexMapping missing;
      if (!apply(operation, batch, index_query, result, missing)) {
        *results.mutable_mapping_update() = std::move(missing);
        update_buffer_size_locked();
        return results;
      }
    } catch (const Error& error) {
      if (error.code() == ErrorCode::kIo || error.code() == ErrorCode::kCorruptIndex) throw;
      result.set_outcome(v1::WriteResult::FAILED);
      failures.describe(error, *result.mutable_failure());
    }
    *results.add_results() = std::move(result);
    try {
      refresh_if_full_locked();
    } catch (const Error& error) {
      if (error.code() != ErrorCode::kDiskFull) throw;  // the batch is in the buffer; the next one fails
    }
  }
  update_buffer_size_locked();
  return results;
}

void Shard::refresh_if_full_locked() {
  constexpr size_t kWorthASegment = 256 * 1024;
  buffer_memory_.set(buffer_.memory_bytes());
  bool needed = buffer_.memory_bytes() > kWorthASegment && native_memory::write_buffers_are_full();
  if (needed || buffer_.memory_bytes() > max_buffer_bytes_) refresh_locked();
}

Shard::DocVersion Shard::find_version(std::string_view id) const {
  DocVersion found;
  if (const StoredDocument* document = buffer_.find(id)) {
    return {true, true, document->seq_no, document->version, document->primary_term};
  }
  for (auto segment = segments_.rbegin(); segment != segments_.rend(); ++segment) {
    if (auto doc = segment->find_live(id)) {
      const StoredFieldsReader& stored = segment->core()->stored();
      return {true, true, stored.seq_no(*doc), stored.version(*doc), stored.term(*doc)};
    }
  }
  if (auto deleted = tombstones_.find(id); deleted != tombstones_.end()) {
    found.known = true;
    found.seq_no = deleted->second.seq_no;
    found.version = deleted->second.version;
    found.primary_term = deleted->second.primary_term;
  }
  return found;
}

void Shard::check_version(const v1::WriteOperation& operation, const DocVersion& current) const {
  const std::string& id = operation.id();
  if (operation.type() == v1::WriteOperation::CREATE && current.exists) {
    conflict(id, "document already exists (current version [" + std::to_string(current.version) + "])");
  }
  if (operation.has_if_seq_no()) {
    if (!current.exists) {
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
  if (operation.version_type() != v1::INTERNAL && current.known) {
    bool greater = operation.version() > current.version;
    bool equal = operation.version_type() == v1::EXTERNAL_GTE && operation.version() == current.version;
    if (!greater && !equal) {
      conflict(id, std::string("current version [") + std::to_string(current.version) + "] is higher " +
                       (operation.version_type() == v1::EXTERNAL ? "or equal to" : "than") + " the one provided [" +
                       std::to_string(operation.version()) + "]");
    }
  }
}

bool Shard::apply(v1::WriteOperation& operation, const v1::WriteBatch& batch, QueryIndexer index_query,
                  v1::WriteResult& result, v1::IndexMapping& missing) {
  const bool primary = batch.origin() == v1::PRIMARY;
  const bool is_delete = operation.type() == v1::WriteOperation::DELETE;
  if (operation.id().empty() || operation.id().size() > 512) {
    throw Error(ErrorCode::kIllegalArgument,
                "id is too long, must be no longer than 512 bytes but was: " + std::to_string(operation.id().size()));
  }
  if (operation.type() == v1::WriteOperation::UPDATE)
    throw Error(ErrorCode::kIllegalArgument, "the engine does not support updates");
  DocVersion current = find_version(operation.id());
  int64_t seq_no = primary ? max_seq_no_ + 1 : operation.seq_no();
  int64_t term = primary ? batch.primary_term() : operation.primary_term();
  int64_t version = operation.version();
  if (primary) {
    check_version(operation, current);
    if (operation.version_type() == v1::INTERNAL) version = current.known ? current.version + 1 : 1;
  } else if (seq_no <= checkpoint_ || processed_ahead_.contains(seq_no) ||
             (current.known && current.seq_no >= seq_no)) {
    mark_processed(seq_no);
    result.set_outcome(v1::WriteResult::NOOP);
    result.set_seq_no(seq_no);
    return true;
  }
  if (is_delete) {
    buffer_.remove(operation.id());
    remove_from_segments(operation.id());
    tombstones_[operation.id()] = {seq_no, version, term, batch.now_millis()};
  } else {
    StoredDocument document{
        operation.id(), operation.routing(), std::move(*operation.mutable_source()), {}, version, seq_no, term};
    ParseOptions options = options_of(batch, operation);
    options.index_query = index_query;
    options.percolator_queries = &operation.percolator_queries();
    if (!buffer_.add(*schema_, std::move(document), options, missing)) return false;
    remove_from_segments(operation.id());
    tombstones_.erase(operation.id());
  }
  mark_processed(seq_no);
  uncommitted_ = true;
  using Result = v1::WriteResult;
  result.set_outcome(is_delete ? (current.exists ? Result::DELETED : Result::NOT_FOUND)
                               : (current.exists ? Result::UPDATED : Result::CREATED));
  result.set_version(version);
  result.set_seq_no(seq_no);
  result.set_primary_term(term);
  return true;
}

void Shard::remove_from_segments(std::string_view id) {
  for (Segment& segment : segments_) {
    auto doc = segment.find_live(id);
    if (!doc) continue;
    auto& bits = mutable_live_docs_[segment.core().get()];
    if (!bits) {
      bits = segment.live_docs() == nullptr ? std::make_shared<BitSet>(segment.max_doc(), true)
                                            : std::make_shared<BitSet>(*segment.live_docs());
      segment = Segment(segment.core(), bits);
    }
    bits->clear(*doc);
    segment.count_deletion();
    unpublished_deletions_ = true;
    return;
  }
}

void Shard::mark_processed(int64_t seq_no) {
  max_seq_no_ = std::max(max_seq_no_.load(), seq_no);
  if (seq_no <= checkpoint_) return;
  processed_ahead_.insert(seq_no);
  while (!processed_ahead_.empty() && *processed_ahead_.begin() == checkpoint_ + 1) {
    ++checkpoint_;
    processed_ahead_.erase(processed_ahead_.begin());
  }
}

// lock: of write_mutex_; owned if realtime. Released before the document is read.
std::optional<StoredDocument> Shard::find_document(const v1::GetRequest::Document& wanted, bool realtime,
                                                   std::unique_lock<std::mutex>& lock) const {
  std::shared_ptr<const ShardSnapshot> searchable;
  if (!realtime)
    searchable = snapshot();
  else if (const StoredDocument* document = buffer_.find(wanted.id()))
    return *document;
  const std::vector<Segment>& segments = realtime ? segments_ : searchable->segments();
  for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
    auto doc = segment->find_live(wanted.id());
    if (!doc) continue;
    auto core = segment->core();
    if (realtime) lock.unlock();  // the core is immutable
    return Segment(core, nullptr).document(*doc, wanted.source());
  }
  return std::nullopt;
}

void answer_get(const v1::GetRequest::Document& wanted, const StoredDocument& found,
                v1::GetResponse::Document& answer) {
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
  if (!wanted.source()) return;
  answer.set_source(found.source);
  answer.set_stored_fields(found.stored_fields);
}

v1::GetResponse Shard::get(const v1::GetRequest& request) {
  if (request.refresh()) refresh();
  bool realtime = !request.has_realtime() || request.realtime();
  v1::GetResponse response;
  size_t source_bytes = 0;
  for (const auto& wanted : request.documents()) {
    std::unique_lock lock(write_mutex_, std::defer_lock);
    auto take_lock = [&] { return request.no_wait() ? lock.try_lock() : (lock.lock(), true); };
    response.set_busy(realtime && !take_lock());
    if (response.busy()) return response;
    auto found = find_document(wanted, realtime, lock);
    response.set_busy(!found && !lock.owns_lock() && !take_lock());
    if (response.busy()) return response;
    auto* answer = response.add_documents();
    answer->set_id(wanted.id());
    if (!found) {
      if (auto deleted = tombstones_.find(wanted.id()); deleted != tombstones_.end()) {
        answer->set_seq_no(deleted->second.seq_no);
        answer->set_primary_term(deleted->second.primary_term);
      }
      continue;
    }
    answer_get(wanted, *found, *answer);
    source_bytes += answer->source().size();
    if (request.max_source_bytes() > 0 && source_bytes > request.max_source_bytes()) {
      response.set_next_source_bytes(answer->source().size());
      response.mutable_documents()->RemoveLast();
      break;
    }
  }
  return response;
}

}  // namespace diagon
