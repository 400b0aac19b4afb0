package io.diagon.sql.search;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.QuerySettings;
import io.diagon.sql.run.Cluster;
import java.util.List;
import java.util.function.Function;

/**
 * How much of a query the engine gets. The plan assumes the usual data. A shard refuses a search whose result would not
 * be exact, and the query then starts again with the next level. That wastes a search for odd data, but spares all
 * other queries a check before their plan.
 */
public enum Pushdown {
    /** Assumes that keywords have all values of the source, and that the fields of expressions have one value. */
    ALL,
    /** Asks the shards for each keyword whether it has all values. */
    CHECKED_KEYWORDS,
    /** The engine computes no expressions. */
    FIELDS,
    /** The engine returns all rows as hits, and tests only relevance functions. */
    NONE;

    boolean hasExpressions() {
        return compareTo(FIELDS) < 0;
    }

    /** Returns the result of the first level that no shard refuses. */
    public static <T> T firstAccepted(Cluster cluster, Function<Pushdown, T> query) {
        for (Pushdown level : isEnabled(cluster) ? List.of(ALL, CHECKED_KEYWORDS) : List.<Pushdown>of()) {
            try {
                return query.apply(level);
            } catch (SearchException failure) {
                rethrowUnlessRefusal(failure);
            }
        }
        return query.apply(isEnabled(cluster) ? FIELDS : NONE);
    }

    /** The level of {@code _explain}, which runs no search that a shard could refuse. */
    public static Pushdown explained(Cluster cluster) {
        return isEnabled(cluster) ? CHECKED_KEYWORDS : NONE;
    }

    private static boolean isEnabled(Cluster cluster) {
        return cluster.setting(QuerySettings.PUSHDOWN);
    }

    static SearchException refusal(String reason) {
        return new SearchException(ErrorCode.UNSUPPORTED_OPERATION, reason);
    }

    /** Returns only if the failure asks for less pushdown. */
    public static void rethrowUnlessRefusal(SearchException failure) {
        if (failure.code() != ErrorCode.UNSUPPORTED_OPERATION) {
            throw failure;
        }
    }
}
