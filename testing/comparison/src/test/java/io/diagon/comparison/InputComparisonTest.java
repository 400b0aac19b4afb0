package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.comparison.generators.RandomDocuments;
import io.diagon.comparison.generators.RandomMetadataSearches;
import io.diagon.comparison.generators.RandomScoring;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.comparison.generators.RandomTypedQueries;
import io.diagon.comparison.generators.RandomValues;
import io.diagon.migration.compare.AnswerComparison;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.diagon.settings.SettingCatalogue;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Diagon and OpenSearch agree on what applications and people send, also if it is odd or wrong.
 * {@code -Ddiagon.searches=n} sets the volume.
 */
@UsesCluster(dataNodes = 1)
class InputComparisonTest {

    private static final int REQUESTS = Integer.getInteger("diagon.searches", Suite.volume(200, 20_000));
    private static final int BATCH = 100;
    private static final SearchAnswers ANSWERS = new SearchAnswers(AnswerComparison.EXACT);

    private static BothServers servers;
    private final DifferenceReport report = new DifferenceReport();

    @BeforeAll
    static void connect(LocalCluster cluster) {
        servers = BothServers.of(cluster);
    }

    private static RandomSource random(String name) {
        return RandomSource.avoidingDifferences(Suite.seed() + name.hashCode());
    }

    private static void fill(String index) {
        servers.ok("PUT", index, """
            {"settings": {"number_of_replicas": 0, "refresh_interval": -1}, "aliases": {"keyboard": {}}, \
            "mappings": %s}""".formatted(RandomDocuments.MAPPING));
        servers.bulk(index, new RandomDocuments(random("")).bulk(0, 60));
    }

    private void compare(String index, int count, Supplier<String> searches) {
        for (int i = 0; i < count; i++) {
            BothServers.Answers answers = servers.send("POST", index + "/_search", searches.get());
            report.add(ANSWERS.difference(answers.theirs(), answers.ours()), answers);
        }
        report.verify(index.substring(1));
    }

    @Test
    void ofQueryStringsAsTyped() {
        fill("/strings");
        compare("/strings", REQUESTS, new RandomTypedQueries(random("typed"))::next);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'query': %s",
                "'post_filter': %s",
                "'aggs': {'a': {'filter': %s}}",
                "'aggs': {'a': {'adjacency_matrix': {'filters': {'b': %s}}}}",
                "'query': {'function_score': {'functions': [{'filter': %s, 'weight': 2}]}}",
                "'rescore': {'query': {'rescore_query': %s}}"
            })
    void ofNestedQueriesAboveTheLimit(String place) {
        servers.ok("PUT", "/deep", """
                {"settings": {"query.max_nested_depth": 1},
                 "mappings": {"properties": {"a": {"type": "nested", "properties": {"b": {"type": "nested"}}}}}}""");
        String query = "{'nested': {'path': 'a', 'query': {'nested': {'path': 'a.b', 'query': {'match_all': {}}}}}}";
        BothServers.Answers answers =
                servers.send("POST", "/deep/_search", ("{" + place.formatted(query) + "}").replace('\'', '"'));
        servers.ok("DELETE", "/deep", "");
        assertThat(List.of(answers.theirs().text(), answers.ours().text()))
                .allMatch(text -> text.contains("max_nested_depth"));
    }

    @Test
    void ofMetadataFields() {
        fill("/typed");
        compare("/typed", REQUESTS / 4, new RandomMetadataSearches(random("metadata"))::next);
    }

    @Test
    void ofScoresThatMappingsChange() {
        RandomScoring scoring = new RandomScoring(random("scoring"));
        servers.ok("PUT", "/scoring", RandomScoring.INDEX);
        servers.bulk("/scoring", scoring.bulk(100));
        compare("/scoring", REQUESTS / 4, scoring::next);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"dynamic": false}                         | {"_source": {"excludes": ["b"]}}
            {"dynamic": false}                         | {"_source": {"enabled": false}}
            {"dynamic": false}                         | {"_source": {"enabled": true}}
            {"dynamic": false}                         | {"enabled": false}
            {"dynamic": false}                         | {"_routing": {"required": true}}
            {"enabled": false}                         | {"enabled": true}
            {"_source": {"includes": ["a"]}}           | {"_source": {"includes": ["a"]}}
            {"_source": {"includes": ["a"]}}           | {"_source": {"includes": ["b"]}}
            {"_source": {"includes": ["a"]}}           | {"dynamic": false}
            {"properties": {"f": {"type": "object"}}}  | {"properties": {"f": {"type": "object", "enabled": false}}}
            {"properties": {"f": {"type": "long"}}}    | {"properties": {"f": {"type": "long", "index": false}}}
            {"properties": {"f": {"type": "long"}}}    | {"properties": {"f": {"type": "long", "index": true}}}
            {"properties": {"f": {"type": "long"}}}    | {"properties": {"f": {"type": "long", "doc_values": false}}}
            {"properties": {"f": {"type": "long"}}}    | {"properties": {"f": {"type": "long", "coerce": false}}}
            {"properties": {"f": {"type": "text"}}}    | {"properties": {"f": {"type": "text", "norms": false}}}
            {"properties": {"f": {"type": "text", "norms": false}}} | {"properties": {"f": {"type": "text"}}}
            {"properties": {"f": {"type": "long", "index": false}}} | {"properties": {"f": {"type": "long"}}}
            {"properties": {"f": {"type": "long", "index": true}}}  | {"properties": {"f": {"type": "long"}}}
            """)
    void ofMappingUpdates(String mapping, String update) {
        servers.ok("PUT", "/updated", "{\"mappings\": " + mapping + "}");
        BothServers.Answers answers = servers.send("PUT", "/updated/_mapping", update);
        BothServers.Answers mapped = servers.send("GET", "/updated/_mapping", "");
        servers.ok("DELETE", "/updated", "");

        assertThat(answers.ours().status())
                .as("%s", answers)
                .isEqualTo(answers.theirs().status() == 200 ? 200 : 400);
        assertThat(mapped.ours().json()).isEqualTo(mapped.theirs().json());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | POST | _mget                 | {"docs": [{"_id": "1", "_source": "n", "stored_fields": ["t"]}]}
            true  | POST | _mget?stored_fields=t | {"docs": [{"_id": "1", "_source": "n"}, {"_id": "1"}]}
            true  | POST | _mget?_source=n       | {"docs": [{"_id": "1", "stored_fields": ["t"]}]}
            true  | HEAD | _source/1             | ''
            false | HEAD | _source/1             | ''
            """)
    void ofSourcesAndStoredFields(boolean hasSource, String method, String path, String body) {
        servers.ok("PUT", "/stored", """
                {"mappings": {"_source": {"enabled": %b}, "properties": {"t": {"type": "text", "store": true}}}}
                """.formatted(hasSource));
        servers.ok("PUT", "/stored/_doc/1", "{\"t\": \"a\", \"n\": 1}");
        BothServers.Answers answers = servers.send(method, "/stored/" + path, body);
        servers.ok("DELETE", "/stored", "");

        assertThat(answers.ours().status()).isEqualTo(answers.theirs().status());
        assertThat(answers.ours().json()).isEqualTo(answers.theirs().json());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"type": "geo_point"}                        | [{"lat": 1, "lon": 2}, {"lat": 3, "lon": 4}]
            {"type": "long_range"}                       | {"gte": 1}
            {"type": "flat_object"}                      | {"a": {"b": 1}}
            {"properties": {"p": {"type": "geo_point"}}} | {"p": {"lat": 1, "lon": 2}, "n": 1}
            {"properties": {"o": {"type": "object"}}}    | {"o": {"n": 1}}
            {"enabled": false}                           | {"n": 1}
            {"dynamic": false}                           | {"n": 1}
            {"dynamic": true}                            | {"n": 1}
            """)
    void ofObjectsThatADynamicTemplateMaps(String mapping, String value) {
        servers.ok("PUT", "/templated", """
                {"mappings": {"dynamic_templates": [{"t": {"path_match": "f", "mapping": %s}}]}}""".formatted(mapping));
        BothServers.Answers written = servers.send("PUT", "/templated/_doc/1", "{\"f\": " + value + "}");
        BothServers.Answers mapped = servers.send("GET", "/templated/_mapping?filter_path=*.mappings.properties", "");
        servers.ok("DELETE", "/templated", "");

        assertThat(written.ours().status())
                .as("%s", written)
                .isEqualTo(written.theirs().status());
        assertThat(mapped.ours().json()).isEqualTo(mapped.theirs().json());
    }

    /** Both accept the same documents, and make the same values of them. */
    @Test
    void ofAnyValueInAnyField() {
        RandomValues values = new RandomValues(random("values"));
        servers.ok("PUT", "/values", values.index());
        for (int batch = 0; batch < REQUESTS / BATCH; batch++) {
            List<RandomValues.Document> documents =
                    Stream.generate(values::next).limit(BATCH).toList();
            StringBuilder bulk = new StringBuilder();
            StringBuilder searches = new StringBuilder();
            for (int i = 0; i < BATCH; i++) {
                RandomValues.Document document = documents.get(i);
                bulk.append("{\"index\":{\"_id\":\"%d-%d\"}}\n%s\n".formatted(batch, i, document.source()));
                searches.append("""
                    {}
                    {"_source":false,"query":{"bool":{"filter":{"ids":{"values":["%d-%d"]}},\
                    "should":{"exists":{"field":"%s","_name":"exists"}}}},"docvalue_fields":[%s]}
                    """.formatted(
                        batch, i, document.field(), document.hasDocValues() ? '"' + document.field() + '"' : ""));
            }
            BothServers.Answers written = servers.send("POST", "/values/_bulk?refresh=true", bulk.toString());
            BothServers.Answers found = servers.send("POST", "/values/_msearch", searches.toString());
            List<String> theirs =
                    outcomes(written.theirs().json(), found.theirs().json());
            List<String> ours = outcomes(written.ours().json(), found.ours().json());
            for (int i = 0; i < BATCH; i++) {
                if (!theirs.get(i).equals(ours.get(i))
                        && !(KnownDifferences.isAvoided("internal-errors")
                                && theirs.get(i).startsWith("500"))) {
                    report.add("%s: OpenSearch %s, Diagon %s"
                            .formatted(documents.get(i).source(), theirs.get(i), ours.get(i)));
                }
            }
        }
        report.verify("values");
    }

    private static List<String> outcomes(JsonNode written, JsonNode found) {
        return IntStream.range(0, BATCH)
                .mapToObj(i -> {
                    JsonNode item = written.path("items").path(i).path("index");
                    JsonNode hit = found.path("responses").path(i).at("/hits/hits/0");
                    return item.path("status") + " " + item.at("/error/type").asString("") + hit.path("fields")
                            + hit.path("_ignored") + hit.path("matched_queries");
                })
                .toList();
    }

    /** Tools that copy an index send back all that the server has returned. */
    @Test
    void acceptsEverySettingThatOpenSearchReturns() {
        servers.openSearch().put("/original", RandomScoring.INDEX);
        JsonNode returned = servers.openSearch()
                .send("GET", "/original?include_defaults=true&flat_settings=true", "")
                .json()
                .path("original");
        ObjectNode definition = (ObjectNode) returned.deepCopy();
        definition.withObjectProperty("settings").setAll((ObjectNode) definition.remove("defaults"));
        assertThat(servers.diagon()
                        .send("PUT", "/original", definition.toString())
                        .text())
                .contains("\"acknowledged\":true");
    }

    /** Only Diagon has the settings that OpenSearch does not return. */
    @Test
    void bothAcceptTheDeclaredDefaultOfEverySetting() {
        String defaults = "?include_defaults=true&flat_settings=true";
        servers.ok("PUT", "/plain", "");
        JsonNode ofIndex = servers.openSearch().get("/plain/_settings" + defaults);
        // The default codec has no level.
        String settings = declaredDefaults(
                IndexSettings.catalogue(), ofIndex, setting -> !setting.name().endsWith("compression_level"));
        servers.ok("PUT", "/declared", "{\"settings\": " + settings + "}");

        JsonNode ofCluster = servers.openSearch().get("/_cluster/settings" + defaults);
        String changes = declaredDefaults(ClusterSettings.catalogue(), ofCluster, Setting::dynamic);
        servers.ok("PUT", "/_cluster/settings", "{\"transient\": " + changes + "}");
        servers.ok("PUT", "/_cluster/settings", "{\"transient\": {\"*\": null}}");
    }

    private static String declaredDefaults(SettingCatalogue declared, JsonNode returned, Predicate<Setting<?>> filter) {
        ObjectNode settings = JsonMapper.shared().createObjectNode();
        declared.descriptions().keySet().stream()
                .map(name -> declared.find(name).orElseThrow())
                .filter(setting -> !setting.defaultText().isEmpty() && filter.test(setting))
                .filter(setting -> returned.findValue("defaults").has(setting.name()))
                .forEach(setting -> settings.put(setting.name(), setting.defaultText()));
        assertThat(settings).hasSizeGreaterThan(10);
        return settings.toString();
    }

    /** The requests of OpenSearch Dashboards: the migration of its index, an index pattern, Discover and a chart. */
    @Test
    void ofAVisitToDashboards() {
        fill("/visited");
        for (String line : """
                PUT /.kibana_1?filter_path=acknowledged {"mappings": {"dynamic": "strict", \
                "properties": {"type": {"type": "keyword"}}}, "aliases": {".kibana": {}}}
                PUT /.kibana/_create/config:1?refresh=wait_for&filter_path=result {"type": "config"}
                PUT /.kibana_2?filter_path=acknowledged {}
                POST /_reindex?refresh=true&filter_path=created {"source": {"index": ".kibana_1"}, \
                "dest": {"index": ".kibana_2"}}
                POST /_aliases {"actions": [{"remove_index": {"index": ".kibana_1"}}, \
                {"add": {"index": ".kibana_2", "alias": ".kibana"}}]}
                POST /.kibana/_search?rest_total_hits_as_int=true&filter_path=hits {"query": {"simple_query_string": \
                {"query": "\\"config:1\\"", "fields": ["_id"]}}}
                GET /visited/_field_caps?fields=_*,t*e,at,place&ignore_unavailable=true&allow_no_indices=false
                POST /visited/_search?ignore_unavailable=true&track_total_hits=true&timeout=30000ms&preference=1&\
                ignore_throttled=true&filter_path=hits,aggregations \
                {"version": true, "size": 5, "sort": [{"at": {"order": "desc", "unmapped_type": "boolean"}}], \
                "stored_fields": ["*"], "script_fields": {}, \
                "docvalue_fields": [{"field": "at", "format": "date_time"}, \
                {"field": "precise", "format": "strict_date_time"}], "_source": {"excludes": []}, \
                "query": {"bool": {"must": [{"query_string": {"query": "title:fox AND number:>1", \
                "analyze_wildcard": true, "time_zone": "Asia/Tokyo"}}]}}, \
                "aggs": {"2": {"date_histogram": {"field": "at", "calendar_interval": "1w", "time_zone": "Asia/Tokyo", \
                "min_doc_count": 1}}}, \
                "highlight": {"pre_tags": ["@"], "post_tags": ["@"], "fields": {"*": {}}, "fragment_size": 2147483647}}
                POST /visited/_search?filter_path=aggregations {"size": 0, "aggs": {"2": {"terms": {"field": "tag", \
                "order": {"1": "desc"}}, "aggs": {"1": {"cardinality": {"field": "_id"}}}}}}
                """.lines().toList()) {
            String[] request = (line + " ").split(" ", 3);
            BothServers.Answers answers = servers.send(request[0], request[1], request[2].strip());
            report.add(answers.theirs().json().equals(answers.ours().json()) ? null : "response", answers);
        }
        report.verify("dashboards");
    }
}
