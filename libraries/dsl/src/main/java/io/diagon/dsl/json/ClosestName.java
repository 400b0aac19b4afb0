package io.diagon.dsl.json;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/** Guesses which known name a user meant, for error messages. */
public final class ClosestName {
    private ClosestName() {}

    /** The end of a message about an unknown name: {@code " did you mean [match]?"}, or nothing. */
    public static String hint(String name, Collection<String> known) {
        return find(name, known).map(meant -> " did you mean [" + meant + "]?").orElse("");
    }

    /** The closest name by edit distance; empty if it needs more than {@code max(1, name.length() / 3)} edits. */
    public static Optional<String> find(String name, Collection<String> known) {
        int maxEdits = Math.max(1, name.length() / 3);
        return known.stream()
                .filter(candidate ->
                        name.length() - candidate.length() <= maxEdits && distance(name, candidate) <= maxEdits)
                .min(Comparator.<String>comparingInt(candidate -> distance(name, candidate))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** The Levenshtein distance. */
    private static int distance(String a, String b) {
        int[] row = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int substituted = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
