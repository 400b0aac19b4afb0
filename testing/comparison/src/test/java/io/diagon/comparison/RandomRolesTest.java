package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.generators.RandomCompletions;
import io.diagon.comparison.generators.RandomDocuments;
import io.diagon.comparison.generators.RandomInnerHits;
import io.diagon.comparison.generators.RandomJoinSearches;
import io.diagon.comparison.generators.RandomQueries;
import io.diagon.comparison.generators.RandomScriptSearches;
import io.diagon.comparison.generators.RandomSearches;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.comparison.generators.RandomTermsSearches;
import io.diagon.comparison.generators.RandomTexts;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A user with random document-level and field-level rules gets the responses of an index that has only the visible
 * documents and fields. That index is in a second cluster, so that it can have the same name.
 */
@UsesCluster(dataNodes = 1)
@Tag("full")
class RandomRolesTest {
    private static final int DOCUMENTS = 300;
    private static final int ROLES = Integer.getInteger("diagon.roles", 60);
    private static final int SEARCHES_PER_ROLE = 200;
    private static final long SEED = Suite.seed();
    private static final String API = "/_plugins/_security/api/";
    private static final String INDEX = "/random1";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** These members name a node, an index by its id, or a time. */
    private static final List<String> NOT_COMPARED = List.of("took", "_node", "node", "index_uuid");

    private static LocalCluster secure;
    private static RestClient reference;
    private static RestClient user;

    private final RandomSource random = RandomSource.avoidingDifferences(SEED);
    private final DifferenceReport report = new DifferenceReport();
    private int answered;

    /** @param queries one for each role of the user */
    private record Rules(List<Object> queries, List<String> hiddenFields) {}

    @BeforeAll
    static void start(LocalCluster cluster) {
        secure = LocalCluster.startSecure(1);
        reference = cluster.rest();
        secure.rest()
                .ok(
                        "PUT",
                        API + "internalusers/user",
                        "{\"password\": \"correct horse\", \"backend_roles\": [\"readers\"]}");
        user = new RestClient(
                secure.rest().base(), new RestClient.Login(secure.admin().tls(), "user", "correct horse"));
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @Test
    void ofQueriesAggregationsAndScripts() {
        RandomQueries queries = new RandomQueries(random);
        List<Supplier<String>> kinds = new ArrayList<>(List.of(
                new RandomScriptSearches(random)::next,
                new RandomJoinSearches(random)::next,
                new RandomInnerHits(random)::next,
                new RandomTermsSearches(random)::next));
        Stream.generate(() -> new RandomSearches(random)).limit(4).forEach(searches -> kinds.add(searches::next));
        List<String> fields = new ArrayList<>(
                JSON.readTree(RandomDocuments.MAPPING).get("properties").propertyNames());
        fields.addAll(List.of("review.by", "review.stars", "review.words"));
        for (int role = 0; role < ROLES; role++) {
            String definition =
                    "{\"settings\": {\"number_of_shards\": %d, \"number_of_replicas\": 0}, \"mappings\": %s}"
                            .formatted(role % 2 == 0 ? 1 : 3, RandomDocuments.MAPPING);
            List<String> hidden = role % 4 == 0
                    ? List.of()
                    : fields.stream().filter(_ -> random.nextInt(7) == 0).toList();
            Rules rules =
                    prepare(definition, new RandomDocuments(random).bulk(0, DOCUMENTS), () -> queries.query(1), hidden);
            for (int i = 0; i < SEARCHES_PER_ROLE; i++) {
                int id = random.nextInt(DOCUMENTS);
                String document = id + "?routing=" + RandomDocuments.routing(id);
                String search = kinds.get(random.nextInt(kinds.size())).get();
                switch (i % 20) {
                    case 0 -> compare(rules, "/_doc/" + document, "");
                    case 1 ->
                        compare(rules, "/_termvectors/" + document + "&fields=title,body&term_statistics=true", "");
                    case 2, 3 ->
                        compare(
                                rules,
                                "/_explain/" + document,
                                JSON.writeValueAsString(Map.of("query", queries.query(2))));
                    case 4 -> compare(rules, "/_search?search_type=dfs_query_then_fetch", search);
                    case 5 -> compare(rules, "/_search?pre_filter_shard_size=1", search);
                    default -> compare(rules, "/_search", search);
                }
            }
        }
        verify("roles", ROLES * SEARCHES_PER_ROLE);
    }

    @Test
    void ofHighlightsAndCorrections() {
        RandomTexts texts = new RandomTexts(random);
        compareSuggestions("roles-texts", RandomTexts.INDEX, texts::bulk, texts::next);
    }

    @Test
    void ofCompletions() {
        RandomCompletions completions = new RandomCompletions(random);
        compareSuggestions("roles-completions", RandomCompletions.INDEX, completions::bulk, completions::next);
    }

    private void compareSuggestions(
            String name, String definition, Function<Integer, String> documents, Supplier<String> searches) {
        for (int role = 0; role < ROLES / 4; role++) {
            Supplier<Object> ids = () -> Map.of(
                    "ids",
                    Map.of(
                            "values",
                            random.ints(DOCUMENTS / 3, 0, DOCUMENTS)
                                    .mapToObj(Integer::toString)
                                    .toList()));
            Rules rules = prepare(definition, documents.apply(DOCUMENTS), ids, List.of());
            Stream.generate(searches).limit(SEARCHES_PER_ROLE).forEach(search -> compare(rules, "/_search", search));
        }
        verify(name, ROLES / 4 * SEARCHES_PER_ROLE);
    }

    /**
     * Creates both indices and the roles of the user. The reference gets the hidden documents too and deletes them, so
     * that sequence numbers are equal.
     */
    private Rules prepare(String definition, String bulk, Supplier<Object> queries, List<String> hiddenFields) {
        create(secure.rest(), definition, bulk);
        Rules rules = new Rules(new ArrayList<>(), hiddenFields);
        Set<String> visible = new HashSet<>();
        for (String role : List.of("first", "second")) {
            List<String> ids = null;
            while (ids == null) {
                Object query = queries.get();
                ids = grant(role, query, role.equals("first") ? hiddenFields : List.of());
                if (ids != null) {
                    rules.queries.add(query);
                    visible.addAll(ids);
                }
            }
        }
        JsonNode index = JSON.readTree(definition);
        hiddenFields.forEach(field ->
                remove(index.get("mappings"), ("properties." + field.replace(".", ".properties.")).split("\\."), 0));
        StringBuilder documents = new StringBuilder();
        StringBuilder deletions = new StringBuilder();
        bulk.lines().map(JSON::readTree).forEach(line -> {
            if (!line.has("index")) {
                hiddenFields.forEach(field -> remove(line, field.split("\\."), 0));
            } else if (!visible.contains(line.at("/index/_id").asString())) {
                deletions.append("{\"delete\":").append(line.get("index")).append("}\n");
            }
            documents.append(line).append('\n');
        });
        create(reference, index.toString(), documents.append(deletions).toString());
        return rules;
    }

    private static void create(RestClient cluster, String definition, String bulk) {
        cluster.send("DELETE", INDEX, "");
        cluster.ok("PUT", INDEX, definition);
        cluster.bulk(INDEX + "/_bulk?refresh=true", bulk);
        cluster.ok("POST", INDEX + "/_forcemerge?max_num_segments=1", "");
        cluster.ok("POST", INDEX + "/_refresh", "");
    }

    /**
     * Returns the ids that the role shows; null if the query is not valid for a role, or if it shows very few or most
     * documents.
     */
    private static @Nullable List<String> grant(String role, Object query, List<String> hiddenFields) {
        RestClient admin = secure.rest();
        JsonNode found = JSON.readTree(admin.send(
                        "POST",
                        INDEX + "/_search?allow_partial_search_results=false",
                        JSON.writeValueAsString(Map.of(
                                "size",
                                DOCUMENTS,
                                "_source",
                                false,
                                "query",
                                Map.of("constant_score", Map.of("filter", query)))))
                .text());
        List<String> ids = found.at("/hits/hits")
                .valueStream()
                .map(hit -> hit.get("_id").asString())
                .toList();
        Map<String, Object> permission = Map.of(
                "index_patterns",
                List.of("random*"),
                "allowed_actions",
                List.of("read"),
                "dls",
                JSON.writeValueAsString(query),
                "fls",
                hiddenFields.stream().map(field -> "~" + field).toList());
        if (ids.size() < DOCUMENTS / 50
                || ids.size() > DOCUMENTS / 2
                || admin.send(
                                        "PUT",
                                        API + "roles/" + role,
                                        JSON.writeValueAsString(Map.of("index_permissions", List.of(permission))))
                                .status()
                        >= 300) {
            return null;
        }
        admin.ok("PUT", API + "rolesmapping/" + role, "{\"backend_roles\": [\"readers\"]}");
        return ids;
    }

    private static void remove(JsonNode json, String[] path, int at) {
        if (json.isArray()) {
            json.forEach(element -> remove(element, path, at));
        } else if (json instanceof ObjectNode object && at == path.length - 1) {
            object.remove(path[at]);
        } else if (json.isObject()) {
            remove(json.path(path[at]), path, at + 1);
        }
    }

    private void compare(Rules rules, String path, String request) {
        String body = request.replace("\"profile\":true", "\"profile\":false"); // refused with document-level rules
        Response expected = reference.send("GET", INDEX + path, body);
        Response actual = user.send("GET", INDEX + path, body);
        answered += expected.status() == 200 ? 1 : 0;
        String difference = actual.status() >= 500 ? "status" : difference("", json(expected), json(actual));
        if (difference != null) {
            report.add("%s: %s %s%n  Rules    %s%n  Expected %s%n  Actual   %s"
                    .formatted(difference, path, body, JSON.writeValueAsString(rules), expected.text(), actual.text()));
        }
    }

    /** Explanations name the number of a document in its segment, which counts hidden documents. */
    private static JsonNode json(Response response) {
        return JSON.readTree(response.text().replaceAll(" in \\d+\\), result of", "), result of"));
    }

    /** Returns the path of the first difference, or null. Sums may differ in their last digits. */
    static @Nullable String difference(String path, JsonNode expected, JsonNode actual) {
        if (expected.isFloatingPointNumber() && actual.isFloatingPointNumber()) {
            return Math.abs(expected.asDouble() - actual.asDouble())
                            <= 1e-6 * Math.max(1e-3, Math.abs(expected.asDouble()))
                    ? null
                    : path;
        }
        if (!expected.isContainer()
                || expected.getNodeType() != actual.getNodeType()
                || expected.size() != actual.size()) {
            return expected.equals(actual) ? null : path;
        }
        Collection<String> names = expected.isObject()
                ? expected.propertyNames()
                : Stream.iterate(0, i -> i + 1)
                        .limit(expected.size())
                        .map(String::valueOf)
                        .toList();
        for (String name : names) {
            // Without rules, the time range of a shard decides. Fewer skipped shards would reveal hidden documents.
            boolean skipsMore = name.equals("skipped")
                    && actual.path(name).asInt() > expected.path(name).asInt();
            String within = NOT_COMPARED.contains(name) || skipsMore
                    ? null
                    : difference(path + '.' + name, member(expected, name), member(actual, name));
            if (within != null) {
                return within;
            }
        }
        return null;
    }

    private static JsonNode member(JsonNode container, String name) {
        return container.isArray() ? container.path(Integer.parseInt(name)) : container.path(name);
    }

    private void verify(String name, int count) {
        report.verify(name);
        assertThat(answered).as("requests that had an answer").isGreaterThan(count * 2 / 3);
    }
}
