package io.diagon.sql.spill;

import io.diagon.memory.MemoryAccount;

/** The heap of one collection. It charges the request in steps, and tells its owner when to spill. */
public final class Reservation implements MemoryAccount, AutoCloseable {
    private static final int STEP = SpillFile.BLOCK_BYTES;

    private final Workspace workspace;
    private long used;
    private long paid;
    private boolean isFull;

    public Reservation(Workspace workspace) {
        this.workspace = workspace;
    }

    /** A full reservation still grows, up to the limit of the request breaker. */
    @Override
    public void add(long bytes, String label) {
        used += bytes;
        if (used - paid >= STEP) {
            workspace.memory().add(used - paid, label);
            paid = used;
            isFull = isFull || workspace.isTooLarge(used);
        }
    }

    /** Once true, it stays true until a release. */
    public boolean isFull() {
        return isFull;
    }

    void release(long bytes) {
        used -= bytes;
        isFull = false;
        if (paid > used) {
            workspace.memory().release(paid - used);
            paid = used;
        }
    }

    /** Releases all bytes. The reservation can be used again. */
    public void clear() {
        release(used);
    }

    @Override
    public void close() {
        clear();
    }
}
