package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The cluster reads itself over TLS. */
class SecureRemoteReindexTest extends SecureClusterTest {
    private static String request(String password, String target) {
        return """
            {"source": {"index": "origin", "remote": {"host": "%s", "username": "admin", "password": "%s"}}, \
            "dest": {"index": "%s"}}""".formatted(URL, password, target);
    }

    @Test
    void theRemoteLoginReadsAndTheCallerWrites() {
        ADMIN.ok("PUT", "/origin/_doc/1?refresh", "{\"a\": 1}");
        Client mover = user("mover", """
            {"cluster_permissions": ["indices:data/write/reindex", "cluster_composite_ops"],
             "index_permissions": [{"index_patterns": ["mine"], "allowed_actions": ["indices_all"]}]}""");
        assertThat(mover.ok("POST", "/_reindex", request(PASSWORD, "mine"))
                        .path("created")
                        .asInt())
                .isEqualTo(1);
        assertThat(mover.status("POST", "/_reindex", request(PASSWORD, "theirs")))
                .isEqualTo(403);
        assertThat(mover.send("POST", "/_reindex", request("wrong words", "mine"))
                        .body())
                .contains("status 401")
                .doesNotContain("wrong words");
    }

    @Test
    void aBackingIndexNeedsThePermissionForItsDataStream() {
        Client owner = user("owner", """
            {"index_permissions": [{"index_patterns": ["own*"], "allowed_actions": ["indices_all"]}]}""");
        assertThat(owner.status(
                        "PUT", "/own-1", "{\"history\": {\"data_stream\": {\"name\": \"others\", \"generation\": 9}}}"))
                .isEqualTo(403);
    }
}
