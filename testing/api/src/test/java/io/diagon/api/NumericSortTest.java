package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sorts by numbers and dates of several types. The expected answers are those of OpenSearch 3.8.0. */
class NumericSortTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        create("long", List.of("[5, 9, 2]", "9007199254740993", "[9223372036854775807, 1]"));
        create("double", List.of("[5.5, 1.25]", "1e300", "[-0.5, 7]"));
        create("unsigned_long", List.of("[5, 18446744073709551615]", "3"));
        create("date", List.of("\"2020-01-01\"", "[\"1969-05-05T00:00:00.123Z\", \"2021-01-01\"]", "null"));
        create("date_nanos", List.of("\"2020-01-01T00:00:00.123456789Z\"", "\"2018-01-01\""));
        create("keyword", List.of("\"x\""));
    }

    private static void create(String type, List<String> values) throws Exception {
        send(
                "PUT",
                "/" + type,
                "{\"settings\": {\"number_of_replicas\": 0}, \"mappings\": {\"properties\": {\"v\": {\"type\": \""
                        + type + "\"}}}}");
        index(type, values.stream().map(value -> "{\"v\": " + value + "}").toList());
    }

    private static String sort(String indices, String options) throws Exception {
        String response = send("GET", "/" + indices + "/_search", "{\"sort\": [{\"v\": {" + options + "}}]}");
        return Pattern.compile("\"sort\":\\[([^]]*)]")
                .matcher(response)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "long,double|\"order\": \"asc\"|-0.5 1 1.25 2 9007199254740993 1.0E300",
                "long|\"mode\": \"avg\"|-4611686018427387904 5 9007199254740993",
                "unsigned_long|\"mode\": \"avg\"|2 3",
                "unsigned_long|\"mode\": \"median\"|2 3",
                "double|\"numeric_type\": \"long\"|0 1 9223372036854775807",
                "long|\"numeric_type\": \"double\"|1.0 2.0 9.007199254740992E15",
                "date,date_nanos|\"numeric_type\": \"date\", "
                        + "\"order\": \"desc\"|1609459200000 1577836800123 1577836800000 1514764800000 "
                        + "-9223372036854775808",
                "date_nanos|\"numeric_type\": \"date_nanos\"|1514764800000000000 1577836800123456789",
                "missing*,date_nanos|\"unmapped_type\": \"date_nanos\"|1514764800000000000 1577836800123456789",
            })
    void numbersAreSortedAsTheirTypes(String indices, String options, String expected) throws Exception {
        assertThat(sort(indices, options)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "long,unsigned_long|\"order\": \"asc\"|Can't do sort across indices, "
                        + "as a field has [unsigned_long] type in one index",
                "date|\"numeric_type\": \"date_nanos\"|are before the epoch in 1970 and cannot be "
                        + "converted to nanoseconds",
                "long|\"numeric_type\": \"date_nanos\"|wrong field used?",
                "keyword|\"numeric_type\": \"long\"|[numeric_type] option cannot be set on a non-numeric "
                        + "field, got keyword",
                "long|\"numeric_type\": \"integer\"|invalid value for [numeric_type]",
            })
    void valuesThatCannotBeComparedAreRejected(String indices, String options, String message) {
        assertThatThrownBy(() -> sort(indices, options)).hasMessageContaining(message);
    }

    @Test
    void searchAfterTakesValuesOfTheNumericType() throws Exception {
        assertThat(send("GET", "/long/_search", """
                        {"sort": [{"v": {"numeric_type": "double"}}], "search_after": [1.5]}\
                        """)).contains("\"sort\":[2.0]").doesNotContain("\"sort\":[1.0]");
    }

    @Test
    void allShardsOfANodeSortByTheFieldOfTheLastDocument() throws Exception {
        send("PUT", "/dynamic", "{\"settings\": {\"number_of_shards\": 16, \"number_of_replicas\": 0}}");
        for (int field = 0; field < 30; field++) {
            send("POST", "/dynamic/_doc", "{\"f" + field + "\": 1}");

            assertThat(send("GET", "/dynamic/_search?sort=f" + field, "")).contains("\"failed\":0");
        }
    }
}
