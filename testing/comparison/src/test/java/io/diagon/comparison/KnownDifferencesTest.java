package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.differences.KnownDifference;
import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.UsesCluster;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends the request of each known difference to both servers. A difference that is gone has to leave the list, and so
 * the generators draw it again.
 */
@UsesCluster(dataNodes = 1)
class KnownDifferencesTest {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private static BothServers servers;

    @BeforeAll
    static void createIndices(LocalCluster cluster) {
        servers = BothServers.of(cluster);
        KnownDifferences.indices().forEachEntry(KnownDifferencesTest::create);
    }

    static Stream<KnownDifference> differences() {
        return KnownDifferences.all().stream().filter(KnownDifference::hasRequest);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("differences")
    @Tag("full")
    void theDifferenceStillExists(KnownDifference difference) {
        JsonNode entry = difference.entry();
        if (entry.has("index")) {
            create(difference.name(), entry.get("index"));
        }
        BothServers.Answers answers;
        try {
            entry.path("before").forEach(KnownDifferencesTest::sendSuccessfully);
            answers = send(entry);
        } finally {
            entry.path("after").forEach(KnownDifferencesTest::sendSuccessfully);
        }
        JsonNode shows = entry.required("shows");
        String theirs = select(answers.theirs(), shows.required("at").asString());
        String ours = select(answers.ours(), shows.required("at").asString());
        assertThat(ours)
                .as("the servers agree, so remove [%s] from the list and from the generators: %s", difference, answers)
                .isNotEqualTo(theirs);
        if (shows.has("opensearch")) {
            assertThat(theirs)
                    .as("OpenSearch in %s", answers)
                    .isEqualTo(shows.get("opensearch").toString());
        }
        assertThat(ours)
                .as("Diagon in %s", answers)
                .isEqualTo(shows.required("diagon").toString());
    }

    /** Returns JSON. */
    private static String select(Response response, String at) {
        if (at.equals("status")) {
            return Integer.toString(response.status());
        }
        JsonNode value = response.json().at(at);
        return value.isMissingNode() ? "null" : value.toString();
    }

    private static BothServers.Answers send(JsonNode step) {
        String[] request = step.required("request").asString().split(" ");
        JsonNode body = step.path("body");
        return servers.send(request[0], request[1], body.isString() ? body.asString() : body.toString());
    }

    private static void sendSuccessfully(JsonNode step) {
        BothServers.Answers answers = send(step);
        assertThat(Math.max(answers.theirs().status(), answers.ours().status()))
                .as("%s", answers)
                .isLessThan(300);
    }

    private static void create(String name, JsonNode index) {
        ObjectNode definition = NODES.objectNode();
        ObjectNode settings = definition.putObject("settings");
        settings.put("number_of_shards", 1).put("number_of_replicas", 0).put("refresh_interval", -1);
        index.path("settings").forEachEntry(settings::set);
        definition.putObject("mappings").set("properties", index.required("mapping"));
        servers.ok("PUT", "/" + name, definition.toString());
        StringBuilder bulk = new StringBuilder();
        JsonNode documents = index.path("documents");
        for (int id = 0; id < documents.size(); id++) {
            bulk.append("{\"index\": {\"_id\": \"%d\"}}\n%s\n".formatted(id, documents.get(id)));
        }
        if (!bulk.isEmpty()) {
            servers.bulk("/" + name, bulk.toString());
        }
    }
}
