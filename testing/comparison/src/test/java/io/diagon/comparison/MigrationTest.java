package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.storage.BlobStore;
import io.diagon.storage.S3BlobStore;
import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Relay;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import io.diagon.testing.UnreliableS3;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code diagon migrate} from OpenSearch. A relay plays the plugins, which its distribution for tests lacks. */
class MigrationTest extends MigrationCases {
    private static final Map<String, String> PLUGINS = Map.of(
            "/_plugins/_ism/policies", """
                {"total_policies": 1, "policies": [{"_id": "ages", "_seq_no": 4, "policy": {"policy_id": "ages", \
                "schema_version": 21,
                 "error_notification": null, "default_state": "hot", "ism_template": null,
                 "states": [{"name": "hot", "actions": [], "transitions": []}, {"name": "warm", "actions": [], \
                "transitions": []}]}}]}""",
            "/_plugins/_ism/explain", """
                {".ds-logs-000002": {"policy_id": "ages", "state": {"name": "warm", "start_time": 5000}},
             ".ds-logs-000003": {"policy_id": "ages", "policy_seq_no": 3},
             ".ds-logs-000004": {"policy_id": "ages", "policy_completed": true}, "total_managed_indices": 3}""",
            "/_plugins/_anomaly_detection/detectors/_search", "{\"hits\": {\"total\": {\"value\": 2}}}");

    /** The channel comes before its account, and the workflow before its monitor. */
    private static final Map<String, String> JOBS = Map.of(
            "/_plugins/_notifications/configs", """
                {"total_hits": 2, "config_list": [
                  {"config_id": "ops", "created_time_ms": 1, "config": {"name": "ops", "config_type": "email",
                   "is_enabled": true, "email": {"email_account_id": "smtp", "email_group_id_list": [],
                   "recipient_list": [{"recipient": "a@example.com"}]}}},
                  {"config_id": "smtp", "config": {"name": "smtp", "config_type": "smtp_account", "smtp_account":
                   {"host": "mail", "port": 25, "method": "none", "from_address": "b@example.com"}}}]}""",
            "/_plugins/_alerting/monitors/_search", """
                {"hits": {"total": {"value": 2}, "hits": [
                  {"_id": "flow", "_source": {"workflow": {"name": "flow", "workflow_type": "composite",
                   "enabled": false, "schedule": {"period": {"interval": 1, "unit": "DAYS"}}, "inputs":
                   [{"composite_input": {"sequence": {"delegates": [{"order": 1, "monitor_id": "M-1"}]}}}]}}},
                  {"_id": "M-1", "_source": {"type": "monitor", "schema_version": 8, "name": "errors",
                   "enabled": true, "enabled_time": 1, "schedule": {"period": {"interval": 1, "unit": "DAYS"}},
                   "inputs": [{"search": {"indices": ["sales"], "query": {"query": {"match_all": {}}}}}],
                   "triggers": [], "owner": "alerting"}}]}}""",
            "/_plugins/_transform", """
                {"total_transforms": 1, "transforms": [{"_id": "sums", "_seq_no": 3, "transform": {
                  "transform_id": "sums", "metadata_id": "x", "enabled": true, "continuous": true, "page_size": 9,
                  "schedule": {"interval": {"period": 1, "unit": "Days", "start_time": 1}},
                  "source_index": "sales", "target_index": "sales-sums",
                  "groups": [{"terms": {"source_field": "n", "target_field": "n"}}]}}]}""",
            "/_plugins/_rollup/jobs", """
                {"total_rollups": 1, "rollups": [{"_id": "days", "rollup": {"enabled": false, "page_size": 9,
                  "schedule": {"interval": {"period": 1, "unit": "Days", "start_time": 1, "schedule_delay": 0}},
                  "source_index": "sales", "target_index": "days", "delay": 0, "metrics": [],
                  "dimensions": [{"date_histogram": {"source_field": "day", "fixed_interval": "1d"}}]}}]}""");

    @Override
    RestClient startOld(LocalCluster cluster) {
        return BothServers.of(cluster).openSearch();
    }

    @AfterAll
    void emptyOld() {
        Stream.of(
                        "_data_stream/*",
                        "*",
                        "_index_template/*",
                        "_component_template/*",
                        "_template/*",
                        "_ingest/pipeline/*",
                        "_scripts/one")
                .forEach(path -> old.send("DELETE", "/" + path, ""));
    }

    private Relay withPlugins(Map<String, String> responses, UnaryOperator<String> edit) throws IOException {
        return new Relay(old, call -> {
            String fixed = responses.get(call.path().split("\\?", 2)[0]);
            RestClient.Response response = fixed == null ? call.forward() : new RestClient.Response(200, fixed);
            return new RestClient.Response(response.status(), edit.apply(response.text()));
        });
    }

    @Test
    void definitionsAndDataStreamsMoveAndNoPipelineRunsTwice() throws Exception {
        old.put(
                "/_scripts/one",
                "{\"script\": {\"lang\": \"painless\", \"source\": \"ctx.runs = (ctx.runs ?: 0) + 1\"}}");
        old.put("/_ingest/pipeline/count", "{\"processors\": [{\"script\": {\"id\": \"one\"}}]}");
        old.put(
                "/_component_template/counted",
                "{\"template\": {\"settings\": {\"final_pipeline\": \"count\", \"default_pipeline\": \"count\"}}}");
        old.put(
                "/_index_template/logs",
                "{\"index_patterns\": [\"logs\"], \"composed_of\": [\"counted\"], \"data_stream\": {}}");
        old.put(
                "/_template/legacy",
                "{\"index_patterns\": [\"legacy*\"], \"mappings\": {\"properties\": {\"a\": {\"type\": \"ip\"}}}}");
        for (int day = 1; day <= 3; day++) {
            old.post("/logs/_doc", "{\"@timestamp\": \"2026-01-0" + day + "\"}");
            old.post("/logs/_rollover", "");
        }
        old.ok("DELETE", "/.ds-logs-000001", "");
        try (Relay relay = withPlugins(PLUGINS, text -> text)) {
            assertThat(MigrateProcess.run(
                            0, home, "copy", "--from", relay.url(), "--to", diagon.base(), "--index", "logs"))
                    .contains("anomaly-detectors", "an older version");
        }
        assertEqualDocuments(List.of("logs"));
        for (String path : List.of(
                "/_scripts/one",
                "/_ingest/pipeline/count",
                "/_template/legacy",
                "/_component_template/counted",
                "/logs/_settings/*creation_date,*pipeline")) {
            assertThat(diagon.get(path)).as(path).isEqualTo(old.get(path));
        }
        assertThat(diagon.text("GET", "/_plugins/_ism/explain/.ds-logs-000002", ""))
                .contains("\"warm\"", "\"rolled_over\":true");
        assertThat(diagon.get("/_plugins/_ism/explain/.ds-logs-*")
                        .path("total_managed_indices")
                        .asInt())
                .isOne();
        assertThat(diagon.post("/logs/_rollover", "").path("new_index").asString())
                .isEqualTo(".ds-logs-000005");
    }

    @Test
    void jobsKeepTheirIdsAndRunOnlyAfterTheSwitch() throws Exception {
        old.put("/sales/_doc/1?refresh", "{\"n\": 1, \"day\": \"2026-01-01\"}");
        old.put("/sales-sums/_doc/other?refresh", "{\"n\": 1}");
        try (Relay relay = withPlugins(JOBS, text -> text)) {
            assertThat(MigrateProcess.run(
                            1, home, "copy", "--from", relay.url(), "--to", diagon.base(), "--index", "sales*"))
                    .containsPattern("blocks +transform +sums: .*index:sales-sums");

            MigrateProcess.run(0, home, "copy", "--from", relay.url(), "--to", diagon.base(), "--index", "sales");
            MigrateProcess.run(0, home, "follow", "--finish", "--from", relay.url(), "--to", diagon.base());
        }
        List<String> jobs =
                List.of("_alerting/monitors/M-1", "_alerting/workflows/flow", "_transform/sums", "_rollup/jobs/days");
        Function<String, Boolean> isEnabled =
                job -> diagon.get("/_plugins/" + job).findValue("enabled").asBoolean();
        assertThat(jobs).map(isEnabled).containsOnly(false);
        diagon.get("/_plugins/_notifications/configs/ops");

        MigrateProcess.run(0, home, "enable", "--to", diagon.base());

        assertThat(jobs).map(isEnabled).containsExactly(true, false, true, false);
        Poll.until(
                "the transform has run",
                () -> diagon.send("GET", "/sales-sums/_count", "").text().contains("\"count\":1,"));
        old.ok("DELETE", "/sales*", "");
    }

    @Tag("full")
    @Test
    void followRunsNoPipelineAfterAFailedChangeOfTheSettings() throws Exception {
        old.put("/_ingest/pipeline/twice", "{\"processors\": [{\"append\": {\"field\": \"runs\", \"value\": 1}}]}");
        old.put("/piped", "{\"settings\": {\"final_pipeline\": \"twice\"}}");
        old.put("/piped/_doc/1", "{}");
        MigrateProcess.run(0, home, "copy", "--from", old.base(), "--to", diagon.base(), "--index", "piped");
        old.put("/piped/_doc/2", "{}");
        AtomicBoolean hasFailed = new AtomicBoolean();
        try (Relay relay = new Relay(
                        diagon,
                        call -> call.method().equals("PUT")
                                        && call.path().contains("/piped/_settings")
                                        && !hasFailed.getAndSet(true)
                                ? diagon.send("GET", "/piped/_doc/missing", "")
                                : call.forward());
                var _ = MigrateProcess.start(home, "follow", "--from", old.base(), "--to", relay.url())) {
            Poll.until(
                    "the write has arrived",
                    () -> diagon.send("GET", "/piped/_doc/2", "").status() == 200);
        }
        assertThat(hasFailed).isTrue();
        assertThat(diagon.get("/piped/_source/2")).isEqualTo(old.get("/piped/_source/2"));
        old.ok("DELETE", "/piped", "");
    }

    @Tag("full")
    @Test
    void checkNamesEverythingThatBlocksAndCopyMovesNothing() throws Exception {
        old.put("/bad-source", "{\"mappings\": {\"_source\": {\"enabled\": false}}}");
        old.put("/bad-fields", "{\"mappings\": {\"_source\": {\"excludes\": [\"secret\"]}}}");
        old.put(
                "/bad-analyzer",
                "{\"mappings\": {\"properties\": {\"t\": {\"type\": \"text\", \"analyzer\": \"lithuanian\"}}}}");
        old.put("/bad-setting", "{\"settings\": {\"max_adjacency_matrix_filters\": 2000}}");
        old.put("/_scripts/bad-script", "{\"script\": {\"lang\": \"painless\", \"source\": \"new NoSuchClass()\"}}");
        old.put("/bad-name", "");
        diagon.put("/_index_template/streams", "{\"index_patterns\": [\"bad-name\"], \"data_stream\": {}}");
        Map<String, String> responses = new HashMap<>(PLUGINS);
        JOBS.forEach((path, response) -> responses.put(path, response.replace("match_all", "match_some")));
        responses.put("/_plugins/_security/api/roles", """
            {"reader": {"reserved": false, "hidden": false, "static": false, "cluster_permissions": [], \
            "tenant_permissions": [],
              "index_permissions": [{"index_patterns": ["a*"], "dls": "", "fls": [], "masked_fields": [], \
            "allowed_actions": ["read"]}]},
             "alerting_full_access": {"reserved": true, "static": false}}""");
        responses.put("/_plugins/_security/api/internalusers", """
            {"ann": {"hash": "", "backend_roles": [], "attributes": {}, "opendistro_security_roles": ["reader"]}, \
            "bob": {"hash": ""}}""");
        responses.put("/_plugins/_security/api/rolesmapping", "{\"all_access\": {\"backend_roles\": [\"admin\"]}}");
        Path users = Files.writeString(home.resolve("users.yml"), "ann:\n  hash: \"$2y$12$" + "a".repeat(53) + "\"\n");
        try (Relay relay = withPlugins(responses, text -> text.replace("lithuanian", "ik_max_word"))) {
            assertThat(MigrateProcess.run(
                            1,
                            home,
                            "check",
                            "--from",
                            relay.url(),
                            "--to",
                            diagon.base(),
                            "--index",
                            "bad-*,odd",
                            "--users",
                            users))
                    .containsPattern("blocks +feature +anomaly-detectors")
                    .containsPattern("changed +transform +sums")
                    .containsPattern("blocks +monitor +M-1: .*match_some")
                    .containsPattern("blocks +index +bad-source: _source is disabled")
                    .containsPattern("blocks +index +bad-fields: .*secret")
                    .containsPattern("blocks +index +bad-analyzer: .*ik_max_word")
                    .containsPattern("changed +index +bad-setting: drops index.max_adjacency_matrix_filters")
                    .containsPattern("blocks +index +bad-name: .*data streams")
                    .containsPattern("blocks +script +bad-script")
                    .containsPattern("blocks +user +bob")
                    .containsPattern("works +role_mapping +all_access")
                    .containsPattern("works +user +ann")
                    .containsPattern("works +role +reader")
                    .containsPattern("works +policy +ages")
                    .containsPattern("works +index +odd\n")
                    .doesNotContain("alerting_full_access");
        }
        assertThat(MigrateProcess.run(1, home, "copy", "--from", old.base(), "--to", diagon.base()))
                .contains("bad-source", "No document was copied");
        assertThat(diagon.get("/_cat/indices?format=json")).isEmpty();
        old.ok("DELETE", "/bad-*", "");
        old.ok("DELETE", "/_scripts/bad-script", "");
    }

    @Tag("full")
    @Test
    void aSnapshotIsReadFromAFaultyBucketAndADamagedOneIsRefused() throws Exception {
        Tools.requirePrograms("minio");
        Path repository = Path.of(snapshot("bucket"));
        List<Path> files = Directories.files(repository);
        try (UnreliableS3 s3 = new UnreliableS3(home.resolve("minio"))) {
            Map<String, String> settings =
                    Map.of("bucket", UnreliableS3.BUCKET, "endpoint", s3.endpoint(), "path_style_access", "true");
            try (BlobStore bucket = new S3BlobStore(settings, "a/b", _ -> {})) {
                files.parallelStream()
                        .filter(file -> !file.endsWith("index.latest"))
                        .forEach(file -> upload(bucket, repository, file));
            }
            MigrateProcess.run(
                    0,
                    home,
                    "copy",
                    "--snapshot",
                    "s3://" + UnreliableS3.BUCKET + "/a/b:first",
                    "--s3",
                    "endpoint=" + s3.endpoint(),
                    "--to",
                    diagon.base(),
                    "--index",
                    "odd-sorted");
        }
        assertEqualDocuments(List.of("odd-sorted"));
        for (Path file : files.stream()
                .filter(each -> each.getFileName().toString().startsWith("__"))
                .toList()) {
            byte[] bytes = Files.readAllBytes(file);
            for (int at = 100; at < bytes.length - 100; at += 500) {
                bytes[at] ^= 1;
            }
            Files.write(file, bytes);
        }
        assertThat(MigrateProcess.run(
                        1, home, "copy", "--snapshot", repository + ":first", "--to", diagon.base(), "--index", "odd"))
                .contains("the snapshot of [odd] cannot be read");
    }

    private static void upload(BlobStore bucket, Path repository, Path file) {
        try {
            bucket.write(repository.relativize(file).toString(), Files.readAllBytes(file));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Tag("full")
    @Test
    void followHidesNoRejectedUpdateAndDeletesNothingUnasked() throws Exception {
        diagon.put("/_plugins/_ism/policies/all", """
                {"policy": {"default_state": "a", "states": [{"name": "a"}],
                            "ism_template": {"index_patterns": ["strict"]}}}""");
        diagon.put("/_template/live", "{\"index_patterns\": [\"archive\"], \"aliases\": {\"live\": {}}}");
        old.put("/archive/_doc/1?refresh", "{}");
        MigrateProcess.run(0, home, "copy", "--from", old.base(), "--to", diagon.base(), "--index", "archive");
        old.ok("DELETE", "/archive", "");
        old.put("/strict", "{\"mappings\": {\"dynamic\": false}}");
        old.put("/strict/_doc/1?refresh", "{}");
        MigrateProcess.run(0, home, "copy", "--from", old.base(), "--to", diagon.base(), "--index", "strict");
        diagon.put("/strict/_mapping", "{\"properties\": {\"n\": {\"type\": \"long\"}}}");
        old.put("/strict/_doc/1?refresh", "{\"n\": \"word\"}");
        assertThat(MigrateProcess.run(
                        1, home, "follow", "--finish", "--force", "--from", old.base(), "--to", diagon.base()))
                .contains("different: strict");
        assertThat(diagon.get("/_plugins/_ism/explain/strict")
                        .path("total_managed_indices")
                        .asInt())
                .isZero();
        diagon.get("/archive/_doc/1");
        assertThat(diagon.get("/archive/_alias").at("/archive/aliases")).isEmpty();
        old.ok("DELETE", "/strict", "");
    }

    @Test
    @Tag("full")
    void compareFindsAPlantedDifferenceAndNoOther() throws Exception {
        MigrateProcess.run(0, home, "copy", "--from", old.base(), "--to", diagon.base(), "--index", "odd");
        Path requests = Files.writeString(home.resolve("requests"), """
            {"path": "/odd/_search", "body": {"query": {"match": {"text": "word7 word9"}}}}
            {"path": "/odd/_search", "body": {"size": 3, "sort": "_doc", "aggs": {"tags": {"terms": {"field": "tag"}}}}}
            {"path": "/odd/_search?q=tag:t2 OR tag:t3&sort=n"}
            {"path": "/odd/_msearch", "body": "{}\\n{\\"size\\": 0}\\n"}
            {"path": "/odd/_doc/missing"}
            {"method": "DELETE", "path": "/odd"}
            """);
        assertThat(MigrateProcess.run(
                        0, home, "compare", "--from", old.base(), "--to", diagon.base(), "--requests", requests))
                .contains("5 equal, 0 different", "1 writes");
        diagon.put("/odd/_doc/planted?refresh", "{\"tag\": \"<script>\"}");
        try (MigrateProcess proxy =
                MigrateProcess.start(home, "compare", "--from", old.base(), "--to", diagon.base(), "--listen", 0)) {
            Poll.until("the proxy listens", () -> proxy.output().contains(". Send"));
            RestClient client =
                    new RestClient("http://127.0.0.1:" + proxy.output().replaceAll("(?s).*on port (\\d+).*", "$1"));
            client.put("/through-proxy/_doc/1", "{}");
            assertThat(client.post("/odd/_count", "{\"query\": {\"term\": {\"tag\": \"<script>\"}}}")
                            .path("count")
                            .asInt())
                    .isZero();
            client.get("/odd/_count?q=tag:t1");
            proxy.process().toHandle().destroy();
            assertThat(proxy.await(1)).contains("1 equal, 1 different", "count 0 and 1");
        }
        assertThat(diagon.send("GET", "/through-proxy", "").status()).isEqualTo(404);
        assertThat(Files.readString(home.resolve("diagon-compare.html")))
                .contains("&lt;script&gt;", "<code>odd</code>")
                .doesNotContain("<script>");
    }
}
