package io.diagon.cluster.simulation;

import java.util.concurrent.Callable;

/** Lets lambdas use the files of the simulation itself, which do not fail. */
final class Unchecked {
    private Unchecked() {}

    static <T> T call(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
