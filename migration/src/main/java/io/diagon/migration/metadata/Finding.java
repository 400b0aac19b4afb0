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

    /** A finding for a thing that cannot move until the user acts. */
    public static Finding blocks(Kind kind, String name, String reason) {
        return new Finding(Verdict.BLOCKS, kind, name, reason);
    }

    /** A finding for a thing that the migration leaves out. It does not block the migration. */
    public static Finding skipped(Kind kind, String name, String reason) {
        return new Finding(Verdict.SKIPPED, kind, name, reason);
    }

    /** WORKS if there are no changes; otherwise CHANGED, with the changes as the reason. */
    public static Finding accepted(Kind kind, String name, List<String> changes) {
        return new Finding(changes.isEmpty() ? Verdict.WORKS : Verdict.CHANGED, kind, name, String.join("; ", changes));
    }

    /** True only for the verdict BLOCKS. A skipped thing does not block. */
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
