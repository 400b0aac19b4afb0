package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An operator stops a snapshot policy during an accident, while its job waits for a data node. */
@UsesCluster(dataNodes = 1)
class StoppedPolicyTest {
    private static final String POLICY = "/_plugins/_sm/policies/daily";

    @Test
    void aWaitingJobDeletesNoSnapshot(LocalCluster cluster) {
        RestClient rest = cluster.rest();
        rest.put("/_snapshot/kept", "{\"type\": \"fs\", \"settings\": {\"location\": \"kept\"}}");
        for (String name : List.of("daily-1-00000000", "daily-2-00000000")) {
            rest.put(
                    "/_snapshot/kept/" + name + "?wait_for_completion=true",
                    "{\"metadata\": {\"sm_policy\": \"daily\"}}");
        }

        cluster.freezeNode("data-node-0");
        try {
            rest.post(POLICY, """
                    {"creation": {"schedule": {"interval": {"period": 1, "unit": "Days"}}},
                     "deletion": {"schedule": {"interval": {"period": 1, "unit": "Seconds"}}, \
                    "condition": {"max_count": 1}},
                     "snapshot_config": {"repository": "kept"}}""");
            Poll.until("the deletion has begun", () -> deletionStatus(rest).equals("IN_PROGRESS"));
            rest.post(POLICY + "/_stop", "");
        } finally {
            cluster.thawNode("data-node-0");
        }

        Poll.until("the job has ended", () -> !deletionStatus(rest).equals("IN_PROGRESS"));
        assertThat(rest.get("/_snapshot/kept/_all").get("snapshots")).hasSize(2);
    }

    private static String deletionStatus(RestClient rest) {
        return rest.get(POLICY + "/_explain")
                .at("/policies/0/deletion/latest_execution/status")
                .asString("");
    }
}
