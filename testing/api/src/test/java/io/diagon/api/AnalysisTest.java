package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.engine.NativeTexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Lucene's analyzers in indices: their files, reloading, and the features that use their tokens. */
class AnalysisTest extends SharedClusterTest {
    private static final String SYNONYMS = """
        {"settings": {"number_of_replicas": 0, "analysis": {
           "filter": {"synonyms": {"type": "synonym_graph", "synonyms_path": "%s", "updateable": true}},
           "analyzer": {"with_synonyms": {"tokenizer": "standard", "filter": ["lowercase", "synonyms"]}}}},
         "mappings": {"properties": {"name": {"type": "text", "analyzer": "%s", \
        "search_analyzer": "with_synonyms"}}}}""";

    private static void write(String name, String text) throws IOException {
        Path dictionaries = SharedCluster.directory().resolve("dictionaries");
        // All clusters of this process share the library, and the last one to start has set its directories.
        NativeTexts.LIBRARY.setDirectories(
                dictionaries, Files.createTempDirectory(SharedCluster.directory(), "copies"));
        Path file = dictionaries.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static int count(String index, String query) throws Exception {
        return json("POST", "/" + index + "/_search?request_cache=true", "{\"size\": 0, \"query\": " + query + "}")
                .at("/hits/total/value")
                .asInt();
    }

    @Test
    void updateableSynonymsAreReloadedFromTheirFile() throws Exception {
        write("analysis/synonyms.txt", "tv, television");
        send("PUT", "/products", SYNONYMS.formatted("analysis/synonyms.txt", "standard"));
        index("products", List.of("{\"name\": \"television\"}", "{\"name\": \"flat screen\"}"));
        String query = "{\"match\": {\"name\": \"TV\"}}";
        assertThat(count("products", query)).isEqualTo(1);

        write("analysis/synonyms.txt", "tv, television, flat screen");
        assertThat(count("products", query)).isEqualTo(1);
        JsonNode reloaded = json("POST", "/_plugins/_refresh_search_analyzers/products", "");
        assertThat(reloaded.get("successful_refresh_details").toString())
                .isEqualTo("[{\"index\":\"products\",\"refreshed_analyzers\":[\"with_synonyms\"]}]");
        assertThat(count("products", query)).isEqualTo(2);

        write("analysis/synonyms.txt", "a => b => c");
        assertThat(json("POST", "/_plugins/_refresh_search_analyzers/products", "")
                        .at("/_shards/failed")
                        .asInt())
                .isEqualTo(1);
        send("PUT", "/products/_mapping", "{\"properties\": {\"price\": {\"type\": \"long\"}}}");
        assertThat(count("products", query)).isEqualTo(2);
        assertBadRequest("PUT", "/other", SYNONYMS.formatted("analysis/missing.txt", "standard"), "file not readable");
        assertBadRequest("PUT", "/other", SYNONYMS.formatted("../secret.txt", "standard"), "must be inside");
        assertBadRequest("PUT", "/other", SYNONYMS.formatted("/etc/passwd", "standard"), "must be inside");
        write("analysis/valid.txt", "a, b");
        assertBadRequest("PUT", "/other", SYNONYMS.formatted("analysis/valid.txt", "with_synonyms"), "index time mode");
    }

    @Test
    void openingAnIndexReadsItsFilesAgain() throws Exception {
        write("changing.txt", "foo");
        send("PUT", "/reopened", """
            {"settings": {"number_of_replicas": 0, "analysis": {"analyzer": {"default": {"type": "stop", \
            "stopwords_path": "changing.txt"}}}}}""");
        write("changing.txt", "bar");
        send("POST", "/reopened/_close", "");
        send("POST", "/reopened/_open", "");

        assertThat(json("POST", "/reopened/_analyze", "{\"text\": \"foo bar\"}").findValuesAsString("token"))
                .containsExactly("foo");
    }

    @Test
    void aCompletionFindsEachSynonymOfItsPrefix() throws Exception {
        send("PUT", "/cities", """
            {"settings": {"number_of_replicas": 0, "analysis": {"filter": {"names": {"type": "synonym", \
            "synonyms": ["köln, cologne"]}},
               "analyzer": {"names": {"tokenizer": "standard", "filter": ["lowercase", "names"]}}}},
             "mappings": {"properties": {"city": {"type": "completion", "analyzer": "simple", \
            "search_analyzer": "names"}}}}""");
        index("cities", List.of("{\"city\": \"Köln\"}", "{\"city\": \"Cologne\"}", "{\"city\": \"Essen\"}"));

        JsonNode found = json("POST", "/cities/_search", """
            {"suggest": {"c": {"prefix": "Köln", "completion": {"field": "city"}}}}""");
        assertThat(found.at("/suggest/c/0/options").findValuesAsString("text"))
                .containsExactlyInAnyOrder("Köln", "Cologne");
    }

    @Test
    void dictionariesAndStopWordsComeFromFiles() throws Exception {
        write("hunspell/xx/xx.aff", "SET UTF-8\nSFX S Y 1\nSFX S 0 en .\n");
        write("hunspell/xx/xx.dic", "1\nfrau/S\n");
        write("stop.txt", "# a comment\nund\n");
        write("user.csv", "東京スカイツリー,東京 スカイツリー,トウキョウ スカイツリー,カスタム名詞\n");

        assertThat(json("POST", "/_analyze", """
            {"tokenizer": {"type": "kuromoji_tokenizer", "user_dictionary": "user.csv"}, "text": "frauen und 東京スカイツリー",
             "filter": [{"type": "stop", "stopwords_path": "stop.txt"}, {"type": "hunspell", "locale": "xx"}]}\
            """).findValuesAsString("token")).containsExactly("frau", "東京", "スカイツリー");
    }

    @Test
    void aCollatedFieldSortsAndComparesByTheRulesOfItsLanguage() throws Exception {
        send("PUT", "/names", """
            {"mappings": {"properties": {"name": {"type": "icu_collation_keyword", "language": "de", "country": "DE",
              "variant": "@collation=phonebook", "strength": "primary", "numeric": true}}}}""");
        index(
                "names",
                Stream.of("Muff", "Zug 10", "Müller", "Zug 9", "apfel")
                        .map("{\"name\": \"%s\"}"::formatted)
                        .toList());

        JsonNode hits = json("POST", "/names/_search", "{\"sort\": \"name\"}").at("/hits/hits");
        assertThat(hits.findValuesAsString("name")).containsExactly("apfel", "Müller", "Muff", "Zug 9", "Zug 10");
        String after = "{\"sort\": \"name\", \"search_after\": " + hits.at("/2/sort") + "}";
        assertThat(json("POST", "/names/_search", after).findValuesAsString("name"))
                .containsExactly("Zug 9", "Zug 10");
        assertThat(count("names", "{\"term\": {\"name\": \"MUELLER\"}}")).isEqualTo(1);
        assertThat(count("names", "{\"range\": {\"name\": {\"lt\": \"muf\"}}}")).isEqualTo(2);
        assertBadRequest(
                "POST", "/names/_search", "{\"query\": {\"prefix\": {\"name\": \"M\"}}}", "Can only use prefix");
        assertBadRequest("PUT", "/names/_mapping", """
            {"properties": {"other": {"type": "icu_collation_keyword", "strength": "strong"}}}""", "[strong]");
        assertThat(json("POST", "/_analyze", """
            {"tokenizer": "whitespace", "filter": [{"type": "icu_collation", "rules": "&z < a"}], \
            "text": "b z a"}""").findValuesAsString("token")).isSorted();
    }

    @Test
    void allFeaturesUseTheTokensOfLucene() throws Exception {
        send("PUT", "/german", """
            {"settings": {"number_of_replicas": 0, "analysis": {
               "normalizer": {"folded": {"filter": ["lowercase", "asciifolding"]}},
               "filter": {"names": {"type": "synonym", "synonyms": ["köln, cologne"]}},
               "analyzer": {"names": {"tokenizer": "standard", "filter": ["lowercase", "names"]},
                            "counted": {"tokenizer": "whitespace", "filter": "delimited_term_freq"}}}},
             "mappings": {"properties": {"text": {"type": "text", "analyzer": "german", "term_vector": "yes"}, \
            "query": {"type": "percolator"},
               "tag": {"type": "keyword", "normalizer": "folded"}, "city": {"type": "completion", "analyzer": "names"},
               "counts": {"type": "text", "analyzer": "counted", "index_options": "freqs"}}}}""");
        index("german", List.of("""
            {"text": "Über die Häuser 😀 der Städte", "tag": "CAFÉ", "city": "Köln", "counts": "a|7 b"}""", """
            {"query": {"match": {"text": "Haus"}}, "counts": "a b|7"}"""));

        assertThat(json("POST", "/german/_search", """
            {"query": {"match": {"text": "Stadt Haus"}}, "highlight": {"fields": {"text": {}}}}""")
                        .at("/hits/hits/0/highlight/text/0")
                        .asString())
                .isEqualTo("Über die <em>Häuser</em> 😀 der <em>Städte</em>");
        assertThat(count("german", "{\"prefix\": {\"tag\": \"Cafè\"}}")).isEqualTo(1);
        assertThat(count("german", "{\"percolate\": {\"field\": \"query\", \"document\": {\"text\": \"Häusern\"}}}"))
                .isEqualTo(1);
        assertThat(json("GET", "/german/_termvectors/0?fields=text", "")
                        .at("/term_vectors/text/terms")
                        .propertyNames())
                .contains("haus", "stadt");
        JsonNode suggested = json("POST", "/german/_search", """
            {"suggest": {"c": {"prefix": "col", "completion": {"field": "city"}}, \
            "t": {"text": "Stadde", "term": {"field": "text"}}}}""");
        assertThat(suggested.at("/suggest/c/0/options/0/text").asString()).isEqualTo("Köln");
        assertThat(suggested.at("/suggest/t/0/options/0/text").asString()).isEqualTo("stadt");
        assertThat(scoredHits("/german/_search", "{\"query\": {\"match\": {\"counts\": \"b\"}}}"))
                .startsWith("1=");
        assertBadRequest("PUT", "/german/_doc/3", "{\"counts\": \"a|x\"}", "failed to analyze field [counts]");
        // The settings create the same index again.
        assertThat(json("GET", "/german/_settings", "")
                        .at("/german/settings/index/analysis/filter/names/synonyms")
                        .isArray())
                .isTrue();
    }

    @Test
    void patternsOfDatesAndTemplatesAreThoseOfJava() throws Exception {
        send("PUT", "/dates", """
            {"mappings": {"dynamic_templates": [{"t": {"match_pattern": "regex", "match": "\\\\w+_id", \
            "mapping": {"type": "keyword"}}}],
             "properties": {"at": {"type": "date", "format": "d. MMMM yyyy", "locale": "de"}}}}""");
        index(
                "dates",
                List.of("{\"at\": \"3. März 2024\", \"slash\": \"2024/03/03\", \"a_id\": \"x\", \"ä_id\": \"x\"}"));

        assertThat(count("dates", "{\"range\": {\"at\": {\"lte\": \"1. März 2024||+2d\", \"gt\": \"2. März 2024\"}}}"))
                .isEqualTo(1);
        JsonNode fields = json("GET", "/dates/_mapping", "").at("/dates/mappings/properties");
        assertThat(List.of("slash", "a_id", "ä_id"))
                .map(name -> fields.get(name).get("type").asString())
                .containsExactly("date", "keyword", "text");
        String nested = "[".repeat(30_000) + "yyyy" + "]".repeat(30_000);
        assertBadRequest(
                "POST",
                "/dates/_search",
                "{\"query\": {\"range\": {\"at\": {\"gte\": \"1\", \"format\": \"" + nested + "\"}}}}",
                "characters");
    }
}
