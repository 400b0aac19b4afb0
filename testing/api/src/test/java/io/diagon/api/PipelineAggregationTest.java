package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Pipeline aggregations, and the metrics of distributions. The expected answers are those of OpenSearch 3.8.0. */
class PipelineAggregationTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/p", """
                {"settings": {"number_of_shards": 2}, "mappings": {"properties": {
                  "at": {"type": "date"}, "n": {"type": "double"}, "w": {"type": "integer"}, \
                "k": {"type": "keyword"}}}}""");
        List<String> documents = List.of(
                "{\"at\": \"2024-01-05\", \"n\": 1.5, \"w\": 3, \"k\": \"a\"}",
                "{\"at\": \"2024-01-20\", \"n\": 4.5, \"w\": 1, \"k\": [\"b\", \"cc\"]}",
                "{\"at\": \"2024-02-10\", \"n\": [7, 8], \"w\": 2, \"k\": \"a\"}",
                "{\"at\": \"2024-04-01\", \"n\": 20, \"w\": 5, \"k\": \"dé\"}",
                "{\"at\": \"2024-05-02\", \"n\": 6, \"w\": 4, \"k\": \"a\"}",
                "{\"at\": \"2024-05-03\", \"w\": 4, \"k\": \"b\"}");
        index("p", documents);
    }

    private static String aggregate(String aggregations) throws Exception {
        return send(
                "GET",
                "/p/_search?size=0&filter_path=aggregations&typed_keys=true",
                "{\"aggs\": " + aggregations.replace('\'', '"') + "}");
    }

    /** Returns the results of a pipeline aggregation for the months from January to May; the sum is in {@code s}. */
    private static List<String> byMonth(String pipeline) throws Exception {
        String response = aggregate("""
                {'h': {'date_histogram': {'field': 'at', 'calendar_interval': 'month'},
                  'aggs': {'x': %s, 's': {'sum': {'field': 'n'}}}}}""".formatted(pipeline));
        return List.of(response.split("\\{\"key_as_string\"", -1)).stream()
                .skip(1)
                .map(bucket -> bucket.replaceAll(".*?(#x\":\\{(.*?)}.*|$)", "$2"))
                .toList();
    }

    private static void assertRejected(String aggregations, String reason) {
        assertThatThrownBy(() -> send(
                        "GET",
                        "/p/_search?allow_partial_search_results=false",
                        "{\"aggs\": " + aggregations.replace('\'', '"') + "}"))
                .hasMessageContaining(reason);
    }

    @Test
    void eachBucketOfAHistogramDependsOnThoseBeforeIt() throws Exception {
        assertThat(byMonth("{'derivative': {'buckets_path': 's', 'unit': 'day'}}"))
                .containsExactly(
                        "",
                        "\"value\":9.0,\"normalized_value\":0.2903225806451613",
                        "\"value\":null,\"normalized_value\":null",
                        "\"value\":null,\"normalized_value\":null",
                        "\"value\":-14.0,\"normalized_value\":-0.4666666666666667");
        assertThat(byMonth("{'derivative': {'buckets_path': 's', 'gap_policy': 'insert_zeros', 'format': '0.0'}}"))
                .contains(
                        "\"value\":-15.0,\"value_as_string\":\"-15.0\"", "\"value\":20.0,\"value_as_string\":\"20.0\"");
        assertThat(byMonth("{'cumulative_sum': {'buckets_path': 's'}}"))
                .containsExactly(
                        "\"value\":6.0", "\"value\":21.0", "\"value\":21.0", "\"value\":41.0", "\"value\":47.0");
        assertThat(byMonth("{'serial_diff': {'buckets_path': '_count', 'lag': 2}}"))
                .containsExactly("", "", "\"value\":-2.0", "\"value\":0.0", "\"value\":2.0");
    }

    @Test
    void movingFunctionsReadWindowsOfBuckets() throws Exception {
        assertThat(byMonth("{'moving_fn': {'buckets_path': 's', 'window': 2,"
                        + " 'script': 'MovingFunctions.unweightedAvg(values)'}}"))
                .containsExactly("\"value\":null", "\"value\":6.0", "", "\"value\":10.5", "\"value\":17.5");
        assertThat(byMonth("{'moving_avg': {'buckets_path': 's', 'model': 'holt', 'predict': 2}}"))
                .containsExactly(
                        "",
                        "\"value\":6.0",
                        "",
                        "\"value\":8.7",
                        "\"value\":12.279",
                        "\"value\":10.815929999999998",
                        "\"value\":11.210432999999998");
        assertThat(aggregate("""
                {'h': {'auto_date_histogram': {'field': 'at', 'buckets': 5},
                  'aggs': {'x': {'moving_avg': {'buckets_path': '_count', \
                'predict': 1}}}}}""")).contains("2024-06-01T00:00:00.000Z");
        assertRejected(
                "{'h': {'histogram': {'field': 'n', 'interval': 1}, 'aggs': {'x': {'moving_fn': {'buckets_path':"
                        + " '_count', 'window': 2, 'script': 'values[0]'}}}}}",
                "runtime error");
    }

    @Test
    void metricsOverBucketsReadTheirValuesByPath() throws Exception {
        assertThat(aggregate("""
                {'max': {'max_bucket': {'buckets_path': 't>_count'}}, 'avg': {'avg_bucket': {'buckets_path': 't>s'}},
                 'st': {'stats_bucket': {'buckets_path': 't>s.value'}},
                 'p': {'percentiles_bucket': {'buckets_path': 't>s', 'percents': [50, 100]}},
                 't': {'terms': {'field': 'k'}, 'aggs': {'s': {'sum': {'field': 'n'}}}}}"""))
                .contains("\"bucket_metric_value#max\":{\"value\":3.0,\"keys\":[\"a\"]}")
                .contains("\"simple_value#avg\":{\"value\":12.875}")
                .contains("\"stats_bucket#st\":{\"count\":4,\"min\":4.5,\"max\":22.5,\"avg\":12.875,\"sum\":51.5}")
                .contains("\"percentiles_bucket#p\":{\"values\":{\"50.0\":20.0,\"100.0\":22.5}}");
        assertThat(aggregate("""
                {'h': {'date_histogram': {'field': 'at', 'calendar_interval': 'year'}, 'aggs': {
                  't': {'terms': {'field': 'k'}, 'aggs': {'s': {'sum': {'field': 'n'}}}},
                  'best': {'max_bucket': {'buckets_path': 't>s'}},
                  'a': {'cumulative_sum': {'buckets_path': 't[\\u0027a\\u0027]>s'}},
                  'c': {'cumulative_sum': {'buckets_path': 't._bucket_count'}}}}}"""))
                .contains("\"bucket_metric_value#best\":{\"value\":22.5,\"keys\":[\"a\"]}")
                .contains("\"simple_value#a\":{\"value\":22.5}")
                .contains("\"simple_value#c\":{\"value\":4.0}");
    }

    @Test
    void bucketSortOrdersAndCutsTheBucketsOfEveryType() throws Exception {
        assertThat(aggregate("""
                {'r': {'range': {'field': 'w', 'ranges': [{'from': 3}, {'to': 3}]},
                   'aggs': {'o': {'bucket_sort': {'sort': [{'_count': 'desc'}]}}}},
                 'f': {'filters': {'filters': {'x': {'term': {'k': 'b'}}, 'y': {'term': {'k': 'a'}}}},
                   'aggs': {'o': {'bucket_sort': {'sort': [{'_count': 'desc'}]}}}},
                 't': {'terms': {'field': 'k'},
                   'aggs': {'s': {'sum': {'field': 'n'}}, 'o': {'bucket_sort': {'sort': ['s'], \
                'from': 2, 'size': 1}}}}}"""))
                .contains("[{\"key\":\"3.0-*\",\"from\":3.0,\"doc_count\":4},{\"key\":\"*-3.0\",\"to\":3.0,"
                        + "\"doc_count\":2}]")
                .contains("{\"y\":{\"doc_count\":3},\"x\":{\"doc_count\":2}}")
                .contains("\"buckets\":[{\"key\":\"dé\",\"doc_count\":1,\"sum#s\":{\"value\":20.0}}]");
    }

    @Test
    void invalidPathsAndParentsAreRejected() {
        assertRejected(
                "{'x': {'derivative': {'buckets_path': 's'}}, 's': {'sum': {'field': 'n'}},"
                        + " 'y': {'bucket_sort': {'size': 1}}}",
                "Validation Failed: 1: derivative aggregation [x] must have a histogram, date_histogram or"
                        + " auto_date_histogram as parent but doesn't have a parent;2: bucket_sort aggregation [y] must"
                        + " be declared inside of another aggregation;");
        assertRejected("{'x': {'sum_bucket': {'buckets_path': 'y'}}}", "No aggregation found for path [y]");
        assertRejected(
                "{'x': {'sum_bucket': {'buckets_path': 'y'}}, 'y': {'sum_bucket': {'buckets_path': 'x'}}}",
                "Cyclical dependency found with pipeline aggregator [x]");
        String terms = "'t': {'terms': {'field': 'k'}, 'aggs': {'s': {'stats': {'field': 'n'}}}}";
        assertRejected(
                "{'x': {'max_bucket': {'buckets_path': 't>s'}}, " + terms + "}",
                "but [s] contains multiple values. Please specify which to use.");
        assertRejected(
                "{'x': {'max_bucket': {'buckets_path': 't>none'}}, " + terms + "}",
                "No aggregation [none] found for path [t>none]");
        assertRejected(
                "{'t': {'terms': {'field': 'k'}, 'aggs': {'x': {'bucket_selector': {'buckets_path': {}}}}}}",
                "Required [script]");
    }

    @Test
    void distributionsAreDescribedByPercentilesRanksAndDeviations() throws Exception {
        assertThat(aggregate("{'x': {'percentiles': {'field': 'w', 'hdr': {}, 'percents': [50, 99]}}}"))
                .contains("\"hdr_percentiles#x\":{\"values\":{\"50.0\":3.0009765625,\"99.0\":5.0029296875}}");
        assertThat(aggregate("{'x': {'percentile_ranks': {'field': 'w', 'values': [2, 4.5]}}}"))
                .contains("\"tdigest_percentile_ranks#x\":{\"values\":{\"2.0\":25.0,\"4.5\":83.3333333333333");
        assertThat(aggregate("{'x': {'percentile_ranks': {'field': 'w', 'values': [2], 'hdr': {}, 'keyed': false}}}"))
                .contains("\"hdr_percentile_ranks#x\":{\"values\":[{\"key\":2.0,\"value\":33.33333333333333");
        assertThat(aggregate("{'x': {'median_absolute_deviation': {'field': 'n'}}}"))
                .contains("\"median_absolute_deviation#x\":{\"value\":2.5}");
        assertThat(aggregate("{'x': {'weighted_avg': {'value': {'field': 'n'}, 'weight': {'field': 'w'}}}}"))
                .contains("\"weighted_avg#x\":{\"value\":9.588235294117647}");
        assertThat(aggregate("{'x': {'extended_stats': {'field': 'n'}}}"))
                .contains("\"variance\":33.888888888888886", "\"variance_sampling\":40.666666666666664");
        assertThat(aggregate("{'x': {'matrix_stats': {'fields': ['n', 'w']}}}"))
                .contains("{\"doc_count\":5,\"fields\":[{\"name\":\"w\",\"count\":5,\"mean\":3.0,\"variance\":2.5,")
                .contains("\"covariance\":{\"w\":2.5,\"n\":7.37", "\"correlation\":{\"w\":1.0,\"n\":0.65523206402065");
        assertThat(aggregate("{'x': {'string_stats': {'field': 'k', 'show_distribution': true}}}"))
                .contains("\"count\":7,\"min_length\":1,\"max_length\":2,\"avg_length\":1.2857142857142858,")
                .contains("\"distribution\":{\"a\":0.3333333333333333,\"b\":0.2222222222222222,");
        assertRejected(
                "{'x': {'weighted_avg': {'value': {'field': 'w'}, 'weight': {'field': 'n'}}}}", "more than one weight");
    }

    @Test
    void termsAreOrderedByTheNewMetrics() throws Exception {
        for (String metric : List.of(
                "'median_absolute_deviation': {'field': 'w'}",
                "'weighted_avg': {'value': {'field': 'n'}, 'weight': {'field': 'w'}}")) {
            assertThat(aggregate("{'t': {'terms': {'field': 'k', 'order': {'x': 'desc'}}, 'aggs': {'x': {" + metric
                            + "}}}}"))
                    .contains("\"buckets\":[{\"key\":\"" + (metric.contains("weighted") ? "dé" : "b"));
        }
        assertThat(aggregate("""
                {'t': {'terms': {'field': 'k', 'order': {'x.99': 'desc'}}, 'aggs': {
                  'x': {'percentiles': {'field': 'w', 'hdr': {}}}}}}""")).contains("\"buckets\":[{\"key\":\"dé\"");
    }
}
