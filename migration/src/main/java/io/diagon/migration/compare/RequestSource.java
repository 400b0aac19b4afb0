package io.diagon.migration.compare;

import java.io.IOException;

/** Gives requests to a {@link Comparison}. One thread calls it. */
public interface RequestSource {
    /** Compares the next requests, and returns soon. Returns false if no more will come. */
    boolean compareSome() throws IOException, InterruptedException;

    void stop() throws IOException, InterruptedException;
}
