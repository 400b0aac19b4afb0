package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts, templates and search pipelines as clients use them. OpenSearchComparisonTest compares their results. */
class ScriptTest extends SharedClusterTest {
    @BeforeAll
    static void indexDocuments() throws Exception {
        index("books", List.of("{\"n\": 3}", "{\"n\": 1}", "{\"n\": 2}", "{\"other\": true}"));
        call("PUT", "/parts", """
            {'mappings': {'properties': {'tag': {'type': 'keyword', 'store': true}, 'item': {'type': 'nested'},
             'day': {'type': 'date', 'format': 'yyyy/MM', 'store': true}, 'count': {'type': 'integer', 'store': true},
             'v': {'type': 'knn_vector', 'dimension': 2}, 'at': {'type': 'geo_point'},
             'b': {'type': 'knn_vector', 'dimension': 2, 'data_type': 'byte'}}}}""");
        call("POST", "/parts/_bulk?refresh=true", """
            {'index': {'_id': '0'}}
            {'tag': ['b', 'A'], 'day': '2020/03', 'count': '7', 'v': [3, 1], 'b': [1, -2], \
            'item': [{'n': 2}, {'n': 2}]}
            {'index': {'_id': '1'}}
            {'tag': 'a', 'item': {'n': 3}, 'price': [2.5, -1], 'at': [7, -8], 'time': '1969-12-31T23:59:58.123Z'}
            {'index': {'_id': '2'}}
            {'tag': 'a', 'sold': true}
            """);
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        params._fields.tag.values                  | ['b','A']
        params._fields.day.value                   | ['2020/03']
        int count = params._fields.count[0]; count | [7]
        params._fields.v.empty                     | [true]
        float[] v = doc.v.value; v[0]              | [3.0]
        byte[] b = doc.b.value; b[1]               | [-2]
        doc.v.size()                               | [1]
        """)
    void scriptsReadStoredFieldsAndVectors(String script, String values) throws Exception {
        assertThat(call("POST", "/parts/_search?q=_id:0", "{'script_fields': {'f': {'script': '" + script + "'}}}"))
                .contains("'f':" + values);
    }

    /** A variable between the lookup and the member gives the script OpenSearch's list of the values. */
    @Test
    void theMembersOfAFieldEqualThoseOfItsList() throws Exception {
        String script = Stream.of("value", "getValue()", "size()", "empty", "lat", "lon")
                .map(member -> """
            try { a.add(doc[f].%1$s) } catch (Exception e) { a.add(e.message) } \
            try { def list = doc[f]; b.add(list.%1$s) } catch (Exception e) { b.add(e.message) }\
            """.formatted(member))
                .collect(Collectors.joining(" ", "def a = [], b = []; for (f in params.fields) { ", "} a == b"));
        assertThat(ids("/parts/_search?", """
            {'query': {'script': {'script': {'source': '%s',
             'params': {'fields': ['tag', 'day', 'count', 'price', 'at', 'time', 'sold', 'none']}}}}}
            """.formatted(script))).hasSize(3);
    }

    @Test
    void aScriptReturnsAnyNumberOfTerms() throws Exception {
        assertThat(call("POST", "/books/_search?filter_path=**.buckets", """
            {'aggs': {'t': {'terms': {'missing': 'm',
             'script': 'if (doc.n.empty) { return null } def n = doc.n.value; n == 1 ? [n, 2, n] : n'}}}}"""))
                .contains("[{'key':'2','doc_count':2},{'key':'1','doc_count':1},{'key':'3','doc_count':1},{'key':'m',");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sum | [-1 / 0.0, 1.0, 2.0] | -Infinity
        max | Double.NaN           | NaN
        min | [1.0, Double.NaN]    | NaN
        """)
    void aMetricKeepsAValueThatIsNotFinite(String metric, String script, String value) throws Exception {
        String body = "{'aggs': {'m': {'%s': {'script': '%s'}}}}".formatted(metric, script);
        assertThat(call("POST", "/books/_search", body)).contains("'value':'" + value + "'");
    }

    @Test
    void aScoreScriptCanBeTried() throws Exception {
        String setup = "'context': 'score', 'context_setup': {'index': 'books', 'document': {'n': 5}}";
        assertThat(call("POST", "/_scripts/painless/_execute", "{'script': {'source': 'doc.n.value'}, " + setup + "}"))
                .isEqualTo("{'result':5.0}");
    }

    @Test
    void aScoreScriptExplainsItself() throws Exception {
        String explained = call("POST", "/parts/_explain/0", """
            {'query': {'script_score': {'query': {'match_all': {}},
             'script': {'source': 'if (explanation != null) { explanation.set(doc.tag.value) } return 2'}}}}""");
        assertThat(explained).contains("'value':2.0,'description':'A'");
    }

    @ParameterizedTest
    @CsvSource({"max, 9, 012", "sum, 9, 102", "sum, 1, 012"})
    void aSortByScriptReadsNestedDocuments(String mode, int children, String order) throws Exception {
        assertThat(ids("/parts/_search?", """
            {'sort': {'_script': {'script': {'source': 'doc[params.f].value', 'params': {'f': 'item.n'}},
             'type': 'number', 'mode': '%s', 'nested': {'path': 'item', 'max_children': %d}}}}
            """.formatted(mode, children))).isEqualTo(order);
    }

    @Test
    void theBackgroundOfAScriptedTermComesFromItsField() throws Exception {
        assertThat(call("POST", "/parts/_search?q=_id:0&filter_path=**.key,**.bg_count", """
            {'aggs': {'s': {'significant_terms':
             {'field': 'tag', 'script': '_value.toLowerCase()', 'min_doc_count': 1}}}}"""))
                .contains("[{'key':'b','bg_count':1},{'key':'a','bg_count':2}]");
    }

    @Test
    void aVerbosePipelineListsItsProcessorsInTheirOrder() throws Exception {
        assertThat(call("POST", "/books/_search?verbose_pipeline", """
            {'search_pipeline': {
             'request_processors': [{'filter_query': {'query': {'term': {'n': 2}}}},
              {'oversample': {'sample_factor': 2}}],
             'response_processors': [{'truncate_hits': {'context_prefix': 'other'}},
              {'rename_field': {'field': 'n', 'target_field': 'm'}}]}}"""))
                .containsSubsequence(
                        "'processor_name':'filter_query'",
                        "'output_data'",
                        "{'bool':{'filter':[{'term':{'n':2}}]}}",
                        "'processor_name':'oversample'",
                        "'size':20",
                        "'status':'fail'",
                        "'output_data':null",
                        "'_source':{'n':",
                        "'_source':{'m':2}");
        assertBadRequest("GET", "/books/_search?verbose_pipeline", "", "requires a search pipeline");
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
