package io.diagon.benchmarks.corpus;

import io.diagon.benchmarks.Arguments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.ShortBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.lucene.util.VectorUtil;

/**
 * Vectors of length 1 and queries for them. Each vector is computed from its number, so they need not fit into memory.
 */
public final class VectorCorpus {
    public static final int DIMENSION = 384;
    public static final Map<String, String> OPTIONS = Map.of("vectors", "", "queries", "");

    private static final int SYNTHETIC = 100_000;
    private static final int SYNTHETIC_QUERIES = 300;
    private static final int TOPICS = 2_000;

    private final List<float[]> given;
    private final List<float[]> queries;

    private VectorCorpus(List<float[]> given, List<float[]> queries) {
        this.given = given;
        this.queries = queries;
    }

    /**
     * The options {@code vectors} and {@code queries} name files of little-endian float16. Without them, vectors are
     * mixed from random topics.
     */
    public static VectorCorpus of(Arguments options) throws IOException {
        if (!options.text("vectors").isEmpty()) {
            return new VectorCorpus(read(Path.of(options.text("vectors"))), read(Path.of(options.text("queries"))));
        }
        SplittableRandom random = new SplittableRandom(42);
        List<float[]> topics =
                Stream.generate(() -> noise(random)).limit(TOPICS).toList();
        Supplier<float[]> text = () -> {
            float[] vector = noise(random);
            for (float weight : new float[] {0.6f, 0.9f, 1.5f}) {
                vector = mix(vector, weight, topics.get(random.nextInt(TOPICS)));
            }
            return vector;
        };
        return new VectorCorpus(
                Stream.generate(text).limit(SYNTHETIC).toList(),
                Stream.generate(text).limit(SYNTHETIC_QUERIES).toList());
    }

    /**
     * Beyond the given vectors, each is one of them, moved towards two others. Its cosine to the first is about 0.8.
     */
    public float[] vector(int number) {
        float[] vector = given.get(number % given.size());
        SplittableRandom random = new SplittableRandom(number);
        for (int others = number < given.size() ? 0 : 2; others > 0; others--) {
            vector = mix(vector, 0.5f, given.get(random.nextInt(given.size())));
        }
        return vector;
    }

    public List<float[]> queries() {
        return queries;
    }

    /** A number from 0 to 99 that has nothing to do with the vector. Filters select by it. */
    public static int percentile(int number) {
        return new SplittableRandom(~number).nextInt(100);
    }

    /** The percentages of the filters. A document has those in a keyword field that are above its percentile. */
    public static final List<Integer> FILTERS = List.of(1, 3, 10);

    public static List<String> filtersOf(int number) {
        return FILTERS.stream()
                .filter(percent -> percentile(number) < percent)
                .map(String::valueOf)
                .toList();
    }

    /** The document as JSON, with the fields {@code vector} and {@code filters}. */
    public String json(int number) {
        return "{\"vector\":" + Arrays.toString(vector(number)) + ",\"filters\":" + filtersOf(number) + "}";
    }

    /** For each subset of the first {@code count} vectors and each query, the numbers of the ten nearest ones. */
    public List<List<Set<Integer>>> nearest(int count, List<IntPredicate> subsets) {
        record Neighbor(int number, float cosine) {}
        List<List<PriorityQueue<Neighbor>>> best = subsets.stream()
                .map(_ -> queries.stream()
                        .map(_ -> new PriorityQueue<>(Comparator.comparingDouble(Neighbor::cosine)))
                        .toList())
                .toList();
        float[] cosines = new float[queries.size()];
        for (int number = 0; number < count; number++) {
            float[] vector = vector(number);
            for (int query = 0; query < cosines.length; query++) {
                cosines[query] = VectorUtil.dotProduct(vector, queries.get(query));
            }
            for (int subset = 0; subset < subsets.size(); subset++) {
                for (int query = subsets.get(subset).test(number) ? 0 : cosines.length;
                        query < cosines.length;
                        query++) {
                    PriorityQueue<Neighbor> queue = best.get(subset).get(query);
                    if (queue.size() < 10 || cosines[query] > queue.element().cosine()) {
                        queue.add(new Neighbor(number, cosines[query]));
                    }
                    if (queue.size() > 10) {
                        queue.remove();
                    }
                }
            }
        }
        return best.stream()
                .map(queues -> queues.stream()
                        .map(queue -> queue.stream().map(Neighbor::number).collect(Collectors.toSet()))
                        .toList())
                .toList();
    }

    private static List<float[]> read(Path file) throws IOException {
        ShortBuffer values = ByteBuffer.wrap(Files.readAllBytes(file))
                .order(ByteOrder.LITTLE_ENDIAN)
                .asShortBuffer();
        List<float[]> vectors = new ArrayList<>();
        while (values.hasRemaining()) {
            float[] vector = new float[DIMENSION];
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] = Float.float16ToFloat(values.get());
            }
            vectors.add(VectorUtil.l2normalize(vector));
        }
        return vectors;
    }

    private static float[] noise(SplittableRandom random) {
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return VectorUtil.l2normalize(vector);
    }

    private static float[] mix(float[] vector, float weight, float[] other) {
        float[] sum = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            sum[i] = vector[i] + weight * other[i];
        }
        return VectorUtil.l2normalize(sum);
    }
}
