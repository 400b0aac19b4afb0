package io.diagon.benchmarks.corpus;

import java.util.Random;
import tools.jackson.databind.ObjectMapper;

/**
 * A document of a corpus.
 *
 * @param number starts at 0 and is the id
 * @param few one of 10 values
 * @param some one of 1,000
 * @param many one of 100,000
 * @param time milliseconds since the epoch
 * @param value uniformly distributed in [0, {@link #VALUES})
 * @param json the source, with all fields but the number
 */
public record Document(
        int number,
        String title,
        String body,
        String few,
        String some,
        String many,
        long time,
        long value,
        String json) {
    public static final int VALUES = 1_000_000;

    private static final long BEGIN = 1_577_836_800_000L;
    private static final long SPAN = 730L * 86_400_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Source(String title, String body, String few, String some, String many, long time, long value) {}

    /** Creates a document with the given texts and random values. The time lies within two years. */
    static Document of(int number, String title, String body, Random random) {
        Source source = new Source(
                title,
                body,
                "f" + random.nextInt(10),
                "s" + random.nextInt(1_000),
                "m" + random.nextInt(100_000),
                BEGIN + (long) (SPAN * random.nextDouble()),
                random.nextInt(VALUES));
        return new Document(
                number,
                title,
                body,
                source.few,
                source.some,
                source.many,
                source.time,
                source.value,
                JSON.writeValueAsString(source));
    }

    public String id() {
        return Integer.toString(number);
    }
}
