package io.diagon.engine;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;

/**
 * The functions of {@code diagon.h}. Pointers are addresses of memory outside the heap. The header describes sizes,
 * ownership and errors.
 */
final class DiagonLibrary {
    /** {@code DIAGON_ABI_VERSION} of the header that this class was written for. */
    private static final int ABI_VERSION = 24;

    static {
        Native.register(DiagonLibrary.class, NativeLibrary.getInstance("diagon"));
        int found = diagon_abi_version();
        if (found != ABI_VERSION) {
            throw new UnsatisfiedLinkError(
                    "libdiagon has another ABI version, expected [" + ABI_VERSION + "], found [" + found + "]");
        }
        diagon_set_text_library(NativeTexts.upcall());
        NativeGroups.register();
    }

    private DiagonLibrary() {}

    static native int diagon_abi_version();

    static native void diagon_set_scheduler(long groupSource, long awaitTurn);

    static native long diagon_group_bytes(long key);

    static native int diagon_combine(long request, long requestLength);

    static native int diagon_describe_commit(long path, long pathLength, long out);

    static native int diagon_verify_file(long path, long pathLength);

    static native int diagon_wanted_time_range(long request, long requestLength, long out);

    static native int diagon_cache_open(long config, long configLength, long loader, long context, long out);

    static native int diagon_cache_close(long cache);

    static native int diagon_cache_loaded(long cache, long ticket, int failed, long bytes, long length);

    static native int diagon_cache_trim(long cache, long bytes, long out);

    static native int diagon_cache_files(long cache, long request, long requestLength, long out);

    static native int diagon_cache_warm(long cache, long files, long filesLength, long millis);

    static native int diagon_shard_release_files(long shard, long uploaded, long uploadedLength, long changed);

    static native int diagon_shard_download_file(long shard, long changed);

    static native void diagon_set_event_loop(int enabled);

    static native int diagon_compress(long bytes, long length, long out);

    static native int diagon_decompress(long frame, long length, long maxLength, long out);

    static native void diagon_set_text_library(long library);

    static native int diagon_text_return(long response, long message, long messageLength);

    static native long diagon_last_error(long message, long capacity);

    static native void diagon_buffer_free(long buffer);

    static native int diagon_shard_open(long path, long pathLength, long config, long configLength, long outShard);

    static native int diagon_check_definition(long config, long configLength);

    static native int diagon_shard_close(long shard);

    static native int diagon_shard_apply_mapping(long shard, long mapping, long mappingLength);

    static native int diagon_shard_apply_analysis(long shard, long analysis, long analysisLength);

    static native int diagon_shard_needs_prepare(long shard, long out);

    static native int diagon_shard_prepare(long shard, long batch, long batchLength, long outPrepared);

    static native int diagon_prepared_close(long prepared);

    static native int diagon_shard_write(long shard, long batch, long batchLength, long outBuffer);

    static native int diagon_shard_get(long shard, long request, long requestLength, long cancelled, long outBuffer);

    static native int diagon_shard_refresh(long shard, long outChanged);

    static native int diagon_view_open(long shard, long outView, long outGeneration, long outCheckpoint);

    static native int diagon_view_close(long view);

    static native int diagon_shard_commit(long shard, long view);

    static native int diagon_transfer_open(long shard, long view, long base, long outTransfer);

    static native int diagon_transfer_describe(long transfer, long outBuffer);

    static native int diagon_transfer_read(
            long transfer, long file, long fileLength, long offset, long length, long outBuffer);

    static native int diagon_transfer_close(long transfer);

    static native int diagon_shard_install(
            long shard, long description, long descriptionLength, long path, long pathLength);

    static native int diagon_shard_merge(long shard, long listener, long outMerged);

    static native int diagon_shard_merge_small(long shard, long listener, long outMerged);

    static native int diagon_shard_force_merge(long shard, int maxNumSegments, int onlyExpungeDeletes, long listener);

    static native int diagon_shard_analyze(
            long shard, long request, long requestLength, long cancelled, long outBuffer);

    static native int diagon_analyze(long request, long requestLength, long cancelled, long outBuffer);

    static native int diagon_shard_stats(long shard, long outBuffer);

    static native int diagon_shard_clear_query_cache(long shard);

    static native int diagon_shard_clear_fielddata(long shard, long field, long fieldLength);

    static native int diagon_shard_cache_vectors(long shard, int cached);

    static native int diagon_searcher_open(long shard, long outSearcher, long outGeneration);

    static native int diagon_searcher_close(long searcher);

    static native int diagon_search(
            long searcher,
            long request,
            long requestLength,
            int ordinal,
            long timeoutMillis,
            long cancelled,
            long outBuffer);

    static native int diagon_fetch(
            long searcher, long spec, long specLength, long docs, long docCount, long outBuffer, long cancelled);

    static native int diagon_searcher_check_share(long searcher);

    static native int diagon_searcher_segments(long searcher, long outBuffer);

    static native int diagon_statistics(
            long searcher, long request, long requestLength, long cancelled, long outBuffer);

    static native void diagon_script_set_host(long host);

    static native int diagon_script_read(long call, long field, long fieldLength, int from, int count, long outColumn);

    static native int diagon_script_return(long call, long values, long valuesLength);

    static native long diagon_memory_bytes(int category);

    static native void diagon_memory_limit(long bytes, long processBytes);

    static native void diagon_search_threads(int threads);

    static native int diagon_file_version(int version);

    static native void diagon_search_usage(long[] out);
}
