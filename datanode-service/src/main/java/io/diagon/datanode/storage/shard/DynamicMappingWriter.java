package io.diagon.datanode.storage.shard;

import io.diagon.datanode.base.format.FileFormat;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches to an engine, and adds new fields to the mapping. The engine stops at every document with new fields
 * until the mapping has them. It may also ask for the fields of the next documents. It also stops if its results
 * are large, or its memory is short.
 */
public final class DynamicMappingWriter {
    /** The result of the first document of each new mapping has that whole mapping, for the log. */
    private static final int MAX_DEFINITION_BYTES = 4 << 20;

    /** After this time, a primary lets the other writers of its shard go first. */
    public static final int MAX_LOCK_MILLIS = 1_000;

    private final BiFunction<ShardId, IndexMapping, IndexMapping> mappings;

    /** @param mappings adds fields to the mapping of the index of a shard, and returns the new mapping */
    public DynamicMappingWriter(BiFunction<ShardId, IndexMapping, IndexMapping> mappings) {
        this.mappings = mappings;
    }

    /**
     * Returns a result for each operation, in order. A document whose fields the master rejects fails alone. If no
     * master answers, the document and all later ones fail. Documents with {@link WriteOrigin#HISTORY} are written
     * without the rejected fields. If a later call of the engine fails, the operations that are in the engine keep
     * their results, because the log needs them. The caller gets only the first results if these have large
     * definitions, and a primary also if they have taken long. It logs them, and calls again.
     *
     * @param write calls the engine
     * @param memory pays for the failures
     * @throws SearchException if the first call fails, or the engine is unusable
     */
    public List<WriteResult> write(
            ShardId shard,
            Consumer<IndexMapping> applyMapping,
            WriteBatch batch,
            Function<WriteBatch, WriteBatchResult> write,
            MemoryAccount memory) {
        int count = batch.getOperationsCount();
        List<WriteResult> results = new ArrayList<>(count);
        boolean refused = false;
        boolean oneByOne = false;
        int stopped = -1;
        IndexMapping proposed = null;
        long definitionBytes = 0;
        long start = System.nanoTime();
        while (results.size() < count
                && definitionBytes < MAX_DEFINITION_BYTES
                && (results.isEmpty() || batch.getOrigin() != WriteOrigin.PRIMARY || isInTime(start))) {
            int end = refused || oneByOne ? results.size() + 1 : count;
            WriteBatch rest = range(batch, results.size(), end, refused);
            refused = false;
            WriteBatchResult part;
            try {
                part = write.apply(rest);
            } catch (SearchException e) {
                if (results.isEmpty() || ShardMaintenance.fatal(e)) {
                    throw e;
                }
                failRest(results, count, e.toFailure(), memory);
                break;
            }
            for (WriteResult result : part.getResultsList()) {
                results.add(
                        result.hasFailure()
                                ? result.toBuilder()
                                        .setFailure(memory.paid(result.getFailure()))
                                        .build()
                                : result);
                definitionBytes += result.getDefinition().size();
            }
            if (part.hasMappingUpdate()) {
                if (results.size() != stopped) {
                    stopped = results.size();
                    proposed = null;
                }
                try {
                    applyMapping.accept(propose(shard, part.getMappingUpdate(), proposed));
                    proposed = part.getMappingUpdate();
                } catch (SearchException e) {
                    if (e.code().retryable()) {
                        failRest(results, count, e.toFailure(), memory);
                        break;
                    }
                    refused = batch.getOrigin() == WriteOrigin.HISTORY;
                    if (!refused && end > stopped + 1) {
                        oneByOne = true; // the rejected field may be that of a later document
                        proposed = null;
                    } else if (!refused) {
                        results.add(failed(memory.paid(e.toFailure())));
                    }
                }
            } else if (part.getResultsCount() == 0) {
                throw new SearchException(
                        ErrorCode.INTERNAL,
                        "engine stopped without a reason, operations [" + count + "], results [" + results.size()
                                + "]");
            }
        }
        return results;
    }

    /**
     * Writes the first operations from the log of a primary, at least one. Fails if one of them fails.
     *
     * @param write calls the engine
     * @return the written operations, for the log of this shard. The caller passes the rest again
     */
    public List<WriteOperation> replay(
            IndexShard shard,
            ShardEngine engine,
            List<WriteOperation> operations,
            Function<WriteBatch, WriteBatchResult> write) {
        WriteBatch batch = WriteBatch.newBuilder()
                .addAllOperations(operations)
                .setOrigin(WriteOrigin.HISTORY)
                .setPrimaryTerm(shard.assignment().primaryTerm())
                .setGcDeletesMillis(shard.settings().gcDeletesMillis())
                .setFeatureLevel(FileFormat.featureLevel())
                .setReturnsDefinitions(FileFormat.logsDefinitions())
                .setNowMillis(System.currentTimeMillis())
                .build();
        List<WriteOperation> logged = new ArrayList<>(operations.size());
        for (WriteResult result : write(shard.id(), engine::applyMapping, batch, write, (_, _) -> {})) {
            if (result.hasFailure()) {
                throw new SearchException(result.getFailure());
            }
            WriteOperation operation = operations.get(logged.size());
            logged.add(
                    result.getDefinition().isEmpty()
                            ? operation
                            : operation.toBuilder()
                                    .setDefinition(result.getDefinition())
                                    .build());
        }
        return logged;
    }

    /** Whether a primary may keep the write lock that it took at this time. The other writers of the shard wait. */
    public static boolean isInTime(long startNanos) {
        return System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(MAX_LOCK_MILLIS);
    }

    /** @param refused whether to leave out the fields that the mapping lacks */
    private static WriteBatch range(WriteBatch batch, int from, int to, boolean refused) {
        if (to - from == batch.getOperationsCount() && !refused) {
            return batch;
        }
        return batch.toBuilder()
                .clearOperations()
                .addAllOperations(batch.getOperationsList().subList(from, to))
                .setLeaveUnmapped(refused)
                .build();
    }

    /**
     * Returns the extended mapping. Fails if the engine repeats its proposal: asking again would never end.
     *
     * @param proposed the last proposal for this document
     */
    private IndexMapping propose(ShardId shard, IndexMapping needed, @Nullable IndexMapping proposed) {
        if (needed.getSerializedSize() == 0) { // the engine's caller has not parsed it
            throw SearchException.invalid("the new fields of the document are too many or too large");
        }
        if (needed.equals(proposed)) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING,
                    "Could not dynamically add mapping for field [" + firstPath(needed.getProperties(0)) + "].");
        }
        return mappings.apply(shard, needed);
    }

    private static String firstPath(FieldMapping field) {
        return field.getName() + (field.getPropertiesCount() == 0 ? "" : "." + firstPath(field.getProperties(0)));
    }

    private static void failRest(List<WriteResult> results, int count, Failure failure, MemoryAccount memory) {
        while (results.size() < count) {
            results.add(failed(memory.paid(failure)));
        }
    }

    /** The result of one operation, with only the outcome {@code FAILED} and its failure. */
    public static WriteResult failed(Failure failure) {
        return WriteResult.newBuilder()
                .setOutcome(WriteResult.Outcome.FAILED)
                .setFailure(failure)
                .build();
    }
}
