package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

class PathFilterTest {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final String HITS =
            "{'took':1,'hits':{'total':2,'hits':[{'_id':'a','_source':{'x':{'y':1},'z':2}},{'_id':'b',"
                    + "'_source':{'z':3}}]}}";

    private static String filtered(String json, String paths) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json.replace('\'', '"'));
                JsonGenerator plain = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            JsonGenerator filter = PathFilter.filter(plain, List.of(paths.split(",", -1)));
            parser.nextToken();
            filter.copyCurrentStructure(parser);
            filter.flush();
        }
        return out.toString(StandardCharsets.UTF_8).replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "took|{'took':1}",
                "t*,hits.total|{'took':1,'hits':{'total':2}}",
                "hits.hits._id|{'hits':{'hits':[{'_id':'a'},{'_id':'b'}]}}",
                "**.y|{'hits':{'hits':[{'_source':{'x':{'y':1}}}]}}",
                "**.hits.**.z|{'hits':{'hits':[{'_source':{'z':2}},{'_source':{'z':3}}]}}",
                "hits.**._source.*.y|{'hits':{'hits':[{'_source':{'x':{'y':1}}}]}}",
                "hits,-hits.hits|{'hits':{'total':2}}",
                "hits.nothing|{}",
                "-**|{}",
                "-**._source,-took|{'hits':{'total':2,'hits':[{'_id':'a'},{'_id':'b'}]}}",
                "**|{'took':1,'hits':{'total':2,'hits':[{'_id':'a','_source':{'x':{'y':1},'z':2}},"
                        + "{'_id':'b','_source':{'z':3}}]}}",
            })
    void keepsMatchingPaths(String paths, String expected) {
        assertThat(filtered(HITS, paths)).isEqualTo(expected);
    }

    @Test
    void filtersMoreNamesThanItCaches() {
        String wide = IntStream.range(0, 2000)
                .mapToObj(i -> "'n" + i + "':{'a':1,'z':2}")
                .collect(Collectors.joining(",", "{", "}"));
        assertThat(filtered(wide, "-**.z")).isEqualTo(wide.replace(",'z':2", ""));
    }

    @Test
    void manyWildcardsOverDeepJsonTakeBoundedMemory() {
        String deep = "{'a':".repeat(100) + "1" + "}".repeat(100);
        assertThat(filtered(deep, "**.".repeat(300) + "nothing")).isEqualTo("{}");
        assertThat(filtered(deep, "**.a.".repeat(40) + "a")).isEqualTo(deep);
    }
}
