package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two indices have the same visible documents, and different hidden ones. The searches fail or succeed by the plan that
 * the engine chooses, and must do the same on both.
 */
class HiddenDocumentsTest extends SecureClusterTest {
    private static Client reader;

    @BeforeAll
    static void createIndices() {
        create("twin-a", """
            {'k': 's%03d', 'n': 48213, 'm': 'alpha beta', 't': 's%<03d zzé%<d secret', \
            'many': ['a', 'b'], 'bytes': 'YQ',"""::formatted);
        create("twin-b", _ -> "{'k': 'a', 'n': 100, 'm': 'q', 't': 'a', 'many': 'a',");
        reader = user("twin-reader", """
            {"cluster_permissions": ["cluster:admin/opensearch/sql"],
             "index_permissions": [{"index_patterns": ["twin-*"], "allowed_actions": ["read"],
              "dls": "%s"}]}""".formatted("""
            {'bool': {'must_not': {'terms_set': {'hidden': {'terms': ['yes'], \
            'minimum_should_match_field': 'one'}}}}}""".replace("'", "\\\"")));
    }

    private static void create(String index, IntFunction<String> hidden) {
        ADMIN.ok("PUT", "/" + index, """
            {"settings": {"number_of_shards": 1}, "mappings": {"properties": {"k": {"type": "keyword"},
              "many": {"type": "keyword"}, "hidden": {"type": "keyword"}, "m": {"type": "match_only_text"},
              "bytes": {"type": "binary", "doc_values": true}}}}""");
        String visible = "{'index': {}}\n{'k': 'a', 'n': %d, 'sign': %d, 'flag': true, %s}\n";
        IntFunction<String> item =
                id -> "{'index': {'_id': '" + id + "'}}\n" + hidden.apply(id) + " 'hidden': 'yes', 'one': 1}\n";
        String bulk = visible.formatted(100, 1, "'m': 'alpha beta', 'many': 'a', 't': 'a " + "z".repeat(40) + "'")
                        .repeat(2)
                + visible.formatted(101, -1, "'g': 'x', 'bytes': 'YQ=='")
                + visible.formatted(100, 1, "'g': 'x'").repeat(20)
                + IntStream.range(0, 300).mapToObj(item).collect(Collectors.joining());
        ADMIN.ok("POST", "/" + index + "/_bulk?refresh=true", bulk.replace('\'', '"'));
        ADMIN.ok("POST", "/" + index + "/_bulk?refresh=true", item.apply(299).replace('\'', '"'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'suggest': {'s': {'text': 'secrit', 'term': {'field': 't'}}}",
                """
        'aggs': {'c': {'composite': {'sources': [{'a': {'terms': {'field': 'k'}}}, {'b': {'terms': {'field': 'flag'}}}],
          'after': {'a': 's003', 'b': 'bad'}}}}""",
                """
        'aggs': {'c': {'composite': {'sources': [{'a': {'terms': {'field': 'k'}}},
          {'b': {'date_histogram': {'field': '..script0', 'fixed_interval': '1d'}}},
          {'c': {'histogram': {'script': '[2e18, Double.NaN]', 'interval': 1}}}]}}}""",
                """
        'aggs': {'t': {'terms': {'field': 'n', 'size': 1, 'shard_size': 1, 'missing': -30000},
          'aggs': {'p': {'percentiles': {'field': 'sign', 'hdr': {}}}}}}""",
                """
        'aggs': {'c': {'composite': {'sources': [{'b': {'terms': {'field': 'bytes'}}}], 'after': {'b': 'YQ'}}}}""",
                "'aggs': {'s': {'diversified_sampler': {'field': 'many'}}}",
                """
        'query': {'bool': {'filter': [{'match_phrase': {'m': 'alpha beta'}},
          {'function_score': {'query': {'term': {'g': 'x'}}, 'field_value_factor': {'field': 'sign'},
            'min_score': 0}}]}}""",
                "'query': {'regexp': {'t': {'value': '([s-y]|z{40}).*needle', 'max_determinized_states': 25}}}"
            })
    void aSearchDoesNotTellThemApart(String members) {
        assertThat(answer("twin-a", members)).isEqualTo(answer("twin-b", members));
    }

    @Test
    void scoresDoNotCountHiddenFieldsThatWereIgnored() {
        Client restricted = user("ignoring-reader", """
            {"index_permissions": [{"index_patterns": ["ignoring-*"], "allowed_actions": ["read"], "fls": ["~h"]}]}""");
        IntFunction<String> score = number -> {
            ADMIN.ok("PUT", "/ignoring-" + number, """
                {"settings": {"mapping.ignore_malformed": true},
                 "mappings": {"properties": {"v": {"type": "long"}, "h": {"type": "long"}}}}""");
            String hidden = number == 0 ? "1" : "malformed";
            ADMIN.ok("PUT", "/ignoring-" + number + "/_doc/1?refresh", "{\"v\": \"x\", \"h\": \"" + hidden + "\"}");
            String path = "/ignoring-" + number + "/_search?q=_ignored:v&filter_path=hits.max_score";
            return restricted.send("POST", path, "{}").body();
        };
        assertThat(score.apply(0)).contains("0.").isEqualTo(score.apply(1));
    }

    /** A visible row overflows, unless the bounds of its zone make the key a constant. */
    @Test
    void sqlDoesNotTellThemApart() {
        String query = """
            {"query": "select case when (n * 922337203685477580) % 2 + n > 1000 then 1 else 0 end g, count(*) \
            from `twin-a` group by g"}""";

        assertThat(reader.status("POST", "/_plugins/_sql", query)).isEqualTo(400);
        assertThat(reader.status("POST", "/_plugins/_sql", query.replace("twin-a", "twin-b")))
                .isEqualTo(400);
    }

    @Test
    void theKeywordOfAHiddenDocumentDoesNotCoverAMissingOne() {
        ADMIN.ok("PUT", "/twin-late", """
            {"mappings": {"properties": {
              "t": {"type": "text"}, "hidden": {"type": "keyword"}, "one": {"type": "long"}}}}""");
        ADMIN.ok("PUT", "/twin-late/_doc/1?refresh", "{\"t\": \"old\"}");
        ADMIN.ok("PUT", "/twin-late/_mapping", """
            {"properties": {"t": {"type": "text", "fields": {"keyword": {"type": "keyword"}}}}}""");
        ADMIN.ok("PUT", "/twin-late/_doc/2?refresh", "{\"t\": \"new\", \"hidden\": \"yes\", \"one\": 1}");
        ADMIN.ok("POST", "/twin-late/_forcemerge?max_num_segments=1", "");
        ADMIN.ok("POST", "/twin-late/_refresh", "");

        String query = "{\"query\": \"select t, count(*) from `twin-late` group by t\"}";
        assertThat(reader.send("POST", "/_plugins/_sql", query).body()).contains("\"old\"");
    }

    private static String answer(String index, String members) {
        HttpResponse<String> response = reader.send(
                "POST", "/" + index + "/_search?size=0&filter_path=-took", "{" + members.replace('\'', '"') + "}");
        return response.statusCode() == 200 ? response.body() : "status " + response.statusCode();
    }
}
