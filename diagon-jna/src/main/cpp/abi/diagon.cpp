// Over 400 lines, because it has every function of diagon.h, and they share the tables of handles.
#include "diagon/diagon.h"

#include <malloc.h>

#include <cstdlib>
#include <cstring>
#include <memory>
#include <mutex>
#include <new>
#include <string>
#include <vector>

#include "abi/signal_stack.h"
#include "analysis/library_tokens.h"
#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "base/event_loop.h"
#include "base/group_memory.h"
#include "base/memory.h"
#include "base/scheduler.h"
#include "base/text_library.h"
#include "diagon/v1/cache.pb.h"
#include "encoding/zstd_frame.h"
#include "mapping/analyze.h"
#include "mapping/schema.h"
#include "query/percolate/needed_terms.h"
#include "query/script/script.h"
#include "query/script/script_call.h"
#include "query/time_range.h"
#include "search/fetcher.h"
#include "search/get_fields.h"
#include "search/search.h"
#include "search/security/restricted_snapshot.h"
#include "search/slices.h"
#include "search/usage.h"
#include "shard/combine.h"
#include "shard/remote_segment.h"
#include "shard/segment_stats.h"
#include "shard/shard.h"

namespace {

using namespace diagon::v1;  // NOLINT: the protobuf messages
using diagon::AllocationGuard;
using diagon::Error;
using diagon::ErrorCode;
using diagon::MemoryOwner;

constexpr size_t kMaxErrorBytes = 16 << 10;
thread_local std::string last_error;

// Maps handles to objects. A handle is a slot (low 32 bits) and how often the slot was used (high 32 bits), so that a
// closed handle never becomes valid again. A call works for the MemoryOwner of its handle, and passes it on to the
// handles that it opens. Thread-safe.
template <typename T>
class HandleTable {
 public:
  // A call with an invalid handle fails with this code.
  explicit HandleTable(ErrorCode invalid = ErrorCode::kIllegalState) : invalid_(invalid) {}

  uint64_t add(std::shared_ptr<T> object) {
    std::lock_guard lock(mutex_);
    size_t slot;
    if (free_.empty()) {
      slot = slots_.size();
      slots_.emplace_back();
    } else {
      slot = free_.back();
      free_.pop_back();
    }
    slots_[slot].object = std::move(object);
    slots_[slot].owner = MemoryOwner::current;
    return static_cast<uint64_t>(++slots_[slot].uses) << 32 | slot;
  }

  std::shared_ptr<T> get(uint64_t handle) const {
    std::lock_guard lock(mutex_);
    const Slot& slot = slots_[check(handle)];
    if (slot.owner != nullptr) MemoryOwner::current = slot.owner;
    return slot.object;
  }

  // Closes the handle. The object is destroyed when the last running call that uses it ends.
  std::shared_ptr<T> remove(uint64_t handle) {
    std::lock_guard lock(mutex_);
    size_t slot = check(handle);
    free_.push_back(static_cast<uint32_t>(slot));
    return std::move(slots_[slot].object);
  }

  size_t size() const {
    std::lock_guard lock(mutex_);
    return slots_.size() - free_.size();
  }

 private:
  struct Slot {
    std::shared_ptr<T> object;
    MemoryOwner* owner = nullptr;
    uint32_t uses = 0;
  };

  size_t check(uint64_t handle) const {
    size_t slot = handle & UINT32_MAX;
    if (slot >= slots_.size() || slots_[slot].uses != handle >> 32 || !slots_[slot].object) {
      throw Error(invalid_, "handle is closed or was never opened [" + std::to_string(handle) + "]");
    }
    return slot;
  }

  const ErrorCode invalid_;
  mutable std::mutex mutex_;
  std::vector<Slot> slots_;
  std::vector<uint32_t> free_;
};

// A request may still use a shard that has just been deleted or moved. The coordinator then tries another copy.
HandleTable<diagon::Shard>& shards() {
  // Never destroyed, because threads may outlive static objects.
  static auto& table = *new HandleTable<diagon::Shard>(ErrorCode::kShardNotFound);
  return table;
}

HandleTable<const diagon::ShardSnapshot>& searchers() {
  static auto& table = *new HandleTable<const diagon::ShardSnapshot>;
  return table;
}

HandleTable<diagon::PreparedBatch>& prepared_batches() {
  static auto& table = *new HandleTable<diagon::PreparedBatch>;
  return table;
}

HandleTable<const diagon::View>& views() {
  static auto& table = *new HandleTable<const diagon::View>;
  return table;
}

HandleTable<const diagon::ViewTransfer>& transfers() {
  static auto& table = *new HandleTable<const diagon::ViewTransfer>;
  return table;
}

HandleTable<diagon::PageCache>& caches() {
  static auto& table = *new HandleTable<diagon::PageCache>;
  return table;
}

std::shared_ptr<diagon::PageCache> cache_or_null(diagon_cache cache) {
  return cache == 0 ? nullptr : caches().get(cache);
}

diagon::Shard::MergeListener with_handle(diagon_merge_listener listener) {
  if (listener == nullptr) return nullptr;
  return [listener](auto merged) { listener(transfers().add(std::move(merged))); };
}

void ensure_signal_stack() noexcept { thread_local const diagon::SignalStack stack; }

// A callback runs within the AllocationGuard of its caller, so this allocation may fail.
void set_last_error(const char* message) noexcept {
  try {
    // The string of each thread keeps its capacity, and nothing counts it.
    last_error = std::string_view(message).substr(0, kMaxErrorBytes);
  } catch (const std::bad_alloc&) {
    last_error = "out of memory";  // so short that the string needs no allocation
  }
}

// Runs the body, and translates exceptions to an error code and a message for diagon_last_error.
template <typename F>
int32_t guarded_without_pin(F&& body) noexcept {
  ensure_signal_stack();
  const struct OuterOwner {
    MemoryOwner* owner = MemoryOwner::current;
    ~OuterOwner() { MemoryOwner::current = owner; }
  } outer;
  try {
    const diagon::AnalysisScope scope;
    body();
    return DIAGON_OK;
  } catch (const Error& error) {
    set_last_error(error.what());
    return static_cast<int32_t>(error.code());
  } catch (const diagon::WorkerThreadRequired& refusal) {
    set_last_error(refusal.what());
    return static_cast<int32_t>(ErrorCode::kWorkerThreadRequired);
  } catch (const diagon::RemoteFailure& failure) {
    set_last_error(failure.what());
    return static_cast<int32_t>(failure.code);
  } catch (const diagon::Cancelled& cancelled) {
    set_last_error(cancelled.what());
    return static_cast<int32_t>(ErrorCode::kTaskCancelled);
  } catch (const std::bad_alloc&) {
    set_last_error(diagon::kMemoryExhausted);
    return static_cast<int32_t>(ErrorCode::kCircuitBreaking);
  } catch (const std::exception& error) {
    set_last_error(error.what());
  } catch (...) {
    set_last_error("unknown native error");
  }
  return static_cast<int32_t>(ErrorCode::kInternal);
}

// For all calls but the long ones, which would keep the caches from evicting.
template <typename F>
int32_t guarded(F&& body) noexcept {
  return guarded_without_pin([&] {
    const diagon::CachePin pin;
    body();
  });
}

// For calls that change no shard, so that any of their allocations may fail.
template <typename F>
int32_t guarded_read(F&& body, const volatile int32_t* cancelled = nullptr) noexcept {
  const int32_t code = guarded([&] {
    AllocationGuard::admit_call();
    const diagon::CancellationScope cancellation(cancelled);
    const AllocationGuard guard;
    body();
  });
  // Code between the check and this function may have turned the cancellation into any error.
  const bool is_overdue = code != DIAGON_OK && diagon::EventLoop::is_overdue();
  return is_overdue ? static_cast<int32_t>(ErrorCode::kWorkerThreadRequired) : code;
}

// A replay needs no admission, because the node has held its operations before.
void admit(const WriteBatch& batch) {
  if (batch.origin() == PRIMARY) AllocationGuard::admit_growth();
}

template <typename Message>
Message decode(const uint8_t* bytes, int64_t length) {
  Message message;
  if (length < 0 || length > INT32_MAX || !message.ParseFromArray(bytes, static_cast<int>(length))) {
    throw Error(ErrorCode::kIllegalArgument, "request is malformed [" + std::to_string(length) + "]");
  }
  return message;
}

// Returns where a response of this size goes: the caller's buffer if it is large enough, otherwise new memory that the
// caller frees.
uint8_t* response_buffer(size_t size, diagon_buffer* out) {
  if (out->data == nullptr || out->length < 0 || size > static_cast<uint64_t>(out->length)) {
    AllocationGuard::admit(size);
    auto* data = static_cast<uint8_t*>(std::malloc(size == 0 ? 1 : size));
    if (data == nullptr) throw std::bad_alloc();
    out->data = data;
  }
  out->length = static_cast<int64_t>(size);
  return out->data;
}

void write_response(const google::protobuf::MessageLite& message, diagon_buffer* out, diagon::EncodedFields more = {}) {
  size_t size = message.ByteSizeLong();
  for (std::string_view part : more) size += part.size();
  auto* to = reinterpret_cast<char*>(message.SerializeWithCachedSizesToArray(response_buffer(size, out)));
  for (std::string_view part : more) to += part.copy(to, part.size());
}

void write_bytes(std::string_view bytes, diagon_buffer* out) {
  std::memcpy(response_buffer(bytes.size(), out), bytes.data(), bytes.size());
}

diagon::Answer response_writer(diagon_buffer* out) {
  return [out](const google::protobuf::MessageLite& message, diagon::EncodedFields more) {
    write_response(message, out, more);
  };
}

std::string_view view(const uint8_t* bytes, int64_t length) {
  return {reinterpret_cast<const char*>(bytes), static_cast<size_t>(length)};
}

}  // namespace

int32_t diagon_abi_version(void) noexcept { return DIAGON_ABI_VERSION; }

int64_t diagon_last_error(uint8_t* message, int64_t capacity) noexcept {
  if (message != nullptr && capacity > 0)
    std::memcpy(message, last_error.data(), std::min(last_error.size(), static_cast<size_t>(capacity)));
  return static_cast<int64_t>(last_error.size());
}

void diagon_buffer_free(diagon_buffer* buffer) noexcept {
  std::free(buffer->data);
  *buffer = {nullptr, 0};
}

int32_t diagon_shard_open(const uint8_t* path, int64_t path_length, const uint8_t* config, int64_t config_length,
                          diagon_shard* out) noexcept {
  return guarded([&] {
    const auto decoded = decode<ShardConfig>(config, config_length);
    MemoryOwner::current = &MemoryOwner::of(decoded.owner(), decoded.index_name());
    MemoryOwner::admit_within_limit();
    decoded.committed() ? AllocationGuard::admit_call() : AllocationGuard::admit_growth();
    auto shard = [&] {
      const AllocationGuard guard(decoded.committed() ? AllocationGuard::Work::kEssential
                                                      : AllocationGuard::Work::kBackground);
      return std::make_shared<diagon::Shard>(std::string(view(path, path_length)), decoded,
                                             cache_or_null(decoded.cache()));
    }();
    *out = shards().add(std::move(shard));
  });
}

int32_t diagon_combine(const uint8_t* request, int64_t request_length) noexcept {
  return guarded_without_pin([&] {
    const auto decoded = decode<CombineRequest>(request, request_length);
    const AllocationGuard guard(AllocationGuard::Work::kBackground);
    diagon::combine(decoded, cache_or_null(decoded.cache()));
  });
}

int32_t diagon_describe_commit(const uint8_t* path, int64_t path_length, diagon_buffer* out) noexcept {
  return guarded([&] { write_response(diagon::describe_commit(std::string(view(path, path_length))), out); });
}

int32_t diagon_wanted_time_range(const uint8_t* request, int64_t request_length, diagon_buffer* out) noexcept {
  return guarded_read(
      [&] { write_response(diagon::wanted_time_range(decode<MayMatchRequest>(request, request_length)), out); });
}

int32_t diagon_verify_file(const uint8_t* path, int64_t path_length) noexcept {
  return guarded_without_pin([&] { diagon::SectionFile::map(std::string(view(path, path_length)))->verify(); });
}

int32_t diagon_compress(const uint8_t* bytes, int64_t length, diagon_buffer* out) noexcept {
  return guarded([&] { write_bytes(diagon::compress_frame(view(bytes, length)), out); });
}

int32_t diagon_decompress(const uint8_t* frame, int64_t length, int64_t max_length, diagon_buffer* out) noexcept {
  return guarded(
      [&] { write_bytes(diagon::decompress_frame(view(frame, length), static_cast<size_t>(max_length)), out); });
}

int32_t diagon_cache_open(const uint8_t* config, int64_t config_length, diagon_page_loader loader, uint64_t context,
                          diagon_cache* out) noexcept {
  return guarded([&] {
    const auto decoded = decode<CacheConfig>(config, config_length);
    *out = caches().add(std::make_shared<diagon::PageCache>(
        diagon::PageCache::Options{decoded.directory(), decoded.max_bytes(), decoded.max_excess_bytes()},
        [loader, context](uint64_t ticket, const diagon::BlobRange& range) {
          const std::string file = diagon::describe(range).SerializeAsString();
          return loader(context, ticket, reinterpret_cast<const uint8_t*>(file.data()), std::ssize(file)) == DIAGON_OK;
        }));
  });
}

int32_t diagon_cache_close(diagon_cache cache) noexcept {
  return guarded([&] { caches().remove(cache); });
}

int32_t diagon_cache_loaded(diagon_cache cache, uint64_t ticket, int32_t failed, const uint8_t* bytes,
                            int64_t length) noexcept {
  return guarded_without_pin([&] {
    if (failed != 0) return caches().get(cache)->fail(ticket, std::string(view(bytes, length)));
    caches().get(cache)->finish(ticket, view(bytes, length));
  });
}

int32_t diagon_cache_trim(diagon_cache cache, uint64_t bytes, diagon_buffer* out) noexcept {
  return guarded_without_pin([&] {
    caches().get(cache)->trim(bytes);
    const diagon::PageCache::Stats counted = caches().get(cache)->stats();
    CacheStats stats;
    stats.set_bytes(counted.bytes);
    stats.set_hits(counted.hits);
    stats.set_misses(counted.misses);
    stats.set_evicted_bytes(counted.evicted_bytes);
    write_response(stats, out);
  });
}

int32_t diagon_cache_files(diagon_cache cache, const uint8_t* request, int64_t request_length,
                           diagon_buffer* out) noexcept {
  return guarded([&] {
    const auto wanted = decode<CachedFilesRequest>(request, request_length);
    CachedFiles files;
    for (const auto& use : caches().get(cache)->files(wanted.blob_prefix(), wanted.with_chunks())) {
      CachedFiles::File& file = *files.add_files();
      *file.mutable_file() = diagon::describe(use.file);
      file.set_open(use.is_open);
      file.mutable_hot_chunks()->Add(use.hot_chunks.begin(), use.hot_chunks.end());
    }
    write_response(files, out);
  });
}

int32_t diagon_cache_warm(diagon_cache cache, const uint8_t* files, int64_t files_length, int64_t millis) noexcept {
  return guarded_without_pin([&] {
    const auto decoded = decode<CachedFiles>(files, files_length);
    std::vector<diagon::PageCache::FileUse> uses;
    for (const auto& file : decoded.files())
      uses.push_back({diagon::blob_range(file.file()), false, {file.hot_chunks().begin(), file.hot_chunks().end()}});
    caches().get(cache)->warm(uses, std::chrono::milliseconds(millis));
  });
}

int32_t diagon_shard_release_files(diagon_shard shard, const uint8_t* uploaded, int64_t uploaded_length,
                                   int32_t* changed) noexcept {
  return guarded(
      [&] { *changed = shards().get(shard)->release_files(decode<ShardView>(uploaded, uploaded_length)) ? 1 : 0; });
}

int32_t diagon_shard_download_file(diagon_shard shard, int32_t* changed) noexcept {
  return guarded_without_pin([&] { *changed = shards().get(shard)->download_file() ? 1 : 0; });
}

void diagon_set_event_loop(int32_t enabled) noexcept {
  thread_local std::optional<std::pair<diagon::EventLoop, diagon::NoDiskWait>> scope;
  scope.reset();
  if (enabled != 0) scope.emplace();
}

void diagon_set_text_library(diagon_text_library library) noexcept { diagon::text_library::set(library); }

int32_t diagon_text_return(void* response, const uint8_t* message, int64_t message_length) noexcept {
  return guarded([&] { *static_cast<TextResponse*>(response) = decode<TextResponse>(message, message_length); });
}

int32_t diagon_check_definition(const uint8_t* config, int64_t config_length) noexcept {
  return guarded_read([&] { diagon::check_definition(decode<ShardConfig>(config, config_length)); });
}

int32_t diagon_shard_close(diagon_shard shard) noexcept {
  return guarded([&] {
    shards().remove(shard)->close();
    // The allocator keeps some freed memory for each thread. Without a trim, a deleted index would still occupy memory.
    // A trim walks the whole heap, so with thousands of shards only every hundredth closing has one.
    size_t open = shards().size();
    if (open < 100 || open % 100 == 0) malloc_trim(0);
  });
}

int32_t diagon_shard_apply_mapping(diagon_shard shard, const uint8_t* mapping, int64_t mapping_length) noexcept {
  return guarded([&] {
    const auto target = shards().get(shard);
    const auto decoded = decode<IndexMapping>(mapping, mapping_length);
    const bool is_newer = decoded.version() > target->schema()->mapping().version();
    is_newer ? AllocationGuard::admit_growth() : AllocationGuard::admit_call();
    if (is_newer) MemoryOwner::admit_within_limit();
    target->apply_mapping(decoded);
  });
}

int32_t diagon_shard_apply_analysis(diagon_shard shard, const uint8_t* analysis, int64_t analysis_length) noexcept {
  return guarded([&] {
    AllocationGuard::admit_growth();
    const auto target = shards().get(shard);
    MemoryOwner::admit_within_limit();
    target->apply_analysis(decode<AnalysisSettings>(analysis, analysis_length));
  });
}

int32_t diagon_shard_needs_prepare(diagon_shard shard, int32_t* out) noexcept {
  return guarded([&] { *out = shards().get(shard)->schema()->has_library_analyzers() ? 1 : 0; });
}

int32_t diagon_shard_prepare(diagon_shard shard, const uint8_t* batch, int64_t batch_length,
                             diagon_prepared* out) noexcept {
  return guarded([&] {
    const auto target = shards().get(shard);
    auto writes = decode<WriteBatch>(batch, batch_length);
    admit(writes);
    *out = prepared_batches().add(target->prepare(std::move(writes), diagon::index_percolator_query));
  });
}

int32_t diagon_prepared_close(diagon_prepared prepared) noexcept {
  return guarded([&] { prepared_batches().remove(prepared); });
}

int32_t diagon_shard_write(diagon_shard shard, const uint8_t* batch, int64_t batch_length,
                           diagon_buffer* out) noexcept {
  return guarded([&] {
    auto target = shards().get(shard);
    auto writes = decode<WriteBatch>(batch, batch_length);
    admit(writes);
    const auto prepared = writes.prepared() == 0 ? nullptr : prepared_batches().get(writes.prepared());
    write_response(target->write(std::move(writes), diagon::index_percolator_query, prepared.get()), out);
  });
}

int32_t diagon_shard_get(diagon_shard shard, const uint8_t* request, int64_t request_length,
                         const volatile int32_t* cancelled, diagon_buffer* out) noexcept {
  auto read = [&] {
    const auto open = shards().get(shard);
    diagon::EventLoop::leave_if_large(static_cast<size_t>(request_length));
    const auto get = decode<GetRequest>(request, request_length);
    auto response = get.restriction().empty() ? open->get(get) : diagon::get_restricted(*open, get);
    diagon::add_stored_fields(*open, get, response);
    write_response(response, out);
  };
  return guarded_read(read, cancelled);
}

int32_t diagon_shard_refresh(diagon_shard shard, int32_t* changed) noexcept {
  return guarded([&] { *changed = shards().get(shard)->refresh() ? 1 : 0; });
}

int32_t diagon_view_open(diagon_shard shard, diagon_view* out, uint64_t* generation, int64_t* checkpoint) noexcept {
  return guarded([&] {
    auto current = shards().get(shard)->view();
    *generation = current->generation;
    *checkpoint = current->checkpoint;
    *out = views().add(std::move(current));
  });
}

int32_t diagon_view_close(diagon_view handle) noexcept {
  return guarded([&] { views().remove(handle); });
}

int32_t diagon_shard_commit(diagon_shard shard, diagon_view handle) noexcept {
  return guarded([&] {
    const AllocationGuard guard(AllocationGuard::Work::kEssential);  // it copies all tombstones
    shards().get(shard)->commit(*views().get(handle));
  });
}

int32_t diagon_transfer_open(diagon_shard shard, diagon_view handle, diagon_view base, diagon_transfer* out) noexcept {
  return guarded([&] {
    auto transfer = [&] {
      const AllocationGuard guard(AllocationGuard::Work::kEssential);  // it copies tombstones
      return shards().get(shard)->transfer(views().get(handle), base == 0 ? diagon::View() : *views().get(base));
    }();
    *out = transfers().add(std::move(transfer));
  });
}

int32_t diagon_transfer_describe(diagon_transfer transfer, diagon_buffer* out) noexcept {
  return guarded([&] { write_response(transfers().get(transfer)->description(), out); });
}

int32_t diagon_transfer_read(diagon_transfer transfer, const uint8_t* file, int64_t file_length, uint64_t offset,
                             uint64_t length, diagon_buffer* out) noexcept {
  return guarded([&] { write_bytes(transfers().get(transfer)->read(view(file, file_length), offset, length), out); });
}

int32_t diagon_transfer_close(diagon_transfer transfer) noexcept {
  return guarded([&] { transfers().remove(transfer); });
}

int32_t diagon_shard_install(diagon_shard shard, const uint8_t* description, int64_t description_length,
                             const uint8_t* path, int64_t path_length) noexcept {
  return guarded([&] {
    AllocationGuard::admit_call();
    shards().get(shard)->install(decode<ShardView>(description, description_length),
                                 std::string(view(path, path_length)));
  });
}

int32_t diagon_shard_merge(diagon_shard shard, diagon_merge_listener listener, int32_t* merged) noexcept {
  return guarded_without_pin([&] { *merged = shards().get(shard)->merge(with_handle(listener)) ? 1 : 0; });
}

int32_t diagon_shard_merge_small(diagon_shard shard, diagon_merge_listener listener, int32_t* merged) noexcept {
  return guarded_without_pin([&] { *merged = shards().get(shard)->merge(with_handle(listener), true) ? 1 : 0; });
}

int32_t diagon_shard_force_merge(diagon_shard shard, int32_t max_num_segments, int32_t only_expunge_deletes,
                                 diagon_merge_listener listener) noexcept {
  return guarded_without_pin([&] {
    shards().get(shard)->force_merge(static_cast<size_t>(std::max(0, max_num_segments)), only_expunge_deletes != 0,
                                     with_handle(listener));
  });
}

int32_t diagon_shard_analyze(diagon_shard shard, const uint8_t* request, int64_t request_length,
                             const volatile int32_t* cancelled, diagon_buffer* out) noexcept {
  auto analyze = [&] {
    write_response(
        diagon::analyze(decode<AnalyzeRequest>(request, request_length), shards().get(shard)->schema().get()), out);
  };
  return guarded_read(analyze, cancelled);
}

int32_t diagon_analyze(const uint8_t* request, int64_t request_length, const volatile int32_t* cancelled,
                       diagon_buffer* out) noexcept {
  return guarded_read(
      [&] { write_response(diagon::analyze(decode<AnalyzeRequest>(request, request_length), nullptr), out); },
      cancelled);
}

int32_t diagon_shard_stats(diagon_shard shard, diagon_buffer* out) noexcept {
  return guarded([&] { write_response(shards().get(shard)->stats(), out); });
}

int32_t diagon_shard_clear_query_cache(diagon_shard shard) noexcept {
  return guarded([&] { shards().get(shard)->clear_query_cache(); });
}

int32_t diagon_shard_clear_fielddata(diagon_shard shard, const uint8_t* field, int64_t field_length) noexcept {
  return guarded([&] { shards().get(shard)->clear_fielddata(std::string(view(field, field_length))); });
}

int32_t diagon_shard_cache_vectors(diagon_shard shard, int32_t cached) noexcept {
  return guarded([&] {
    const auto snapshot = shards().get(shard)->snapshot();
    for (const auto& segment : snapshot->segments()) {
      for (const auto* field : segment.core()->vectors()) field->set_cached(cached != 0);
    }
  });
}

int32_t diagon_searcher_open(diagon_shard shard, diagon_searcher* out, uint64_t* generation) noexcept {
  return guarded([&] {
    auto snapshot = shards().get(shard)->snapshot();
    *generation = snapshot->generation();
    *out = searchers().add(std::move(snapshot));
  });
}

int32_t diagon_searcher_check_share(diagon_searcher searcher) noexcept {
  return guarded([&] {
    searchers().get(searcher);  // sets the owner
    if (MemoryOwner::current != nullptr) MemoryOwner::current->admit(diagon::MemoryCategory::kWriteBuffers, 0);
  });
}

int32_t diagon_searcher_segments(diagon_searcher searcher, diagon_buffer* out) noexcept {
  return guarded([&] {
    const auto snapshot = searchers().get(searcher);
    diagon::v1::EngineStats stats;
    for (const auto& segment : snapshot->segments()) *stats.add_searchable_segments() = diagon::segment_stats(segment);
    diagon::add_time_ranges(*snapshot, stats);
    write_response(stats, out);
  });
}

int32_t diagon_searcher_close(diagon_searcher searcher) noexcept {
  return guarded([&] { searchers().remove(searcher); });
}

int32_t diagon_search(diagon_searcher searcher, const uint8_t* request, int64_t request_length, uint32_t ordinal,
                      int64_t timeout_millis, const volatile int32_t* cancelled, diagon_buffer* out) noexcept {
  auto search = [&] {
    diagon::search(*searchers().get(searcher), view(request, request_length), ordinal, timeout_millis, cancelled,
                   response_writer(out));
  };
  return guarded_read(search, cancelled);
}

void diagon_search_usage(int64_t* out) noexcept {
  static_assert(sizeof(diagon::SearchUsage) == 5 * sizeof(int64_t));
  std::memcpy(out, &diagon::search_usage, sizeof(diagon::SearchUsage));
}

int32_t diagon_fetch(diagon_searcher searcher, const uint8_t* spec, int64_t spec_length, const uint32_t* docs,
                     int64_t doc_count, diagon_buffer* out, const volatile int32_t* cancelled) noexcept {
  auto fetch = [&] {
    diagon::fetch(*searchers().get(searcher), view(spec, spec_length), docs, static_cast<size_t>(doc_count), cancelled,
                  response_writer(out));
  };
  return guarded_read(fetch, cancelled);
}

int32_t diagon_statistics(diagon_searcher searcher, const uint8_t* request, int64_t request_length,
                          const volatile int32_t* cancelled, diagon_buffer* out) noexcept {
  return guarded_read(
      [&] { diagon::statistics(*searchers().get(searcher), view(request, request_length), response_writer(out)); },
      cancelled);
}

void diagon_script_set_host(diagon_script_host host) noexcept { diagon::set_script_host(host); }

int32_t diagon_script_read(diagon_script_call* call, const char* field, int64_t field_length, int32_t from,
                           int32_t count, diagon_script_column* out) noexcept {
  return guarded([&] {
    *out = static_cast<diagon::ScriptCall*>(call)->read(std::string(field, static_cast<size_t>(field_length)),
                                                        static_cast<uint32_t>(from), static_cast<uint32_t>(count),
                                                        diagon::fetch_stored_field);
  });
}

int32_t diagon_script_return(diagon_script_call* call, const uint8_t* values, int64_t values_length) noexcept {
  return guarded(
      [&] { static_cast<diagon::ScriptCall*>(call)->returned = decode<ScriptValues>(values, values_length); });
}

int64_t diagon_memory_bytes(int32_t category) noexcept {
  if (category < 0 || static_cast<uint32_t>(category) >= diagon::kMemoryCategories) return -1;
  return static_cast<int64_t>(diagon::native_memory::bytes(static_cast<diagon::MemoryCategory>(category)));
}

int32_t diagon_file_version(int32_t version) noexcept {
  return guarded([&] { diagon::set_written_file_version(static_cast<uint32_t>(version)); });
}

void diagon_set_scheduler(diagon_group_source group, diagon_await_turn await_turn) noexcept {
  diagon::scheduler::set(group, await_turn);
}

int64_t diagon_group_bytes(int64_t key) noexcept {
  return diagon::GroupMemory::bytes_of(key) + static_cast<int64_t>(MemoryOwner::bytes_of(key));
}

void diagon_search_threads(int32_t threads) noexcept {
  diagon::slice_settings().max_threads = static_cast<uint32_t>(std::max(threads, 1));
}

void diagon_memory_limit(int64_t bytes, int64_t process_bytes) noexcept {
  AllocationGuard::set_process_limit(static_cast<uint64_t>(process_bytes < 0 ? 0 : process_bytes));
  diagon::native_memory::set_limit(static_cast<uint64_t>(bytes < 0 ? 0 : bytes));
  // By default the allocator raises both thresholds when large buffers are freed, and then keeps up to 64 MB in each
  // arena. With lower thresholds, the kernel would have to clear new pages for every search that needs more memory.
  mallopt(M_MMAP_THRESHOLD, 4 << 20);
  mallopt(M_TRIM_THRESHOLD, 8 << 20);
  // A bulk frees thousands of small strings. In fast bins, the next large allocation would visit each of them again.
  mallopt(M_MXFAST, 0);
}
