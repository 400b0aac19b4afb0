package io.diagon.datanode.storage.shard;

import io.diagon.engine.ViewTransfer;

/** Hears of the views and the merges of a primary. */
public interface ViewListener {
    ViewListener NONE = new ViewListener() {};

    /** The engine may have a new view. Must not block. */
    default void onChange() {}

    /** The merged segment enters a view after this call. */
    default void onMerged(ViewTransfer merged) {}
}
