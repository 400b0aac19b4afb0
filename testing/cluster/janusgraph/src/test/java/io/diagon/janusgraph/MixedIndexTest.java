package io.diagon.janusgraph;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.janusgraph.core.schema.Mapping;
import org.janusgraph.diskstorage.BackendException;
import org.janusgraph.diskstorage.es.ElasticSearchIndex;
import org.janusgraph.diskstorage.indexing.IndexProvider;
import org.janusgraph.diskstorage.indexing.IndexProviderTest;
import org.janusgraph.graphdb.configuration.GraphDatabaseConfiguration;
import org.junit.jupiter.api.BeforeAll;

/** The unchanged contract tests of JanusGraph's index backends, with its backend for Elasticsearch. */
class MixedIndexTest extends IndexProviderTest {
    private static final URI URL = URI.create(System.getProperty("diagon.url"));
    private static final String BACKEND = "search";

    /** JanusGraph knows only the versions of Elasticsearch. */
    @BeforeAll
    static void reportElasticsearch7() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URL.resolve("/_cluster/settings"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(
                        "{\"persistent\": {\"compatibility.override_main_response_version\": true}}"))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
    }

    /** The tests of scrolls expect pages of three hits. */
    @Override
    public IndexProvider openIndex() throws BackendException {
        return new ElasticSearchIndex(GraphDatabaseConfiguration.buildGraphConfiguration()
                .set(GraphDatabaseConfiguration.INDEX_HOSTS, new String[] {URL.getAuthority()}, BACKEND)
                .set(GraphDatabaseConfiguration.INDEX_MAX_RESULT_SET_SIZE, 3, BACKEND)
                .set(ElasticSearchIndex.BULK_REFRESH, "true", BACKEND)
                .restrictTo(BACKEND));
    }

    @Override
    public boolean supportsLuceneStyleQueries() {
        return true;
    }

    @Override
    public String getEnglishAnalyzerName() {
        return "english";
    }

    @Override
    public String getKeywordAnalyzerName() {
        return "keyword";
    }

    @Override
    public Mapping preferredGeoShapeMapping() {
        return Mapping.BKD;
    }
}
