package io.diagon.datanode.base.disk;

import com.google.protobuf.ByteString;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.engine.MemoryCategory;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps all operations in memory, and writes all of them in each commit. Fails on request. */
public final class RememberingEngine implements ShardEngine {
    /** A failure in the middle of a batch. */
    public enum Fault {
        NONE,
        /** The engine stops for a mapping update. When the batch continues, the disk is full. */
        FULL,
        /** The engine is unusable. */
        BROKEN
    }

    private static final String COMMIT = "commit";

    private final Path commit;
    private final Supplier<Fault> faults;
    /** By sequence number. */
    private final List<WriteOperation> operations;

    private long committed;
    private long refreshed;
    private boolean full;

    private RememberingEngine(Path directory, boolean mustExist, Supplier<Fault> faults) throws IOException {
        this.commit = directory.resolve(COMMIT);
        this.faults = faults;
        Files.createDirectories(directory);
        if (mustExist && !Files.exists(commit)) {
            throw new SearchException(ErrorCode.CORRUPT_INDEX, "commit is missing [" + commit + "]");
        }
        this.operations = Files.exists(commit)
                ? new ArrayList<>(
                        WriteBatch.parseFrom(Files.readAllBytes(commit)).getOperationsList())
                : new ArrayList<>();
        this.committed = operations.size() - 1L;
        this.refreshed = committed;
    }

    /** Opens the engines of one shard, and keeps the last one. */
    public static final class Provider implements EngineProvider {
        private final Supplier<Fault> faults;
        private @Nullable RememberingEngine last;

        public Provider(Supplier<Fault> faults) {
            this.faults = faults;
        }

        @Override
        public ShardEngine open(Path directory, ShardConfig config) {
            try {
                RememberingEngine opened = new RememberingEngine(directory, config.getCommitted(), faults);
                last = opened;
                return opened;
            } catch (IOException e) {
                throw new SearchException(ErrorCode.IO, "engine can not be opened", e);
            }
        }

        @Override
        public void check(ShardConfig config) {}

        List<WriteOperation> operations() {
            return last == null ? List.of() : last.operations();
        }

        @Override
        public AnalyzeResponse analyze(AnalyzeRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long memoryBytes(MemoryCategory category) {
            return 0;
        }
    }

    private synchronized List<WriteOperation> operations() {
        return List.copyOf(operations);
    }

    @Override
    public synchronized WriteBatchResult write(WriteBatch batch) {
        if (full) {
            full = false;
            throw new SearchException(ErrorCode.DISK_FULL, "No space left on device");
        }
        int count = batch.getOperationsCount();
        Fault fault = count < 2 ? Fault.NONE : faults.get();
        int taken = fault == Fault.NONE ? count : count / 2;
        WriteBatchResult.Builder results = WriteBatchResult.newBuilder();
        for (WriteOperation operation : batch.getOperationsList().subList(0, taken)) {
            results.addResults(take(operation, batch));
        }
        if (fault == Fault.BROKEN) {
            throw new SearchException(ErrorCode.IO, "Input/output error");
        }
        full = fault == Fault.FULL;
        return full
                ? results.setMappingUpdate(IndexMapping.getDefaultInstance()).build()
                : results.build();
    }

    private WriteResult take(WriteOperation operation, WriteBatch batch) {
        boolean primary = batch.getOrigin() == WriteOrigin.PRIMARY;
        long seqNo = primary ? operations.size() : operation.getSeqNo();
        long term = primary ? batch.getPrimaryTerm() : operation.getPrimaryTerm();
        if (seqNo > operations.size()) {
            throw new AssertionError("operations leave a gap, expected " + operations.size() + ", got " + seqNo);
        }
        WriteResult.Builder result =
                WriteResult.newBuilder().setSeqNo(seqNo).setVersion(1).setPrimaryTerm(term);
        if (seqNo < operations.size()) {
            return result.setOutcome(WriteResult.Outcome.NOOP).build();
        }
        operations.add(
                operation.toBuilder().setSeqNo(seqNo).setPrimaryTerm(term).build());
        return result.setOutcome(WriteResult.Outcome.CREATED).build();
    }

    @Override
    public EngineView acquireView() {
        synchronized (this) {
            return new EngineView(0, refreshed + 2, refreshed);
        }
    }

    @Override
    public void commit(EngineView view) {
        try {
            DurableFiles.replace(commit, operationsOf(view).toByteArray());
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "commit can not be written", e);
        }
        synchronized (this) {
            committed = view.checkpoint();
        }
    }

    @Override
    public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
        ByteString content = operationsOf(view).toByteString();
        ShardView.Builder description =
                ShardView.newBuilder().setGeneration(view.generation()).setCheckpoint(view.checkpoint());
        if (!content.isEmpty()) {
            description.addSegmentsBuilder().setName(view.checkpoint() + ".seg").setBytes(content.size());
        }
        return new Transfer(description.build(), content);
    }

    @Override
    public void install(ShardView view, Path incoming) {
        synchronized (this) {
            if (view.getCheckpoint() == refreshed) {
                return;
            }
            try {
                operations.clear();
                operations.addAll(WriteBatch.parseFrom(Files.readAllBytes(
                                incoming.resolve(view.getSegments(0).getName())))
                        .getOperationsList());
                refreshed = view.getCheckpoint();
            } catch (IOException e) {
                throw new SearchException(ErrorCode.IO, "view can not be read", e);
            }
        }
    }

    @Override
    public synchronized EngineStats stats() {
        return EngineStats.newBuilder()
                .setCommittedSeqNo(committed)
                .setMaxSeqNo(operations.size() - 1L)
                .build();
    }

    @Override
    public void applyMapping(IndexMapping mapping) {}

    @Override
    public void applyAnalysis(AnalysisSettings analysis) {}

    /** Fails, so that every update fails. */
    @Override
    public GetResponse get(GetRequest request) {
        throw new SearchException(ErrorCode.REJECTED_EXECUTION, "no document can be read");
    }

    @Override
    public synchronized boolean refresh() {
        refreshed = operations.size() - 1L;
        return true;
    }

    @Override
    public boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener) {
        return false;
    }

    @Override
    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {}

    @Override
    public EngineSearcher acquireSearcher() {
        throw new UnsupportedOperationException();
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void cacheVectors(boolean cached) {}

    @Override
    public void close() {}

    private WriteBatch operationsOf(EngineView view) {
        return WriteBatch.newBuilder()
                .addAllOperations(operations().subList(0, (int) view.checkpoint() + 1))
                .build();
    }

    /** A view has one segment with all its operations. */
    private record Transfer(ShardView description, ByteString content) implements ViewTransfer {
        @Override
        public ByteString read(String file, long offset, int length) {
            return content.substring((int) offset, (int) Math.min(offset + length, content.size()));
        }
    }
}
