package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.rest.RequestClass.Group;
import java.util.List;

/** The classes of aggregations. */
final class AggregationClasses {
    private static final String MATCH_ALL = """
        {"match_all": {}}""";

    private final RequestClasses classes;

    AggregationClasses(RequestClasses classes) {
        this.classes = classes;
    }

    void addAll() {
        for (String field : List.of("few", "some", "many")) {
            aggregation("terms, " + field, """
                {"terms": {"field": "%s"}}""".formatted(field));
        }
        aggregation("terms and means", """
            {"terms": {"field": "some", "size": 50}, "aggs": {"mean": {"avg": {"field": "value"}}}}""");
        aggregation("days", """
            {"date_histogram": {"field": "time", "calendar_interval": "day"}}""");
        aggregation("months and statistics", """
            {"date_histogram": {"field": "time", "calendar_interval": "month"}, \
            "aggs": {"value": {"stats": {"field": "value"}}}}""");
        aggregation("months of a time zone", """
            {"date_histogram": {"field": "time", "calendar_interval": "month", "time_zone": "America/New_York"}}""");
        aggregation("histogram", """
            {"histogram": {"field": "value", "interval": 10000}}""");
        aggregation("ranges", """
            {"range": {"field": "value", "ranges": [{"to": 1000}, {"from": 1000, "to": 500000}, {"from": 500000}]}}""");
        aggregation("filters", """
            {"filters": {"filters": {"one": {"term": {"few": "f1"}}, \
            "half": {"range": {"value": {"lt": 500000}}}}}}""");
        aggregation("statistics", """
            {"extended_stats": {"field": "value"}}""");
        aggregation("cardinality", """
            {"cardinality": {"field": "many"}}""");
        aggregation("percentiles", """
            {"percentiles": {"field": "value"}}""");
        aggregation("composite", """
            {"composite": {"size": 100, "sources": [{"some": {"terms": {"field": "some"}}}, \
            {"month": {"date_histogram": {"field": "time", "calendar_interval": "month"}}}]}}""");
        aggregation("multi_terms", """
            {"multi_terms": {"terms": [{"field": "few"}, {"field": "some"}]}}""");
        aggregation("top_hits", """
            {"terms": {"field": "few"}, "aggs": {"best": {"top_hits": {"size": 3, "sort": [{"time": "desc"}]}}}}""");
        aggregation("significant_terms", """
            {"significant_terms": {"field": "some"}}""");
        aggregation("rare_terms", """
            {"rare_terms": {"field": "some", "max_doc_count": 100}}""");
        aggregation("terms of terms", """
            {"terms": {"field": "few"}, "aggs": {"some": {"terms": {"field": "some", "size": 5}}}}""");
        ofOrders("nested terms", """
            {"nested": {"path": "items"}, "aggs": {"product": {"terms": {"field": "items.product"}, \
            "aggs": {"price": {"avg": {"field": "items.price"}}}}}}""");
        ofOrders("map", """
            {"geotile_grid": {"field": "place", "precision": 6, "size": 100}}""");
    }

    /**
     * Adds the aggregation over all texts, and over those with one of two frequent words, which are about a quarter on
     * average.
     */
    private void aggregation(String name, String definition) {
        classes.add(Group.FEW_VARIANTS, "all: " + name, _ -> body(MATCH_ALL, definition));
        classes.add(
                Group.AGGREGATIONS,
                "a quarter: " + name,
                random -> body(QueryWords.FREQUENT.match(random, 2), definition));
    }

    private void ofOrders(String name, String definition) {
        classes.add(Group.AGGREGATIONS, "orders: " + name, random -> body(Orders.quarter(random), definition));
    }

    private static String body(String query, String definition) {
        return """
            {"size": 0, "query": %s, "aggs": {"a": %s}}""".formatted(query, definition);
    }
}
