package io.diagon.comparison.generators;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random requests that create indices, write, search and administrate. The same seed gives the same requests. */
public final class HostileRequests extends HostileValues {
    /** Each client has its own indices, because a search fails while another client creates the index. */
    private final List<String> names;

    private final String alias;

    private final HostileSearches searches;
    private final HostileIndices indices;

    public HostileRequests(long seed, String client) {
        super(RandomSource.unrestricted(seed));
        names = IntStream.range(0, 4).mapToObj(index -> client + index).toList();
        alias = client + "_alias";
        searches = new HostileSearches(random, names.getFirst());
        indices = new HostileIndices(random, searches, alias);
    }

    /** Creates two indices with all fields and with documents, so that the first searches reach the data nodes. */
    public List<Request> first() {
        return names.stream()
                .limit(2)
                .flatMap(index -> Stream.of(
                        request("DELETE", "/" + index),
                        request(
                                "PUT",
                                "/" + index,
                                Map.of(
                                        "settings",
                                        Map.of("number_of_shards", random.nextInt(1, 4)),
                                        "mappings",
                                        AllFields.MAPPING)),
                        new Request(
                                "POST", "/" + index + "/_bulk?refresh=true", new RandomDocuments(random).bulk(0, 30))))
                .toList();
    }

    public Request next() {
        Request drawn = draw();
        return once(50) ? new Request(drawn.method(), drawn.path(), damaged(drawn.body())) : drawn;
    }

    private Request draw() {
        String index = one(names);
        return switch (random.nextInt(100)) {
            case 0, 1, 2 -> request("PUT", "/" + index, indices.index());
            case 3 -> request("DELETE", "/" + index);
            case 4, 5 -> request("PUT", "/" + index + "/_mapping", indices.mapping());
            case 6, 7 -> request("PUT", "/" + index + "/_settings", indices.settings());
            case 8 -> request("PUT", "/" + index + "/_alias/" + one(alias, alias, text(odd())), indices.alias());
            case 9 -> request("POST", "/" + index + one("/_open", "/_open", "/_open", "/_close"));
            case 10 ->
                request(
                        "POST",
                        "/" + index + one("/_refresh", "/_flush", "/_forcemerge?max_num_segments=1", "/_cache/clear"));
            case 11, 12, 13 -> request("GET", "/" + index + "/_analyze", indices.analyze());
            case 14 ->
                request(
                        "GET",
                        "/"
                                + one(
                                        "_cat/indices",
                                        "_cat/shards?v",
                                        "_cluster/health",
                                        "_cluster/state",
                                        "_nodes/stats",
                                        "_stats",
                                        "_alias",
                                        "_mapping",
                                        "_settings?include_defaults=true",
                                        "_cat/nodes",
                                        "_cluster/allocation/explain",
                                        "_recovery",
                                        "_cluster/stats"));
            case 15 ->
                request(
                        "POST",
                        "/" + index + "/_update/" + id(),
                        Map.of("doc", indices.document(), "doc_as_upsert", once(2)));
            case 16 -> request("DELETE", "/" + index + "/_doc/" + id());
            case 17 -> request("GET", "/" + index + one("/_doc/", "/_source/") + id());
            case 18 ->
                request("POST", "/_mget", Map.of("docs", some(20, () -> Map.of("_index", one(names), "_id", value()))));
            case 19 ->
                new Request(
                        "POST",
                        "/_msearch",
                        lines(some(6, () -> List.of(Map.of("index", one(names)), searches.search()))));
            case 20, 21, 22 ->
                request(
                        "PUT",
                        "/" + index + "/_doc/" + id()
                                + one(
                                        "",
                                        "?refresh=true",
                                        "?routing=" + text(value()),
                                        "?version=3&version_type=external"),
                        indices.document());
            case 23, 24, 25, 26, 27 ->
                new Request("POST", "/_bulk" + one("", "?refresh=true"), lines(some(30, this::bulkItem)));
            case 28 ->
                request(
                        "GET",
                        "/" + index + "/_search?q=" + text(value()) + "&sort=" + text(field()) + "&size="
                                + text(number(20)));
            case 29 -> request("POST", "/" + index + "/_count", Map.of("query", searches.query(3)));
            case 30 ->
                request(
                        "POST",
                        "/" + index + "/_search?filter_path=" + text(one("**.hits", "hits.*", "-**", field())),
                        searches.search());
            default ->
                request(
                        "POST",
                        "/" + one(index, index, index + "," + one(names), alias.charAt(0) + "*", alias) + "/_search"
                                + one(
                                        "",
                                        "",
                                        "?search_type=dfs_query_then_fetch",
                                        "?allow_partial_search_results=false"),
                        searches.search());
        };
    }

    private List<Object> bulkItem() {
        Map<String, Object> target = object(
                2, "_index", one(names), "_id", once(10) ? value() : "" + random.nextInt(300), "routing", value());
        return switch (random.nextInt(10)) {
            case 0 -> List.of(Map.of("delete", target));
            case 1 -> List.of(Map.of("create", target), indices.document());
            case 2 -> List.of(Map.of("update", target), Map.of("doc", indices.document(), "doc_as_upsert", true));
            default -> List.of(Map.of("index", target), indices.document());
        };
    }

    private String id() {
        return once(10) ? text(value()) : "" + random.nextInt(300);
    }

    private static Request request(String method, String path) {
        return new Request(method, path, "");
    }

    private Request request(String method, String path, Object body) {
        return new Request(method, path, json(body));
    }

    private String lines(List<List<Object>> items) {
        StringBuilder lines = new StringBuilder();
        items.forEach(item -> item.forEach(line -> lines.append(json(line)).append('\n')));
        return lines.toString();
    }

    /** Encodes a part of a path or a query string. */
    private static String text(Object value) {
        String text = String.valueOf(value);
        return URLEncoder.encode(text.length() > 500 ? text.substring(0, 500) : text, StandardCharsets.UTF_8)
                .replace("+", "%20");
    }

    /** Truncates the body, repeats a part of it, or changes it in one place. */
    private String damaged(String body) {
        if (body.isEmpty()) {
            return one("{", "[]", "null", "{}", "\n");
        }
        int at = random.nextInt(body.length());
        return switch (random.nextInt(4)) {
            case 0 -> body.substring(0, at);
            case 1 -> body.substring(0, at) + body.substring(random.nextInt(at + 1));
            case 2 ->
                body.substring(0, at)
                        + one("\"", "{", "}", "[", "]", ",", ":", "\u0000", "\\ud800", "1e999")
                        + body.substring(at);
            default -> body.substring(0, at) + (char) random.nextInt(128) + body.substring(at + 1);
        };
    }

    /** @param path encoded, with the query string */
    public record Request(String method, String path, String body) {

        @Override
        public String toString() {
            return method + " " + path + " " + (body.length() > 4000 ? body.substring(0, 4000) + "…" : body);
        }
    }
}
