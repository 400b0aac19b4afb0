package io.diagon.api.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.api.SharedClusterTest;
import io.diagon.api.conformance.PublishedTest.Step;
import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.Suite;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs the REST tests that OpenSearch publishes: the full suite all of them on three data nodes, and the short suite
 * every 47th one. The file {@code failing.tsv} names those that fail, each with the reason. A test that fails and is
 * not named there breaks the build, and so does one that is named there and passes. Reasons that begin with "unstable"
 * allow both. {@code -Ddiagon.rest-tests=regex} runs some tests and prints why they fail;
 * {@code -Ddiagon.rest-tests.write=true} writes the file anew.
 */
class PublishedRestTest extends SharedClusterTest {
    private static final int VERSION = 30_800; // of OpenSearch, 3.8.0
    private static final int DATA_NODES = Suite.volume(1, 3);
    private static final Path FAILING = Path.of("src/test/resources/io/diagon/api/conformance/failing.tsv");

    @Test
    void publishedTestsPassExceptForTheKnownOnes() throws IOException {
        String selected = System.getProperty("diagon.rest-tests", "");
        Map<String, String> known = known();
        Map<String, String> failures = new TreeMap<>();
        List<String> passed = new ArrayList<>();
        List<String> serverErrors = new ArrayList<>();
        ApiSpecs specs = ApiSpecs.read(VERSION);
        boolean rewrites = Boolean.getBoolean("diagon.rest-tests.write");
        boolean isSample = !Suite.isFull() && !rewrites && selected.isEmpty();
        useDataNodes(DATA_NODES);
        awaitLucene();
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (PublishedTest test : isSample ? sample(specs.tests()) : specs.tests()) {
                if (!selected.isEmpty() && !test.id().matches(selected)) {
                    continue;
                }
                TestRun run = new TestRun(http, rest.base(), specs);
                String failure = run(test, run);
                run.serverErrors().forEach(error -> serverErrors.add(test.id() + ": " + error));
                if (failure == null) {
                    passed.add(test.id());
                } else {
                    failures.put(test.id(), failure);
                }
                if (run.leavesOnlyIndices()) {
                    ClusterContents.deleteIndices(rest);
                } else {
                    ClusterContents.delete(rest);
                }
            }
            assertThat(rest.get("/_cluster/health").get("number_of_data_nodes").asInt())
                    .isEqualTo(DATA_NODES);
        }
        System.out.println(passed.size() + " published tests pass, " + failures.size() + " fail");
        if (!selected.isEmpty()) {
            failures.forEach((test, failure) -> System.out.println(test + "\n    " + failure));
            return;
        }
        if (rewrites) {
            write(failures, known);
            return;
        }
        assertThat(serverErrors).isEmpty();
        Map<String, String> unexpected = new TreeMap<>(failures);
        unexpected.keySet().removeAll(known.keySet());
        assertThat(unexpected).as("tests that fail").isEmpty();
        assertThat(passed.stream()
                        .filter(known::containsKey)
                        .filter(test -> !known.get(test).startsWith("unstable")))
                .as("tests that pass now; remove them from " + FAILING)
                .isEmpty();
    }

    /** On an overloaded machine, the start of a worker outlasts a request. The published tests do not try again. */
    private void awaitLucene() {
        String request = "{\"analyzer\": \"german\", \"text\": \"a\"}";
        Poll.until("Lucene is loaded", () -> rest.post("/_analyze", request).has("tokens"));
    }

    private static List<PublishedTest> sample(List<PublishedTest> all) {
        return IntStream.range(0, all.size())
                .filter(i -> i % 47 == 0)
                .mapToObj(all::get)
                .toList();
    }

    /** Returns why the test fails; null if it passes. */
    private static @Nullable String run(PublishedTest test, TestRun run) {
        String failure = null;
        try {
            test.steps().forEach(run::run);
        } catch (AssertionError | RuntimeException failed) {
            failure = failed.toString();
        }
        try {
            test.teardown().forEach((Step step) -> run.run(step));
        } catch (AssertionError | RuntimeException failed) {
            failure = failure == null ? "teardown: " + failed : failure;
        }
        return failure;
    }

    private static Map<String, String> known() throws IOException {
        return Files.readAllLines(FAILING).stream()
                .map(line -> line.split("\t", 2))
                .collect(Collectors.toMap(line -> line[0], line -> line[1]));
    }

    /** Keeps known reasons. New lines have the failure, to be replaced by a reason. */
    private static void write(Map<String, String> failures, Map<String, String> known) throws IOException {
        Files.write(
                FAILING,
                failures.entrySet().stream()
                        .map(test -> test.getKey() + "\t"
                                + known.getOrDefault(
                                        test.getKey(), test.getValue().replaceAll("\\s+", " ")))
                        .toList());
    }
}
