package io.diagon.benchmarks.rest;

import io.diagon.migration.compare.AnswerComparison;
import java.util.List;

/** Requests of one shape. No two of them are equal. */
record RequestClass(Group group, String name, List<Request> requests) {
    /** The classes of a group have one table and one mean. */
    enum Group {
        GETS("Gets"),
        SEARCHES("Searches"),
        AGGREGATIONS("Aggregations"),
        /** Classes that have few different requests by nature. They have no mean. */
        FEW_VARIANTS("Classes with few variants");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    record Request(String method, String path, String body) {
        /** @param authorization empty: none */
        byte[] bytes(String authorization) {
            return Connection.request(authorization, method, path, body);
        }
    }

    /** The relative difference that aggregation values of this class may have. */
    double tolerance() {
        boolean approximate = name.endsWith("cardinality") || name.endsWith("percentiles");
        return approximate ? AnswerComparison.APPROXIMATE : AnswerComparison.EXACT;
    }
}
