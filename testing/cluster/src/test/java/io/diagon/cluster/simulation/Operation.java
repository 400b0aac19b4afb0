package io.diagon.cluster.simulation;

/**
 * A write. Its sequence number is its position in the log.
 *
 * @param term term of the primary that accepted it
 * @param value a number that no other write has
 * @param key the document
 * @param expected sequence number that a compare-and-set expects; -1: none
 */
record Operation(long term, int value, int key, long expected) {
    boolean same(Operation other) {
        return value == other.value && term == other.term;
    }
}
