package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts, templates and search pipelines as clients use them. OpenSearchComparisonTest compares their results. */
class ScriptTest extends SharedClusterTest {
    @BeforeAll
    static void indexDocuments() throws Exception {
        index("books", List.of("{\"n\": 3}", "{\"n\": 1}", "{\"n\": 2}", "{\"other\": true}"));
    }

    /** Bodies and responses have single quotes. */
    private static String call(String method, String path, String body) throws Exception {
        return send(method, path, body.replace('\'', '"')).replace('"', '\'');
    }

    private static String ids(String path, String body) throws Exception {
        return call("POST", path + "filter_path=hits.hits._id", body).replaceAll("\\D", "");
    }

    @Test
    void aChangedStoredScriptIsNotAnsweredFromTheRequestCache() throws Exception {
        String search = "{'query': {'bool': {'filter': [{'script': {'script': {'id': 'above'}}}, "
                + "{'exists': {'field': 'n'}}]}}}";
        for (int limit = 0; limit < 3; limit++) {
            call(
                    "PUT",
                    "/_scripts/above/filter",
                    "{'script': {'lang': 'painless', 'source': 'doc.n.value > " + limit + "'}}");
            assertThat(call("POST", "/books/_count", search)).startsWith("{'count':" + (3 - limit));
        }
        assertThat(call("GET", "/_scripts/above", ""))
                .isEqualTo("{'_id':'above','found':true,'script':{'lang':'painless','source':'doc.n.value > 2'}}");
        call("DELETE", "/_scripts/above", "");
        assertThatThrownBy(() -> call("POST", "/books/_count", search))
                .hasMessageContaining("unable to find script [above]");
    }

    @Test
    void errorsShowThePlaceInTheScript() {
        assertThatThrownBy(() -> ids("/books/_search?", "{'query': {'script': {'script': 'doc.n.value > 1'}}}"))
                .hasMessageContainingAll(
                        "script_exception",
                        "\"position\":{\"offset\":5,",
                        "illegal_state_exception",
                        "doesn't have a value");
        assertThatThrownBy(() -> ids(
                        "/books/_search?",
                        "{'query': {'match_none': {}}, 'post_filter': {'script': {'script': '1 +'}}}"))
                .hasMessageContaining("compile error");
    }

    @Test
    void explainReturnsTheErrorOfItsShard() {
        assertThatThrownBy(() -> call("POST", "/books/_explain/1", "{'query': {'script': {'script': '1 +'}}}"))
                .hasMessageContainingAll("compile error", "\"status\":400");
    }

    @ParameterizedTest
    @CsvSource({"percentiles, Double.NaN", "median_absolute_deviation, 1 / 0.0", "variable_width_histogram, Double.NaN"
    })
    void aggregationsThatSortValuesRejectThoseThatAreNotFinite(String type, String script) {
        assertThatThrownBy(() -> ids(
                        "/books/_search?allow_partial_search_results=false&",
                        "{'aggs': {'a': {'%s': {'script': '%s'}}}}".formatted(type, script)))
                .hasMessageContaining("needs finite values");
    }

    @Test
    void scriptsDoNotSeeDeletedDocuments() throws Exception {
        call("POST", "/deleted/_bulk?refresh=true", "{'index': {'_id': '1'}}\n{'n': 1}\n{'index': {'_id': '2'}}\n{}\n");
        call("DELETE", "/deleted/_doc/2?refresh=true", "");
        assertThat(ids(
                        "/deleted/_search?",
                        "{'query': {'script_score': {'query': {'match_all': {}}, "
                                + "'script': {'source': 'doc.n.value'}}}}"))
                .isEqualTo("1");
    }

    @Test
    void aSortByScriptContinuesAfterAValue() throws Exception {
        String search = "{'query': {'exists': {'field': 'n'}}, 'sort': {'_script': {'type': '%s', "
                + "'script': '%s'}}, 'search_after': [1]}";
        assertThat(ids("/books/_search?", search.formatted("number", "doc.n.value")))
                .isEqualTo("20");
        assertThat(ids("/books/_search?", search.formatted("string", "String.valueOf(doc.n.value)")))
                .isEqualTo("20");
    }

    @Test
    void bucketsAreOrderedByAMetricWithAScript() throws Exception {
        assertThat(call(
                        "POST",
                        "/books/_search?filter_path=**.key",
                        "{'aggs': {'t': {'terms': {'field': 'n', 'order': {'m': 'asc'}}, "
                                + "'aggs': {'m': {'max': {'script': '-doc.n.value'}}}}}}"))
                .contains("[{'key':3},{'key':2},{'key':1}]");
    }

    @Test
    void aPercolatorRunsStoredScripts() throws Exception {
        call(
                "PUT",
                "/alerts",
                "{'mappings': {'properties': {'query': {'type': 'percolator'}, 'n': {'type': 'long'}}}}");
        index(
                "alerts",
                List.of(
                        "{\"query\": {\"script\": {\"script\": \"doc.n.value > 9\"}}}",
                        "{\"query\": {\"script\": {\"script\": \"doc.n.value > 1\"}}}"));
        assertThat(ids("/alerts/_search?", "{'query': {'percolate': {'field': 'query', 'document': {'n': 5}}}}"))
                .isEqualTo("1");
    }

    @Test
    void updatesOfOneBulkSeeEachOther() throws Exception {
        call("PUT", "/_scripts/add", "{'script': {'lang': 'painless', 'source': 'ctx._source.n += params.by'}}");
        String update = "{'update': {'_id': '1'}}\n{'script': {'id': 'add', 'params': {'by': %s}}, "
                + "'scripted_upsert': true, 'upsert': {'n': 1}}\n";
        assertThat(call(
                        "POST",
                        "/counters/_bulk",
                        update.formatted(2) + update.formatted("null") + update.formatted(4)))
                .contains("'status':201", "failed to execute script", "'status':200");
        assertThat(call("GET", "/counters/_source/1", "")).isEqualTo("{'n':7}");
    }

    @Test
    void storedTemplatesRenderSearches() throws Exception {
        call(
                "PUT",
                "/_scripts/by-n",
                "{'script': {'lang': 'mustache', 'source': {'query': {'term': {'n': '{{n}}'}}}}}");
        assertThat(call("POST", "/_render/template/by-n", "{'params': {'n': 2}}"))
                .isEqualTo("{'template_output':{'query':{'term':{'n':'2'}}}}");
        assertThat(call(
                        "POST",
                        "/books/_msearch/template",
                        "{}\n{'id': 'by-n', 'params': {'n': 3}}\n{}\n{'id': 'none'}\n"))
                .contains("'_id':'0'", "'status':404");
    }

    @Test
    void theDefaultPipelineOfAnIndexAppliesUnlessTheSearchNamesAnother() throws Exception {
        index("filtered", List.of("{\"n\": 1}", "{\"n\": 2}"));
        call(
                "PUT",
                "/_search/pipeline/two",
                "{'request_processors': [{'filter_query': {'query': {'term': {'n': 2}}}}]}");
        call("PUT", "/filtered/_settings", "{'index.search.default_pipeline': 'two'}");
        assertThat(ids("/filtered/_search?", "{}")).isEqualTo("1");
        assertThat(call("GET", "/filtered/_count", "")).startsWith("{'count':1");
        assertThat(ids("/filtered/_search?search_pipeline=_none&", "{}")).isEqualTo("01");
        assertThatThrownBy(() -> ids("/filtered/_search?search_pipeline=other&", "{}"))
                .hasMessageContaining("Pipeline other is not defined");
    }
}
