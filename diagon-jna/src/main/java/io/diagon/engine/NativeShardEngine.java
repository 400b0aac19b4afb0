package io.diagon.engine;

import com.google.protobuf.MessageLite;
import io.diagon.analysis.TextCaller;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.CombineRequest;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.MayMatchRequest;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.TimeRange;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOrigin;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A shard in Diagon, the C++ engine, in this process. A batch, a search or a fetch is one native call. */
public final class NativeShardEngine implements ShardEngine {
    private final long shard;
    private final AtomicBoolean closed = new AtomicBoolean();

    private NativeShardEngine(long shard) {
        this.shard = shard;
    }

    /**
     * Opens the last commit in the directory, or an empty shard in a new one.
     *
     * @throws UnsatisfiedLinkError if this platform has no native library
     */
    public static NativeShardEngine open(Path directory, ShardConfig config) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument path = call.argument(directory.toAbsolutePath().toString());
            NativeCall.Argument settings = call.argument(config);
            NativeCall.Result out = call.result();
            NativeCall.check(TextCaller.essential(() -> DiagonLibrary.diagon_shard_open(
                    path.address(), path.length(), settings.address(), settings.length(), out.address())));
            return new NativeShardEngine(out.getLong());
        }
    }

    /** Fails if {@link #open} or a write would fail because of the settings, analysis or mapping. */
    public static void check(ShardConfig config) {
        NativeCall.send(config, DiagonLibrary::diagon_check_definition);
    }

    /** Makes a commit from the commits of other shards. */
    public static void combine(CombineRequest request) {
        NativeCall.send(
                request,
                (address, length) -> TextCaller.essential(() -> DiagonLibrary.diagon_combine(address, length)));
    }

    /**
     * The checkpoint of the commit in the directory, and the names and locations of its segments. Generation 0: there
     * is none.
     */
    public static ShardView describeCommit(Path directory) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument path = call.argument(directory.toAbsolutePath().toString());
            NativeCall.Result out = call.answer();
            NativeCall.check(DiagonLibrary.diagon_describe_commit(path.address(), path.length(), out.address()));
            return call.take(out, ShardView.parser());
        }
    }

    /** Fails with {@code CORRUPT_INDEX} if a file of a commit does not match its checksum. */
    public static void verifyFile(Path file) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument path = call.argument(file.toAbsolutePath().toString());
            NativeCall.check(DiagonLibrary.diagon_verify_file(path.address(), path.length()));
        }
    }

    /** The values that a range query accepts in a date field. The minimum is above the maximum if there are none. */
    public static TimeRange wantedTimeRange(MayMatchRequest request) {
        return NativeCall.exchange(request, DiagonLibrary::diagon_wanted_time_range, TimeRange.parser());
    }

    /** Analyzes with the built-in analyzers and those that the request defines. */
    public static AnalyzeResponse analyzeWithoutShard(AnalyzeRequest request) {
        return NativeCall.exchange(
                request,
                (address, length, out) ->
                        DiagonLibrary.diagon_analyze(address, length, Cancellation.currentAddress(), out),
                AnalyzeResponse.parser());
    }

    /** Returns the native memory that all shards and requests of this process use for the category, in bytes. */
    public static long memoryBytes(MemoryCategory category) {
        return DiagonLibrary.diagon_memory_bytes(category.number);
    }

    /**
     * Limits the native memory of all shards of this process together. Requests that need more fail with
     * {@code circuit_breaking_exception}. Buffered documents are written to segments when they use a quarter of the
     * limit.
     *
     * @param bytes 0: no limit
     * @param processBytes large requests also fail while the process has more resident memory, without mapped files; 0:
     *     no limit
     */
    public static void limitMemory(long bytes, long processBytes) {
        DiagonLibrary.diagon_memory_limit(bytes, processBytes);
    }

    /** Sets the format of new segments and commits in this process. Fails with {@code UNSUPPORTED_FORMAT}. */
    public static void setFileVersion(int version) {
        NativeCall.check(DiagonLibrary.diagon_file_version(version));
    }

    /** Lets a long search start helper threads while fewer threads than this search in the process. */
    public static void limitSearchThreads(int threads) {
        DiagonLibrary.diagon_search_threads(threads);
    }

    @Override
    public void applyMapping(IndexMapping mapping) {
        NativeCall.send(
                mapping,
                (address, length) ->
                        TextCaller.essential(() -> DiagonLibrary.diagon_shard_apply_mapping(shard, address, length)));
    }

    @Override
    public void applyAnalysis(AnalysisSettings analysis) {
        NativeCall.send(
                analysis,
                (address, length) ->
                        TextCaller.essential(() -> DiagonLibrary.diagon_shard_apply_analysis(shard, address, length)));
    }

    @Override
    public boolean needsPrepare() {
        return NativeCall.flag(out -> DiagonLibrary.diagon_shard_needs_prepare(shard, out));
    }

    @Override
    public PreparedBatch prepare(WriteBatch batch) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument argument = call.argument(batch);
            NativeCall.Result prepared = call.result();
            NativeCall.check(DiagonLibrary.diagon_shard_prepare(
                    shard, argument.address(), argument.length(), prepared.address()));
            return new PreparedBatch(prepared.getLong());
        }
    }

    @Override
    public WriteBatchResult write(WriteBatch batch) {
        Supplier<WriteBatchResult> write = () -> NativeCall.exchange(
                batch,
                (address, length, out) -> DiagonLibrary.diagon_shard_write(shard, address, length, out),
                batch.getOrigin() == WriteOrigin.PRIMARY ? new BatchResultParser() : WriteBatchResult.parser());
        return batch.getOrigin() == WriteOrigin.PRIMARY ? write.get() : TextCaller.essential(write);
    }

    @Override
    public GetResponse get(GetRequest request) {
        return NativeCall.exchange(
                request,
                (address, length, out) -> NativeTexts.readingPages(() ->
                        DiagonLibrary.diagon_shard_get(shard, address, length, Cancellation.currentAddress(), out)),
                GetResponse.parser());
    }

    @Override
    public boolean refresh() {
        return NativeCall.flag(out -> DiagonLibrary.diagon_shard_refresh(shard, out));
    }

    @Override
    public EngineView acquireView() {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Result view = call.result();
            NativeCall.Result generation = call.result();
            NativeCall.Result checkpoint = call.result();
            NativeCall.check(
                    DiagonLibrary.diagon_view_open(shard, view.address(), generation.address(), checkpoint.address()));
            return new EngineView(view.getLong(), generation.getLong(), checkpoint.getLong());
        }
    }

    @Override
    public void commit(EngineView view) {
        NativeCall.check(DiagonLibrary.diagon_shard_commit(shard, view.handle()));
    }

    @Override
    public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Result out = call.result();
            NativeCall.check(DiagonLibrary.diagon_transfer_open(
                    shard, view.handle(), base == null ? 0 : base.handle(), out.address()));
            return new NativeTransfer(out.getLong());
        }
    }

    @Override
    public void install(ShardView view, Path incoming) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument description = call.argument(view);
            NativeCall.Argument path = call.argument(incoming.toAbsolutePath().toString());
            NativeCall.check(DiagonLibrary.diagon_shard_install(
                    shard, description.address(), description.length(), path.address(), path.length()));
        }
    }

    @Override
    public boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener) {
        return NativeCall.flag(out -> NativeTransfer.withListener(
                listener,
                () -> onlySmall
                        ? DiagonLibrary.diagon_shard_merge_small(shard, NativeTransfer.MERGE_LISTENER, out)
                        : DiagonLibrary.diagon_shard_merge(shard, NativeTransfer.MERGE_LISTENER, out)));
    }

    @Override
    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {
        NativeCall.check(NativeTransfer.withListener(
                listener,
                () -> DiagonLibrary.diagon_shard_force_merge(
                        shard, maxNumSegments, onlyExpungeDeletes ? 1 : 0, NativeTransfer.MERGE_LISTENER)));
    }

    @Override
    public boolean releaseFiles(ShardView uploaded) {
        return ask(
                uploaded,
                (address, length, out) -> DiagonLibrary.diagon_shard_release_files(shard, address, length, out));
    }

    @Override
    public boolean downloadFile() {
        return NativeCall.flag(out -> DiagonLibrary.diagon_shard_download_file(shard, out));
    }

    @Override
    public EngineSearcher acquireSearcher() {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Result searcher = call.result();
            NativeCall.Result generation = call.result();
            NativeCall.check(DiagonLibrary.diagon_searcher_open(shard, searcher.address(), generation.address()));
            return new NativeSearcher(searcher.getLong(), generation.getLong());
        }
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return NativeCall.exchange(
                request,
                (address, length, out) ->
                        DiagonLibrary.diagon_shard_analyze(shard, address, length, Cancellation.currentAddress(), out),
                AnalyzeResponse.parser());
    }

    @Override
    public EngineStats stats() {
        return receiveStats(out -> DiagonLibrary.diagon_shard_stats(shard, out));
    }

    /** Each shard keeps its statistics. So they share the names of their fields, which may be long. */
    static EngineStats receiveStats(LongToIntFunction function) {
        EngineStats.Builder stats = NativeCall.receive(function, EngineStats.parser()).toBuilder();
        stats.getTimeRangesBuilderList()
                .forEach(range -> range.setField(range.getField().intern()));
        Stream.concat(stats.getFielddataBuilderList().stream(), stats.getCompletionBuilderList().stream())
                .forEach(bytes -> bytes.setField(bytes.getField().intern()));
        return stats.build();
    }

    @Override
    public void clearQueryCache() {
        NativeCall.check(DiagonLibrary.diagon_shard_clear_query_cache(shard));
    }

    @Override
    public void clearFielddata(String field) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument name = call.argument(field);
            NativeCall.check(DiagonLibrary.diagon_shard_clear_fielddata(shard, name.address(), name.length()));
        }
    }

    @Override
    public void cacheVectors(boolean cached) {
        NativeCall.check(DiagonLibrary.diagon_shard_cache_vectors(shard, cached ? 1 : 0));
    }

    @Override
    public void verifyReceived(Path file) {
        verifyFile(file);
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            NativeCall.check(DiagonLibrary.diagon_shard_close(shard));
        }
    }

    private static boolean ask(MessageLite request, NativeCall.Exchange function) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument argument = call.argument(request);
            NativeCall.Result answer = call.result();
            NativeCall.check(function.call(argument.address(), argument.length(), answer.address()));
            return answer.getInt() != 0;
        }
    }
}
