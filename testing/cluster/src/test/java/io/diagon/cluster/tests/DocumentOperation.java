package io.diagon.cluster.tests;

import org.jspecify.annotations.Nullable;

/**
 * An operation on a document, as its client saw it. Each write has a unique value.
 *
 * @param expected value that a compare-and-set expects; 0 for other operations
 * @param value that was written or read; 0 means that the document does not exist
 * @param invoked {@link System#nanoTime} of the request
 * @param completed {@link System#nanoTime} of the response; {@link Long#MAX_VALUE} if the outcome is unknown
 * @param stamp version of an acknowledged write
 */
record DocumentOperation(
        Kind kind,
        long expected,
        long value,
        Outcome outcome,
        long invoked,
        long completed,
        @Nullable Stamp stamp) {

    enum Kind {
        INDEX,
        CREATE,
        /** A partial update of an existing document. */
        UPDATE,
        COMPARE_AND_SET,
        DELETE,
        READ
    }

    enum Outcome {
        DONE,
        /** The operation had no effect, because its condition did not hold. */
        REFUSED,
        /** The operation may take effect at any later time, or never. */
        UNKNOWN
    }

    /** The version fields of an acknowledged write. */
    record Stamp(long seqNo, long primaryTerm, long version) {}

    /**
     * The value of the document after the operation, or -1 if the operation cannot have had its outcome with the given
     * value.
     */
    long apply(long current) {
        boolean done = outcome != Outcome.REFUSED;
        return switch (kind) {
            case INDEX -> done ? value : -1;
            case DELETE -> done ? 0 : -1;
            case READ -> value == current ? current : -1;
            case CREATE -> conditional(current, current == 0, done);
            case UPDATE -> conditional(current, current != 0, done);
            case COMPARE_AND_SET -> conditional(current, current == expected, done);
        };
    }

    private long conditional(long current, boolean holds, boolean done) {
        if (holds != done) {
            return -1;
        }
        return done ? value : current;
    }

    boolean certain() {
        return outcome != Outcome.UNKNOWN;
    }
}
