package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.Aggregation;
import java.util.List;
import java.util.function.Predicate;

/** Searches the aggregations of a request and their sub-aggregations. */
public final class AggregationTree {
    private AggregationTree() {}

    /** Whether an aggregation at any level passes the test. The parser bounds the depth of the recursion. */
    public static boolean anyMatch(List<Aggregation> aggregations, Predicate<Aggregation> test) {
        for (Aggregation each : aggregations) {
            if (test.test(each) || anyMatch(each.getSubAggregationsList(), test)) {
                return true;
            }
        }
        return false;
    }
}
