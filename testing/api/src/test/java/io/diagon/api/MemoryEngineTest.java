package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.RestClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * With {@code diagon.engine=memory} a cluster answers as with the native engine, and keeps its documents over a
 * restart.
 */
@Tag("full")
class MemoryEngineTest {
    private static final Pattern DECIMAL = Pattern.compile("-?\\d+\\.\\d+(E-?\\d+)?");

    private static final List<String> SEARCHES = List.of("""
            {"query": {"match": {"text": "red fox"}}, "sort": ["_score", "n"], "size": 20}""", """
            {"query": {"bool": {"must": [{"match_phrase": {"text": "red fox"}}], "should": [{"term": {"tag": "t1"}}],
              "filter": [{"range": {"sold": {"gte": "2024-02", "lt": "now/d"}}}], \
            "must_not": [{"term": {"paid": false}}]}},
             "sort": [{"sold": "desc"}], "size": 20}""", """
            {"query": {"multi_match": {"query": "owl smith", "fields": ["text^2", "author.*"]}}, \
            "sort": ["_score", "n"]}""", """
            {"query": {"query_string": {"query": "text:(fox AND NOT red) OR tag:t?"}}, "sort": ["address", "n"], \
            "search_after": ["10.0.0.3", 50]}""", """
            {"size": 0, "track_total_hits": true, "aggs": {
              "tags": {"terms": {"field": "tag"}, "aggs": {
                "months": {"date_histogram": {"field": "sold", "calendar_interval": "month", \
            "time_zone": "Europe/Zurich"},
                  "aggs": {"price": {"extended_stats": {"field": "price"}}}}}},
              "prices": {"histogram": {"field": "price", "interval": 10}, \
            "aggs": {"authors": {"cardinality": {"field": "author.name.keyword"}}}},
              "quarters": {"date_range": {"field": "sold", "ranges": [{"to": "2024-04-01"}, {"from": "2024-04-01"}]}},
              "paid": {"filters": {"filters": {"yes": {"term": {"paid": true}}}}, \
            "aggs": {"sum": {"sum": {"field": "n"}}}},
              "missing": {"avg": {"field": "discount", "missing": 3}}}}""");

    @Test
    void answersAreThoseOfTheNativeEngine(@TempDir Path directory) throws Exception {
        StandaloneCluster addresses = StandaloneCluster.in(directory);
        RestClient rest = new RestClient(addresses.coordinator());
        List<String> first;
        try (StandaloneApplication cluster = start(addresses, "memory")) {
            assertThat(cluster).isNotNull();
            index(rest);
            first = answers(rest);
            assertThat(rest.text("GET", "/_nodes", "")).contains("\"engine\":\"memory\"");
            assertThatThrownBy(() -> rest.text("GET", "/books/_search?q=text:fx~1", ""))
                    .hasMessageContaining("[fuzzy] is not supported by data nodes with diagon.engine=memory")
                    .hasMessageContaining("\"status\":400");
        }
        try (StandaloneApplication cluster = start(addresses, "memory")) {
            assertThat(cluster).isNotNull();
            assertThat(answers(rest)).isEqualTo(first);
        }
        // The translog has everything, so the native engine can open the shards.
        try (StandaloneApplication cluster = start(addresses, "native")) {
            assertThat(cluster).isNotNull();
            assertThat(first).isEqualTo(answers(rest));
        }
    }

    private static StandaloneApplication start(StandaloneCluster addresses, String engine) {
        return StandaloneApplication.start(
                Stream.concat(Stream.of(addresses.arguments()), Stream.of("--diagon.engine=" + engine))
                        .toArray(String[]::new));
    }

    private void index(RestClient rest) throws Exception {
        rest.text("PUT", "/books", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, "mappings": {"properties": {
                  "text": {"type": "text"}, "tag": {"type": "keyword"}, "address": {"type": "ip"}, \
                "discount": {"type": "integer"}}}}""");
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < 300; i++) {
            bulk.append("{\"index\":{\"_id\":\"%d\"}}\n".formatted(i)).append("""
                            {"n":%d,"text":"%s %s \
                            %s","tag":"t%d","price":%d.25,"sold":"2024-0%d-1%dT23:30:00Z","paid":%b,\
                            "address":"10.0.0.%d","author":{"name":"%s"}}
                            """.formatted(
                            i,
                            List.of("red", "blue", "grey").get(i % 3),
                            List.of("fox", "owl").get(i / 3 % 2),
                            "runs ".repeat(i % 7),
                            i % 5,
                            i % 50,
                            1 + i % 9,
                            i % 10,
                            i % 4 != 0,
                            i % 6,
                            List.of("Ann Smith", "Bo Li").get(i % 2)));
        }
        rest.text("POST", "/books/_bulk", bulk.toString());
        rest.text("POST", "/books/_update/7?refresh=true", "{\"doc\":{\"tag\":\"changed\"}}");
        rest.text("DELETE", "/books/_doc/8", "");
    }

    private List<String> answers(RestClient rest) throws Exception {
        rest.text("GET", "/_cluster/health/books?wait_for_status=green&timeout=60s", "");
        // Deleted documents count in the scores until they are merged away.
        rest.text("POST", "/books/_forcemerge?max_num_segments=1", "");
        List<String> answers = new ArrayList<>();
        for (String search : SEARCHES) {
            answers.add(comparable(rest.text("POST", "/books/_search", search)));
        }
        answers.add(rest.text("GET", "/books/_doc/7", ""));
        answers.add(rest.text("GET", "/books/_mapping", ""));
        return answers;
    }

    private static String comparable(String answer) {
        return DECIMAL.matcher(answer.replaceFirst("\"took\":\\d+", ""))
                .replaceAll(number -> String.format(Locale.ROOT, "%.4e", Double.parseDouble(number.group())));
    }
}
