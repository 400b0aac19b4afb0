package io.diagon.datanode.api.search;

import io.diagon.engine.SearchUsage;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.node.ShardResult;
import io.diagon.tracing.Trace;

/** The spans of the query phase on one shard. */
final class QuerySpans {
    private QuerySpans() {}

    /** Adds the wait for a thread and the engine's own times. The instants are those of {@link System#nanoTime}. */
    static void add(Trace shard, long arrived, long started, SearchUsage usage) {
        long compiled = started + usage.compileNanos();
        long collected = started + usage.queryNanos();
        shard.child("queue", arrived).end(started);
        shard.child("engine compile", started).end(compiled);
        shard.child("engine collect", compiled).end(collected);
        if (usage.fetchNanos() > 0) {
            shard.child("engine fetch", collected).end(collected + usage.fetchNanos());
        }
        shard.tag("diagon.cpu_nanos", usage.cpuNanos()).tag("diagon.allocated_bytes", usage.allocatedBytes());
    }

    static void end(Trace shard, ShardResult result) {
        (result.hasFailure()
                        ? shard.failed(
                                ErrorCode.of(result.getFailure().getCode()).type())
                        : shard)
                .end();
    }
}
