package io.diagon.datanode.api.write;

import io.diagon.analysis.TextWorker;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.engine.NativeTexts;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.worker.ScriptedUpdates;
import io.diagon.protocol.worker.TextWork;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.protocol.worker.TextWorkResult.Updated;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.script.sandbox.Sandbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Runs the update scripts of one request in the worker. A call takes longer than most scripts, so it has many. */
final class ScriptedUpdateCalls {
    /** Other writes to the shard wait for the scripts of a request. */
    private static final Duration MAX_TIME = Duration.ofSeconds(30);

    private static final int CALL_BYTES = 64 << 10;

    private final ScriptPool pool;
    private final String index;
    private final BooleanSupplier isOverdue = Sandbox.after(MAX_TIME);
    private final IdentityHashMap<WriteOperation, Updated> results = new IdentityHashMap<>();

    ScriptedUpdateCalls(ScriptPool pool, String index) {
        this.pool = pool;
        this.index = index;
    }

    /** Returns the result of the first operation's script. It may run the next scripts too, which changes nothing. */
    Updated run(List<WriteOperation> operations, List<GetResponse.Document> current) {
        if (!results.containsKey(operations.getFirst())) {
            results.clear();
            pool.threads().run(() -> call(operations, current));
        }
        Updated result = Objects.requireNonNull(results.remove(operations.getFirst()));
        if (result.hasFailure()) {
            throw failed(new SearchException(result.getFailure()));
        }
        return result;
    }

    private void call(List<WriteOperation> operations, List<GetResponse.Document> current) {
        ScriptedUpdates.Builder updates = ScriptedUpdates.newBuilder().setIndex(index);
        List<WriteOperation> sent = new ArrayList<>();
        for (int i = 0, bytes = 0; i < current.size() && bytes < CALL_BYTES; i++) {
            WriteOperation operation = operations.get(i);
            if (i > 0 && operation.hasIfSeqNo()) {
                break; // after a conflict nobody would take the result, or pay for it
            }
            if (operation.getUpdate().hasScript()
                    && (current.get(i).getFound() || operation.getUpdate().getScriptedUpsert())) {
                try {
                    ScriptedUpdates.Document document = documentOf(operation, current.get(i));
                    bytes += document.getSerializedSize();
                    updates.addDocuments(document);
                    sent.add(operation);
                } catch (SearchException invalid) {
                    if (i == 0) {
                        throw failed(invalid);
                    }
                    break;
                }
            }
        }
        TextWorkResult result = NativeTexts.WORKER.call(
                TextWorker.sender(), TextWork.newBuilder().setUpdates(updates).build());
        pool.scripts().count(result);
        for (int i = 0; i < result.getUpdatedCount(); i++) {
            results.put(sent.get(i), result.getUpdated(i));
        }
    }

    private ScriptedUpdates.Document documentOf(WriteOperation operation, GetResponse.Document current) {
        Script script = Sandbox.until(isOverdue, () -> {
            Sandbox.checkDeadline();
            return pool.scripts().resolved(operation.getUpdate().getScript());
        });
        boolean exists = current.getFound();
        return ScriptedUpdates.Document.newBuilder()
                .setScript(script)
                .setOp(exists ? "index" : "create")
                .setId(operation.getId())
                .setRouting(UpdateTranslator.routingOf(operation, current))
                .setVersion(exists ? current.getVersion() : -1)
                .setSource(exists ? current.getSource() : UpdateTranslator.upsertOf(operation.getUpdate()))
                .build();
    }

    private static SearchException failed(SearchException cause) {
        return SearchException.causedBy(cause, ErrorCode.ILLEGAL_ARGUMENT, "failed to execute script");
    }
}
