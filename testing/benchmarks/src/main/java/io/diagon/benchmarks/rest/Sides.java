package io.diagon.benchmarks.rest;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;

/** A pair of values, one for Diagon and one for the server that it is compared with, usually OpenSearch. */
record Sides<T>(T baseline, T diagon) implements Iterable<T> {
    interface Question<T, R> {
        R ask(T side) throws IOException;
    }

    /** @param side function of 0 (the baseline) and 1 (Diagon) */
    static <T> Sides<T> of(IntFunction<T> side) {
        return new Sides<>(side.apply(0), side.apply(1));
    }

    T get(int side) {
        return side == 0 ? baseline : diagon;
    }

    <R> Sides<R> map(Question<T, R> question) throws IOException {
        return new Sides<>(question.ask(baseline), question.ask(diagon));
    }

    @Override
    public Iterator<T> iterator() {
        return List.of(baseline, diagon).iterator();
    }
}
