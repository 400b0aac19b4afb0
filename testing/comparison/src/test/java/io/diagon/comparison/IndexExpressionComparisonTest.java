package io.diagon.comparison;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.comparison.generators.RandomIndexExpressions;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * On each route, a random index expression selects the same indices and documents as in OpenSearch, or fails in
 * both. {@code -Ddiagon.searches=n} sets the number of expressions for a route that reads.
 */
@UsesCluster(dataNodes = 1)
class IndexExpressionComparisonTest {
    private static final int READS = Integer.getInteger("diagon.searches", Suite.volume(8, 1000));
    private static final Pattern NAME =
            Pattern.compile("(?<=\")(\\w+@)?(logs-|other|\\.d|of-|both|(un)?seen|with-)[\\w-]*(?=\")");

    private static BothServers servers;
    private static NamedIndices theirs;
    private static NamedIndices ours;

    @BeforeAll
    static void create(LocalCluster cluster) {
        servers = BothServers.of(cluster);
        theirs = new NamedIndices(servers.openSearch());
        ours = new NamedIndices(servers.diagon());
    }

    @AfterAll
    static void delete() {
        if (theirs != null) {
            theirs.delete();
        }
    }

    /** @param pointer to a count in the response, or to the part whose names are compared */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            GET /$names/_search?size=99$options                                 | /hits/hits
            POST /$names/_search/template?$options {"source": {"size": 99}}     | /hits/hits
            POST /_msearch {"index": "$names"$members}$n{"size": 99}$n          | /responses/0/hits/hits
            POST /_msearch/template {"index": "$names"}$n{"source": {}}$n       | /responses/0/hits/total/value
            POST /$names/_search/point_in_time?keep_alive=1s$options            | /_shards/total
            GET /$names/_count?$options                                         | /count
            GET /$names/_validate/query?explain=true$options                    | /explanations
            GET /$names/_field_caps?fields=tenant$options                       | /indices
            GET /$names/_search_shards?$options                                 | /shards
            GET /$names?$options                                                | ''
            HEAD /$names?$options                                               | ''
            GET /$names/_alias?$options                                         | ''
            GET /$names/_alias/of-*?$options                                    | ''
            GET /$names/_mapping?$options                                       | ''
            GET /$names/_mapping/field/tenant?$options                          | ''
            GET /$names/_settings?$options                                      | ''
            GET /$names/_stats/docs?$options                                    | /indices
            GET /$names/_segments?$options                                      | /indices
            GET /$names/_recovery?$options                                      | ''
            GET /$names/_shard_stores?status=all$options                        | /indices
            POST /$names/_refresh?$options                                      | /_shards/total
            POST /$names/_flush?$options                                        | /_shards/total
            POST /$names/_forcemerge?$options                                   | /_shards/total
            POST /$names/_cache/clear?$options                                  | /_shards/total
            POST /$names/_upgrade?$options                                      | /_shards/total
            GET /_resolve/index/$names?filter_path=*.name$options               | ''
            GET /_data_stream/$names                                            | ''
            GET /_data_stream/$names/_stats                                     | /data_streams
            GET /_cluster/health/$names?level=indices&timeout=10ms$options      | /indices
            GET /_cluster/state/routing_table/$names?$options                   | /routing_table
            GET /_cat/indices/$names?format=json$options                        | ''
            GET /_cat/count/$names?format=json                                  | /0/count
            GET /_cat/shards/$names?format=json                                 | ''
            GET /_cat/segments/$names?format=json                               | ''
            GET /_cat/recovery/$names?format=json                               | ''
            """)
    void reads(String route, String pointer) {
        Function<Response, Set<String>> shown = response -> shown(response, pointer);
        compare(route, route, READS, shown, shown);
    }

    /** The peer runs without plugins. So it gets the request that the plugin sends, or one of the same kind. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            POST /_plugins/_sql {"query": "SELECT _id FROM `$names`"} | /datarows | \
            GET /$names/_search?size=99&filter_path=hits.hits._id | /hits/hits
            POST /_plugins/_ppl {"query": "source=`$names` \\u007c fields _id"} | /datarows | \
            GET /$names/_search?size=99&filter_path=hits.hits._id | /hits/hits
            POST /$names/_rank_eval?$options {"metric": {"precision": {"k": 99}}, \
            "requests": [{"id": "q", "request": {}, "ratings": []}]} | /details | \
            GET /$names/_search?size=99$options | /hits/hits
            GET /_plugins/_knn/warmup/$names | /_shards/total | POST /$names/_refresh | /_shards/total
            POST /_plugins/_knn/clear_cache/$names | /_shards/total | POST /$names/_refresh | /_shards/total
            GET /_plugins/_ism/explain/$names | '' | GET /$names/_settings?expand_wildcards=open,closed | ''
            POST /_plugins/_refresh_search_analyzers/$names | /_shards/total | POST /$names/_refresh | /_shards/total
            """)
    void readsOfPlugins(String route, String pointer, String theirRoute, String theirPointer) {
        compare(
                theirRoute,
                route,
                READS,
                response -> shown(response, theirPointer),
                response -> shown(response, pointer));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            POST /$names/_delete_by_query?refresh=true$options {"query": {"match_all": {}}}
            POST /$names/_update_by_query?refresh=true$options
            POST /_reindex?refresh=true {"source": {"index": $list}, "dest": {"index": "copy"}}
            DELETE /$names?$options
            DELETE /_data_stream/$names
            POST /$names/_close?$options
            POST /$names/_open?wait_for_active_shards=1$options
            PUT /$names/_block/write?$options
            PUT /$names/_settings?$options {"index.max_result_window": 500}
            PUT /$names/_mapping?$options {"properties": {"added": {"type": "long"}}}
            PUT /$names/_alias/added
            DELETE /$names/_alias/*
            POST /_aliases {"actions": [{"remove_index": {"indices": $list}}]}
            POST /_snapshot/names/all/_restore?wait_for_completion=true {"indices": "$names"$members, \
            "rename_pattern": ".+", "rename_replacement": "copy-$0", "include_aliases": false}
            """)
    void changes(String route) {
        compare(route, route, Math.ceilDiv(READS, 8), _ -> theirs.undoChanges(), _ -> ours.undoChanges());
    }

    @Test
    void snapshots() {
        Function<Response, Set<String>> shown = response -> shown(response, "/snapshot/indices");
        String route = "PUT /_snapshot/names/s$id?wait_for_completion=true {\"indices\": \"$names\"$members}";
        compare(route, route, Math.ceilDiv(READS, 8), shown, shown);
    }

    /** A count stands for the numbers below it, so that less is a subset. */
    private static Set<String> shown(Response response, String pointer) {
        if (response.status() != 200) {
            return Set.of();
        }
        JsonNode part = response.json().at(pointer);
        Stream<String> found = part.isValueNode()
                ? IntStream.range(0, part.asInt()).mapToObj(Integer::toString)
                : NAME.matcher(part.toString()).results().map(MatchResult::group);
        return new TreeSet<>(found.toList());
    }

    private static void compare(
            String theirRoute,
            String route,
            int count,
            Function<Response, Set<String>> ofTheirs,
            Function<Response, Set<String>> ofOurs) {
        DifferenceReport report = new DifferenceReport();
        RandomIndexExpressions expressions =
                new RandomIndexExpressions(RandomSource.avoidingDifferences(Suite.seed() + route.hashCode()));
        for (int i = 0; i < count; i++) {
            RandomIndexExpressions.Expression expression = expressions.next();
            String request = request(route, expression, i);
            BothServers.Answers answers = new BothServers.Answers(
                    request,
                    send(servers.openSearch(), request(theirRoute, expression, i)),
                    send(servers.diagon(), request));
            Outcome expected = new Outcome(answers.theirs().status(), ofTheirs.apply(answers.theirs()));
            Outcome actual = new Outcome(answers.ours().status(), ofOurs.apply(answers.ours()));
            if (!route.equals(theirRoute)) {
                expected = expected.ofPlugin();
                actual = actual.ofPlugin();
            }
            if (!actual.equals(expected) && !isKnown(expression, expected, actual, answers)) {
                report.add(expected + " but " + actual, answers);
            }
        }
        report.verify("names" + route.split("\\?| \\{", -1)[0].replaceAll("\\W+", "-"));
    }

    private static String request(String route, RandomIndexExpressions.Expression expression, int id) {
        return route.replace("$names", expression.text())
                .replace("$list", "[\"" + expression.text().replace(",", "\",\"") + "\"]")
                .replace("$options", options(expression, "&%s=%s"))
                .replace("$members", options(expression, ", \"%s\": \"%s\""))
                .replace("$id", Integer.toString(id))
                .replace("$n", "\n")
                .replace("?&", "?");
    }

    private static Response send(RestClient server, String request) {
        String[] parts = request.split(" ", 3);
        Response response = server.send(parts[0], parts[1], parts.length > 2 ? parts[2] : "");
        if (request.contains("point_in_time")) { // OpenSearch frees expired ones only once a minute, and allows 300
            server.send("DELETE", "/_search/point_in_time/_all", "");
        }
        return response;
    }

    private record Outcome(int status, Set<String> selected) {
        /** SQL refuses an empty selection, and {@code _rank_eval} has its errors in a response with status 200. */
        Outcome ofPlugin() {
            return status < 500 && selected.isEmpty() ? new Outcome(404, selected) : this;
        }

        boolean isRefused() {
            return (status == 400 || status == 404) && selected.isEmpty();
        }
    }

    private static boolean isKnown(
            RandomIndexExpressions.Expression expression,
            Outcome expected,
            Outcome actual,
            BothServers.Answers answers) {
        String request = answers.request();
        String response = answers.theirs().text();
        boolean excludes = expression.text().matches("(.*,)?-.*");
        boolean isClosed = response.contains("index_closed_exception")
                || response.contains("forbid_closed_indices")
                || response.contains("4/index closed");
        // OpenSearch may fail for an excluded closed or backing index, and Diagon because no index is left.
        boolean isLess = isClosed
                || (excludes && expected.isRefused() && response.contains("data stream"))
                || actual.isRefused()
                || (actual.status == expected.status && expected.selected.containsAll(actual.selected));
        return Map.of(
                        "excluded-names",
                                isLess
                                        && (expression.maySelectLess()
                                                || (excludes && request.contains("/_data_stream/"))),
                        "status-of-a-refused-expression",
                                (expected.isRefused() || response.contains("\"status\":\"red\""))
                                        && actual.isRefused()
                                        && !expression.text().equals("missing"),
                        "exclusions-in-snapshots",
                                request.contains("/_snapshot/")
                                        && (expression.text().contains("_all")
                                                || (excludes && expected.isRefused())
                                                || (isLess
                                                        && (excludes
                                                                || request.matches(".*_restore.*expand_wildcards.*")))),
                        "resolution-of-all", request.startsWith("GET /_resolve/index/_all?"),
                        "statistics-of-closed-indices",
                                request.matches(".*(_cat/shards|_validate|_data_stream/.*_stats).*")
                                        && (isClosed || expected.status == 500),
                        "point-in-time-without-indices",
                                response.contains("invalid id: [null]") && actual.selected.isEmpty(),
                        "deletion-of-hidden-indices",
                                response.contains("is the write index")
                                        && request.matches("DELETE.*=(all|open,hidden).*"))
                .entrySet()
                .stream()
                .anyMatch(difference -> difference.getValue() && KnownDifferences.isAvoided(difference.getKey()));
    }

    private static String options(RandomIndexExpressions.Expression expression, String format) {
        return expression.options().entrySet().stream()
                .map(option -> format.formatted(option.getKey(), option.getValue()))
                .collect(Collectors.joining());
    }
}
