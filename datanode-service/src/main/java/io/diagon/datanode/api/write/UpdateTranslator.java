package io.diagon.datanode.api.write;

import com.google.protobuf.ByteString;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.worker.TextWorkResult.Updated;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.Update;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.util.List;
import java.util.function.Supplier;

/**
 * Turns an update into an index operation that only succeeds on the document it was made from, into a delete or into a
 * no-op. Used for one request.
 */
final class UpdateTranslator {
    private static final JsonMerge MERGE = new JsonMerge();

    private final ScriptedUpdateCalls scripts;

    UpdateTranslator(ScriptPool pool, String index) {
        this.scripts = new ScriptedUpdateCalls(pool, index);
    }

    /** The result of the translation. */
    sealed interface Translation {}

    record Write(WriteOperation operation) implements Translation {}

    /** There is nothing to write. */
    record Finished(WriteResult result) implements Translation {}

    /**
     * Translates the first operation. The scripts of the next ones may share its call of the worker.
     *
     * @param current the documents of the first operations
     * @param memory pays for the trees of a merge
     */
    Translation translate(List<WriteOperation> operations, List<GetResponse.Document> current, MemoryAccount memory) {
        Supplier<Updated> script = () -> scripts.run(operations, current);
        return current.getFirst().getFound()
                ? change(operations.getFirst(), current.getFirst(), script, memory)
                : insert(operations.getFirst(), script);
    }

    static ByteString upsertOf(Update update) {
        return update.getDocAsUpsert() && !update.getPartialDocument().isEmpty()
                ? update.getPartialDocument()
                : update.getUpsert();
    }

    static String routingOf(WriteOperation operation, GetResponse.Document current) {
        return operation.getRouting().isEmpty() ? current.getRouting() : operation.getRouting();
    }

    private static Translation insert(WriteOperation operation, Supplier<Updated> script) {
        Update update = operation.getUpdate();
        ByteString source = upsertOf(update);
        if (source.isEmpty() || operation.hasIfSeqNo()) {
            throw new SearchException(ErrorCode.DOCUMENT_MISSING, "[" + operation.getId() + "]: document missing");
        }
        if (update.hasScript() && update.getScriptedUpsert()) {
            Updated result = script.get();
            if (!result.getOp().equals("create")) {
                return new Finished(unchanged(
                        update,
                        GetResponse.Document.newBuilder()
                                .setVersion(-1)
                                .setSeqNo(-2)
                                .build()));
            }
            source = result.getSource();
        }
        return new Write(WriteOperation.newBuilder()
                .setType(WriteOperation.Type.CREATE)
                .setId(operation.getId())
                .setRouting(operation.getRouting())
                .setSource(source)
                .build());
    }

    private static Translation change(
            WriteOperation operation, GetResponse.Document current, Supplier<Updated> script, MemoryAccount memory) {
        Update update = operation.getUpdate();
        requireExpected(operation, current);
        if (current.getSource().isEmpty()) {
            throw new SearchException(
                    ErrorCode.DOCUMENT_SOURCE_MISSING, "[" + operation.getId() + "]: document source missing");
        }
        WriteOperation.Builder write = WriteOperation.newBuilder()
                .setType(WriteOperation.Type.INDEX)
                .setId(operation.getId())
                .setRouting(routingOf(operation, current))
                .setIfSeqNo(current.getSeqNo())
                .setIfPrimaryTerm(current.getPrimaryTerm());
        if (update.hasScript()) {
            Updated result = script.get();
            return switch (result.getOp()) {
                case "index" -> new Write(write.setSource(result.getSource()).build());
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
