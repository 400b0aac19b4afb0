package io.diagon.index;

import io.diagon.protocol.mapping.IndexMapping;

/** Tells how much of {@code _source} an index stores. */
public final class StoredSource {
    private StoredSource() {}

    /** A filter may still remove a part. */
    public static boolean isEnabled(IndexMapping mapping) {
        return !mapping.hasSourceEnabled() || mapping.getSourceEnabled();
    }

    public static boolean isWhole(IndexMapping mapping) {
        return isEnabled(mapping) && !mapping.hasSourceFilter();
    }
}
