package io.diagon.cluster.requests;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** Random search bodies with all options. */
final class RandomSearches extends RandomValues {
    private final RandomQueries queries;
    private final RandomAggregations aggregations;

    RandomSearches(Random random, RandomQueries queries) {
        super(random);
        this.queries = queries;
        this.aggregations = new RandomAggregations(random, queries);
    }

    Map<String, Object> search() {
        return object(
                0,
                "query",
                (Supplier<?>) () -> queries.query(3),
                "aggs",
                (Supplier<?>) () -> aggregations.aggregations(3),
                "sort",
                (Supplier<?>) () -> some(3, this::sort),
                "size",
                (Supplier<?>) () -> number(50),
                "from",
                (Supplier<?>) () -> number(20),
                "search_after",
                (Supplier<?>) () -> some(3, this::value),
                "docvalue_fields",
                (Supplier<?>) () -> some(4, this::formatted),
                "stored_fields",
                (Supplier<?>) () -> some(2, this::field),
                "_source",
                (Supplier<?>) () -> one(
                        false,
                        true,
                        List.of(field(), "o*"),
                        Map.of("includes", List.of(field()), "excludes", List.of("*.b"))),
                "highlight",
                (Supplier<?>) this::highlight,
                "post_filter",
                (Supplier<?>) () -> queries.query(1),
                "min_score",
                (Supplier<?>) this::value,
                "track_total_hits",
                (Supplier<?>) () -> one(true, false, 1, number(100)),
                "track_scores",
                true,
                "terminate_after",
                (Supplier<?>) () -> number(10),
                "version",
                true,
                "timeout",
                (Supplier<?>) this::time);
    }

    private Object formatted() {
        return once(2) ? field() : Map.of("field", field(), "format", format());
    }

    private Object sort() {
        return switch (random.nextInt(5)) {
            case 0 -> one("_score", "_doc", field());
            case 1 -> Map.of(field(), one("asc", "desc", "up"));
            default ->
                Map.of(
                        field(),
                        object(
                                1,
                                "order",
                                one("asc", "desc"),
                                "missing",
                                (Supplier<?>) () -> one("_first", "_last", value()),
                                "mode",
                                (Supplier<?>) () -> one("min", "max", "avg", "sum", "median"),
                                "unmapped_type",
                                (Supplier<?>) () -> one("long", "keyword", "date", "text", "nonsense"),
                                "format",
                                (Supplier<?>) this::format,
                                "numeric_type",
                                (Supplier<?>) () -> one("long", "double", "date")));
        };
    }

    private Map<String, Object> highlight() {
        return object(
                1,
                "fields",
                Map.of(
                        one("*", field()),
                        object(0, "type", one("plain", "unified", "fvh"), "number_of_fragments", number(5))),
                "fragment_size",
                (Supplier<?>) () -> number(200),
                "require_field_match",
                false,
                "highlight_query",
                (Supplier<?>) () -> queries.query(1),
                "order",
                "score",
                "no_match_size",
                (Supplier<?>) () -> number(100));
    }
}
