package io.diagon.benchmarks.rest;

import java.time.Instant;
import java.util.SplittableRandom;

/** Log lines as a shipper sends them: ten a second, of about 700 bytes. The same seed and number give the same line. */
public record LogLines(long seed) {
    public static final long START_MILLIS =
            Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();
    public static final long STEP_MILLIS = 100;
    public static final int HOSTS = 5000;
    static final int SERVICES = 40;
    public static final int WORDS = 20_000;

    public static final String DEFINITION = """
            {"settings": {"number_of_shards": 1, "number_of_replicas": 0, "codec": "best_compression",
                "translog.durability": "async", "requests.cache.enable": false, "queries.cache.enabled": false},
             "mappings": {"dynamic_templates": [{"strings": {"match_mapping_type": "string",
                 "mapping": {"type": "keyword"}}}],
                "properties": {"@timestamp": {"type": "date"}, "message": {"type": "match_only_text"},
                  "client": {"properties": {"ip": {"type": "ip"}}}}}}""";

    private static final String[] LEVELS = {"info", "debug", "warn", "error", "fatal"};

    /** A number below the bound; the chance of n is about 1 / (n + 1). */
    public static int skewed(SplittableRandom random, int bound) {
        return (int) Math.pow(bound + 1, random.nextDouble()) - 1;
    }

    /** The word with this rank in the vocabulary. */
    public static String word(int rank) {
        return Integer.toString(1296 + rank * 7, 36) + "ed";
    }

    /** The body of a bulk request for the lines from the number {@code first}. */
    public String bulk(long first, int count) {
        StringBuilder out = new StringBuilder(count * 800);
        for (long number = first; number < first + count; number++) {
            append(number, out.append("{\"index\":{}}\n"));
        }
        return out.toString();
    }

    private void append(long number, StringBuilder out) {
        SplittableRandom random = new SplittableRandom(seed << 40 | number);
        long millis = START_MILLIS + number * STEP_MILLIS + random.nextLong(STEP_MILLIS);
        int host = random.nextInt(HOSTS);
        int service = skewed(random, SERVICES);
        out.append("{\"@timestamp\":\"").append(Instant.ofEpochMilli(millis));
        out.append("\",\"message\":\"worker ").append(random.nextInt(64));
        for (int words = 6 + random.nextInt(16); words > 0; words--) {
            out.append(' ').append(word(skewed(random, WORDS)));
        }
        out.append("\",\"log\":{\"level\":\"").append(LEVELS[skewed(random, LEVELS.length)]);
        out.append("\",\"file\":\"/var/log/containers/service-")
                .append(service)
                .append('-')
                .append(host % 100);
        out.append(".log\"},\"service\":{\"name\":\"service-").append(service);
        out.append("\",\"version\":\"2.").append(service % 7);
        out.append("\",\"environment\":\"production\"},\"host\":{\"name\":\"host-")
                .append(host);
        out.append("\",\"id\":\"").append(Long.toHexString((host + 1) * 0x9E3779B97F4A7C15L));
        out.append("\"},\"cloud\":{\"provider\":\"private\",\"zone\":\"zone-").append(host % 12);
        out.append("\"},\"client\":{\"ip\":\"10.")
                .append(skewed(random, 256))
                .append(".0.")
                .append(random.nextInt(256));
        out.append("\"},\"trace\":{\"id\":\"")
                .append(Long.toHexString(random.nextLong()))
                .append(Long.toHexString(random.nextLong()));
        out.append("\"},\"http\":{\"status\":").append(200 + 100 * skewed(random, 4));
        out.append(",\"bytes\":")
                .append(skewed(random, 100_000))
                .append(",\"millis\":")
                .append(skewed(random, 3000));
        out.append("},\"agent\":{\"type\":\"shipper\",\"version\":\"9.1.0\"},\"tags\":[\"kubernetes\"]}\n");
    }
}
