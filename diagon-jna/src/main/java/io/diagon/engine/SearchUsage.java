package io.diagon.engine;

/**
 * The cost of the search of one shard, as the engine has measured it.
 *
 * @param queryNanos includes the compilation and the aggregations
 * @param fetchNanos 0 unless the response has the documents
 * @param cpuNanos of all threads of the search
 * @param allocatedBytes outside the heap; memory that was freed again counts too
 */
public record SearchUsage(long compileNanos, long queryNanos, long fetchNanos, long cpuNanos, long allocatedBytes) {
    public static final SearchUsage UNKNOWN = new SearchUsage(0, 0, 0, 0, 0);
}
