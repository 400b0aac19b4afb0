package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code profile} tells where each shard spent its time, and changes nothing else in the response. */
class ProfileTest extends SharedClusterTest {
    private static final String SEARCH = """
        {"profile": %s, "query": {"bool": {"must": [{"match": {"t": "quick fox"}}], \
        "filter": [{"range": {"n": {"gte": 1}}}]}},
         "highlight": {"fields": {"t": {}}},
         "aggs": {"k": {"terms": {"field": "k"}, "aggs": {"most": {"max": {"field": "n"}}}}, \
        "c": {"cardinality": {"field": "n"}}}}""";

    @BeforeAll
    static void index() throws Exception {
        for (int shards : List.of(1, 3)) {
            send("PUT", "/profiled" + shards, """
                {"settings": {"number_of_shards": %d, "number_of_replicas": 0}, "mappings": {"properties": {
                  "t": {"type": "text"}, "k": {"type": "keyword"}, "n": {"type": "long"}}}}""".formatted(shards));
            index(
                    "profiled" + shards,
                    List.of(
                            "{\"t\": \"quick fox\", \"k\": \"a\", \"n\": 0}",
                            "{\"t\": \"quick dog\", \"k\": \"a\", \"n\": 1}",
                            "{\"t\": \"lazy fox\", \"k\": \"b\", \"n\": 2}",
                            "{\"t\": \"lazy dog\", \"k\": \"b\", \"n\": 3}"));
        }
    }

    private static JsonNode search(int shards, boolean profile) throws Exception {
        return JsonMapper.shared().readTree(send("POST", "/profiled" + shards + "/_search", SEARCH.formatted(profile)));
    }

    private static List<String> values(JsonNode parts, String member) {
        return parts.valueStream().map(part -> part.path(member).asString()).toList();
    }

    @Test
    void namesTheQueriesAndAggregations() throws Exception {
        JsonNode shard = search(1, true).at("/profile/shards/0");
        assertThat(shard.get("id").asString()).matches("\\[.+]\\[profiled1]\\[0]");
        JsonNode query = shard.at("/searches/0/query/0");
        assertThat(query.get("type").asString()).isEqualTo("bool");
        assertThat(values(query.get("children"), "type")).containsExactlyInAnyOrder("match", "range");
        assertThat(values(query.get("children"), "description")).containsExactlyInAnyOrder("t:quick fox", "n:[1 TO *]");
        JsonNode breakdown = query.get("breakdown");
        assertThat(breakdown.get("create_weight_count").asInt()).isEqualTo(1);
        assertThat(breakdown.get("build_scorer").asLong()).isPositive();

        JsonNode aggregations = shard.get("aggregations");
        assertThat(values(aggregations, "type")).containsExactly("terms", "cardinality");
        JsonNode terms = aggregations.get(0);
        assertThat(terms.at("/breakdown/collect_count").asInt()).isEqualTo(2);
        assertThat(terms.get("breakdown").propertyNames())
                .filteredOn(name -> !name.endsWith("_count"))
                .containsExactly("initialize", "build_leaf_collector", "collect", "build_aggregation", "reduce");
        assertThat(terms.at("/debug/total_buckets").asInt()).isEqualTo(2);
        assertThat(terms.at("/children/0/type").asString()).isEqualTo("max");
        assertThat(terms.at("/children/0/breakdown/collect_count").asInt()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "size": 0                  | count
        "size": 1                  | top_scores
        "sort": "n"                | top_fields
        "collapse": {"field": "k"} | collapse""", quoteCharacter = '`')
    void namesTheCollectorThatRan(String member, String collector) throws Exception {
        JsonNode response =
                JsonMapper.shared().readTree(send("POST", "/profiled1/_search", "{\"profile\": true, " + member + "}"));
        assertThat(values(response.at("/profile/shards/0/searches/0/collector"), "name"))
                .containsExactly(collector);
    }

    @Test
    void measuresTheFiltersOfAggregationsAsQueries() throws Exception {
        JsonNode shard = JsonMapper.shared()
                .readTree(send("POST", "/profiled1/_search", """
                {"profile": true, "aggs": {"f": {"filter": {"term": {"k": "a"}}, \
                "aggs": {"most": {"max": {"field": "n"}}}}}}"""))
                .at("/profile/shards/0");
        assertThat(values(shard.at("/searches/0/query"), "type")).containsExactlyInAnyOrder("match_all", "term");
        assertThat(values(shard.at("/aggregations/0/children"), "type")).containsExactly("max");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void measuresTheFetchPhase(int shards) throws Exception {
        JsonNode response = search(shards, true);
        assertThat(response.at("/profile/shards")).hasSize(shards);
        List<String> steps = response.at("/profile/shards")
                .valueStream()
                .flatMap(shard -> shard.get("fetch").valueStream())
                .flatMap(fetch -> fetch.get("children").valueStream())
                .map(step -> step.get("type").asString())
                .distinct()
                .toList();
        assertThat(steps).containsExactlyInAnyOrder("stored_fields", "highlight", "source");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void changesNothingElse(int shards) throws Exception {
        JsonNode profiled = search(shards, true);
        JsonNode plain = search(shards, false);
        assertThat(plain.has("profile")).isFalse();
        assertThat(profiled.get("hits")).isEqualTo(plain.get("hits"));
        assertThat(profiled.get("aggregations")).isEqualTo(plain.get("aggregations"));
    }
}
