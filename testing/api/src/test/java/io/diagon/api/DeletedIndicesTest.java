package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.diagon.dsl.json.Json;
import io.diagon.testing.Poll;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

/** The master, the coordinator and the data nodes share the heap of this JVM. */
class DeletedIndicesTest extends SharedClusterTest {
    private static final int INDICES = 12;
    private static final String TREE = Json.class.getName();
    /** Histories and caches of a fixed size, threads with their buffers, and counters until the next command. */
    private static final Pattern BOUNDED =
            Pattern.compile("StateHistory|StateChange|Sample|OperationResult|insights|RequestCost"
                    + "|sql.search.Field|CallMemory|FairExecutor|StateLimits|StateSize");

    @Test
    void leaveNothingOnTheHeap() throws Exception {
        useDataNodes(2);
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"deleted\"}}");
        rest.put("/stays", "");
        useAndDelete(2); // classes create their constants

        // The secure cluster of this JVM polls the statistics of its worker, so their trees may grow once after its
        // last test. A leak grows again.
        assertThat(leavesOnlyJson() && leavesOnlyJson()).isFalse();
    }

    /** Returns whether deleted indices leave JSON trees. Fails if they leave other objects. */
    private static boolean leavesOnlyJson() throws Exception {
        Map<String, Long> before = instances();

        useAndDelete(INDICES);

        Poll.until("no class keeps an object for every second index", () -> {
            Map<String, Long> added = instances();
            added.replaceAll((type, count) -> count - before.getOrDefault(type, 0L));
            added.values().removeIf(count -> count < INDICES / 2);
            assertThat(added.keySet()).isSubsetOf(TREE);
            return true;
        });
        return instances().getOrDefault(TREE, 0L) - before.getOrDefault(TREE, 0L) >= INDICES / 2;
    }

    private static void useAndDelete(int indices) throws Exception {
        for (int number = 0; number < indices; number++) {
            String index = "goes" + number;
            rest.put("/" + index + "?wait_for_active_shards=all", """
                    {"settings": {"remote_store.repository": "%s", \
                    "analysis.analyzer.default.type": "french"}}""".formatted(number % 2 == 0 ? "bucket" : ""));
            fill(index, 0, 10);
            rest.search(index, "{\"size\": 0, \"aggs\": {\"n\": {\"terms\": {\"field\": \"n\"}}}}");
            rest.post("/" + index + "/_search?scroll=1h&size=1", "");
            rest.post("/" + index + "/_search/point_in_time?keep_alive=1h", "");
            rest.post("/_plugins/_sql", "{\"query\": \"select n from " + index + "\"}");
        }
        rest.put("/_snapshot/bucket/all?wait_for_completion=true", "");
        rest.ok("DELETE", "/_snapshot/bucket/all", "");
        rest.get("/_stats");
        rest.ok("DELETE", "/goes*", "");
    }

    /** The live objects of the product, by class. */
    private static Map<String, Long> instances() {
        String histogram = (String) assertDoesNotThrow(() -> ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {null},
                        new String[] {String[].class.getName()}));
        return Pattern.compile("(\\d+) +\\d+ +(io\\.diagon\\S+)")
                .matcher(histogram)
                .results()
                .filter(line -> !BOUNDED.matcher(line.group(2)).find())
                .collect(Collectors.toMap(line -> line.group(2), line -> Long.valueOf(line.group(1)), Long::sum));
    }
}
