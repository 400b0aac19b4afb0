package io.diagon.dsl.aggregation;

import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses the parameter {@code order} of bucket aggregations. */
final class BucketOrderParser {
    private static final Set<String> STATS = Set.of("count", "min", "max", "avg", "sum");
    private static final Set<String> STRING_STATS =
            Set.of("count", "min_length", "max_length", "avg_length", "entropy");
    private static final Set<String> EXTENDED_STATS = Set.of(
            "count",
            "min",
            "max",
            "avg",
            "sum",
            "sum_of_squares",
            "variance",
            "variance_population",
            "variance_sampling",
            "std_deviation",
            "std_deviation_population",
            "std_deviation_sampling",
            "std_upper",
            "std_lower");

    private BucketOrderParser() {}

    static BucketOrder order(String path, boolean ascending) {
        return BucketOrder.newBuilder().setPath(path).setAscending(ascending).build();
    }

    static List<BucketOrder> parse(Json value) {
        List<BucketOrder> orders = new ArrayList<>();
        for (Json element : value.asList()) {
            if (!element.isObject() || element.members().size() != 1) {
                throw element.error(
                        ErrorCode.PARSING, "Must specify at least one field for [order], and only one an object");
            }
            Map.Entry<String, Json> member =
                    element.members().entrySet().iterator().next();
            String path =
                    switch (member.getKey()) {
                        case "_term", "_time", "_key" -> "_key";
                        default -> member.getKey().replaceFirst("\\[([^\\[\\]]*)]$", ".$1");
                    };
            orders.add(order(path, ascending(member.getValue())));
        }
        return orders;
    }

    static boolean ascending(Json direction) {
        return switch (direction.asText().toLowerCase(Locale.ROOT)) {
            case "asc" -> true;
            case "desc" -> false;
            default -> throw direction.error(ErrorCode.PARSING, "Unknown order direction [" + direction.asText() + "]");
        };
    }

    /** Checks that each path leads to a single value of a sub-aggregation. */
    static void validate(List<BucketOrder> orders, List<Aggregation> subAggregations, Json at) {
        for (BucketOrder order : orders) {
            String path = order.getPath();
            if (path.equals("_count") || path.equals("_key")) {
                continue;
            }
            if (subAggregations.stream().noneMatch(aggregation -> hasSingleValue(aggregation, path))) {
                throw at.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Invalid aggregation order path [" + path
                                + "]. The provided aggregation either does not exist, "
                                + "or has no such single value to sort the buckets by");
            }
        }
    }

    private static boolean hasSingleValue(Aggregation aggregation, String path) {
        String name = aggregation.getName();
        if (!path.startsWith(name)) {
            return false;
        }
        String rest = path.substring(name.length());
        if (rest.startsWith(">")) {
            return hasOneBucket(aggregation)
                    && aggregation.getSubAggregationsList().stream()
                            .anyMatch(sub -> hasSingleValue(sub, rest.substring(1)));
        }
        boolean hasNoProperty = rest.isEmpty();
        String property = rest.startsWith(".") ? rest.substring(1) : "";
        return switch (aggregation.getKindCase()) {
            case AVG, MIN, MAX, SUM, VALUE_COUNT, CARDINALITY, MEDIAN_ABSOLUTE_DEVIATION, WEIGHTED_AVG ->
                hasNoProperty || property.equals("value");
            case STATS -> STATS.contains(property);
            case EXTENDED_STATS -> EXTENDED_STATS.contains(property);
            case PERCENTILES -> isPercent(property);
            case PERCENTILE_RANKS ->
                aggregation.getPercentileRanks().getPercentsList().stream()
                        .anyMatch(value -> Double.toString(value).equals(property)
                                || Double.toString(value).equals(property + ".0"));
            case STRING_STATS -> STRING_STATS.contains(property);
            case FILTERS, NESTED, SAMPLER, JOIN ->
                hasOneBucket(aggregation) && (hasNoProperty || property.equals("doc_count"));
            default -> false;
        };
    }

    private static boolean hasOneBucket(Aggregation aggregation) {
        return aggregation.hasNested()
                || aggregation.hasSampler()
                || aggregation.hasJoin()
                || !aggregation.getFilters().getSingleBucketType().isEmpty();
    }

    private static boolean isPercent(String text) {
        try {
            double percent = Double.parseDouble(text);
            return percent >= 0 && percent <= 100;
        } catch (NumberFormatException other) {
            return false;
        }
    }
}
