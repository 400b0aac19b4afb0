package io.diagon.cluster.requests;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Random aggregations of every type, nested in each other, on fields of suitable and unsuitable types. */
final class RandomAggregations extends RandomValues {
    private final RandomQueries queries;

    RandomAggregations(Random random, RandomQueries queries) {
        super(random);
        this.queries = queries;
    }

    Map<String, Object> aggregations(int depth) {
        Map<String, Object> aggregations = new LinkedHashMap<>();
        aggregations.put("a", aggregation(depth));
        if (once(4)) {
            aggregations.put(one("b", "b.c", "", "b>c", "ü"), aggregation(depth));
        }
        return aggregations;
    }

    private Map<String, Object> aggregation(int depth) {
        Map<String, Object> aggregation = new LinkedHashMap<>();
        boolean metric = depth == 0 || once(3);
        if (metric) {
            metric(aggregation);
            return aggregation;
        }
        switch (random.nextInt(7)) {
            case 0, 1 ->
                aggregation.put(
                        "terms",
                        object(
                                1,
                                "field",
                                field(),
                                "size",
                                number(100),
                                "shard_size",
                                number(200),
                                "missing",
                                value(),
                                "min_doc_count",
                                number(3),
                                "order",
                                order(),
                                "include",
                                one("r.*", List.of("red"), value()),
                                "exclude",
                                value(),
                                "format",
                                format()));
            case 2 ->
                aggregation.put(
                        "histogram",
                        object(
                                2,
                                "field",
                                field(),
                                "interval",
                                one(5, 0.1, 1e9, value()),
                                "min_doc_count",
                                number(2),
                                "extended_bounds",
                                bounds(),
                                "hard_bounds",
                                bounds(),
                                "offset",
                                value(),
                                "missing",
                                value(),
                                "keyed",
                                true,
                                "order",
                                order()));
            case 3 ->
                aggregation.put(
                        "date_histogram",
                        object(
                                2,
                                "field",
                                one("day", field()),
                                one("calendar_interval", "fixed_interval"),
                                one("month", "day", "1d", "1h", "year", odd()),
                                "format",
                                format(),
                                "time_zone",
                                one("+01:00", "America/New_York", "x"),
                                "offset",
                                one("+1h", "-1d", odd()),
                                "min_doc_count",
                                number(2),
                                "missing",
                                value(),
                                "extended_bounds",
                                bounds(),
                                "keyed",
                                true));
            case 4 ->
                aggregation.put(
                        "range",
                        object(
                                2,
                                "field",
                                field(),
                                "ranges",
                                some(5, this::bucket),
                                "keyed",
                                true,
                                "missing",
                                value(),
                                "format",
                                format()));
            case 5 ->
                aggregation.put(
                        "date_range",
                        object(
                                2,
                                "field",
                                one("day", field()),
                                "ranges",
                                some(4, this::bucket),
                                "format",
                                format(),
                                "time_zone",
                                "+01:00",
                                "missing",
                                value()));
            default ->
                aggregation.put(
                        "filters",
                        object(
                                1,
                                "filters",
                                once(2)
                                        ? some(3, () -> queries.query(1))
                                        : Map.of("x", queries.query(1), "y", queries.query(0)),
                                "other_bucket",
                                true));
        }
        if (once(2)) {
            aggregation.put("aggs", aggregations(depth - 1));
        }
        return aggregation;
    }

    private void metric(Map<String, Object> aggregation) {
        String kind =
                one("avg", "sum", "min", "max", "stats", "extended_stats", "value_count", "cardinality", "percentiles");
        aggregation.put(
                kind,
                object(
                        1,
                        "field",
                        field(),
                        "missing",
                        value(),
                        "format",
                        format(),
                        "sigma",
                        value(),
                        "precision_threshold",
                        number(50_000),
                        "percents",
                        some(4, this::value),
                        "keyed",
                        false,
                        "tdigest",
                        Map.of("compression", value())));
    }

    private Map<String, Object> bucket() {
        return object(0, "from", value(), "to", value(), "key", value());
    }

    private Map<String, Object> bounds() {
        return Map.of("min", value(), "max", value());
    }

    private Object order() {
        return Map.of(one("_key", "_count", "a", "a.avg", "a>b", field()), one("asc", "desc"));
    }
}
