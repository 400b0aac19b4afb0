package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The option {@code fields} of searches. The expected answers are those of OpenSearch 3.8.0. */
class FetchedFieldsTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/typed", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                  "text": {"type": "text", "fields": {"short": {"type": "keyword", "ignore_above": 5}}},
                  "integer": {"type": "integer"}, "wrong": {"type": "integer", "ignore_malformed": true},
                  "float": {"type": "half_float"}, "scaled": {"type": "scaled_float", "scaling_factor": 10},
                  "unsigned": {"type": "unsigned_long"}, "flag": {"type": "boolean"}, "ip": {"type": "ip"},
                  "day": {"type": "date", "format": "yyyy/MM/dd||epoch_millis"}, "time": {"type": "date_nanos"},
                  "point": {"type": "geo_point"}, "bytes": {"type": "binary"}, "range": {"type": "integer_range"},
                  "nested": {"type": "nested", "properties": {"key": {"type": "keyword"}}},
                  "flat": {"type": "flat_object"}, "words": {"type": "token_count", "analyzer": "standard"},
                  "lower": {"type": "keyword", "normalizer": "lowercase"}, \
                "alias": {"type": "alias", "path": "integer"},
                  "null": {"type": "keyword", "null_value": "none"}, "object.long": {"type": "long"}}}}""");
        send("PUT", "/typed/_doc/1?refresh=true", """
                {"text": ["b", "too long", "a"], "integer": ["3", 1.7, [1]], \
                "wrong": "abc", "float": 1.1, "scaled": [1.26, -1.25],
                 "unsigned": 18446744073709551615, "flag": ["true", false, ""], "ip": "1.2.3.4", "day": "2020/01/02",
                 "time": "2020-01-02T03:04:05.123Z", "point": [{"lat": 1, "lon": 2.123456789}, "3,4"], "bytes": "aGk=",
                 "range": {"gte": 1, "lt": 5}, "nested": [{"key": "x"}, {"key": "y"}], "flat": {"a": {"b": "c"}},
                 "words": "one two", "lower": "ABC", "null": null, "object": [{"long": [3]}, {"long": 1}, \
                {"long": "2"}]}""");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"text*\"|\"text\":[\"b\",\"too long\",\"a\"],\"text.short\":[\"b\",\"a\"]",
                "\"integer\", \"wrong\", \"_id\", \"nested\", \"object\", \"missing\"|\"integer\":[3,1,1]",
                "\"alias\"|\"alias\":[3,1,1]",
                "\"float\"|\"float\":[1.1]",
                "\"scaled\"|\"scaled\":[1.3,-1.2]",
                "\"unsigned\"|\"unsigned\":[18446744073709551615]",
                "\"flag\"|\"flag\":[true,false,false]",
                "\"ip\"|\"ip\":[\"1.2.3.4\"]",
                "\"day\"|\"day\":[\"2020/01/02\"]",
                "{\"field\": \"day\", \"format\": \"epoch_millis\"}|\"day\":[\"1577923200000\"]",
                "\"time\"|\"time\":[\"2020-01-02T03:04:05.123Z\"]",
                "\"point\"|\"point\":[{\"coordinates\":[2.123456789,1.0],\"type\":\"Point\"},"
                        + "{\"coordinates\":[4.0,3.0],\"type\":\"Point\"}]",
                "{\"field\": \"point\", \"format\": \"wkt\"}|\"point\":[\"POINT (2.123456789 "
                        + "1.0)\",\"POINT (4.0 3.0)\"]",
                "\"bytes\"|\"bytes\":[\"aGk=\"]",
                "\"range\"|\"range\":[{\"gte\":1,\"lt\":5}]",
                "\"nested.key\"|\"nested.key\":[\"x\",\"y\"]",
                "\"flat.a.b\"|\"flat.a.b\":[\"c\"]",
                "\"words\"|\"words\":[2]",
                "\"lower\"|\"lower\":[\"abc\"]",
                "\"null\"|\"null\":[\"none\"]",
                "\"object.long\"|\"object.long\":[1,2,3]",
            })
    void valuesAreThoseOfTheSourceInTheTypeOfTheField(String fields, String expected) throws Exception {
        assertThat(send("GET", "/typed/_search", "{\"_source\": false, \"fields\": [" + fields + "]}"))
                .contains("\"fields\":{" + expected + "}}]");
    }

    @Test
    void docValuesOfPointsAreInTheOrderOfTheirTexts() throws Exception {
        send("PUT", "/points", "{\"mappings\": {\"properties\": {\"p\": {\"type\": \"geo_point\"}}}}");
        send("PUT", "/points/_doc/1?refresh=true", "{\"p\": [[0, -45], [0, 9], [0, -22.5]]}");
        assertThat(send("GET", "/points/_search", "{\"docvalue_fields\": [\"p\"]}"))
                .containsPattern("\"p\":\\[\"-22.5[^\"]*\",\"-45[^\"]*\",\"8.99");
    }

    @Test
    void storedFieldsReturnTheSourceEvenIfTheRequestExcludesIt() throws Exception {
        assertThat(send("GET", "/typed/_search", "{\"_source\": false, \"stored_fields\": [\"_source\"]}"))
                .contains("\"_source\":{");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"field\": \"integer\", \"format\": \"0.0\"}|Field [integer] of type [integer] doesn't "
                        + "support formats.",
                "{\"field\": \"point\", \"format\": \"svg\"}|Unrecognized geometry format [svg].",
                "{\"field\": \"*\", \"include_unmapped\": true}|unknown field [include_unmapped]",
                "{\"format\": \"0.0\"}|Required [field]",
            })
    void wrongOptionsAreRejected(String field, String message) {
        assertThatThrownBy(() -> send("GET", "/typed/_search", "{\"fields\": [" + field + "]}"))
                .hasMessageContaining(message);
    }

    @Test
    void anIndexWithoutSourceHasNoFields() throws Exception {
        send("PUT", "/sourceless", "{\"mappings\": {\"_source\": {\"enabled\": false}}}");
        send("PUT", "/sourceless/_doc/1?refresh=true", "{\"a\": 1}");
        assertThatThrownBy(() -> send("GET", "/sourceless/_search", "{\"fields\": [\"a\"]}"))
                .hasMessageContaining("Unable to retrieve the requested [fields] since _source is disabled in the "
                        + "mappings for index [sourceless]");
    }
}
