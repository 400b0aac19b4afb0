package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.engine.ResultCheck.SearchResult;
import java.io.IOException;

/** One of the two engines. Thread-safe. */
interface Engine extends AutoCloseable {
    /** A prepared search that can run repeatedly. */
    @FunctionalInterface
    interface Search {
        /** Returns a value that depends on the result, so that the JVM cannot skip the search. */
        long run() throws IOException;
    }

    Search prepare(Workload workload);

    SearchResult answer(Workload workload) throws IOException;

    /** Size of the index on disk. */
    long bytes() throws IOException;

    @Override
    void close() throws IOException;
}
