package io.diagon.index;

import io.diagon.protocol.cluster.IndexMetadata;

/** Counts the changes of the settings and aliases of an index, which its engines read too. */
public final class IndexRevision {
    private IndexRevision() {}

    /** Grows with each of these changes. */
    public static long of(IndexMetadata index) {
        return index.getSettingsVersion() + index.getAliasesVersion();
    }
}
