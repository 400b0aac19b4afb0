/*
 * diagon.h: the C ABI of Diagon, an engine that indexes, searches and aggregates one shard on the local disk.
 *
 * Requests and responses are protobuf messages (package diagon.v1), passed by address and length. The engine reads a
 * request during the call and does not keep it. Functions that return int32_t return DIAGON_OK or the number of an
 * error code (libraries/protocol, io.diagon.error.ErrorCode), unless they say otherwise. After an error,
 * diagon_last_error returns its message on the same thread. No function throws, prints or aborts.
 *
 * Handles are opaque numbers. A handle that is closed, or was never opened, gives an error. All functions may be called
 * from any thread. Writes to one shard are executed one at a time, in the order of the calls.
 */
#ifndef DIAGON_DIAGON_H
#define DIAGON_DIAGON_H

#include <stdint.h>

#define DIAGON_API __attribute__((visibility("default")))
#define DIAGON_OK 0
/* Changes whenever the signature or the meaning of a function changes. */
#define DIAGON_ABI_VERSION 24

#ifdef __cplusplus
extern "C" {
#define DIAGON_NOEXCEPT noexcept
#else
#define DIAGON_NOEXCEPT
#endif

typedef uint64_t diagon_shard;
typedef uint64_t diagon_searcher;
typedef uint64_t diagon_prepared;
typedef uint64_t diagon_view;
typedef uint64_t diagon_transfer;

/*
 * A response. Before the call, data points to a buffer of the caller with length bytes, or it is null and length is 0.
 * After a successful call, length is the size of the response. If it did not fit into the buffer, data points to new
 * memory, which the caller frees with diagon_buffer_free. After a failed call, nothing has changed.
 */
typedef struct diagon_buffer {
  uint8_t* data;
  int64_t length;
} diagon_buffer;

DIAGON_API int32_t diagon_abi_version(void) DIAGON_NOEXCEPT;

/* Copies up to capacity bytes of the last error message of this thread (UTF-8, not terminated). Returns the length of
 * the whole message. */
DIAGON_API int64_t diagon_last_error(uint8_t* message, int64_t capacity) DIAGON_NOEXCEPT;

DIAGON_API void diagon_buffer_free(diagon_buffer* buffer) DIAGON_NOEXCEPT;

/* Opens the shard in a directory (UTF-8 path), which is created if it does not exist. config is a ShardConfig. */
DIAGON_API int32_t diagon_shard_open(const uint8_t* path, int64_t path_length, const uint8_t* config,
                                     int64_t config_length, diagon_shard* out) DIAGON_NOEXCEPT;
/* Closes the shard without a commit. Its searchers stay valid. */
DIAGON_API int32_t diagon_shard_close(diagon_shard shard) DIAGON_NOEXCEPT;
/* Checks a ShardConfig without opening a shard. Fails if a shard with it would not open, or if its mapping would make
 * documents fail later. */
DIAGON_API int32_t diagon_check_definition(const uint8_t* config, int64_t config_length) DIAGON_NOEXCEPT;
/* mapping is an IndexMapping. It is ignored unless its version is newer than the current one. */
DIAGON_API int32_t diagon_shard_apply_mapping(diagon_shard shard, const uint8_t* mapping,
                                              int64_t mapping_length) DIAGON_NOEXCEPT;
/* analysis is an AnalysisSettings. It replaces the analyzers of the shard. */
DIAGON_API int32_t diagon_shard_apply_analysis(diagon_shard shard, const uint8_t* analysis,
                                               int64_t analysis_length) DIAGON_NOEXCEPT;
/* Sets *out to 1 if documents need analyzers of the text library, so that even one is worth preparing. */
DIAGON_API int32_t diagon_shard_needs_prepare(diagon_shard shard, int32_t* out) DIAGON_NOEXCEPT;
/* Parses the documents of a WriteBatch without a lock. Writes name the result in WriteBatch.prepared. */
DIAGON_API int32_t diagon_shard_prepare(diagon_shard shard, const uint8_t* batch, int64_t batch_length,
                                        diagon_prepared* out) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_prepared_close(diagon_prepared prepared) DIAGON_NOEXCEPT;
/* WriteBatch -> WriteBatchResult */
DIAGON_API int32_t diagon_shard_write(diagon_shard shard, const uint8_t* batch, int64_t batch_length,
                                      diagon_buffer* out) DIAGON_NOEXCEPT;
/* GetRequest -> GetResponse. For cancelled, see diagon_search. */
DIAGON_API int32_t diagon_shard_get(diagon_shard shard, const uint8_t* request, int64_t request_length,
                                    const volatile int32_t* cancelled, diagon_buffer* out) DIAGON_NOEXCEPT;
/* Makes all writes searchable. Sets *changed to 1 if there is anything new to search, otherwise to 0. */
DIAGON_API int32_t diagon_shard_refresh(diagon_shard shard, int32_t* changed) DIAGON_NOEXCEPT;
/* Opens the current view of the shard; see ShardView. */
DIAGON_API int32_t diagon_view_open(diagon_shard shard, diagon_view* out, uint64_t* generation,
                                    int64_t* checkpoint) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_view_close(diagon_view view) DIAGON_NOEXCEPT;
/* Commits a view of the shard. No other commit may run between diagon_view_open and this call. */
DIAGON_API int32_t diagon_shard_commit(diagon_shard shard, diagon_view view) DIAGON_NOEXCEPT;
/* Prepares a view of the shard for a replica that has the earlier view `base`, or none if that is 0. */
DIAGON_API int32_t diagon_transfer_open(diagon_shard shard, diagon_view view, diagon_view base,
                                        diagon_transfer* out) DIAGON_NOEXCEPT;
/* -> ShardView */
DIAGON_API int32_t diagon_transfer_describe(diagon_transfer transfer, diagon_buffer* out) DIAGON_NOEXCEPT;
/* Returns at most `length` bytes of a file of the view. Fails with CORRUPT_INDEX if they are damaged. */
DIAGON_API int32_t diagon_transfer_read(diagon_transfer transfer, const uint8_t* file, int64_t file_length,
                                        uint64_t offset, uint64_t length, diagon_buffer* out) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_transfer_close(diagon_transfer transfer) DIAGON_NOEXCEPT;
/* Makes a ShardView of the primary the current view. Moves its new segments out of the directory at `path`. */
DIAGON_API int32_t diagon_shard_install(diagon_shard shard, const uint8_t* description, int64_t description_length,
                                        const uint8_t* path, int64_t path_length) DIAGON_NOEXCEPT;

/* Gets a merged segment before a view has it, and closes the transfer. The merge waits for the call. May be null. */
typedef void (*diagon_merge_listener)(diagon_transfer merged);
/* Runs the next merge of the merge policy on the calling thread. Sets *merged to 0 if there was nothing to merge.
 * Writes and searches continue during the merge. */
DIAGON_API int32_t diagon_shard_merge(diagon_shard shard, diagon_merge_listener listener,
                                      int32_t* merged) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_shard_merge_small(diagon_shard shard, diagon_merge_listener listener,
                                            int32_t* merged) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_shard_force_merge(diagon_shard shard, int32_t max_num_segments, int32_t only_expunge_deletes,
                                            diagon_merge_listener listener) DIAGON_NOEXCEPT;
/* AnalyzeRequest -> AnalyzeResponse */
DIAGON_API int32_t diagon_shard_analyze(diagon_shard shard, const uint8_t* request, int64_t request_length,
                                        const volatile int32_t* cancelled, diagon_buffer* out) DIAGON_NOEXCEPT;
/* The same without a shard: only the built-in analyzers and those of the request are available. */
DIAGON_API int32_t diagon_analyze(const uint8_t* request, int64_t request_length, const volatile int32_t* cancelled,
                                  diagon_buffer* out) DIAGON_NOEXCEPT;
/* -> EngineStats */
DIAGON_API int32_t diagon_shard_stats(diagon_shard shard, diagon_buffer* out) DIAGON_NOEXCEPT;
/* Frees the cached matches of filters. */
DIAGON_API int32_t diagon_shard_clear_query_cache(diagon_shard shard) DIAGON_NOEXCEPT;
/* Frees the fielddata of a field, or of all fields if the name is empty. */
DIAGON_API int32_t diagon_shard_clear_fielddata(diagon_shard shard, const uint8_t* field,
                                                int64_t field_length) DIAGON_NOEXCEPT;
/* Reads the codes and graphs of all vectors into the page cache. If cached is 0, asks to drop them from it. */
DIAGON_API int32_t diagon_shard_cache_vectors(diagon_shard shard, int32_t cached) DIAGON_NOEXCEPT;

/* request is a CombineRequest. No shard may be open in any of its directories. */
DIAGON_API int32_t diagon_combine(const uint8_t* request, int64_t request_length) DIAGON_NOEXCEPT;
/* The path of a directory -> a ShardView with the names and the locations of the segments in its commit */
DIAGON_API int32_t diagon_describe_commit(const uint8_t* path, int64_t path_length, diagon_buffer* out) DIAGON_NOEXCEPT;
/* MayMatchRequest -> TimeRange */
DIAGON_API int32_t diagon_wanted_time_range(const uint8_t* request, int64_t request_length,
                                            diagon_buffer* out) DIAGON_NOEXCEPT;
/* Compresses bytes into one zstd frame, which states the size of its content. */
DIAGON_API int32_t diagon_compress(const uint8_t* bytes, int64_t length, diagon_buffer* out) DIAGON_NOEXCEPT;
/* Fails with CORRUPT_INDEX if the frame is malformed, or has more than max_length bytes of content. */
DIAGON_API int32_t diagon_decompress(const uint8_t* frame, int64_t length, int64_t max_length,
                                     diagon_buffer* out) DIAGON_NOEXCEPT;
/* Verifies the checksums of one file of a commit. */
DIAGON_API int32_t diagon_verify_file(const uint8_t* path, int64_t path_length) DIAGON_NOEXCEPT;

/* A cache for the pages of remote segments. A call that cannot get a page fails with REPOSITORY, and leaves its shard
 * intact. */
typedef uint64_t diagon_cache;
/* Starts to read the bytes that a ViewFile names. If it returns DIAGON_OK, diagon_cache_loaded must follow once, before
 * the cache is closed. It is called on any thread. */
typedef int32_t (*diagon_page_loader)(uint64_t context, uint64_t ticket, const uint8_t* file, int64_t file_length);
/* config is a CacheConfig. The loader gets the context. */
DIAGON_API int32_t diagon_cache_open(const uint8_t* config, int64_t config_length, diagon_page_loader loader,
                                     uint64_t context, diagon_cache* out) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_cache_close(diagon_cache cache) DIAGON_NOEXCEPT;
/* Delivers the bytes of a read. If failed is not 0, they are the reason. */
DIAGON_API int32_t diagon_cache_loaded(diagon_cache cache, uint64_t ticket, int32_t failed, const uint8_t* bytes,
                                       int64_t length) DIAGON_NOEXCEPT;
/* Evicts pages until at most so many bytes are left, except those in use -> CacheStats */
DIAGON_API int32_t diagon_cache_trim(diagon_cache cache, uint64_t bytes, diagon_buffer* out) DIAGON_NOEXCEPT;
/* CachedFilesRequest -> CachedFiles */
DIAGON_API int32_t diagon_cache_files(diagon_cache cache, const uint8_t* request, int64_t request_length,
                                      diagon_buffer* out) DIAGON_NOEXCEPT;
/* Loads the hot chunks of CachedFiles into the free space, for at most this time. */
DIAGON_API int32_t diagon_cache_warm(diagon_cache cache, const uint8_t* files, int64_t files_length,
                                     int64_t millis) DIAGON_NOEXCEPT;
/* Makes the local segments remote that have a location in this ShardView. The next commit deletes their files. */
DIAGON_API int32_t diagon_shard_release_files(diagon_shard shard, const uint8_t* uploaded, int64_t uploaded_length,
                                              int32_t* changed) DIAGON_NOEXCEPT;
/* Makes one remote segment local. */
DIAGON_API int32_t diagon_shard_download_file(diagon_shard shard, int32_t* changed) DIAGON_NOEXCEPT;

/* While it is enabled, a read of this thread that needs the disk or is not short fails with WORKER_THREAD_REQUIRED. */
DIAGON_API void diagon_set_event_loop(int32_t enabled) DIAGON_NOEXCEPT;

/* Answers a TextRequest: calls diagon_text_return with `response`, and returns DIAGON_OK. */
typedef int32_t (*diagon_text_library)(const uint8_t* request, int64_t request_length, void* response);
/* Sets the library of the process. It is called on the threads that call the engine. Without one, the engine has only
 * its native analyzers, and reads only ISO 8601 dates and epochs. */
DIAGON_API void diagon_set_text_library(diagon_text_library library) DIAGON_NOEXCEPT;
/* message is a TextResponse. */
DIAGON_API int32_t diagon_text_return(void* response, const uint8_t* message, int64_t message_length) DIAGON_NOEXCEPT;

/* Opens a searcher on the current point in time. *generation is that of EngineStats.reader_generation. */
DIAGON_API int32_t diagon_searcher_open(diagon_shard shard, diagon_searcher* out, uint64_t* generation) DIAGON_NOEXCEPT;
DIAGON_API int32_t diagon_searcher_close(diagon_searcher searcher) DIAGON_NOEXCEPT;

/* Fails with CIRCUIT_BREAKING if the index of the searcher, or its owner, is above its share of memory. Never waits. */
DIAGON_API int32_t diagon_searcher_check_share(diagon_searcher searcher) DIAGON_NOEXCEPT;
/* -> EngineStats, with only the segments of the searcher. */
DIAGON_API int32_t diagon_searcher_segments(diagon_searcher searcher, diagon_buffer* out) DIAGON_NOEXCEPT;
/*
 * ShardSearchRequest -> ShardSearchResponse. For ordinal, see SortField.shard_doc. A timeout_millis of 0 means no
 * timeout. cancelled may be null. The search checks it regularly, and fails with TASK_CANCELLED once it is not 0.
 */
DIAGON_API int32_t diagon_search(diagon_searcher searcher, const uint8_t* request, int64_t request_length,
                                 uint32_t ordinal, int64_t timeout_millis, const volatile int32_t* cancelled,
                                 diagon_buffer* out) DIAGON_NOEXCEPT;
/* Writes five numbers about the last diagon_search of this thread: the members of SearchUsage (search/usage.h). */
DIAGON_API void diagon_search_usage(int64_t* out) DIAGON_NOEXCEPT;
/* FetchSpec and document numbers -> ShardFetchResponse */
DIAGON_API int32_t diagon_fetch(diagon_searcher searcher, const uint8_t* spec, int64_t spec_length,
                                const uint32_t* docs, int64_t doc_count, diagon_buffer* out,
                                const volatile int32_t* cancelled) DIAGON_NOEXCEPT;
/* ShardSearchRequest -> TermStatistics */
DIAGON_API int32_t diagon_statistics(diagon_searcher searcher, const uint8_t* request, int64_t request_length,
                                     const volatile int32_t* cancelled, diagon_buffer* out) DIAGON_NOEXCEPT;

/*
 * The engine runs no code of users. It passes blocks of documents to a script host, which reads their columns and
 * writes the results. All members of these structures have 8 bytes.
 */
enum {
  DIAGON_SCRIPT_OPEN,   /* compiles the script, and sets handle and needs_scores */
  DIAGON_SCRIPT_RUN,    /* runs it for the documents */
  DIAGON_SCRIPT_COMBINE /* scripted_metric: returns the state of the bucket buckets[0] */
};
#define DIAGON_SCRIPT_BLOCK 4096

typedef struct diagon_script_call {
  int64_t operation;
  const char* script; /* a ScriptField */
  int64_t script_length;
  int64_t handle;
  int64_t needs_scores;
  int64_t count;           /* documents, at most DIAGON_SCRIPT_BLOCK */
  const double* scores;    /* null: all are 0 */
  const uint32_t* buckets; /* null: all are 0 */
  double* numbers;         /* one result for each document; null: the host calls diagon_script_return */
} diagon_script_call;

/* Valid until the host returns; the values of _source only until it is read again. */
typedef struct diagon_script_column {
  int64_t kind;            /* a ValueFormat.Kind; 0: the field is not mapped */
  const uint32_t* offsets; /* document i has the values [offsets[i], offsets[i + 1]); null: each has one */
  const int64_t* values;   /* integers or the bits of doubles; for STRING and IP an address and a length each */
} diagon_script_column;

/* Returns DIAGON_OK, or anything else to fail the request with SCRIPT. */
typedef int32_t (*diagon_script_host)(diagon_script_call* call);

/* Sets the host of the calling thread. Without one, requests with scripts fail with SCRIPT_HOST_REQUIRED. */
DIAGON_API void diagon_script_set_host(diagon_script_host host) DIAGON_NOEXCEPT;
/* Reads a field of the documents [from, from + count) of a running call. _id, _index, _seq_no, _doc and _source are
 * fields too. */
DIAGON_API int32_t diagon_script_read(diagon_script_call* call, const char* field, int64_t field_length, int32_t from,
                                      int32_t count, diagon_script_column* out) DIAGON_NOEXCEPT;
/* values is a ScriptValues. */
DIAGON_API int32_t diagon_script_return(diagon_script_call* call, const uint8_t* values,
                                        int64_t values_length) DIAGON_NOEXCEPT;

/* Returns how many bytes of native memory all shards and running requests use for a category: 0 buffered documents,
 * 1 merges, 2 requests, 3 global ordinals, 4 cached filters, 5 mappings, open segments and deletions.
 * Returns -1 for any other category. */
DIAGON_API int64_t diagon_memory_bytes(int32_t category) DIAGON_NOEXCEPT;
/* Limits the sum of all categories. Above the limit, requests fail with CIRCUIT_BREAKING. If buffered documents use
 * more than a quarter of it, they are written as segments. Large requests also fail while the resident memory
 * of the process, without mapped files, exceeds process_bytes. If it does so without them, writes and new shards fail
 * too, and a sixteenth above it all reads. The shards of a ShardConfig.owner keep at most four times what all shards
 * leave of `bytes`. 0 means no limit. */
DIAGON_API void diagon_memory_limit(int64_t bytes, int64_t process_bytes) DIAGON_NOEXCEPT;

/* The workload group of a request. */
typedef struct diagon_group {
  int64_t key;
  double memory_share; /* of the limit for all categories; 0: none */
  int32_t is_enforced; /* whether the share is a limit also while memory is free */
  int32_t may_wait;    /* whether the thread may wait for the memory of another group */
} diagon_group;
/* Describes the group of the calling thread. Only large requests ask for it. It must not call the engine. */
typedef void (*diagon_group_source)(diagon_group* out);
/* A search calls it every few milliseconds. It may wait briefly, and returns 0 if the search has to call it again. */
typedef int32_t (*diagon_await_turn)(void);
/* Sets both functions for the process, before its first request. Only threads of the host call them. */
DIAGON_API void diagon_set_scheduler(diagon_group_source group, diagon_await_turn await_turn) DIAGON_NOEXCEPT;
/* Returns the bytes that the large requests of a group hold, and the shards that it owns. */
DIAGON_API int64_t diagon_group_bytes(int64_t key) DIAGON_NOEXCEPT;

/* A long search starts helper threads while fewer threads than this search. The default is 1. */
DIAGON_API void diagon_search_threads(int32_t threads) DIAGON_NOEXCEPT;
/* Sets the format of new segments and commits in this process. The default is the oldest that the engine reads. */
DIAGON_API int32_t diagon_file_version(int32_t version) DIAGON_NOEXCEPT;

#ifdef __cplusplus
}
#endif

#endif
