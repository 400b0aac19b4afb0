package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

/**
 * Parses {@code wait_for_active_shards}: the number of copies that must be active before an operation, or {@code all}.
 */
public final class ActiveShardCount {
    public static final int ALL = -1;

    private ActiveShardCount() {}

    /** The number of copies including the primary, or {@link #ALL}. */
    public static int parse(String text) {
        if (text.equals("all")) {
            return ALL;
        }
        int copies;
        try {
            copies = Integer.parseInt(text);
        } catch (NumberFormatException malformed) {
            throw invalid("cannot parse ActiveShardCount[" + text + "]", malformed);
        }
        if (copies < 0) {
            throw invalid("shard count cannot be a negative value [" + text + "]");
        }
        return copies;
    }
}
