package io.diagon.dsl.reduce;

import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.List;

/** The paths by which buckets are ordered, such as {@code cheap>price.avg}. */
public final class OrderPaths {
    private OrderPaths() {}

    /** Checks that each path leads to a single value of a sub-aggregation. */
    public static void validate(List<BucketOrder> orders, List<Aggregation> subAggregations, Json at) {
        for (BucketOrder order : orders) {
            String path = order.getPath();
            if (path.equals("_count") || path.equals("_key")) {
                continue;
            }
            if (subAggregations.stream().noneMatch(aggregation -> hasSingleValue(aggregation, path))) {
                throw at.invalid("Invalid aggregation order path [" + path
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
        String property = rest.startsWith(".") ? rest.substring(1) : "";
        Metric metric = Metrics.find(aggregation);
        return metric == null
                ? hasOneBucket(aggregation) && (rest.isEmpty() || property.equals("doc_count"))
                : metric.canOrderBy(aggregation, rest.isEmpty() ? Metric.VALUE : property);
    }

    static boolean hasOneBucket(Aggregation aggregation) {
        return aggregation.hasNested()
                || aggregation.hasSampler()
                || aggregation.hasJoin()
                || !aggregation.getFilters().getSingleBucketType().isEmpty();
    }

    /** Returns the value at a path such as {@code price_stats.avg}, or NaN if there is none. */
    static double value(Aggregation parent, String path, List<PartialAggregation> partials) {
        for (int i = 0; i < parent.getSubAggregationsCount(); i++) {
            Aggregation sub = parent.getSubAggregations(i);
            String name = sub.getName();
            if (path.equals(name)) {
                return value(sub, Metric.VALUE, partials.get(i));
            }
            if (path.startsWith(name)) {
                String rest = path.substring(name.length());
                if (rest.startsWith(".")) {
                    return value(sub, rest.substring(1), partials.get(i));
                }
                if (rest.startsWith(">")) {
                    List<PartialAggregation> bucket =
                            partials.get(i).getFilters().getSubAggregationsList();
                    return value(sub, rest.substring(1), bucket);
                }
            }
        }
        return Double.NaN;
    }

    private static double value(Aggregation aggregation, String property, PartialAggregation partial) {
        Metric metric = Metrics.find(aggregation);
        return metric == null ? partial.getFilters().getDocCounts(0) : metric.read(aggregation, property, partial);
    }
}
