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
    void aRestoreIntoADataStreamNeedsThePermissionToWrite() {
        ADMIN.ok("PUT", "/_index_template/ds", "{\"index_patterns\": [\"ds-*\"], \"data_stream\": {}}");
        List.of("ds-own", "ds-other").forEach(name -> ADMIN.ok("POST", "/" + name + "/_doc", "{\"@timestamp\": 1}"));
        List.of("ds-own", "ds-other").forEach(name -> ADMIN.ok("POST", "/" + name + "/_rollover", ""));
        ADMIN.ok("PUT", "/_snapshot/r/streams?wait_for_completion=true", "{\"indices\": \"ds-own\"}");
        ADMIN.ok("POST", "/.ds-ds-other-000001/_close", "");
        Client planter = user("planter", """
            {"cluster_permissions": ["cluster:admin/snapshot/*"],
             "index_permissions": [{"index_patterns": ["ds-own"], "allowed_actions": ["*"]},
               {"index_patterns": ["*ds-other*"], "allowed_actions": ["indices:admin/*"]}]}""");
        String body = "{\"indices\": \"%s\", \"rename_pattern\": \"own\", \"rename_replacement\": \"other\"}";

        // The second one would replace the closed index, and inherit its data stream.
        assertThat(List.of("ds-own", ".ds-ds-own-000001"))
                .allSatisfy(source -> assertThat(
                                planter.send("POST", "/_snapshot/r/streams/_restore", body.formatted(source))
                                        .body())
                        .contains("no permissions for [indices:data/write/index]"));
        ADMIN.ok("DELETE", "/_data_stream/ds-*", "");
    }

    @Test
    void aCopyInheritsNoRepositoryAndAnIndexCanLeaveIt() {
        Client heir = user("heir", LedgerTest.ROLE.formatted(""));
        ADMIN.ok("PUT", "/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"left\"}}");
        ADMIN.ok("PUT", "/uploaded", """
    {"settings": {"remote_store": {"repository": "bucket", "upload_interval": "1s"},
                  "store.data_locality": "partial"}}""");
        ADMIN.ok("PUT", "/uploaded/_doc/1?refresh", "{}");
        ADMIN.ok("PUT", "/_snapshot/bucket/uploads?wait_for_completion=true", "{\"indices\": \"uploaded\"}");
        ADMIN.ok("PUT", "/uploaded/_doc/2", "{}");
        ADMIN.ok("PUT", "/uploaded/_block/write", "");
        ADMIN.ok("PUT", "/_snapshot/r/move?wait_for_completion=true", "{\"indices\": \"uploaded\"}");
        String restore = "/_snapshot/r/move/_restore?wait_for_completion=true";

        assertThat(List.of(
                        heir.send("POST", "/uploaded/_clone/heir", "").body(),
                        heir.send("POST", restore, "{\"rename_pattern\": \".+\", \"rename_replacement\": \"heir\"}")
                                .body()))
                .allMatch(body -> body.contains("no permissions for [cluster:admin/snapshot/create]"));

        ADMIN.ok("POST", "/uploaded/_close", "");
        ADMIN.ok("POST", restore, """
    {"index_settings": {"index.remote_store.repository": "", "index.blocks.write": false}}""");
        ADMIN.ok("PUT", "/uploaded/_doc/3?refresh", "{}");
        assertThat(ADMIN.ok("GET", "/uploaded/_settings", "").toString()).doesNotContain("bucket");
        assertThat(ADMIN.ok("GET", "/uploaded/_count", "").path("count").asInt())
                .isEqualTo(3);
        ADMIN.ok("DELETE", "/uploaded", "");
    }

    @Test
    void onlyUsersWhoMayTakeSnapshotsChooseTheRepositoryOfAnIndex() {
        Client owner = user("owner", """
            {"cluster_permissions": ["cluster:admin/snapshot/restore", "*template*", "*/ism/*", "*/snapshot_man*"],
             "index_permissions": [{"index_patterns": ["*"], "allowed_actions": ["*"]}]}""");
        String policy = """
            {"policy": {"description": "", "default_state": "a", "states": [{"name": "a", "actions": [%s]}]}}""";
        String move = policy.formatted("{\"remote_store\": {\"repository\": \"r\"}}");
        String copy = policy.formatted("{\"snapshot\": {\"repository\": \"r\", \"snapshot\": \"s\"}}");
        String settings = "{\"remote_store.repository\": \"r\"}";
        owner.ok("PUT", "/mine-1", "{\"aliases\": {\"mine\": {}}, \"settings\": {\"blocks.write\": true}}");
        ADMIN.ok("PUT", "/_snapshot/r/mine?wait_for_completion=true", "{\"indices\": \"mine-1\"}");
        ADMIN.ok("PUT", "/_plugins/_ism/policies/move", move);
        ADMIN.ok("PUT", "/_component_template/bucket", "{\"template\": {\"settings\": " + settings + "}}");

        assertThat("""
            PUT /mine-new {"settings": %1$s}
            PUT /mine-1/_settings %1$s
            POST /mine-1/_clone/mine-clone {"settings": %1$s}
            POST /mine/_rollover {"settings": %1$s}
            PUT /_template/mine {"index_patterns": ["mine-old*"], "settings": %1$s}
            PUT /_index_template/mine {"index_patterns": ["mine-next*"], "template": {"settings": %1$s}}
            PUT /_component_template/mine {"template": {"settings": %1$s}}
            PUT /_index_template/mine {"index_patterns": ["mine-next*"], "composed_of": ["bucket"]}
            POST /_plugins/_sm/policies/own {"snapshot_config": {"repository": "r"}, \
            "creation": {"schedule": {"cron": {"expression": "0 0 1 1 *", "timezone": "UTC"}}}}
            POST /_snapshot/r/mine/_restore {"rename_pattern": "1", "rename_replacement": "9", "index_settings": %1$s}
            PUT /_plugins/_ism/policies/own-move %2$s
            PUT /_plugins/_ism/policies/own-copy %3$s
            POST /_plugins/_ism/add/mine-1 {"policy_id": "move"}
            """.formatted(settings, move, copy).lines().map(line -> line.split(" ", 3)))
                .allSatisfy(request -> assertThat(
                                owner.send(request[0], request[1], request[2]).body())
                        .contains("no permissions for [cluster:admin/snapshot/create]"));

        ADMIN.ok("PUT", "/_cluster/settings", "{\"transient\": {\"cluster.remote_store.repository\": \"r\"}}");
        owner.ok("PUT", "/_component_template/mine", "{\"template\": {\"settings\": " + settings + "}}");
        ADMIN.ok("PUT", "/_cluster/settings", "{\"transient\": {\"cluster.remote_store.repository\": null}}");
        List.of("/mine-1", "/_component_template/mine", "/_component_template/bucket", "/_plugins/_ism/policies/move")
                .forEach(path -> ADMIN.ok("DELETE", path, ""));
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
