package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens the data directories that {@code testing/api/record-release} has kept. Their files never change, so a failure
 * here breaks the upgrade of users.
 */
class ReleasedDataTest {
    static List<Path> releases() {
        return Repository.files(Path.of("src/test/resources/releases"), ".tar.gz");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theFilesAndSnapshotsOfAReleaseGiveItsAnswers(Path archive, @TempDir Path directory) throws IOException {
        Tools.run(Map.of(), List.of("tar", "-xzf", archive.toString(), "-C", directory.toString()));
        List<String> answers = Files.readAllLines(Path.of(archive.toString().replace(".tar.gz", ".ndjson")));
        StandaloneCluster addresses = StandaloneCluster.in(directory);
        try (var _ = StandaloneApplication.start(addresses.arguments("--diagon.shutdown.timeout=1s"))) {
            RestClient rest = new RestClient(addresses.coordinator());
            for (String node : List.of(addresses.dataNode(), addresses.coordinator())) {
                Poll.until(
                        "ready",
                        () -> new RestClient(node)
                                        .send("GET", "/actuator/health/readiness", "")
                                        .status()
                                == 200);
            }
            rest.get("/_cluster/health?wait_for_status=green&wait_for_events=normal");
            assertAnswers(rest, answers);

            rest.bulk(
                    "/_bulk",
                    Stream.of("local", "uploaded")
                            .map(
                                    "{\"update\": {\"_index\": \"%s\", \"_id\": \"d395\"}}\n{\"doc\": {\"n\": 1}}\n"
                                            ::formatted)
                            .collect(Collectors.joining()));
            assertThat(rest.post("/_forcemerge?max_num_segments=1", "")
                            .at("/_shards/failed")
                            .asInt())
                    .isZero();
            rest.ok("DELETE", "/local,uploaded", "");
            rest.post("/_snapshot/kept/first/_restore?wait_for_completion=true", "");
            assertAnswers(rest, answers);
        }
    }

    private static void assertAnswers(RestClient rest, List<String> answers) {
        Comparator<JsonNode> byValue =
                (a, b) -> a.equals(b) || (a.isNumber() && b.isNumber() && a.asDouble() == b.asDouble())
                        ? 0
                        : 1; // jq writes 1.0 as 1
        assertThat(answers).isNotEmpty().map(JsonMapper.shared()::readTree).allSatisfy(answer -> {
            String[] request = (answer.path("request").asString() + " ").split(" ", 3);
            JsonNode response = rest.ok(request[0], "/" + request[1], request[2]);
            assertThat(response.equals(byValue, answer.path("response")))
                    .as("%s", response)
                    .isTrue();
        });
    }
}
