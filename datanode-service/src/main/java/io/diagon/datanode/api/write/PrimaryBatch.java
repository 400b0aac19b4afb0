package io.diagon.datanode.api.write;

import com.google.protobuf.ByteString;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.format.FileFormat;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.SlowLog;
import io.diagon.engine.AnswerMemory;
import io.diagon.engine.PreparedBatch;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.Update;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.diagon.tracing.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the operations of one bulk request to the engine of a primary. They are split into runs, so that an update
 * sees what earlier operations did to its document. The caller holds the write lock of the shard, so an update has no
 * conflicts and is never retried.
 *
 * <p>Small updates can rewrite large documents. So {@link #run} ends after a part, which the caller replicates before
 * it runs the next.
 *
 * <p>This is one file, because the reads, translations and writes of a run share its positions and its memory.
 */
final class PrimaryBatch implements PrimaryGroup.Batch, AutoCloseable {
    /**
     * The sources that a part rewrites, and that one call of the engine reads. Larger parts save few syncs of the log.
     */
    private static final int PART_BYTES = 4 << 20;

    /** For fewer operations, another call of the engine takes longer than their parsing. */
    private static final int MIN_PREPARED = 8;

    /**
     * Each update of the same document is a run. Between parts, other writes get the lock, and an abandoned bulk ends.
     */
    private static final int PART_RUNS = 256;

    /** A longer merge of sources runs in the pool. It would hold up the other virtual threads. */
    private static final int MAX_INLINE_MERGE_BYTES = 64 << 10;

    private static final String LABEL = "<update>";

    private final IndexShard shard;
    private final Trace trace = Trace.current();
    private final ShardEngine engine;
    private final WorkerPool pool;
    private final DynamicMappingWriter writes;
    private final UpdateTranslator updates;
    private final List<WriteOperation> operations;
    private final @Nullable WriteResult[] results;
    private final int maxDiffBytes;
    private final Map<Integer, String> diffs = new HashMap<>();
    private List<WriteOperation> applied = new ArrayList<>();
    private final Runnable checkAllowed;
    private final RequestBreaker breaker;
    /** Pays for the sources and failures in the results. */
    private final MemoryAccount response;
    /** Pays for the sources of the current part. */
    private RequestMemory part;

    private PreparedBatch prepared = PreparedBatch.NONE;
    /** Of the mappings that the current part takes into the log. */
    private long definitionBytes;

    private int next;
    private boolean begun;
    /** Whether an engine call failed that may have applied some of its operations. */
    private boolean broken;

    PrimaryBatch(
            IndexShard shard,
            WorkerPool pool,
            DynamicMappingWriter writes,
            UpdateTranslator updates,
            ShardBulk bulk,
            RequestBreaker breaker,
            MemoryAccount response,
            Runnable checkAllowed) {
        this.checkAllowed = checkAllowed;
        this.breaker = breaker;
        this.response = response;
        this.part = breaker.open();
        this.shard = shard;
        this.engine = shard.engine();
        this.pool = pool;
        this.writes = writes;
        this.updates = updates;
        this.operations = bulk.getOperationsList();
        this.maxDiffBytes = bulk.getMaxDiffBytes();
        this.results = new WriteResult[operations.size()];
    }

    /**
     * Parses the documents. The caller does not hold the write lock yet, so that the batches of one shard use several
     * cores.
     */
    void prepare() {
        assert !shard.writeLock().isHeldByCurrentThread();
        boolean usesLibrary = engine.needsPrepare();
        if (usesLibrary || shard.remote().mayWait() || operations.size() >= MIN_PREPARED) {
            prepared = pool.call(() -> engine.prepare(request(
                    usesLibrary
                            ? Stream.concat(operations.stream(), likelySources())
                                    .toList()
                            : operations)));
        }
    }

    /**
     * An updated document has the texts of its update and of its current source, unless a script or another write
     * changes them.
     */
    private Stream<WriteOperation> likelySources() {
        GetRequest updated = readRequest(0, operations.size()).build();
        if (updated.getDocumentsCount() == 0) {
            return Stream.empty();
        }
        Stream<ByteString> given = operations.stream()
                .map(WriteOperation::getUpdate)
                .flatMap(update -> Stream.of(update.getPartialDocument(), update.getUpsert()));
        List<ByteString> current;
        try (RequestMemory memory = breaker.open()) {
            current = get(updated, memory).getDocumentsList().stream()
                    .map(GetResponse.Document::getSource)
                    .toList();
        }
        return Stream.concat(given, current.stream())
                .filter(source -> !source.isEmpty())
                .map(source -> WriteOperation.newBuilder().setSource(source).build());
    }

    /** The operations without the sources that the prepared batch has. */
    private List<WriteOperation> withoutPrepared(List<Integer> positions, List<WriteOperation> batch) {
        if (prepared.handle() == 0) {
            return batch;
        }
        List<WriteOperation> sent = new ArrayList<>(batch);
        for (int i = 0; i < sent.size(); i++) {
            if (!isUpdate(operations.get(positions.get(i)))) {
                sent.set(
                        i,
                        sent.get(i).toBuilder()
                                .clearSource()
                                .setPrepared(positions.get(i) + 1)
                                .build());
            }
        }
        return sent;
    }

    @Override
    public void run() {
        assert shard.writeLock().isHeldByCurrentThread();
        applied = new ArrayList<>();
        definitionBytes = 0;
        checkAllowed.run();
        begun = true;
        part.close();
        part = breaker.open();
        long start = System.nanoTime();
        for (int runs = 0;
                runs < PART_RUNS
                        && !isDone()
                        && part.bytes() + 2 * definitionBytes < 2 * PART_BYTES
                        && (runs == 0 || DynamicMappingWriter.isInTime(start));
                runs++) {
            try (RequestMemory sources = breaker.open()) {
                next = run(next, endOfRun(next), sources);
            }
        }
    }

    boolean isDone() {
        return next == operations.size();
    }

    /** Frees the parsed documents in the engine. The results stay. */
    void closePrepared() {
        prepared.close();
        prepared = PreparedBatch.NONE;
    }

    @Override
    public void close() {
        part.close();
        closePrepared();
    }

    /** Whether any operation may have been applied. */
    boolean begun() {
        return begun;
    }

    /** One result for each operation, when the batch {@link #isDone}. */
    @SuppressWarnings("NullAway") // every slot is filled by the run it lies in
    List<WriteResult> results() {
        return Arrays.asList(results);
    }

    /** By the position of the operation, if the request asks for them. */
    Map<Integer, String> diffs() {
        return diffs;
    }

    @Override
    public List<WriteOperation> applied() {
        return applied;
    }

    @Override
    public void onLogged() {
        if (definitionBytes > 0) {
            applied = applied.stream()
                    .map(operation -> operation.toBuilder().clearDefinition().build())
                    .toList();
        }
    }

    @Override
    public void requireAllApplied(long logged) {
        long last = broken
                ? engine.stats().getMaxSeqNo()
                : applied.isEmpty() ? -1 : applied.getLast().getSeqNo();
        if (last >= 0 && last != logged + applied.size()) {
            throw new SearchException(
                    ErrorCode.IO,
                    "engine has operations that the log lacks, last in the engine [" + last + "], in the log ["
                            + (logged + applied.size()) + "]");
        }
    }

    private int endOfRun(int from) {
        Set<String> ids = new HashSet<>();
        int to = from;
        while (to < operations.size()) {
            WriteOperation operation = operations.get(to);
            if (!ids.add(operation.getId()) && readsDocument(operation)) {
                return to;
            }
            to++;
        }
        return to;
    }

    /** Returns the position of the first operation that it has not applied. */
    private int run(int from, int to, MemoryAccount sources) {
        List<Integer> positions = new ArrayList<>(to - from);
        List<WriteOperation> batch = new ArrayList<>(to - from);
        Iterator<GetResponse.Document> documents;
        try {
            documents = read(from, to, sources).iterator();
        } catch (SearchException tooLarge) {
            if (tooLarge.code() != ErrorCode.CIRCUIT_BREAKING) {
                throw tooLarge;
            }
            results[from] = DynamicMappingWriter.failed(tooLarge.toFailure());
            return from + 1;
        }
        List<GetResponse.Document> current = new ArrayList<>(to - from);
        for (WriteOperation operation : operations.subList(from, to)) {
            if (readsDocument(operation) && !documents.hasNext()) {
                break;
            }
            current.add(readsDocument(operation) ? documents.next() : GetResponse.Document.getDefaultInstance());
        }

        for (int i = 0; i < current.size(); i++) {
            WriteOperation write = translate(from + i, current.subList(i, current.size()));
            if (write != null) {
                addDiff(from + i, current.get(i), write);
                positions.add(from + i);
                batch.add(write);
            }
        }
        int written = batch.isEmpty() ? 0 : write(positions, batch);
        return written < batch.size() ? positions.get(written) : from + current.size();
    }

    private static boolean isUpdate(WriteOperation operation) {
        return operation.getType() == WriteOperation.Type.UPDATE;
    }

    private boolean readsDocument(WriteOperation operation) {
        return isUpdate(operation) || maxDiffBytes > 0;
    }

    private void addDiff(int position, GetResponse.Document current, WriteOperation write) {
        if (maxDiffBytes > 0 && !(current.getFound() && current.getSource().isEmpty())) {
            try (RequestMemory trees = breaker.open()) {
                DocumentDiff.of(current.getSource(), write.getSource(), maxDiffBytes, trees, response)
                        .ifPresent(diff -> diffs.put(position, diff));
            }
        }
    }

    /** The first documents that the range reads; at least one if its first operation reads one. */
    private List<GetResponse.Document> read(int from, int to, MemoryAccount memory) {
        GetRequest.Builder request = readRequest(from, to);
        if (request.getDocumentsCount() == 0) {
            return List.of();
        }
        GetResponse response = pool.call(() -> get(request.build(), memory));
        if (response.getDocumentsCount() == 0 && readsDocument(operations.get(from))) {
            GetRequest first = readRequest(from, from + 1).clearMaxSourceBytes().build();
            response = pool.call(() -> get(first, memory));
        }
        return response.getDocumentsList();
    }

    private GetResponse get(GetRequest request, MemoryAccount memory) {
        return AnswerMemory.charge(
                bytes -> memory.add(bytes, LABEL), GetResponse::getSerializedSize, () -> engine.get(request));
    }

    private GetRequest.Builder readRequest(int from, int to) {
        GetRequest.Builder request = GetRequest.newBuilder().setRealtime(true).setMaxSourceBytes(PART_BYTES);
        for (WriteOperation operation : operations.subList(from, to)) {
            if (readsDocument(operation)) {
                request.addDocumentsBuilder().setId(operation.getId()).setSource(true);
            }
        }
        return request;
    }

    /** Returns null if the operation has its result already. The documents begin with its own. */
    private @Nullable WriteOperation translate(int position, List<GetResponse.Document> current) {
        if (!isUpdate(operations.get(position))) {
            return operations.get(position);
        }
        Update update = operations.get(position).getUpdate();
        try (RequestMemory tree = breaker.open()) {
            Supplier<UpdateTranslator.Translation> work =
                    () -> updates.translate(operations.subList(position, operations.size()), current, tree);
            boolean isLongMerge = !update.hasScript()
                    && current.getFirst().getSource().size()
                                    + update.getPartialDocument().size()
                            > MAX_INLINE_MERGE_BYTES;
            return switch (isLongMerge ? pool.call(work) : work.get()) {
                case UpdateTranslator.Write write -> {
                    // The operation counts twice: the log or the response has a copy.
                    long bytes = 2L * write.operation().getSerializedSize();
                    part.add(bytes, LABEL);
                    if (update.getReturnSource() || update.getTranslateOnly()) {
                        response.add(bytes, LABEL);
                    }
                    if (!update.getTranslateOnly()) {
                        yield write.operation();
                    }
                    results[position] = WriteResult.newBuilder()
                            .setOutcome(WriteResult.Outcome.NOOP)
                            .setTranslated(write.operation())
                            .build();
                    yield null;
                }
                case UpdateTranslator.Finished finished -> {
                    response.add(2L * finished.result().getSource().size(), LABEL);
                    results[position] = finished.result();
                    if (finished.result().getOutcome() == WriteResult.Outcome.NOOP) {
                        shard.counters().noopUpdates.increment();
                    }
                    yield null;
                }
            };
        } catch (SearchException e) {
            results[position] = DynamicMappingWriter.failed(response.paid(e.toFailure()));
            return null;
        }
    }

    private WriteBatch request(List<WriteOperation> batch) {
        return WriteBatch.newBuilder()
                .addAllOperations(batch)
                .setPrepared(prepared.handle())
                .setPrimaryTerm(shard.assignment().primaryTerm())
                .setNowMillis(System.currentTimeMillis())
                .setMaxFields(shard.settings().maxFields())
                .setMaxMillis(DynamicMappingWriter.MAX_LOCK_MILLIS)
                .setMaxDepth(shard.settings().maxDepth())
                .setMaxNestedObjects(shard.settings().maxNestedObjects())
                .setGcDeletesMillis(shard.settings().gcDeletesMillis())
                .setFeatureLevel(FileFormat.featureLevel())
                .setReturnsDefinitions(FileFormat.logsDefinitions())
                .build();
    }

    /** Returns how many operations have a result. */
    private int write(List<Integer> positions, List<WriteOperation> batch) {
        long start = System.nanoTime();
        int deletes = countDeletes(batch);
        List<WriteResult> written;
        shard.counters().delete.begin(deletes);
        shard.counters().index.begin(batch.size() - deletes);
        try {
            written = writes.write(
                    shard.id(),
                    mapping -> pool.run(() -> engine.applyMapping(mapping)),
                    request(withoutPrepared(positions, batch)),
                    this::call,
                    response);
        } finally {
            shard.counters().delete.end(deletes);
            shard.counters().index.end(batch.size() - deletes);
        }
        List<WriteOperation> done = batch.subList(0, written.size());
        long nanosEach = (System.nanoTime() - start) / done.size();
        count(written, countDeletes(done), nanosEach);
        SlowLog.onWrites(shard, trace, nanosEach, done);
        for (int i = 0; i < done.size(); i++) {
            WriteResult result = written.get(i);
            if (result.getOutcome() != WriteResult.Outcome.FAILED) {
                applied.add(logged(batch.get(i), result));
            }
            if (!result.getDefinition().isEmpty()) {
                definitionBytes += result.getDefinition().size();
                result = result.toBuilder().clearDefinition().build();
            }
            WriteOperation asked = operations.get(positions.get(i));
            boolean returnSource = asked.hasUpdate() && asked.getUpdate().getReturnSource() && !result.hasFailure();
            results[positions.get(i)] = returnSource
                    ? result.toBuilder().setSource(batch.get(i).getSource()).build()
                    : result;
        }
        return done.size();
    }

    private static int countDeletes(List<WriteOperation> batch) {
        int deletes = 0;
        for (WriteOperation operation : batch) {
            deletes += operation.getType() == WriteOperation.Type.DELETE ? 1 : 0;
        }
        return deletes;
    }

    private WriteBatchResult call(WriteBatch part) {
        try {
            return pool.call(() -> engine.write(part));
        } catch (RuntimeException e) {
            broken = true;
            throw e;
        }
    }

    private static WriteOperation logged(WriteOperation operation, WriteResult result) {
        return operation.toBuilder()
                .setVersion(result.getVersion())
                .setSeqNo(result.getSeqNo())
                .setPrimaryTerm(result.getPrimaryTerm())
                .setDefinition(result.getDefinition())
                .clearIfSeqNo()
                .clearIfPrimaryTerm()
                .build();
    }

    private void count(List<WriteResult> written, int deletes, long nanosEach) {
        int failed = 0;
        int[] statuses = new int[shard.counters().writeStatuses.length()];
        for (WriteResult result : written) {
            failed += result.hasFailure() ? 1 : 0;
            int status = result.hasFailure()
                    ? ErrorCode.of(result.getFailure().getCode()).status()
                    : result.getOutcome() == WriteResult.Outcome.NOT_FOUND ? 404 : 200;
            statuses[status / 100]++;
        }
        for (int status = 0; status < statuses.length; status++) {
            shard.counters().writeStatuses.addAndGet(status, statuses[status]);
        }
        shard.counters().delete.record(deletes, deletes * nanosEach);
        shard.counters().index.record(written.size() - deletes, (written.size() - deletes) * nanosEach);
        shard.counters().indexFailed.add(failed);
    }
}
