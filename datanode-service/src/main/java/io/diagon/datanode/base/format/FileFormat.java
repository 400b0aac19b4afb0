package io.diagon.datanode.base.format;

import io.diagon.cluster.FeatureLevels;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;

/**
 * The kinds of files that name their format, each with its version at every supported feature level, the oldest first.
 * Like the engine, all nodes of a process write the same versions. Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // the array never changes
public enum FileFormat {
    /** Segments, their deletions and commits. The engine checks their versions itself. */
    SEGMENT(9, 10),
    /** The generations of a translog. Its checkpoint is the same in all versions. */
    TRANSLOG(2, 2),
    /** Manifests, snapshots and their metadata. */
    REPOSITORY(1, 1);

    private static volatile int featureLevel = FeatureLevels.OLDEST;

    private final int[] versions;

    FileFormat(int... versions) {
        this.versions = versions;
    }

    /** Applies to files that are begun later. */
    public static void setFeatureLevel(int level) {
        featureLevel = Math.max(level, FeatureLevels.OLDEST);
    }

    /** The level that new files and records have. */
    public static int featureLevel() {
        return featureLevel;
    }

    /** Whether new records of translogs have {@code WriteOperation.definition}. */
    public static boolean logsDefinitions() {
        return featureLevel >= 2;
    }

    /** Whether new records of translogs have {@code LogRecord.millis}. */
    public static boolean logsTimes() {
        return featureLevel >= 2;
    }

    /** Whether the record of a salvage has {@code SalvageRecord.committed}. */
    public static boolean recordsSalvageCommit() {
        return featureLevel >= 2;
    }

    /** The version of new files. */
    public int written() {
        return versions[featureLevel - FeatureLevels.OLDEST];
    }

    /** @throws SearchException UNSUPPORTED_FORMAT */
    public void requireKnown(int version, Object file) {
        if (version < versions[0] || version > versions[versions.length - 1]) {
            throw new SearchException(
                    ErrorCode.UNSUPPORTED_FORMAT,
                    "this version does not read the format [%d] of [%s]: start the %s version that has written it"
                            .formatted(version, file, version < versions[0] ? "older" : "newer"));
        }
    }
}
