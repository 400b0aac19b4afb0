package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of {@code index.auto_expand_replicas}: bounds such as {@code 0-1} or {@code 1-all}, or {@code false} for a
 * fixed number of replicas.
 *
 * @param max at most {@link IndexSettings#MAX_REPLICAS}
 */
public record ReplicaBounds(boolean enabled, int min, int max) {
    private static final Pattern BOUNDS = Pattern.compile("(\\d{1,9})-(\\d{1,9}|all)");

    static ReplicaBounds parse(String text, String setting) {
        if (text.equals("false")) {
            return new ReplicaBounds(false, 0, 0);
        }
        Matcher bounds = BOUNDS.matcher(text);
        if (!bounds.matches()) {
            throw invalid("failed to parse [" + setting + "] from value: [" + text + "] at index " + text.indexOf('-'));
        }
        int min = Integer.parseInt(bounds.group(1));
        int max = bounds.group(2).equals("all")
                ? IndexSettings.MAX_REPLICAS
                : Math.min(IndexSettings.MAX_REPLICAS, Integer.parseInt(bounds.group(2)));
        if (min > max) {
            throw invalid("[" + setting + "] minReplicas must be =< maxReplicas but wasn't " + min + " > " + max);
        }
        return new ReplicaBounds(true, min, max);
    }

    /** Whether the upper bound is {@code all}. */
    public boolean isUnbounded() {
        return max == IndexSettings.MAX_REPLICAS;
    }

    /** One replica for each other data node, within the bounds. */
    public int replicas(int otherNodes) {
        return Math.clamp(otherNodes, min, max);
    }
}
