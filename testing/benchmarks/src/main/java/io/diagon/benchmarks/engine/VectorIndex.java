package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.corpus.VectorCorpus;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The vectors of a {@link VectorCorpus} in one engine, with {@code m} 16 and {@code ef_construction} 100, and without
 * sources. Used by one thread.
 */
interface VectorIndex extends Closeable {
    /** Writes the vectors {@code [from, to)} as one segment. Returns the CPU time of the engine in nanoseconds. */
    long addSegment(VectorCorpus corpus, int from, int to) throws IOException;

    void mergeIntoOne() throws IOException;

    void delete(IntStream numbers) throws IOException;

    /** The bytes that searches read from again and again. */
    long hotBytes() throws IOException;

    /** @param filter one of {@link VectorCorpus#FILTERS}; 0: none */
    Engine.Search prepare(float[] query, int efSearch, int filter);

    /** The numbers of the ten vectors that the same search finds. */
    List<Integer> find(float[] query, int efSearch, int filter) throws IOException;
}
