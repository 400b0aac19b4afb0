package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The request after an acknowledged change sees it. A data node is only rarely late, so the test repeats. */
class AcknowledgedChangesTest extends SharedClusterTest {
    @Test
    void theNextSearchKnowsNewAliasesAndSettings() throws Exception {
        send("PUT", "/changing", "{\"settings\": {\"number_of_shards\": 8}}");
        send("PUT", "/changing/_doc/1?refresh", "{\"f0\": \"x\", \"f1\": \"y\"}");
        for (int i = 0; i < 40; i++) {
            send("PUT", "/changing/_alias/name" + i, "");
            assertThat(send("GET", "/changing/_count?q=_index:name" + i, "")).startsWith("{\"count\":1,");
            send("PUT", "/changing/_settings", "{\"query.default_field\": \"f" + i % 2 + "\"}");
            assertThat(send("GET", "/changing/_count?q=y", "")).startsWith("{\"count\":" + i % 2);
        }
    }
}
