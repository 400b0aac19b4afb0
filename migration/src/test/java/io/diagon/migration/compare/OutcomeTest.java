package io.diagon.migration.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.client.Response;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeTest {
    private static final String AGGREGATIONS = """
        {"aggs": {"users": {"cardinality": {"field": "u"}}, "took": {"sum": {"field": "u"}}}}""";

    private static Response response(String form, String value) {
        return new Response("cluster", 200, form.replace("?", value).getBytes(StandardCharsets.UTF_8));
    }

    /** The question mark of a response stands for each of the two values. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"hits": {"total": {"value": 1, "relation": "eq"}, "hits": [{"_id": "?", "_score": 1}]}} | 1 | 2 | DIFFERENT
        {"hits": {"total": {"value": 2, "relation": "eq"}, "hits": [{"_id": "?", "_score": 1}]}} | 1 | 2 | EQUAL
        {"_source": {"id": ?}} | 1541815603606036480 | 1541815603606036481 | DIFFERENT
        {"_source": {"users": {"price": ?}}} | 0.1 | 0.1000000000001 | DIFFERENT
        {"took": ?, "hits": {"hits": []}} | 1 | 2 | EQUAL
        {"hits": {"hits": []}, "aggregations": {"users": {"value": ?}}} | 100 | 104 | EQUAL
        {"hits": {"hits": []}, "aggregations": {"took": {"value": ?}}} | 100.5 | 104.5 | DIFFERENT
        {"hits": {"hits": []}, "aggregations": {"took": {"value": ?}}} | 1798675273176.0 | 1798675273177.0 | DIFFERENT
        {"hits": {"hits": []}, "aggregations": {"took": {"value": ?}}} | 0.3 | 0.30000000000000004 | EQUAL
        """)
    void onlyEstimatesSumsAndTiesMayDiffer(String form, String old, String diagon, Outcome.Verdict verdict) {
        Request search =
                Request.parse("POST", "/logs/_search", AGGREGATIONS, "").orElseThrow();
        assertThat(Outcome.of(search, response(form, old), response(form, diagon), () -> false)
                        .verdict())
                .isEqualTo(verdict);
    }
}
