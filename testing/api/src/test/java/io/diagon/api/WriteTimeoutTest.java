package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** The {@code timeout} of a write limits only the wait for an active shard. */
class WriteTimeoutTest extends SharedClusterTest {
    @Test
    void aShortTimeoutFailsNoWriteOnANewAndBusyIndex() throws Exception {
        String bulk = "{\"index\": {}}\n{\"n\": 1}\n".repeat(100);
        Callable<String> write = () -> send("POST", "/busy/_bulk?timeout=1ms&refresh=true", bulk);
        // The first write runs alone. Another one could find the new primary inactive, and would rightly time out.
        assertThat(write.call()).contains("\"errors\":false");
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var response : clients.invokeAll(Collections.nCopies(7, write))) {
                assertThat(response.get()).contains("\"errors\":false");
            }
        }
        assertThat(send("POST", "/busy/_update_by_query?timeout=0ms", "")).contains("\"updated\":800");
        send("PUT", "/busy/_settings", "{\"refresh_interval\": \"200ms\"}");
        assertThat(send("PUT", "/busy/_doc/1?timeout=0ms&refresh=wait_for", "{}"))
                .doesNotContain("forced_refresh");
        assertThat(rest.send("PUT", "/busy/_doc/1?timeout=1ms&wait_for_active_shards=2", "{}")
                        .status())
                .isEqualTo(503);
    }
}
