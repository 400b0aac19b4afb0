package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fields that are stored outside of {@code _source}, and metadata fields. The expected answers are those of OpenSearch
 * 3.8.0.
 */
class StoredFieldsTest extends SharedClusterTest {
    private static final String PROPERTIES = """
            "text": {"type": "text", "store": true}, "tags": {"type": "keyword", "store": true}, \
            "other": {"type": "text"},
            "number": {"type": "long", "store": true, "ignore_malformed": true}, \
            "point": {"type": "geo_point", "store": true},
            "bytes": {"type": "binary", "store": true},
            "item": {"type": "nested", "properties": {"name": {"type": "text", "store": true}}}""";

    @BeforeAll
    static void index() throws Exception {
        create("complete", "true");
        create("filtered", "{\"excludes\": [\"t*\", \"number\", \"item.name\"]}");
        create("sourceless", "{\"enabled\": false}");
    }

    private static void create(String index, String source) throws Exception {
        send(
                "PUT",
                "/" + index,
                "{\"settings\": {\"number_of_replicas\": 0}, \"mappings\": {"
                        + (source.equals("true") ? "" : "\"_source\": " + source + ", ") + "\"properties\": {"
                        + PROPERTIES + "}}}");
        send("PUT", "/" + index + "/_doc/1?routing=r&refresh=true", """
                {"text": ["b one", "a two"], "tags": ["z", "a", "z"], "other": "two", "number": [5, "3"], \
                "point": "1.5,2.25",
                 "bytes": "AQID", "item": [{"size": 1}, {"name": "red fox", "size": 2}]}""");
        send("PUT", "/" + index + "/_doc/2?refresh=true", "{\"number\": \"many\"}");
        send("POST", "/" + index + "/_forcemerge?max_num_segments=1", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"complete", "filtered", "sourceless"})
    void storedFieldsAreReturnedInTheOrderOfTheDocument(String index) throws Exception {
        String query = "{\"query\": {\"ids\": {\"values\": [\"1\"]}}, ";
        assertThat(send(
                        "GET",
                        "/" + index + "/_search",
                        query + "\"stored_fields\": [\"text\", \"tags\", \"number\", \"other\"]}"))
                .contains("\"fields\":{\"text\":[\"b one\",\"a two\"],\"tags\":[\"z\",\"a\",\"z\"],\"number\":[5,3]}}]")
                .doesNotContain("_source");
        assertThat(send("GET", "/" + index + "/_search", query + "\"stored_fields\": [\"bytes\", \"point\"]}"))
                .contains("\"bytes\":[\"AQID\"]", "\"point\":[\"1.5, 2.25");
        assertThat(send("GET", "/" + index + "/_doc/1?routing=r&stored_fields=tags", ""))
                .contains("\"fields\":{\"tags\":[\"z\",\"a\",\"z\"]}");
        assertThat(send("GET", "/" + index + "/_search", """
                        {"query": {"match": {"text": "two"}}, "highlight": {"fields": {"text": {}}}}"""))
                .contains("\"highlight\":{\"text\":[\"a <em>two</em>\"]}");
        assertThat(send("GET", "/" + index + "/_search", """
                        {"query": {"nested": {"path": "item", "query": {"match": {"item.name": "fox"}}, "inner_hits": {
                          "highlight": {"fields": {"item.name": {}}}}}}}"""))
                .contains("\"offset\":1", "\"highlight\":{\"item.name\":[\"red <em>fox</em>\"]}");
    }

    @Test
    void theSourceLacksTheStoredFieldsThatItExcludes() throws Exception {
        assertThat(send("GET", "/filtered/_doc/1?routing=r", ""))
                .contains("\"other\":\"two\"")
                .doesNotContain("b one", "\"tags\"");
        assertThat(send("GET", "/sourceless/_doc/1?routing=r", "")).doesNotContain("_source");
    }

    @Test
    void noneReturnsHitsWithoutIds() throws Exception {
        assertThat(send("GET", "/complete/_search", "{\"stored_fields\": \"_none_\"}"))
                .contains("{\"_index\":\"complete\",\"_score\":1.0}")
                .doesNotContain("_id");
        assertThat(send("GET", "/complete/_search?stored_fields=_none_", "")).doesNotContain("_id");
        assertThatThrownBy(() -> send("GET", "/complete/_search", "{\"stored_fields\": [\"_none_\", \"tags\"]}"))
                .hasMessageContaining("cannot combine _none_ with other fields");
        assertThatThrownBy(() -> send("GET", "/complete/_search", "{\"stored_fields\": \"_none_\", \"_source\": true}"))
                .hasMessageContaining("[stored_fields] cannot be disabled if [_source] is requested");
        assertThatThrownBy(() -> send("GET", "/complete/_search", "{\"stored_fields\": \"item\"}"))
                .hasMessageContaining("field [item] isn't a leaf field");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"exists\": {\"field\": \"_ignored\"}}|2",
                "{\"term\": {\"_ignored\": \"number\"}}|2",
                "{\"terms\": {\"_ignored\": [\"number\", \"x\"]}}|2",
                "{\"exists\": {\"field\": \"_routing\"}}|1",
                "{\"term\": {\"_routing\": \"r\"}}|1",
                "{\"prefix\": {\"_routing\": \"r\"}}|1",
                "{\"exists\": {\"field\": \"bytes\"}}|1",
            })
    void metadataAndStoredFieldsCanBeSearched(String query, String id) throws Exception {
        assertThat(send("GET", "/complete/_search", "{\"query\": " + query + "}"))
                .contains("\"total\":{\"value\":1,", "\"_id\":\"" + id + "\"");
    }

    @Test
    void sequenceNumbersAreDocValues() throws Exception {
        assertThat(send("GET", "/complete/_search", "{\"docvalue_fields\": [\"_seq_no\"]}"))
                .contains("\"fields\":{\"_seq_no\":[0]}", "\"fields\":{\"_seq_no\":[1]}");
        assertThatThrownBy(() ->
                        send("GET", "/complete/_search", "{\"aggs\": {\"a\": {\"terms\": {\"field\": \"_routing\"}}}}"))
                .hasMessageContaining("Fielddata is not supported on field [_routing] of type [_routing]");
    }
}
