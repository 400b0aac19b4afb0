package io.diagon.testing;

import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes, updates and deletes a few hundred ids again and again. One thread at a time uses it. */
public final class RandomWrites {
    private final Random random;
    private final int ids;

    public RandomWrites(long seed, int ids) {
        this.random = new Random(seed);
        this.ids = ids;
    }

    /** The body of a bulk without a failing item. Its documents have the fields n, text, tag and parts.size. */
    public String bulk(int operations) {
        return Stream.generate(this::operation).limit(operations).collect(Collectors.joining());
    }

    private String operation() {
        int id = random.nextInt(ids);
        String action = "{\"%s\": {\"_id\": \"" + id + "\"}}\n";
        String source =
                String.format("""
            {"n": %d, "text": "running dogs w%d", "tag": "%d", "parts": [{"size": %d}, {"size": 7}]}\
            """, random.nextInt(100), random.nextInt(20), random.nextInt(12), random.nextInt(9));
        return switch (random.nextInt(5)) {
            case 0 -> action.formatted("delete");
            case 1 ->
                action.formatted("update") + "{\"doc\": " + source
                        + ", \"doc_as_upsert\": true, \"detect_noop\": false}\n";
            default -> action.formatted("index") + source + "\n";
        };
    }
}
