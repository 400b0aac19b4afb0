package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SqlPushdownTest extends SharedClusterTest {
    private static List<List<String>> answers(List<String> queries, boolean pushesDown) throws Exception {
        send(
                "PUT",
                "/_cluster/settings",
                "{\"transient\": {\"plugins.calcite.pushdown.enabled\": " + pushesDown + "}}");
        return queries.stream()
                .map(query -> RandomSql.rows(
                        query,
                        rest.send("POST", "/_plugins/_sql", SqlTest.body(query).toString())
                                .json()))
                .toList();
    }

    @Test
    void theEngineAndTheOperatorsGiveTheSameRows() throws Exception {
        RandomSql random = new RandomSql();
        send(
                "PUT",
                "/rows",
                "{\"settings\": {\"number_of_shards\": 3, \"number_of_replicas\": 0}, \"mappings\": "
                        + RandomSql.MAPPINGS + "}");
        rest.bulk(
                "/rows/_bulk?refresh",
                IntStream.range(0, 60)
                        .mapToObj(id -> "{\"index\": {}}\n" + random.document(id) + "\n")
                        .collect(Collectors.joining()));
        List<String> queries = Stream.generate(() -> random.query("rows"))
                .limit(Integer.getInteger("diagon.searches", Suite.volume(300, 20_000)))
                .toList();
        List<List<String>> pushed = answers(queries, true);
        List<List<String>> computed = answers(queries, false);
        assertThat(IntStream.range(0, queries.size())
                        .filter(i -> !pushed.get(i).equals(computed.get(i)))
                        .limit(10)
                        .mapToObj(i ->
                                "%s%n  %.200s%n  %.200s%n".formatted(queries.get(i), pushed.get(i), computed.get(i))))
                .isEmpty();
    }
}
