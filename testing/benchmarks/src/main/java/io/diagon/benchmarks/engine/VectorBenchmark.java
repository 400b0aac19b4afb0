package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.Machine;
import io.diagon.benchmarks.corpus.Recall;
import io.diagon.benchmarks.corpus.VectorCorpus;
import io.diagon.testing.Directories;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.lucene.util.Version;

/**
 * Builds new indices of the same vectors with Lucene and Diagon, and measures both at the same recall. One thread; all
 * times are CPU times.
 */
public final class VectorBenchmark {
    private static final int SEGMENTS = 10;
    private static final int PASSES = 7;
    /** The passes over a few hundred queries are too short for the JIT compiler. */
    private static final long WARM_UP_NANOS = 4_000_000_000L;

    /** @param filter one of {@link VectorCorpus#FILTERS}; 0: none */
    private record Case(String name, int filter, List<Set<Integer>> nearest) {}

    private final VectorCorpus corpus;
    private final int count;
    private final List<VectorIndex> indices;

    private VectorBenchmark(VectorCorpus corpus, int count, List<VectorIndex> indices) {
        this.corpus = corpus;
        this.count = count;
        this.indices = indices;
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> defaults = new HashMap<>(VectorCorpus.OPTIONS);
        defaults.putAll(Map.of("docs", "100000", "work", "target/bench-vectors"));
        Arguments options = Arguments.parse(defaults, arguments);
        System.out.println("# Vectors beside Lucene " + Version.LATEST + "\n\n" + Machine.description());
        VectorCorpus corpus = VectorCorpus.of(options);
        Path work = Path.of(options.text("work"));
        for (int count : options.numbers("docs")) {
            Directories.remove(work);
            try (VectorIndex lucene = new LuceneVectors(work.resolve("lucene"));
                    VectorIndex diagon = new DiagonVectors(work.resolve("diagon"))) {
                new VectorBenchmark(corpus, count, List.of(lucene, diagon)).run();
            }
        }
        Directories.remove(work);
    }

    private void run() throws Exception {
        List<IntPredicate> subsets = new ArrayList<>(List.of(_ -> true, number -> !Variant.deleted(number)));
        VectorCorpus.FILTERS.forEach(percent -> subsets.add(number -> VectorCorpus.percentile(number) < percent));
        List<List<Set<Integer>>> nearest = corpus.nearest(count, subsets);
        print("%n## %,d vectors%n", count);
        print("| | Lucene | ef · recall@10 | Diagon | ef · recall@10 | Lucene ÷ Diagon "
                + "|%n|---|---:|---:|---:|---:|---:|");
        double[] seconds = new double[2];
        for (int segment = 0; segment < SEGMENTS; segment++) {
            for (int side = 0; side < 2; side++) {
                seconds[side] += indices.get(side)
                                .addSegment(corpus, count / SEGMENTS * segment, count / SEGMENTS * (segment + 1))
                        / 1e9;
            }
        }
        row("seconds to build ten segments", seconds, "", "");
        measure(new Case("ten segments", 0, nearest.getFirst()));
        measureFilters("ten segments", nearest);
        for (int side = 0; side < 2; side++) {
            long start = Stopwatch.cpuNanos();
            indices.get(side).mergeIntoOne();
            seconds[side] = (Stopwatch.cpuNanos() - start) / 1e9;
        }
        row("seconds to merge them", seconds, "", "");
        row(
                "hot bytes a vector",
                new double[] {
                    (double) indices.get(0).hotBytes() / count,
                    (double) indices.get(1).hotBytes() / count
                },
                "",
                "");
        measure(new Case("one segment", 0, nearest.getFirst()));
        measureFilters("one segment", nearest);
        for (VectorIndex index : indices) {
            index.delete(IntStream.range(0, count).filter(Variant::deleted));
        }
        measure(new Case("one segment, 10 % deleted", 0, nearest.get(1)));
    }

    private void measureFilters(String name, List<List<Set<Integer>>> nearest) throws Exception {
        for (int i = 0; i < VectorCorpus.FILTERS.size(); i++) {
            int percent = VectorCorpus.FILTERS.get(i);
            measure(new Case(name + ", filter keeps " + percent + " %", percent, nearest.get(2 + i)));
        }
    }

    /** The sides take turns. The time is the median of the passes over all queries. */
    private void measure(Case searches) throws Exception {
        List<Recall> recalls = new ArrayList<>();
        List<List<Engine.Search>> prepared = new ArrayList<>();
        for (VectorIndex index : indices) {
            Recall recall = Recall.reach(
                    searches.nearest,
                    (query, efSearch) -> index.find(corpus.queries().get(query), efSearch, searches.filter));
            recalls.add(recall);
            prepared.add(corpus.queries().stream()
                    .map(query -> index.prepare(query, recall.efSearch(), searches.filter))
                    .toList());
        }
        for (List<Engine.Search> side : prepared) {
            for (long nanos = 0; nanos < WARM_UP_NANOS; ) {
                nanos += nanosOf(side);
            }
        }
        double[][] micros = new double[2][PASSES];
        for (int turn = 0; turn < 2 * PASSES; turn++) {
            micros[turn % 2][turn / 2] =
                    nanosOf(prepared.get(turn % 2)) / 1e3 / corpus.queries().size();
        }
        Arrays.stream(micros).forEach(Arrays::sort);
        row(
                "µs a query: " + searches.name,
                new double[] {micros[0][PASSES / 2], micros[1][PASSES / 2]},
                recalls.get(0),
                recalls.get(1));
    }

    private static long nanosOf(List<Engine.Search> pass) throws Exception {
        long start = Stopwatch.cpuNanos();
        for (Engine.Search search : pass) {
            var _ = search.run();
        }
        return Stopwatch.cpuNanos() - start;
    }

    private static void row(String name, double[] values, Object theirNote, Object ourNote) {
        print(
                "| %s | %,.1f | %s | %,.1f | %s | %.1f |",
                name, values[0], theirNote, values[1], ourNote, values[0] / values[1]);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
