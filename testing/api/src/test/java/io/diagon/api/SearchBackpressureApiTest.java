package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The settings and statistics of search backpressure. The expected answers are those of OpenSearch 3.8.0. */
class SearchBackpressureApiTest extends SharedClusterTest {
    private static final Pattern COMPLETIONS = Pattern.compile("\"completion_count\":(\\d+)");

    @Test
    void searchesAreCountedOnTheCoordinatorAndTheDataNode() throws Exception {
        send("PUT", "/counted/_doc/1?refresh=true", "{}");
        List<Integer> before = completions();
        send("GET", "/counted/_search", "");
        List<Integer> after = completions();
        assertThat(after).hasSameSizeAs(before);
        assertThat(IntStream.range(0, after.size()).map(i -> after.get(i) - before.get(i)))
                .filteredOn(added -> added != 0)
                .containsExactly(1, 1);
    }

    private static List<Integer> completions() throws Exception {
        Matcher matcher = COMPLETIONS.matcher(send("GET", "/_nodes/stats/search_backpressure", ""));
        List<Integer> counts = new ArrayList<>();
        while (matcher.find()) {
            counts.add(Integer.parseInt(matcher.group(1)));
        }
        return counts;
    }

    @Test
    void backpressureIsConfiguredAndCounted() throws Exception {
        assertThatThrownBy(() -> set("\"search_backpressure.mode\": \"monitor\""))
                .hasMessageContaining("Invalid SearchBackpressureMode: monitor");
        assertThatThrownBy(() -> set("\"search_backpressure.search_task.cancellation_rate\": 0"))
                .hasMessageContaining("search_backpressure.search_task.cancellation_rate must be > 0");
        set("\"search_backpressure.mode\": \"enforced\"");
        assertThat(send("GET", "/_nodes/stats/search_backpressure", ""))
                .contains("\"cancellation_stats\":{\"cancellation_count\":0,\"cancellation_limit_reached_count\":0}")
                .contains("\"mode\":\"enforced\"");
        set("\"search_backpressure.mode\": null");
    }

    private static void set(String setting) throws Exception {
        send("PUT", "/_cluster/settings", "{\"transient\": {" + setting + "}}");
    }
}
