package io.diagon.script.shard;

import io.diagon.block.DocumentBlock;
import io.diagon.block.ScriptHost;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptReply;
import io.diagon.script.Scripts;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Resolves the stored scripts of one request on one shard, runs its {@link Formula}s, and passes all else to the
 * worker. A formula is the only code of users in a data node: its tokens bound its time and memory, and a round trip to
 * the worker takes longer than its block. For one thread.
 */
public final class ShardFormulas implements ScriptHost {
    private static final int MAX_FORMULAS = 64;
    private static final int MAX_PARAMS_BYTES = 4096;
    /** Fewer documents do not repay a compilation. */
    private static final int MIN_DOCUMENTS = 256;

    private record Opened(Formula formula, boolean hasDoubleValues) {}

    private final Scripts scripts;
    private final Supplier<RequestMemory> memory;
    private final ScriptHost worker;
    private final Map<Integer, Opened> byHandle = new HashMap<>();
    private double[] results = {};
    private long documents;

    /** @param memory pays for the columns of a block */
    public ShardFormulas(Scripts scripts, Supplier<RequestMemory> memory, ScriptHost worker) {
        this.scripts = scripts;
        this.memory = memory;
        this.worker = worker;
    }

    @Override
    public ScriptReply answer(ScriptCall call, Columns columns) {
        if (call.hasOpen()) {
            return open(scripts.resolved(call.getOpen()), columns);
        }
        ScriptCall.Block block = call.getRun();
        documents += block.getDocuments();
        Opened opened = call.hasRun() && documents >= MIN_DOCUMENTS ? byHandle.get(call.getHandle()) : null;
        if (opened == null || !(block.getWantsNumbers() || opened.hasDoubleValues)) {
            return worker.answer(call, columns);
        }
        if (!tryRun(opened.formula, block, columns)) {
            byHandle.remove(call.getHandle());
            return worker.answer(call, columns);
        }
        return ScriptReply.newBuilder()
                .setResult(
                        block.getWantsNumbers()
                                ? ResultValues.ofNumbers(results, block.getDocuments())
                                : ResultValues.ofDoubles(results, block.getDocuments()))
                .build();
    }

    private ScriptReply open(ScriptCall.Open open, Columns columns) {
        ScriptReply reply = worker.answer(ScriptCall.newBuilder().setOpen(open).build(), columns);
        Script script = open.getField().getScript();
        Formula formula = byHandle.size() < MAX_FORMULAS && script.getParams().size() <= MAX_PARAMS_BYTES
                ? Formula.of(scripts, script, Scripts.params(script))
                : null;
        if (formula != null) {
            boolean hasDoubleValues =
                    script.getContext() == Script.Context.AGGS && script.getValueType() == ValueFormat.Kind.DOUBLE;
            byHandle.put(reply.getOpened().getHandle(), new Opened(formula, hasDoubleValues));
        }
        return reply;
    }

    private boolean tryRun(Formula formula, ScriptCall.Block block, Columns columns) {
        results = results.length < block.getDocuments() ? new double[block.getDocuments()] : results;
        try (RequestMemory ofBlock = memory.get()) {
            return formula.tryRun(new DocumentBlock(block, (name, from) -> columns.read(name, from, ofBlock)), results);
        }
    }
}
