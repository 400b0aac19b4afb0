package io.diagon.datanode.base.admission;

import com.google.protobuf.ByteString;
import io.diagon.engine.NativeScripts;
import io.diagon.engine.NativeTexts;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.Sender;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.script.Scripts;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.shard.ShardFormulas;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Threads that wait for the scripts in the worker, and the node's stored scripts. Slow scripts only delay each other,
 * because all other work has other pools. A search moves here when it meets a script. The node can not know that
 * before: it does not parse requests, and a percolator finds scripts in documents.
 */
public record ScriptPool(WorkerPool threads, Scripts scripts) {

    /** Makes a call of the engine that runs scripts. It may run again. The caller is a thread of this pool. */
    public ByteString host(ShardId shard, BooleanSupplier isOverdue, Supplier<ByteString> call) {
        Sender sender = Sender.current();
        if (!sender.allowsScripts()) {
            throw new SearchException(
                    ErrorCode.FORBIDDEN,
                    "the workload group forbids scripts that read fields [" + sender.groupId() + "]");
        }
        if (isOverdue.getAsBoolean()) {
            throw Sandbox.outOfTime();
        }
        ByteString[] response = new ByteString[1];
        TextWorkResult result = NativeTexts.WORKER.runScripts(shard, isOverdue, worker -> {
            response[0] = NativeScripts.with(new ShardFormulas(scripts, NativeTexts.WORKER::openMemory, worker), call);
        });
        scripts.count(result);
        threads.countCpu(result.getCpuNanos());
        return response[0];
    }
}
