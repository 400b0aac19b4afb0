package io.diagon.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Keeps a copy of indices by {@code _changes}, as a client would. One thread at a time uses it. */
public final class FeedReader {
    private final Function<String, JsonNode> get;
    private final String path;
    private final Map<String, JsonNode> documents = new TreeMap<>();
    private final List<JsonNode> changes = new ArrayList<>();
    private String since;

    /** @param get sends a GET for a path, and fails unless it succeeds */
    public FeedReader(Function<String, JsonNode> get, String indices, String since, int size) {
        this.get = get;
        this.path = "/" + indices + "/_changes?size=" + size + "&since=";
        this.since = since;
    }

    /** Reads until it has all changes that were acknowledged before the call. */
    public FeedReader catchUp() {
        for (boolean hasMore = true; hasMore; ) {
            JsonNode page = get.apply(path + since);
            for (JsonNode change : page.path("changes")) {
                changes.add(change);
                switch (change.path("op").asString()) {
                    case "index" -> documents.put(keyOf(change), contentOf(change));
                    case "delete" -> documents.remove(keyOf(change));
                    default ->
                        documents
                                .keySet()
                                .removeIf(key ->
                                        key.startsWith(change.path("_index").asString() + "/"));
                }
            }
            since = page.path("cursor").asString();
            hasMore = page.path("has_more").asBoolean();
        }
        return this;
    }

    /** All that it has read, in their order. */
    public List<JsonNode> changes() {
        return changes;
    }

    /** The sources of its copy. */
    public List<JsonNode> sources() {
        return documents.values().stream().map(each -> each.path("_source")).toList();
    }

    /** Catches up, and requires the ids, versions and sources of a search. The indices must take no writes. */
    public void assertEqualTo(RestClient rest, String indices) {
        assertThat(catchUp().documents).isEqualTo(documentsOf(rest, indices));
    }

    /** The version, the routing and the source of each document, by its index and id. At most 10,000. */
    public static Map<String, JsonNode> documentsOf(RestClient rest, String indices) {
        rest.post("/" + indices + "/_refresh", "");
        return rest.get("/" + indices + "/_search?size=10000&version&allow_partial_search_results=false")
                .at("/hits/hits")
                .valueStream()
                .collect(Collectors.toMap(FeedReader::keyOf, FeedReader::contentOf));
    }

    private static String keyOf(JsonNode document) {
        return document.path("_index").asString() + "/" + document.path("_id").asString();
    }

    private static JsonNode contentOf(JsonNode document) {
        return ((ObjectNode) document.deepCopy()).retain("_version", "_routing", "_source");
    }
}
