package io.diagon.dsl;

import io.diagon.error.SearchException;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.MatchAllQuery;
import io.diagon.protocol.query.MatchNoneQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.SliceQuery;

/** Builds the simple queries that parsers need besides those that users write. */
public final class Queries {

    private Queries() {}

    /** A {@code match_all} query without a boost or a name. */
    public static Query matchAll() {
        return Query.newBuilder()
                .setMatchAll(MatchAllQuery.getDefaultInstance())
                .build();
    }

    /** A {@code match_none} query without a boost or a name. */
    public static Query matchNone() {
        return Query.newBuilder()
                .setMatchNone(MatchNoneQuery.getDefaultInstance())
                .build();
    }

    /** The matches of the query that also match the filter, with the scores of the query. */
    public static Query filtered(Query query, Query filter) {
        return Query.newBuilder()
                .setBool(BoolQuery.newBuilder().addMust(query).addFilter(filter))
                .build();
    }

    /** One of {@code max} disjoint parts of the documents. */
    public static Query slice(int id, int max, String field) {
        if (max < 2 || id >= max) {
            throw SearchException.invalid("max must be greater than " + (max < 2 ? "1" : "id"));
        }
        return Query.newBuilder()
                .setSlice(SliceQuery.newBuilder().setId(id).setMax(max).setField(field))
                .build();
    }

    /** Applies the boost and the name of an outer query to the query that replaces it. */
    public static Query.Builder withBoostAndName(Query.Builder inner, Query.Builder outer) {
        if (outer.hasBoost()) {
            multiplyBoost(inner, outer.getBoost());
        }
        if (!outer.getName().isEmpty()) {
            inner.setName(outer.getName());
        }
        return inner;
    }

    /** Changes and returns the given builder. A missing boost counts as 1. */
    public static Query.Builder multiplyBoost(Query.Builder query, float boost) {
        return query.setBoost(query.hasBoost() ? query.getBoost() * boost : boost);
    }
}
