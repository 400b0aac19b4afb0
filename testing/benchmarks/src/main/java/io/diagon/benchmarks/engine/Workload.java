package io.diagon.benchmarks.engine;

import java.util.List;

/**
 * A search.
 *
 * @param type name of the class
 * @param hits number of hits to return
 * @param order of the hits
 * @param countUpTo hits are counted up to this number; {@link #EXACT} counts all
 */
record Workload(String type, QuerySpec query, int hits, Order order, int countUpTo, Buckets buckets) {
    static final int EXACT = Integer.MAX_VALUE;

    enum Order {
        SCORE,
        /** By the field {@code value}, descending. */
        VALUE
    }

    /** The aggregation of a search. */
    enum Buckets {
        NONE,
        FEW,
        SOME,
        MANY,
        DAYS,
        STATS;

        /** Whether this is a terms aggregation. Its field has the name of the constant in lower case. */
        boolean terms() {
            return this == FEW || this == SOME || this == MANY;
        }
    }

    static Workload hits(String type, QuerySpec query, int countUpTo) {
        return new Workload(type, query, 10, Order.SCORE, countUpTo, Buckets.NONE);
    }

    static Workload count(String type, QuerySpec query) {
        return new Workload(type, query, 0, Order.SCORE, EXACT, Buckets.NONE);
    }

    static Workload aggregation(String type, QuerySpec query, Buckets buckets) {
        return new Workload(type, query, 0, Order.SCORE, EXACT, buckets);
    }

    /** An engine-independent query. Words are searched in the field {@code body}. */
    sealed interface QuerySpec {
        record All() implements QuerySpec {}

        record Word(String word) implements QuerySpec {}

        record And(List<String> words) implements QuerySpec {}

        /** @param atLeast number of words that must match */
        record Or(List<String> words, int atLeast) implements QuerySpec {}

        record Phrase(List<String> words) implements QuerySpec {}

        /** Values from {@code from} (inclusive) to {@code to} (exclusive). */
        record Range(long from, long to) implements QuerySpec {}

        /** A query with a range as filter, which does not affect the score. */
        record Filtered(QuerySpec query, Range filter) implements QuerySpec {}

        record Prefix(String prefix) implements QuerySpec {}

        /** A dis_max query for the words in the title and in the body. */
        record EitherField(List<String> words) implements QuerySpec {}

        /** If there is no must clause, at least one should clause must match. */
        record Bool(List<QuerySpec> must, List<QuerySpec> should, List<QuerySpec> mustNot) implements QuerySpec {}
    }
}
