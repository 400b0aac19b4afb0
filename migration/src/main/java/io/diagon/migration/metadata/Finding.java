package io.diagon.migration.metadata;

import java.util.List;
import java.util.Locale;

/**
 * What happens to one thing of the old cluster.
 *
 * @param reason empty for a thing that works
 */
public record Finding(Verdict verdict, Kind kind, String name, String reason) {
    public enum Verdict {
        WORKS,
        CHANGED,
        SKIPPED,
        BLOCKS
    }

    public static Finding blocks(Kind kind, String name, String reason) {
        return new Finding(Verdict.BLOCKS, kind, name, reason);
    }

    public static Finding skipped(Kind kind, String name, String reason) {
        return new Finding(Verdict.SKIPPED, kind, name, reason);
    }

    public static Finding accepted(Kind kind, String name, List<String> changes) {
        return new Finding(changes.isEmpty() ? Verdict.WORKS : Verdict.CHANGED, kind, name, String.join("; ", changes));
    }

    public boolean isBlocking() {
        return verdict == Verdict.BLOCKS;
    }

    @Override
    public String toString() {
        return "%-8s %-19s %s"
                .formatted(
                        verdict.name().toLowerCase(Locale.ROOT), kind, name + (reason.isEmpty() ? "" : ": " + reason));
    }
}
