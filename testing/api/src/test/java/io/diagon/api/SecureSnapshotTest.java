package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Snapshots keep users and roles, and no copy of an index shows more than its source. */
class SecureSnapshotTest extends SecureClusterTest {
    @BeforeAll
    static void createRepository() {
        ADMIN.ok("PUT", "/_snapshot/r", "{\"type\": \"fs\", \"settings\": {\"location\": \"r\"}}");
        ADMIN.ok("PUT", "/secret/_doc/1?refresh=true", "{\"a\": 1}");
        ADMIN.ok("PUT", "/secret/_block/write", "");
    }

    @Test
    void usersAndRolesAreRestoredByName() {
        Client ada = user("ada", "{\"cluster_permissions\": [\"cluster_monitor\"]}");
        Client bob = user("bob", "{}");
        ADMIN.ok(
                "PUT",
                "/_snapshot/r/users?wait_for_completion=true",
                "{\"indices\": \"secret\", \"include_security\": true}");
        for (String path : List.of("internalusers/ada", "internalusers/bob", "roles/ada")) {
            ADMIN.ok("DELETE", API + path, "");
        }

        assertThat(ADMIN.status("POST", "/_snapshot/r/users/_restore", "{\"resources\": {\"internalusers\": \"bob\"}}"))
                .as("the index exists")
                .isBetween(400, 500);
        ADMIN.ok(
                "POST",
                "/_snapshot/r/users/_restore",
                "{\"indices\": \"-*\", \"resources\": {\"internalusers\": \"ada\", \"roles\": \"ada\"}}");

        assertThat(ada.status("GET", "/_cluster/health", "")).isEqualTo(200);
        assertThat(bob.status("GET", "/", "")).isEqualTo(401);
    }

    @Test
    void todaysAliasesAndDataStreamsDecideAboutARestore() {
        ADMIN.ok("PUT", "/_index_template/hr", "{\"index_patterns\": [\"hr\"], \"data_stream\": {}}");
        ADMIN.ok("POST", "/hr/_doc", "{\"@timestamp\": 1}");
        ADMIN.ok("PUT", "/t-former", "{\"aliases\": {\"granted\": {}}}");
        List.of("t-later", "t-deleted", "t-open").forEach(index -> ADMIN.ok("PUT", "/" + index, ""));
        ADMIN.ok("PUT", "/_snapshot/r/aliases?wait_for_completion=true", "{\"indices\": \"hr,t-*\"}");
        ADMIN.ok("DELETE", "/t-former/_alias/granted", "");
        ADMIN.ok("PUT", "/t-later/_alias/restricted", "");
        ADMIN.ok("DELETE", "/t-deleted", "");
        Client restorer = user("restorer", """
            {"cluster_permissions": ["cluster:admin/snapshot/*"],
             "index_permissions": [
               {"index_patterns": ["copy*", "granted", ".ds-*", "t-later", "t-deleted", "t-open"], \
            "allowed_actions": ["*"]},
               {"index_patterns": ["hr", "restricted"], "allowed_actions": ["read"], \
            "dls": "{\\"match_none\\": {}}"}]}""");
        String body = """
            {"indices": "%s", "include_aliases": false, "rename_pattern": ".+", "rename_replacement": "copy"}""";

        for (String index : List.of(".ds-hr-000001", "t-later", "t-former", "t-deleted")) {
            assertThat(restorer.status("POST", "/_snapshot/r/aliases/_restore", body.formatted(index)))
                    .as(index)
                    .isEqualTo(403);
        }
        restorer.ok("POST", "/_snapshot/r/aliases/_restore?wait_for_completion=true", body.formatted("t-open"));
    }

    @Test
    void aUserCopiesOnlyWhatTheyMayReadInFull() {
        ADMIN.ok("PUT", "/_snapshot/r/all?wait_for_completion=true", "{\"include_security\": true}");
        Client operator = user("operator", """
                {"cluster_permissions": ["cluster:admin/snapshot/*"],
                 "index_permissions": [{"index_patterns": ["own*"], "allowed_actions": ["*"]},
                   {"index_patterns": ["secret"], "allowed_actions": ["*"], "fls": ["b"]}]}""");

        assertThat(operator.status(
                        "POST",
                        "/_snapshot/r/all/_restore",
                        "{\"rename_pattern\": \"secret\", \"rename_replacement\": \"own\"}"))
                .isEqualTo(403);
        assertThat(operator.status("POST", "/secret/_clone/own", "{}")).isEqualTo(403);
        assertThat(operator.status(
                        "POST",
                        "/_snapshot/r/all/_restore",
                        "{\"indices\": \"-*\", \"resources\": {\"roles\": \"*\"}}"))
                .isEqualTo(403);
        assertThat(operator.status(
                        "POST", "/_snapshot/r/all/_restore", "{\"indices\": \"-*\", \"include_global_state\": true}"))
                .isEqualTo(403);
        assertThat(operator.status("PUT", "/_snapshot/r/hashes", "{\"include_security\": true}"))
                .isEqualTo(403);
    }
}
