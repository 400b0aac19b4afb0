package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Causes each accident of {@code docs/guides/operations/accidents.md}, and follows its drill. The file has over 400
 * lines because it mirrors that page.
 */
@Tag("full")
@ParameterizedClass(name = "with a bucket: {0}")
@ValueSource(booleans = {false, true})
class AccidentsTest {
    private static final String MASTER = "master-0";
    private static final String NODE = "data-node-0";
    private static final String OTHER = "data-node-1";

    /** The engine looks for a dot in the name of each unmapped field of a document. */
    private static final String CRASHING_LIBRARY = """
        #include <signal.h>
        #include <string.h>
        void* memchr(const void* bytes, int wanted, size_t length) {
          const unsigned char* at = bytes;
          static const char poison[] = "crash_the_engine";
          size_t same = 0;
          while (length == sizeof poison - 1 && same < length && at[same] == poison[same]) same++;
          if (same > 0 && same == length) raise(SIGSEGV);
          for (size_t i = 0; i < length; i++) if (at[i] == (unsigned char) wanted) return (void*) (at + i);
          return 0;
        }
        """;

    private final boolean hasBucket;
    private final LocalCluster cluster;
    private final RestClient rest;

    AccidentsTest(boolean hasBucket) {
        this.hasBucket = hasBucket;
        this.cluster = LocalCluster.start(1, 1, hasBucket ? UploadedIndex.BUCKET : "");
        this.rest = cluster.rest();
    }

    @AfterEach
    void stop() {
        try (cluster) {
            assertThat(cluster.crashedNodes()).isEmpty();
        }
    }

    private String create(String index, int replicas) {
        rest.put(
                "/" + index,
                "{\"settings\": {\"number_of_shards\": 1, \"max_result_window\": 200000, \"number_of_replicas\": "
                        + replicas + "}}");
        rest.get("/_cluster/health/" + index + "?wait_for_status=green");
        return rest.get("/" + index + "/_settings")
                .at("/" + index + "/settings/index/uuid")
                .asString();
    }

    private void write(String index, int from, int to) {
        rest.bulk(
                "/" + index + "/_bulk",
                IntStream.range(from, to)
                        .mapToObj(id -> "{\"index\": {\"_id\": \"%1$d\"}}\n{\"a\": \"<%1$d>\"}\n".formatted(id))
                        .collect(Collectors.joining()));
    }

    /** With a bucket, a snapshot makes the primaries upload. */
    private void upload() {
        if (hasBucket) {
            assertThat(rest.text(
                            "PUT", "/_snapshot/remote-store/" + UUID.randomUUID() + "?wait_for_completion=true", ""))
                    .contains("SUCCESS");
        }
    }

    private int count(String index) {
        rest.post("/" + index + "/_refresh", "");
        return rest.get("/" + index + "/_count").get("count").asInt();
    }

    private void loseTheMaster() {
        cluster.killNode(MASTER);
        Directories.remove(cluster.data(MASTER));
        cluster.startNodes(MASTER);
    }

    @Test
    void theMastersHaveLostTheirVolumes() {
        cluster.startNodes(OTHER);
        create("books", 1);
        write("books", 0, 100);
        upload();
        rest.put("/_ingest/pipeline/kept", "{\"processors\": []}");
        String uuid = rest.get("/").get("cluster_uuid").asString();
        cluster.killNode(OTHER);

        loseTheMaster();

        Poll.until(
                "the health names the cluster",
                () -> rest.send("GET", "/_cluster/health", "").text().contains("diagon.cluster.adopt=" + uuid));
        Poll.until("the data node is refused", () -> cluster.log(MASTER).contains("node is refused [" + NODE));
        assertThat(rest.send("PUT", "/new?master_timeout=1s", "").status()).isEqualTo(503);

        Drill drill = new Drill("The masters have lost their volumes").with("UUID", uuid);
        cluster.stopNode(MASTER);
        cluster.startNodes(Map.of("DIAGON_NODE_ARGS", drill.next()), MASTER, OTHER);
        drill.finish(rest);

        write("books", 100, 200);
        assertThat(count("books")).isEqualTo(200);
        rest.get("/_ingest/pipeline/kept");
        if (hasBucket) {
            cluster.runDrill(new Drill("backup.md", "Take the repositories over")
                    .with("REPOSITORY", "remote-store")
                    .script());
        }
        upload();
        ReplicaComparison.expect(rest, "books");
        cluster.stopNode(MASTER);
        cluster.killNode(NODE);
        cluster.startNodes(MASTER, NODE);
        ReplicaComparison.expect(rest, "books");
    }

    @Test
    void rebuiltMastersWaitForANodeThatTheFirstStateLacks() {
        cluster.startNodes(OTHER);
        cluster.awaitNodes(2);
        create("books", 1);
        String uuid = rest.get("/").get("cluster_uuid").asString();
        cluster.killNode(NODE);
        cluster.awaitNodes(1);
        create("witness", 0);
        cluster.killNode(OTHER);
        cluster.startNodes(NODE);
        write("books", 0, 100);
        List.of(MASTER, NODE, "coordinator-0").forEach(cluster::killNode);
        Directories.remove(cluster.data(MASTER));

        cluster.startNodes(Map.of("DIAGON_NODE_ARGS", "--diagon.cluster.adopt=" + uuid), MASTER);
        int logged = cluster.log(OTHER).length();
        Thread.ofPlatform().start(() -> cluster.startNodes(OTHER));
        Poll.until("the stale node runs", () -> cluster.log(OTHER).indexOf("data node started", logged) >= 0);
        cluster.startNodes(NODE, "coordinator-0");
        // The replica waits a minute for the node that has left.
        rest.get("/_cluster/health/books?wait_for_status=green&timeout=120s");
        assertThat(count("books")).isEqualTo(100);
    }

    @Test
    void aDataNodeHasIndicesOfAnotherCluster() {
        String kept = create("kept", 0);
        String unwanted = create("unwanted", 0);
        write("kept", 0, 100);
        upload();
        cluster.killNode(NODE);
        cluster.killNode("coordinator-0");
        loseTheMaster();

        Drill drill = new Drill("A data node has indices of another cluster");
        Tools.run(Map.of(), List.of("bash", "-c", "cd " + cluster.data(NODE) + " && " + drill.next()));
        cluster.startNodes(NODE, "coordinator-0");
        cluster.awaitNodes(1);

        assertThat(drill.request(rest).json().findValuesAsString("index_uuid"))
                .containsExactlyInAnyOrder(kept, unwanted);
        assertThat(rest.send("POST", "/_dangling/" + kept, "").text()).contains("accept_data_loss must be set to true");
        drill.with("INDEX_UUID", kept).request(rest);
        drill.with("INDEX_UUID", unwanted).finish(rest);

        rest.get("/_cluster/health/kept?wait_for_status=green");
        write("kept", 100, 110);
        assertThat(count("kept")).isEqualTo(110);
        assertThat(rest.get("/_dangling").get("dangling_indices")).isEmpty();
        assertThat(cluster.data(NODE).resolve("indices").resolve(unwanted)).doesNotExist();
    }

    /** The stale copy knows the first cluster, whose state has a higher version than that of the second. */
    @Test
    void aDanglingIndexIsImportedFromItsNewestCopy() throws IOException {
        cluster.startNodes(OTHER);
        cluster.awaitNodes(2);
        String books = create("books", 1);
        write("books", 0, 100);
        upload();
        IntStream.range(0, 50).forEach(n -> rest.put("/_ingest/pipeline/" + n, "{\"processors\": []}"));
        String first = rest.get("/").get("cluster_uuid").asString();
        cluster.killNode(OTHER);
        cluster.killNode(MASTER);
        Directories.remove(cluster.data(MASTER));
        cluster.startNodes(
                Map.of("DIAGON_NODE_ARGS", "--diagon.cluster.adopt-wait=1s --diagon.cluster.adopt=" + first), MASTER);
        Poll.until(
                "the adoption has ended",
                () -> rest.send("GET", "/_cluster/health/books?wait_for_status=yellow", "")
                                .status()
                        == 200);
        write("books", 100, 200);
        cluster.killNode(NODE);
        cluster.killNode("coordinator-0");
        loseTheMaster();
        for (String node : List.of(NODE, OTHER)) {
            Path state = cluster.data(node).resolve("cluster-state");
            Files.move(state, state.resolveSibling("cluster-state.detached"));
        }
        cluster.startNodes(OTHER, "coordinator-0");
        cluster.startNodes(NODE);
        cluster.awaitNodes(2);

        if (hasBucket) {
            assertThat(rest.send("POST", "/_dangling/" + books + "?accept_data_loss=true&repository=remote-store", "")
                            .text())
                    .contains("newer copies");
        }
        rest.post("/_dangling/" + books + "?accept_data_loss=true", "");

        rest.get("/_cluster/health/books?wait_for_status=green");
        assertThat(count("books")).isEqualTo(200);
    }

    private SmallDisk moveToSmallDisk(String node) throws Exception {
        assumeTrue(SmallDisk.mayMount(), "a full disk can only be tried where file systems can be mounted");
        cluster.killNode(node);
        Path aside = cluster.data(node + ".aside");
        Files.move(cluster.data(node), aside);
        SmallDisk disk = SmallDisk.mount(cluster.data(node), 64);
        Tools.run(
                Map.of(),
                List.of("cp", "-aT", aside.toString(), cluster.data(node).toString()));
        cluster.startNodes(node);
        return disk;
    }

    @Test
    void theDiskOfAMasterIsFull() throws Exception {
        try (SmallDisk disk = moveToSmallDisk(MASTER)) {
            create("before", 0);
            disk.fill(0);
            String large = "{\"description\": \"" + "x".repeat(500_000) + "\", \"processors\": []}";
            Poll.until(
                    "the log fails",
                    () -> rest.send("PUT", "/_ingest/pipeline/" + System.nanoTime() + "?master_timeout=2s", large)
                                    .status()
                            >= 500);
            Poll.until(
                    "the master is not ready",
                    () -> cluster.http(MASTER)
                                    .send("GET", "/actuator/health/readiness", "")
                                    .status()
                            == 503);
            Poll.until(
                    "the duty fails",
                    () -> cluster.http(MASTER)
                            .text("GET", "/actuator/prometheus", "")
                            .matches("(?s).*diagon_cluster_duties_failing\\S* 1.*"));

            disk.free();
            new Drill("The disk of a master is full").finish(rest);

            create("after", 0);
            write("before", 0, 1);
            cluster.killNode(MASTER);
        }
    }

    @Test
    void theDiskOfADataNodeIsFull() throws Exception {
        try (SmallDisk disk = moveToSmallDisk(NODE)) {
            create("books", 0);
            cluster.startNodes(OTHER);
            rest.put("/books/_settings", "{\"number_of_replicas\": 1, \"allocation.max_retries\": 1}");
            rest.get("/_cluster/health/books?wait_for_status=green");
            write("books", 0, 10);
            upload();

            disk.fill(0);
            for (int id = 10; id < 200; id++) {
                write("books", id, id + 1);
            }
            Poll.until(
                    "the replica has used up its retries",
                    () -> rest.send("GET", "/_cluster/allocation/explain", "")
                            .text()
                            .contains("maximum number of retries"));
            disk.free();
            new Drill("The disk of a data node is full").with("INDEX", "books").finish(rest);

            assertThat(count("books")).isEqualTo(200);
            ReplicaComparison.expect(rest, "books");
            cluster.killNode(NODE);
        }
    }

    @Test
    void theOnlyCopyOfAShardIsDamaged() throws IOException {
        String uuid = create("books", 0);
        write("books", 0, 5000);
        upload();
        rest.post("/books/_flush", "");
        write("books", 5000, 5010);
        rest.post("/books/_flush", "");
        write("books", 5010, 5100);
        cluster.killNode(NODE);
        Path shard = cluster.data(NODE).resolve("indices").resolve(uuid).resolve("0");
        Path segment = Repository.files(shard.resolve("engine"), ".seg").get(1);
        flip(segment, (int) Files.size(segment) / 2);
        if (hasBucket) {
            Path uploaded = Repository.files(shard.resolve("engine"), ".seg").getFirst();
            flip(uploaded, (int) Files.size(uploaded) / 2);
        }
        Path log = Repository.files(shard.resolve("translog"), ".tlog").getLast();
        String records = Files.readString(log, StandardCharsets.ISO_8859_1);
        flip(log, records.indexOf("<5050>"));
        flip(log, records.indexOf("<5099>"));
        cluster.startNodes(NODE);
        Poll.until(
                "the copy is given up",
                () -> rest.send("GET", "/_cluster/allocation/explain", "")
                        .text()
                        .contains("corrupt_index_exception"));

        String recovery = new Drill("The only copy of a shard is damaged")
                .with("INDEX", "books")
                .with("NODE", NODE)
                .finish(rest)
                .text();

        assertThat(recovery)
                .contains(
                        "[10] documents of segment",
                        "sequence numbers [5050] to [5050]",
                        "from sequence number [5099] on");
        assertThat(count("books")).isEqualTo(5088);
        write("books", 6000, 6010);
        cluster.killNode(NODE);
        cluster.startNodes(NODE, OTHER);
        rest.put("/books/_settings", "{\"number_of_replicas\": 1}");
        ReplicaComparison.expect(rest, "books");
        assertThat(count("books")).isEqualTo(5098);
    }

    @Test
    void lostDocumentsAreCopiedBackIntoAnEmptyPrimary() {
        create("orders", 0);
        write("orders", 0, 100);
        rest.put("/_snapshot/backup", "{\"type\": \"fs\", \"settings\": {\"location\": \"backup\"}}");
        rest.put("/_snapshot/backup/first?wait_for_completion=true", "");
        upload();
        rest.post("/_cluster/reroute", """
                {"commands": [{"cancel": {"index": "orders", "shard": 0, "node": "%1$s", "allow_primary": true}},
                  {"allocate_empty_primary": {"index": "orders", "shard": 0, "node": "%1$s", \
                "accept_data_loss": true}}]}""".formatted(NODE));
        rest.get("/_cluster/health/orders?wait_for_status=green");
        assertThat(count("orders")).isEqualTo(hasBucket ? 100 : 0);
        rest.put("/orders/_doc/0", "{\"a\": \"newer\"}");

        cluster.runDrill(new Drill("snapshots.md", "Restore one index").script()
                + new Drill("snapshots.md", "Copy lost documents back").script());

        assertThat(count("orders")).isEqualTo(100);
        assertThat(rest.text("GET", "/orders/_source/0", "")).contains("newer");
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void anOperationCrashesTheEngine(@TempDir Path temporary) throws Exception {
        create("books", 0);
        write("books", 0, 50);
        upload();
        rest.put("/books/_mapping", "{\"dynamic\": false}");
        rest.put("/books/_doc/poison", "{\"crash_the_engine\": 1}");
        write("books", 50, 100);
        cluster.killNode(NODE);
        Map<String, String> crashing = Map.of(
                "LD_PRELOAD",
                CrashingLibrary.compile(temporary, CRASHING_LIBRARY, "libc.so.6")
                        .toString());
        Poll.until(
                "the copy is quarantined",
                () -> restartIfDown(crashing) && cluster.log(NODE).contains("QUARANTINED"));
        Poll.until(
                "the shard is red",
                () -> rest.send("GET", "/_cluster/allocation/explain", "")
                        .text()
                        .contains("unassigned"));

        Drill drill = new Drill("An operation crashes the engine")
                .with("INDEX", "books")
                .with("NODE", NODE);
        drill.request(rest);
        Poll.until(
                "the salvage has ended",
                () -> restartIfDown(crashing) && cluster.log(NODE).contains("salvage of [books]"));

        assertThat(drill.finish(rest).text()).contains("on the document [poison]: it crashes the engine");
        assertThat(count("books")).isEqualTo(100);
    }

    /** Does what Kubernetes would. The start fails if the node crashes during it. */
    private boolean restartIfDown(Map<String, String> environment) {
        try {
            cluster.startNodes(environment, NODE);
            return true;
        } catch (IllegalStateException crashed) {
            return false;
        }
    }

    @Test
    void theMastersRestartWhileDataNodesAreDown() {
        create("books", 0);
        cluster.killNode(MASTER);
        cluster.killNode(NODE);
        // Without the probe, the node would stay for this long.
        cluster.startNodes(Map.of("DIAGON_NODE_ARGS", "--diagon.failure-detector.timeout=1h"), MASTER);

        Poll.until(
                "the index is red",
                () -> new Drill("The masters restart while data nodes are down")
                        .with("INDEX", "books")
                        .finish(rest)
                        .text()
                        .contains("\"red\""));
    }

    @Test
    void mastersAreAddedAndRemoved() {
        create("books", 0);
        // The start waits until the new masters are ready, which they are when they have been added.
        Thread starting = Thread.ofPlatform()
                .start(() -> cluster.startNodes(Map.of("DIAGON_PEERS", peers(MASTER)), "master-1", "master-2"));
        Poll.until("the new masters wait", () -> cluster.processes().containsKey("master-2"));
        setMasters(MASTER, "master-1", "master-2");
        Poll.until("the new masters are ready", () -> !starting.isAlive());
        cluster.killNode(NODE);
        cluster.killNode("coordinator-0");
        cluster.startNodes(NODE, "coordinator-0");

        cluster.killNode(MASTER);
        Poll.until(
                "the new masters lead",
                () -> rest.send("PUT", "/books/_mapping?master_timeout=2s", "{\"_meta\": {\"a\": 1}}")
                                .status()
                        == 200);
        cluster.startNodes(MASTER);

        setMasters("master-2");
        cluster.killNode(MASTER);
        cluster.killNode("master-1");
        create("after", 0);

        String setting = "{\"persistent\": {\"cluster.masters\": \"nobody@127.0.0.1:1:%d\"}}";
        assertThat(rest.send("PUT", "/_cluster/settings", setting.formatted(99_999))
                        .status())
                .isEqualTo(400);
        rest.put("/_cluster/settings", setting.formatted(2));
        Poll.until(
                "the health shows the failure",
                () -> rest.get("/_cluster/health")
                        .path("failing_cluster_manager_duties")
                        .toString()
                        .contains("change_masters"));
        create("still", 0);
    }

    private void setMasters(String... names) {
        new Drill("Add or remove a master").with("MASTERS", peers(names)).finish(rest);
        Poll.until(
                "the cluster has these masters",
                () -> rest.text("GET", "/_cat/nodes?h=name", "")
                        .lines()
                        .map(String::strip)
                        .filter(name -> name.startsWith("master-"))
                        .collect(Collectors.toSet())
                        .equals(Set.of(names)));
    }

    private String peers(String... names) {
        return Stream.of(names)
                .map(name -> name + "@127.0.0.1:" + cluster.port(name, "raft") + ":" + cluster.grpcPort(name))
                .collect(Collectors.joining(","));
    }
}
