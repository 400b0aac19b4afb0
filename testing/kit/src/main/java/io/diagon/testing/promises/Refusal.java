package io.diagon.testing.promises;

import io.diagon.testing.Repository;
import java.util.Set;

/**
 * An error that a state may give instead of keeping some promises.
 *
 * @param text a part of the error, which has a status of 4xx
 * @param page below {@code docs}; it must have the text
 */
record Refusal(Set<Promise> promises, String text, String page) {
    static final Refusal OF_CURSOR =
            new Refusal(Set.of(Promise.CHANGES), "cursor_expired_exception", "guides/changes.md");

    static final Refusal OF_EXPORT =
            new Refusal(Set.of(Promise.EXPORT), "search_context_missing_exception", "reference/export.md");

    static Refusal ofReaders(String page) {
        return new Refusal(Set.of(Promise.SCROLL, Promise.POINT_IN_TIME), "search_context_missing_exception", page);
    }

    boolean covers(Promise promise, FailedRequestException failure) {
        return promises.contains(promise)
                && failure.status() / 100 == 4
                && failure.toString().contains(text)
                && Repository.read(Repository.ROOT.resolve("docs").resolve(page))
                        .contains(text);
    }
}
