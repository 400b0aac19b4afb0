package io.diagon.datanode.base.admission;

import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.memory.Ledger;
import java.util.List;

/**
 * The thread pools of a node. Work whose time grows with the size of a shard shares no pool with short work.
 *
 * @param maintenance scheduled refreshes, statistics and syncs of logs
 * @param smallMerge keeps the number of segments low while large merges fill their pool
 * @param shardStart promotes replicas, and opens copies that have no data yet
 * @param remoteStart the same for shards with uploads, which may wait for a repository; also opens idle shards
 * @param recovery opens copies with data, and closes and deletes copies
 * @param verify checks the large segments that replicas receive
 * @param admin requested refreshes, and other short requests
 * @param mapping passes new mappings and analyzers to engines
 * @param warmer reads vectors into the page cache
 */
public record ThreadPools(
        WorkerPool search,
        WorkerPool write,
        WorkerPool get,
        WorkerPool maintenance,
        WorkerPool flush,
        WorkerPool merge,
        WorkerPool smallMerge,
        WorkerPool forceMerge,
        WorkerPool warmer,
        WorkerPool verify,
        WorkerPool shardStart,
        WorkerPool remoteStart,
        WorkerPool recovery,
        WorkerPool snapshot,
        WorkerPool restore,
        WorkerPool analyze,
        WorkerPool admin,
        WorkerPool searchScript,
        WorkerPool updateScript,
        WorkerPool remoteSearch,
        WorkerPool remoteWrite,
        WorkerPool upload,
        WorkerPool mapping) {
    /** Queue size of pools whose tasks are bounded by the number of shards. */
    private static final int SHARD_TASKS = 20_000;
    /**
     * Less than the calls that a coordinator allows for each node, so that waiting scripts leave some to other
     * searches.
     */
    private static final int SCRIPT_SEARCHES = 400;
    /**
     * These threads mostly wait for a repository. More would search more cold shards at once, but each takes memory.
     */
    private static final int REMOTE_THREADS = 16;

    /** The limits give the threads of search and write. Other pools are fixed, or scale with the processors. */
    public static ThreadPools of(DataNodeSettings.Limits limits, Ledger ledger) {
        int processors = Runtime.getRuntime().availableProcessors();
        int half = Math.max(2, processors / 2);
        WorkerPool remoteSearch =
                WorkerPool.forReads("remote_search", REMOTE_THREADS + 2 * processors, limits.searchQueue(), ledger);
        WorkerPool remoteWrite =
                WorkerPool.forWrites("remote_write", REMOTE_THREADS + processors, limits.writeQueue(), ledger);
        return new ThreadPools(
                WorkerPool.forReads("search", limits.searchThreads(), limits.searchQueue(), ledger)
                        .withRemote(remoteSearch),
                WorkerPool.forWrites("write", limits.writeThreads(), limits.writeQueue(), ledger)
                        .withRemote(remoteWrite),
                WorkerPool.forReads("get", processors, 1000, ledger).withRemote(remoteSearch),
                new WorkerPool("maintenance", half, SHARD_TASKS),
                new WorkerPool("flush", Math.max(4, half), SHARD_TASKS),
                new WorkerPool("merge", half, SHARD_TASKS),
                new WorkerPool("small_merge", half, SHARD_TASKS),
                new WorkerPool("force_merge", 4, SHARD_TASKS),
                new WorkerPool("warmer", 2, SHARD_TASKS),
                new WorkerPool("verify", half, SHARD_TASKS).withRemote(remoteWrite),
                new WorkerPool("shard_start", 4, SHARD_TASKS),
                new WorkerPool("remote_start", REMOTE_THREADS, SHARD_TASKS),
                new WorkerPool("recovery", 4, SHARD_TASKS),
                new WorkerPool("snapshot", 4, SHARD_TASKS),
                new WorkerPool("restore", 4, SHARD_TASKS),
                WorkerPool.forReads("analyze", processors, 1000, ledger),
                new WorkerPool("admin", 4, SHARD_TASKS),
                WorkerPool.sandboxed("search_script", processors, SCRIPT_SEARCHES, ledger),
                WorkerPool.sandboxed("update_script", Math.max(1, processors / 2), 1000, ledger),
                remoteSearch,
                remoteWrite,
                new WorkerPool("upload", 4, SHARD_TASKS),
                new WorkerPool("mapping", 4, SHARD_TASKS));
    }

    /** Lists each pool once, including the remote ones. */
    public List<WorkerPool> all() {
        return List.of(
                search,
                write,
                get,
                maintenance,
                flush,
                merge,
                smallMerge,
                forceMerge,
                warmer,
                verify,
                shardStart,
                remoteStart,
                recovery,
                snapshot,
                restore,
                analyze,
                admin,
                searchScript,
                updateScript,
                remoteSearch,
                remoteWrite,
                upload,
                mapping);
    }

    /** Closes the pools one by one, and waits up to 10 seconds for the tasks of each. */
    public void close() {
        all().forEach(WorkerPool::close);
    }
}
