package io.diagon.datanode.lifecycle.scrub;

/** Paces the reads of a scrub. It may wait, or throw to end the scrub. */
@FunctionalInterface
interface Budget {
    void spend(int requests, long bytes);
}
