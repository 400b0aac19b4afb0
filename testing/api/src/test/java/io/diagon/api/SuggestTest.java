package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Completion fields, their suggester, and text fields with fielddata. The expected answers are those of OpenSearch
 * 3.8.0.
 */
class SuggestTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/s", """
                {"settings": {"number_of_shards": 3, "number_of_replicas": 0}, "mappings": {"properties": {
                  "bar": {"type": "text", "fielddata": true, "fields": {"completion": {"type": "completion"}}}}}}""");
        send("PUT", "/s/_doc/1", "{\"bar\": \"bar\"}");
        send("PUT", "/s/_doc/2", "{\"bar\": \"foo\"}");
        send("PUT", "/s/_doc/3", "{\"bar\": \"bare feet\"}");
        send("POST", "/s/_refresh", "");
    }

    @Test
    void suggestionsOfAllShardsAreMerged() throws Exception {
        assertThat(send(
                        "GET",
                        "/s/_search?filter_path=hits,suggest&typed_keys=true",
                        "{\"suggest\": {\"r\": {\"text\": \"ba\", \"completion\": {\"field\": \"bar.completion\"}}}}"))
                .isEqualTo("{\"hits\":{\"total\":{\"value\":0,\"relation\":\"eq\"},\"max_score\":null,\"hits\":[]},"
                        + "\"suggest\":{\"completion#r\":[{\"text\":\"ba\",\"offset\":0,\"length\":2,"
                        + "\"options\":["
                        + "{\"text\":\"bar\",\"_index\":\"s\",\"_id\":\"1\",\"_score\":1.0,"
                        + "\"_source\":{\"bar\":\"bar\"}},"
                        + "{\"text\":\"bare feet\",\"_index\":\"s\",\"_id\":\"3\",\"_score\":1.0,"
                        + "\"_source\":{\"bar\":\"bare feet\"}}]}]}}");
    }

    @Test
    void aRelativeFrequencyCountsNestedDocuments() throws Exception {
        send("PUT", "/parts", "{\"mappings\": {\"properties\": {\"part\": {\"type\": \"nested\"}}}}");
        send("PUT", "/parts/_doc/1", "{\"name\": \"bolt boat\", \"part\": [{\"n\": 1}, {\"n\": 2}]}");
        send("PUT", "/parts/_doc/2?refresh", "{\"name\": \"bolt\"}");

        assertThat(suggest("parts", """
                {"text": "bolt", "term": {"field": "name", "suggest_mode": "always", \
                "max_term_freq": 0.5}}""")).contains("boat");
    }

    @Test
    void spellingIsCorrectedByTheTermsOfAllShards() throws Exception {
        assertThat(suggest("s", "{\"text\": \"Barr\", \"term\": {\"field\": \"bar\"}}"))
                .isEqualTo("{\"suggest\":{\"r\":[{\"options\":[{\"text\":\"bare\",\"score\":0.75,\"freq\":1},"
                        + "{\"text\":\"bar\",\"score\":0.6666666,\"freq\":1}]}]}}");
        assertThat(suggest(
                        "s",
                        "{\"text\": \"barr feet\", \"phrase\": {\"field\": \"bar\", "
                                + "\"highlight\": {\"pre_tag\": \"<\", \"post_tag\": \">\"}}}"))
                .contains("\"text\":\"bar feet\",\"highlighted\":\"<bar> feet\"");
        assertRejected(
                "GET",
                "/s/_search",
                "{\"suggest\": {\"r\": {\"text\": \"b\", \"term\": {\"field\": \"other\"}}}}",
                "no mapping found for field [other]");
    }

    @Test
    void phrasesAreCollatedWithTheDocumentsOfTheirShard() throws Exception {
        send("PUT", "/prizes", """
                {"settings": {"number_of_shards": 3, "number_of_replicas": 0},
                 "mappings": {"properties": {"t": {"type": "text"}, "n": {"type": "long"}}}}""");
        List<String> texts = List.of(
                "noble prize", "nobel prize", "nobel prices", "noble prices", "nobel", "prize", "nobel prize money");
        for (int i = 1; i <= texts.size(); i++) {
            send(
                    "PUT",
                    "/prizes/_doc/" + i + "?refresh=true",
                    "{\"t\": \"" + texts.get(i - 1) + "\", \"n\": " + i + "}");
        }
        String nobelPrize = "{\"text\":\"nobel prize\",\"score\":0.39638618%s}";
        String nobelPrices = "{\"text\":\"nobel prices\",\"score\":0.27225125%s}";
        String noblePrices = "{\"text\":\"noble prices\",\"score\":0.22829394%s}";
        assertThat(collate("""
                {"query": {"source": {"match_phrase": {"t": "{{suggestion}}"}}}, "prune": true}"""))
                .isEqualTo(options(
                        "{\"text\":\"noble prize\",\"score\":0.46440238,\"collate_match\":true}",
                        nobelPrize.formatted(",\"collate_match\":true"),
                        "{\"text\":\"nobl prize\",\"score\":0.38084167,\"collate_match\":false}",
                        nobelPrices.formatted(",\"collate_match\":true"),
                        noblePrices.formatted(",\"collate_match\":true")));
        assertThat(collate("""
                {"params": {"field": "t", "least": 3}, \
                "query": "{\\"bool\\": {\\"filter\\": {\\"range\\": {\\"n\\": {\\"gte\\": {{least}} }}},
                  \\"must\\": {\\"match_phrase\\": {\\"{{field}}\\": \\"{{ suggestion }}\\"}}}}"}""".replace("\n", "")))
                .isEqualTo(options(nobelPrize.formatted(""), nobelPrices.formatted(""), noblePrices.formatted("")));
        assertCollateRejected("{\"source\": {\"term\": {\"n\": \"{{suggestion}}\"}}}", "For input string: \\\"no");
        assertCollateRejected("{\"source\": {\"foo\": {}}}", "unknown query [foo]");
    }

    private static String collate(String collate) throws Exception {
        return suggest("prizes", collated(collate));
    }

    private static String collated(String collate) {
        return """
                {"text": "nobl prize", "phrase": {"field": "t", "confidence": 0, "max_errors": 2,
                  "direct_generator": [{"field": "t", "suggest_mode": "always"}], "collate": %s}}""".formatted(collate);
    }

    private static String options(String... options) {
        return "{\"suggest\":{\"r\":[{\"options\":[" + String.join(",", options) + "]}]}}";
    }

    private static void assertCollateRejected(String query, String reason) {
        String suggester = collated("{\"query\": " + query + "}");
        assertRejected("GET", "/prizes/_search", "{\"suggest\": {\"r\": " + suggester + "}}", reason);
    }

    private static String suggest(String index, String suggester) throws Exception {
        return send(
                        "GET",
                        "/" + index + "/_search?filter_path=suggest.r.options",
                        "{\"_source\": false, \"suggest\": {\"r\": " + suggester + "}}")
                .replace("\"_index\":\"" + index + "\",", "");
    }

    private static void assertRejected(String method, String path, String body, String reason) {
        assertThatThrownBy(() -> send(method, path, body)).hasMessageContaining(reason);
    }

    @Test
    void inputsAreFoundWithEditsAndByRegularExpressions() throws Exception {
        send("PUT", "/f", "{\"mappings\": {\"properties\": {\"s\": {\"type\": \"completion\"}}}}");
        send("PUT", "/f/_doc/1", "{\"s\": {\"input\": [\"nirvana\", \"Nevermind\"], \"weight\": 34}}");
        send("PUT", "/f/_doc/2", "{\"s\": {\"input\": [\"nirvona\", \"nerve net\"], \"weight\": 3}}");
        send("PUT", "/f/_doc/3?refresh=true", "{\"s\": {\"input\": \"nirrvana\", \"weight\": 0}}");
        String options = "{\"suggest\":{\"r\":[{\"options\":[%s]}]}}";
        assertThat(suggest("f", "{\"prefix\": \"nirvana\", \"completion\": {\"field\": \"s\", \"fuzzy\": {}}}"))
                .isEqualTo(
                        options.formatted("{\"text\":\"nirvana\",\"_id\":\"1\",\"_score\":204.0},{\"text\":\"nirvona\","
                                + "\"_id\":\"2\",\"_score\":12.0},"
                                + "{\"text\":\"nirrvana\",\"_id\":\"3\",\"_score\":3.0}"));
        assertThat(suggest("f", """
                {"prefix": "nivrana", "completion": {"field": "s", "fuzzy": {"fuzziness": 1, \
                "transpositions": true}}}"""))
                .isEqualTo(options.formatted("{\"text\":\"nirvana\",\"_id\":\"1\",\"_score\":68.0}"));
        assertThat(suggest("f", "{\"regex\": \"nev|nirr\", \"completion\": {\"field\": \"s\"}}"))
                .isEqualTo(options.formatted("{\"text\":\"Nevermind\",\"_id\":\"1\",\"_score\":34.0},"
                        + "{\"text\":\"nirrvana\",\"_id\":\"3\",\"_score\":0.0}"));
        assertThat(suggest("f", "{\"prefix\": \"\", \"completion\": {\"field\": \"s\"}}"))
                .isEqualTo(options.formatted(""));
    }

    @Test
    void contextsFilterAndBoost() throws Exception {
        send("PUT", "/c", """
                {"mappings": {"properties": {"kind": {"type": "keyword"}, "c": {"type": "completion", "contexts": [
                  {"name": "color", "type": "category"}, {"name": "place", "type": "geo", "precision": 4},
                  {"name": "kind", "type": "category", "path": "kind"}]}}}}""");
        send("PUT", "/c/_doc/1", """
                {"kind": "big", "c": {"input": "foo red", "weight": 5,
                  "contexts": {"color": ["red", "redish"], "place": [{"lat": 52.22, "lon": 4.53}, \
                "u173zq37x014"]}}}""");
        send("PUT", "/c/_doc/2?refresh=true", """
                {"c": {"input": ["foo blue", "foo azure"], \
                "weight": 2, "contexts": {"color": "blue", "place": "u1h"}}}""");
        assertThat(send("GET", "/c/_mapping", ""))
                .contains("\"contexts\":[{\"name\":\"color\",\"type\":\"CATEGORY\"},{\"name\":\"place\","
                        + "\"type\":\"GEO\",\"precision\":4}");
        String prefix = "{\"prefix\": \"foo\", \"completion\": {\"field\": \"c\", \"contexts\": %s}}";
        assertThat(suggest("c", prefix.formatted("""
                {"color": [{"context": "re", "prefix": true, "boost": 3}, {"context": "blue"}]}""")))
                .contains("{\"text\":\"foo red\",\"_id\":\"1\",\"_score\":15.0,"
                        + "\"contexts\":{\"color\":[\"red\",\"redish\"]}}")
                .contains("{\"text\":\"foo azure\",\"_id\":\"2\",\"_score\":2.0,\"contexts\":{\"color\":[\"blue\"]}}");
        assertThat(suggest("c", prefix.formatted("{\"place\": {\"lat\": 52.22, \"lon\": 4.53}}")))
                .contains("\"_score\":5.0,\"contexts\":{\"place\":[\"u171\",\"u173\"]}}]");
        assertThat(suggest("c", prefix.formatted("""
                {"place": {"context": {"lat": 52.22, "lon": 4.53}, "boost": 2, "precision": 2}}""")))
                .contains("\"_score\":10.0,\"contexts\":{\"place\":[\"u171\",\"u173\"]}}")
                .contains("\"_score\":4.0,\"contexts\":{\"place\":[\"u1h\"]}}");
        assertThat(suggest("c", prefix.formatted("{\"kind\": \"big\"}"))).contains("\"contexts\":{\"kind\":[\"big\"]}");
        assertRejected(
                "PUT",
                "/c/_doc/3",
                "{\"c\": \"foo\"}",
                "Contexts are mandatory in context enabled completion field [c]");
        assertRejected(
                "GET",
                "/c/_search",
                "{\"suggest\": {\"r\": {\"prefix\": \"f\", \"completion\": {\"field\": \"c\"}}}}",
                "Missing mandatory contexts in context query");
        // The end of a context would let a search probe the inputs after it, also those of hidden documents.
        String ended = "{\"kind\": \"big\\u001df\"}";
        String reserved = "UTF-16 codepoint [0x1d] at position 4 is a reserved character";
        assertRejected(
                "GET", "/c/_search?timeout=1s", "{\"suggest\": {\"r\": " + prefix.formatted(ended) + "}}", reserved);
        assertRejected("PUT", "/c/_doc/3", "{\"c\": {\"input\": \"foo\", \"contexts\": " + ended + "}}", reserved);
        assertRejected(
                "GET",
                "/c/_search",
                "{\"suggest\": {\"r\": " + prefix.formatted("{\"bad\": \"x\"}") + "}}",
                "Unknown context name [bad], must be one of [color, kind, place]");
    }

    @Test
    void mappingHasAllParameters() throws Exception {
        assertThat(send("GET", "/s/_mapping", ""))
                .contains("\"type\":\"completion\"")
                .contains("\"analyzer\":\"simple\"")
                .contains("\"preserve_separators\":true")
                .contains("\"preserve_position_increments\":true")
                .contains("\"max_input_length\":50");
    }

    @Test
    void statisticsShowFielddataAndCompletionByField() throws Exception {
        assertThat(send("GET", "/s/_search?filter_path=hits.hits._id", "{\"sort\": \"bar\"}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"1\"},{\"_id\":\"3\"},{\"_id\":\"2\"}]}}");
        assertThat(send("GET", "/s/_stats/fielddata,completion?fields=bar*&level=cluster", ""))
                .containsPattern("\"fielddata\":\\{\"memory_size_in_bytes\":[1-9]\\d*,\"fields\":\\{\"bar\":")
                .containsPattern("\"completion\":\\{\"size_in_bytes\":[1-9]\\d*,\"fields\":\\{\"bar.completion\":");
        assertThat(send("GET", "/_cat/fielddata/ba*?h=field,size", "")).containsPattern("bar +[1-9]");
    }
}
