package io.diagon.api;

import static io.diagon.api.OddDocuments.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Compares each value of random queries with the sources of {@link OddDocuments}. */
class SqlSourceTest extends SharedClusterTest {
    private final Random random = new Random(Suite.seed());
    private final List<JsonNode> documents = new ArrayList<>();

    @Test
    void queriesReturnTheValuesOfTheSources() throws Exception {
        for (int round = 0; round < Suite.volume(1, 20); round++) {
            fillIndex();
            for (int i = 0; i < Suite.volume(45, 250); i++) {
                checkQuery(i % 9);
            }
            send("DELETE", "/odd", "");
        }
    }

    @Test
    void theEngineWidensAFloatToTheDigitsThatWereSent() throws Exception {
        send("PUT", "/floats", "{\"mappings\": {\"properties\": {\"d\": {\"type\": \"double\"}}}}");
        int count = Suite.volume(100, 5000);
        rest.bulk(
                "/floats/_bulk?refresh",
                Stream.generate(() -> Math.scalb(pick(1f, random.nextFloat(-1, 1)), random.nextInt(-50, 50)))
                        .limit(count)
                        .map("{\"index\": {}}\n{\"f\": %1$s, \"d\": %1$s}\n"::formatted)
                        .collect(Collectors.joining()));
        check("SELECT count(*) FROM floats WHERE CAST($ AS double) = d", "f", Stream.of(List.of(count)));
    }

    /** A small window makes pages of hits. */
    private void fillIndex() throws Exception {
        send("PUT", "/odd", """
            {"settings": {"number_of_shards": %d, "number_of_replicas": 0, "max_result_window": %d}, "mappings": %s}
            """.formatted(1 + random.nextInt(3), pick(10, 10_000), OddDocuments.mappings()));
        OddDocuments odd = new OddDocuments(random);
        documents.clear();
        for (int segment = 0; segment < 2; segment++) {
            StringBuilder bulk = new StringBuilder();
            for (int i = 0; i < 8; i++) {
                OddDocuments.Value document = odd.document(documents.size());
                documents.add(document.shown());
                bulk.append("{\"index\": {\"_id\": \"" + documents.size() + "\"}}\n")
                        .append(document.sent())
                        .append('\n');
            }
            rest.bulk("/odd/_bulk?refresh", bulk.toString());
        }
    }

    private void checkQuery(int kind) {
        String name = OddDocuments.NAMES.get(random.nextInt(OddDocuments.NAMES.size()));
        String field = pick("", "", "o.", "o.p.") + name;
        String path = pick("items", "items.parts");
        switch (kind) {
            case 0, 1 -> {
                String any = kind == 0 ? field : pick(field, field, "o", "o.p", "items");
                check(
                        pick(
                                "SELECT id, $ FROM odd",
                                "SELECT id, $ FROM odd ORDER BY ts",
                                "SELECT id, $ FROM odd LIMIT 99",
                                "SELECT a.id, b.$ FROM odd a JOIN odd b ON a.id = b.id",
                                "source=odd | fields id, $",
                                "source=odd | dedup id | eval v = $ | fields id, v"),
                        any.endsWith("txt") ? any + pick("", ".raw") : any,
                        documents.stream().map(each -> List.of(each.get("id"), at(each, any))));
            }
            case 2 ->
                check(
                        pick(
                                "SELECT id FROM odd WHERE $ IS NULL",
                                "source=odd | head 99 | where isnull($) | fields id"),
                        field,
                        documents.stream()
                                .filter(each -> values(each, field).isEmpty())
                                .map(each -> List.of(each.get("id"))));
            case 3 ->
                check(
                        "source=odd | expand $ as v | eval v = lower(v) | fields id, v",
                        field,
                        documents.stream()
                                .flatMap(each -> values(each, field).stream()
                                        .map(value -> List.of(
                                                each.get("id"), value.asString().toLowerCase(Locale.ROOT)))));
            case 4 ->
                check(
                        pick("SELECT count(*), sum(tiny), $ FROM odd GROUP BY $", stats("count(), sum(tiny) by $")),
                        field,
                        groups(documents.stream(), field));
            case 5 ->
                check(
                        pick(
                                        "SELECT count(*), sum(#.tiny), $ FROM odd GROUP BY $",
                                        stats("count(), sum(#.tiny) by $"),
                                        "source=odd | expand items | stats count(), sum(#.tiny) by $",
                                        "SELECT count(*), sum(#.tiny), $ FROM odd, odd.items GROUP BY $",
                                        "source=odd | eval a = $, c = #.tiny | fields a, c | head 99"
                                                + " | stats count(), sum(c) by a")
                                .replace("#", path),
                        path + "." + name,
                        groups(documents.stream().flatMap(each -> values(each, path).stream()), name));
            case 6 ->
                check(
                        pick(
                                stats("count($), count() by id"),
                                "source=odd | eventstats count($) as a, count() as c by id | fields a, c, id"),
                        path + "." + name,
                        documents.stream()
                                .map(each -> List.of(
                                        values(each, path).stream()
                                                .filter(object ->
                                                        !values(object, name).isEmpty())
                                                .count(),
                                        1,
                                        each.get("id"))));
            case 7 ->
                check(
                        "SELECT t.id, e.$ FROM odd t, t.items " + (path.equals("items") ? "e" : "i, i.parts e"),
                        name,
                        documents.stream()
                                .flatMap(each -> values(each, path).stream()
                                        .map(object -> List.of(each.get("id"), at(object, name)))));
            default -> {
                JsonNode wanted = documents.stream()
                        .flatMap(each -> values(each, field).stream())
                        .findFirst()
                        .orElse(JSON.nullNode());
                String constant = wanted.isString() ? "'" + wanted.asString() + "'" : wanted.toString();
                check(
                        "SELECT id FROM " + pick("odd WHERE $", "(SELECT id, $ AS v FROM odd LIMIT 99) t WHERE v")
                                + " = " + constant,
                        field,
                        documents.stream()
                                .filter(each -> values(each, field).contains(wanted))
                                .map(each -> List.of(each.get("id"))));
            }
        }
    }

    /** The coordinator aggregates after a limit, a window, a join or a union. */
    private String stats(String aggregates) {
        return "source=odd"
                + pick(
                        "",
                        " | head 99",
                        " | dedup id",
                        " | join id [ source=odd | fields id ]",
                        " | where id < 7 | append [ source=odd | where id >= 7 ]")
                + " | stats " + aggregates;
    }

    private static Stream<List<?>> groups(Stream<JsonNode> rows, String key) {
        Map<JsonNode, List<JsonNode>> groups = new HashMap<>();
        rows.forEach(row -> (values(row, key).isEmpty() ? Set.of(JSON.nullNode()) : Set.copyOf(values(row, key)))
                .forEach(value ->
                        groups.computeIfAbsent(value, _ -> new ArrayList<>()).add(row)));
        return groups.entrySet().stream()
                .map(group -> Arrays.asList(
                        group.getValue().size(),
                        group.getValue().stream()
                                .flatMap(row -> values(row, "tiny").stream())
                                .map(JsonNode::asInt)
                                .reduce(Integer::sum)
                                .orElse(null),
                        group.getKey()));
    }

    private static JsonNode at(JsonNode object, String path) {
        return object.at("/" + path.replace('.', '/'));
    }

    private static List<JsonNode> values(JsonNode value, String path) {
        if (value.isArray()) {
            return value.valueStream()
                    .flatMap(each -> values(each, path).stream())
                    .toList();
        } else if (path.isEmpty()) {
            return value.isNull() || value.isMissingNode() ? List.of() : List.of(value);
        }
        String[] parts = path.split("\\.", 2);
        return values(value.path(parts[0]), parts.length == 1 ? "" : parts[1]);
    }

    private static void check(String template, String field, Stream<List<?>> rows) {
        String query = template.replace("$", field);
        JsonNode response = rest.send(
                        "POST",
                        query.startsWith("SELECT") ? "/_plugins/_sql" : "/_plugins/_ppl",
                        SqlTest.body(query).toString())
                .json();
        assertThat(response.get("datarows"))
                .as("%s %s", query, response.path("error"))
                .containsExactlyInAnyOrderElementsOf(JSON.readTree(JSON.writeValueAsString(rows.toList())));
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
