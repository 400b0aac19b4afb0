package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replay indexes each document as its primary did, also after changes of the mapping and the settings. */
@UsesCluster(dataNodes = 2)
class ReplayTest {
    private static final String INDEX = """
            {"settings": {"number_of_replicas": %d, "refresh_interval": -1, "routing.allocation.require._name": "%s"},
             "mappings": {"dynamic": false, "properties": {
               "text": {"type": "text"}, "tag": {"type": "keyword"}, "all": {"type": "keyword"},
               "number": {"type": "long", "coerce": true, "ignore_malformed": true}}}}""";
    private static final String UPDATE = """
            {"dynamic": true, "properties": {
              "text": {"type": "text", "norms": false, "fields": {"raw": {"type": "keyword"}}},
              "tag": {"type": "keyword", "ignore_above": 2, "copy_to": "all"},
              "number": {"type": "long", "coerce": false, "ignore_malformed": false},
              "items": {"type": "nested"}, "kind": {"type": "constant_keyword", "value": "k"},
              "hint": {"type": "completion", "contexts": [{"name": "c", "type": "category", "path": "text"}]}}}""";

    @Test
    void afterAFailoverAndAfterARestart(LocalCluster cluster) {
        RestClient rest = cluster.rest();
        rest.put("/promoted?wait_for_active_shards=all", INDEX.formatted(1, "*"));
        String node = cluster.nodeOfPrimary("promoted");
        for (String index : List.of("/restarted", "/reopened", "/expected")) {
            rest.put(index, INDEX.formatted(0, node));
        }
        List<String> replayed = List.of("/promoted", "/restarted", "/reopened");
        replayed.forEach(index -> write(rest, index));
        write(rest, "/expected");
        String expected = contents(rest, "/expected");

        cluster.killNode(node);
        cluster.awaitNodes(1);
        rest.post("/reopened/_close", "");
        rest.put("/reopened/_settings", "{\"analysis\": {\"analyzer\": {\"default\": {\"type\": \"keyword\"}}}}");
        rest.post("/reopened/_open", "");
        cluster.startNodes(node);
        rest.get("/_cluster/health?wait_for_status=green&timeout=60s");

        replayed.forEach(index -> assertThat(contents(rest, index)).as(index).isEqualTo(expected));
    }

    /** The commit is between two documents of one mapping. */
    private static void write(RestClient rest, String index) {
        rest.put(index + "/_doc/committed", "{\"text\": \"one\"}");
        rest.post(index + "/_flush", "");
        rest.put(index + "/_doc/long", "{\"hint\": \"h\", \"text\": \"" + "word ".repeat(7000) + "\"}");
        rest.put(index + "/_doc/before", """
                {"text": "one word", "tag": "red", "number": ["x", "7"], "free": 1, "items": [{"a": 1}, {"a": 2}]}""");
        rest.put(index + "/_mapping", UPDATE);
        rest.put(index + "/_doc/after", "{\"text\": \"word\", \"tag\": \"blue\", \"items\": [{\"b\": 1}, {\"b\": 2}]}");
        rest.put(index + "/_mapping", "{\"dynamic\": \"strict\"}");
        rest.put(index + "/_settings", "{\"mapping.nested_objects.limit\": 1, \"mapping.depth.limit\": 1}");
    }

    private static String contents(RestClient rest, String index) {
        rest.post(index + "/_refresh", "");
        rest.post(index + "/_forcemerge?max_num_segments=1", "");
        return rest.get(index + "/_mapping").at(index)
                + rest.text(
                        "POST", index + "/_search?filter_path=hits.hits._id,**._ignored,**.fields,aggregations", """
                {"sort": "_seq_no", "docvalue_fields": ["text.raw", "tag", "all", "number"],
                 "aggs": {"items": {"nested": {"path": "items"}}, "word": {"filter": {"term": {"text": "word"}}}}}""");
    }
}
