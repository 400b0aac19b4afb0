package io.diagon.datanode.api.write;

import com.google.protobuf.ByteString;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.Update;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.diagon.script.UpdateScript;
import io.diagon.script.sandbox.Sandbox;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns an update into an index operation that only succeeds on the document it was made from, into a delete or into a
 * no-op. Used for one request.
 */
final class UpdateTranslator {
    private static final JsonMerge MERGE = new JsonMerge();
    /** Other writes to the shard wait for the scripts of a request. */
    private static final Duration MAX_SCRIPT_TIME = Duration.ofSeconds(30);

    private static final Duration TURN = Duration.ofMillis(10);

    private final WorkerPool scriptThreads;
    private final UpdateScript scripts;
    private final BooleanSupplier isOverdue = Sandbox.after(MAX_SCRIPT_TIME);
    private final String index;

    UpdateTranslator(ScriptPool pool, String index) {
        this.scriptThreads = pool.threads();
        this.scripts = new UpdateScript(pool.scripts());
        this.index = index;
    }

    /** The result of the translation. */
    sealed interface Translation {}

    record Write(WriteOperation operation) implements Translation {}

    /** There is nothing to write. */
    record Finished(WriteResult result) implements Translation {}

    /**
     * Calls the step on a thread for scripts until it returns false, or until the scripts of other shards get their
     * turn. A change of threads takes longer than most scripts.
     *
     * @throws SearchException REJECTED_EXECUTION before the first step
     */
    void onScriptThread(BooleanSupplier step) {
        scriptThreads.run(() -> {
            BooleanSupplier isTurnOver = Sandbox.after(TURN);
            boolean hasMore;
            do {
                hasMore = step.getAsBoolean();
            } while (hasMore && !isTurnOver.getAsBoolean());
        });
    }

    /**
     * An update with a script needs {@link #onScriptThread}.
     *
     * @param memory pays for the trees of a merge; a script has the limits of its sandbox
     */
    Translation translate(WriteOperation operation, GetResponse.Document current, MemoryAccount memory) {
        return current.getFound() ? change(operation, current, memory) : insert(operation);
    }

    private Translation insert(WriteOperation operation) {
        Update update = operation.getUpdate();
        boolean docAsUpsert =
                update.getDocAsUpsert() && !update.getPartialDocument().isEmpty();
        ByteString source = docAsUpsert ? update.getPartialDocument() : update.getUpsert();
        if (source.isEmpty() || operation.hasIfSeqNo()) {
            throw new SearchException(ErrorCode.DOCUMENT_MISSING, "[" + operation.getId() + "]: document missing");
        }
        if (update.hasScript() && update.getScriptedUpsert()) {
            UpdateScript.Result result = run(
                    operation,
                    UpdateScript.ctx("create", index, operation.getId(), operation.getRouting(), -1),
                    source);
            if (!result.text("op").equals("create")) {
                return new Finished(unchanged(
                        update,
                        GetResponse.Document.newBuilder()
                                .setVersion(-1)
                                .setSeqNo(-2)
                                .build()));
            }
            source = result.source();
        }
        return new Write(WriteOperation.newBuilder()
                .setType(WriteOperation.Type.CREATE)
                .setId(operation.getId())
                .setRouting(operation.getRouting())
                .setSource(source)
                .build());
    }

    private Translation change(WriteOperation operation, GetResponse.Document current, MemoryAccount memory) {
        Update update = operation.getUpdate();
        requireExpected(operation, current);
        if (current.getSource().isEmpty()) {
            throw new SearchException(
                    ErrorCode.DOCUMENT_SOURCE_MISSING, "[" + operation.getId() + "]: document source missing");
        }
        WriteOperation.Builder write = WriteOperation.newBuilder()
                .setType(WriteOperation.Type.INDEX)
                .setId(operation.getId())
                .setRouting(operation.getRouting().isEmpty() ? current.getRouting() : operation.getRouting())
                .setIfSeqNo(current.getSeqNo())
                .setIfPrimaryTerm(current.getPrimaryTerm());
        if (update.hasScript()) {
            UpdateScript.Result result = run(
                    operation,
                    UpdateScript.ctx("index", index, write.getId(), write.getRouting(), current.getVersion()),
                    current.getSource());
            return switch (result.text("op")) {
                case "index" -> new Write(write.setSource(result.source()).build());
                case "delete" ->
                    new Write(write.setType(WriteOperation.Type.DELETE).build());
                default -> new Finished(unchanged(update, current));
            };
        }
        ByteString merged = MERGE.merge(current.getSource(), update.getPartialDocument(), memory);
        if (merged == null) {
            if (!update.hasDetectNoop() || update.getDetectNoop()) {
                return new Finished(unchanged(update, current));
            }
            merged = current.getSource();
        }
        return new Write(write.setSource(merged).build());
    }

    private UpdateScript.Result run(WriteOperation operation, Map<String, @Nullable Object> ctx, ByteString source) {
        try {
            return Sandbox.until(
                    isOverdue, () -> scripts.run(operation.getUpdate().getScript(), ctx, source));
        } catch (SearchException failure) {
            throw SearchException.causedBy(failure, ErrorCode.ILLEGAL_ARGUMENT, "failed to execute script");
        }
    }

    private static void requireExpected(WriteOperation operation, GetResponse.Document current) {
        boolean expected = !operation.hasIfSeqNo()
                || (operation.getIfSeqNo() == current.getSeqNo()
                        && operation.getIfPrimaryTerm() == current.getPrimaryTerm());
        if (!expected) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT,
                    "[" + operation.getId() + "]: version conflict, required seqNo [" + operation.getIfSeqNo()
                            + "], primary term [" + operation.getIfPrimaryTerm() + "]. current document has seqNo ["
                            + current.getSeqNo() + "] and primary term [" + current.getPrimaryTerm() + "]");
        }
    }

    private static WriteResult unchanged(Update update, GetResponse.Document current) {
        WriteResult.Builder result = WriteResult.newBuilder()
                .setOutcome(WriteResult.Outcome.NOOP)
                .setVersion(current.getVersion())
                .setSeqNo(current.getSeqNo())
                .setPrimaryTerm(current.getPrimaryTerm());
        if (update.getReturnSource()) {
            result.setSource(current.getSource());
        }
        return result.build();
    }
}
