package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.diagon.storage.BlobStore;
import io.diagon.storage.S3BlobStore;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.Tools;
import io.diagon.testing.UnreliableS3;
import io.diagon.testing.promises.FailedRequestException;
import io.diagon.testing.promises.IndexState;
import io.diagon.testing.promises.Promise;
import io.diagon.testing.promises.PromiseTable;
import io.diagon.testing.promises.TableCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a secure cluster with an S3 server for {@code -Dendurance.minutes}. Each round damages blobs, injects faults
 * under load, and checks some cells of the table of promises. A violation does not end the run, so one run shows all.
 * The logs and the measurements are in {@code target/endurance}.
 */
@Tag("full")
class EnduranceTest {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("endurance.minutes", 90));
    /** Pools, caches and compiled code grow at first. A shorter run only prints the resources. */
    private static final Duration WARM_UP = Duration.ofMinutes(10);
    /** Idle threads, readers, tombstones and replaced files last for up to a minute. */
    private static final Duration SETTLING = Duration.ofSeconds(80);

    private static final Path REPORTS = Repository.ROOT.resolve("target/endurance");
    /** They are paused and cut off, but never killed: a new process would hide a leak. */
    private static final Set<String> MEASURED = Set.of("master-0", "data-node-0", "coordinator-0");

    private static final List<String> NODES = List.of(
            "master-0",
            "master-1",
            "master-2",
            "data-node-0",
            "data-node-1",
            "data-node-2",
            "search-node-0",
            "coordinator-0");
    private static final String REGISTERS = "registers";

    private final Random random = new Random(Suite.seed());
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final List<IndexState> states = new ArrayList<>(List.of(IndexState.values()));

    /** Surefire buffers the standard output, so a violation would show there only much later. */
    private PrintStream events;

    private LocalCluster cluster;
    private RestClient rest;
    private UnreliableS3 s3;
    private BlobStore bucket;
    private NetworkNemesis nemesis;
    private PromiseTable table;
    private List<ModelIndex> indices;
    private int round;
    private int faults;

    @Test
    void nothingIsLostWrongOrLeaked(@TempDir Path disk) throws Exception {
        assumeTrue(Namespaces.areAvailable(), "network namespaces need root, iproute2 and iptables");
        Tools.requirePrograms("minio");
        Files.createDirectories(REPORTS);
        Map<String, String> environment = new HashMap<>(UnreliableS3.environment());
        environment.put("JDK_JAVA_OPTIONS", Footprint.JVM_OPTIONS);
        try (Namespaces network = new Namespaces(NODES);
                var _ = events = new PrintStream(REPORTS.resolve("events.log").toFile(), StandardCharsets.UTF_8);
                var _ = s3 = new UnreliableS3(disk, Namespaces.OUTSIDE);
                var _ = bucket = new S3BlobStore(s3.settings(), "", _ -> {});
                var _ = cluster = LocalCluster.startInNamespaces(
                        network.hosts(),
                        environment,
                        List.of("--secure"),
                        LocalCluster.SHUTDOWN_OF_THE_CHART,
                        "--diagon.path.s3-endpoints=" + s3.endpoint())) {
            nemesis = new NetworkNemesis(cluster, network, MEASURED, random);
            attempt(this::run);
            for (String node : NODES) {
                Files.writeString(REPORTS.resolve(node + ".log"), cluster.log(node));
            }
        }
        assertThat(violations).isEmpty();
    }

    private void run() throws Exception {
        createIndices();
        Instant end = Instant.now().plus(DURATION);
        Map<String, Long> early = Map.of();
        if (DURATION.compareTo(WARM_UP) > 0) {
            runRoundsUntil(Instant.now().plus(WARM_UP));
            early = measure("early");
        }
        runRoundsUntil(end);
        Map<String, Long> late = measure("late");
        early.forEach((resource, before) -> attempt(() -> assertThat(late.get(resource))
                .as("%s, which was %d", resource, before)
                .isLessThanOrEqualTo(Math.ceilDiv(before * 11, 10))));
    }

    private void createIndices() {
        rest = cluster.rest();
        s3.setReliable(true);
        rest.put(
                "/_snapshot/s3",
                JsonMapper.shared().writeValueAsString(Map.of("type", "s3", "settings", s3.settings())));
        rest.put("/_cluster/settings", """
                {"persistent": {"cluster.remote_store": {"sweep_interval": "20s", "sweep_grace_period": "5s"}}}""");
        String uploaded = """
                "remote_store.repository": "s3", "remote_store.idle_after": "%s", "store.data_locality": "%s"
                """;
        indices = List.of(
                new ModelIndex(rest, "damaged", uploaded.formatted("-1", "full"), random.nextLong()),
                new ModelIndex(rest, "idling", uploaded.formatted("3s", "full"), random.nextLong()),
                new ModelIndex(rest, "cached", uploaded.formatted("3s", "partial"), random.nextLong()),
                new ModelIndex(rest, "ondisk", "\"remote_store.repository\": \"\"", random.nextLong()));
        rest.put("/" + REGISTERS, "{\"mappings\": {\"properties\": {\"value\": {\"type\": \"long\"}}}}");
        table = new PromiseTable(TableCluster.of(cluster, "s3"));
        Collections.shuffle(states, random);
    }

    private void runRoundsUntil(Instant end) throws Exception {
        setScrubInterval("10s");
        for (; Instant.now().isBefore(end); round++) {
            attempt(this::damageBlobs);
            for (int fault = 0; fault < 3; fault++) {
                underLoad(this::injectFault);
                awaitGreen();
                indices.forEach(index -> attempt(index::verify));
            }
            attempt(this::awaitRepair);
            underLoad(this::checkTable);
            MEASURED.forEach(node -> Footprint.collectGarbage(cluster.pid(node)));
            log(indices);
        }
    }

    /** Some indices get no writes, so that they become idle. */
    private void underLoad(Executable work) {
        AtomicBoolean isOver = new AtomicBoolean();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (ModelIndex index : indices) {
                boolean writes = random.nextInt(3) > 0;
                threads.execute(() -> attempt(() -> {
                    while (!isOver.get()) {
                        index.step(writes);
                        Thread.sleep(300);
                    }
                }));
            }
            attempt(work);
            isOver.set(true);
        }
    }

    private void injectFault() throws InterruptedException {
        DocumentClients clients = new DocumentClients(rest, REGISTERS, faults++ + "-", 8, random.nextLong());
        try (clients) {
            s3.setReliable(random.nextBoolean());
            nemesis.injectFault(Duration.ofSeconds(15));
        } finally {
            s3.setReliable(true);
        }
        Poll.until(
                "the registers are green",
                () -> rest.send(
                                        "GET",
                                        "/_cluster/health/" + REGISTERS + "?wait_for_status=green&wait_for_nodes="
                                                + NODES.size(),
                                        "")
                                .status()
                        == 200);
        clients.readAll();
        Histories.check(rest, REGISTERS, clients.histories());
    }

    private void checkTable() {
        IndexState state = states.get(round % states.size());
        Set<Promise> promises = EnumSet.allOf(Promise.class);
        promises.removeIf(_ -> random.nextBoolean());
        log(state + " " + promises);
        table.check(state, promises)
                .forEach((promise, failure) ->
                        report(new AssertionError(promise + " in " + state + ": " + failure, failure)));
    }

    /** This index is never idle and keeps its files, so an intact copy exists. */
    private void damageBlobs() throws IOException {
        String uuid = rest.text("GET", "/_cat/indices/damaged?h=uuid", "").strip();
        List<BlobStore.Blob> blobs = bucket.list("", blob -> blob.name().contains(uuid));
        for (BlobStore.Blob blob : blobs) {
            if (random.nextInt(3) > 0) {
                continue;
            }
            try (InputStream input = Channels.newInputStream(bucket.read(blob.name(), 0, blob.bytes()))) {
                byte[] content = input.readAllBytes();
                content[random.nextInt(content.length)] ^= 1;
                if (random.nextBoolean()) {
                    bucket.write(blob.name(), content);
                } else {
                    bucket.delete(List.of(blob));
                }
                log("damaged " + blob.name());
            } catch (NoSuchFileException swept) {
                log("swept meanwhile: " + blob.name());
            }
        }
    }

    /** A snapshot or its restore may fail until the scrub has come by. */
    private void awaitRepair() {
        Poll.until("the blobs are repaired", () -> {
            try {
                indices.getFirst().verifySnapshot("s3");
            } catch (FailedRequestException notYet) {
                log(notYet);
                return false;
            } catch (AssertionError wrong) {
                report(wrong);
            }
            return true;
        });
    }

    private void awaitGreen() {
        Poll.until("all nodes and copies are back", () -> {
            for (String node : cluster.crashedNodes()) {
                report(new AssertionError(node + " has crashed"));
                cluster.startNodes(node);
            }
            String wait = "wait_for_status=green&wait_for_no_relocating_shards=true&wait_for_nodes=" + NODES.size();
            assertThat(rest.send("GET", "/_cluster/health?" + wait, "").status())
                    .as(() ->
                            rest.send("GET", "/_cluster/allocation/explain", "").text())
                    .isEqualTo(200);
            // A circuit breaker of the coordinator may outlast a partition.
            return rest.get("/_stats/docs").at("/_shards/failed").asInt() == 0;
        });
    }

    /** Both measurements see the same leader, and the same copies on the data node, with one segment each. */
    private Map<String, Long> measure(String when) throws Exception {
        for (String leader = leader(); !MEASURED.contains(leader); leader = leader()) {
            cluster.killNode(leader);
            cluster.startNodes(leader);
        }
        rest.put("/*/_settings", """
                {"number_of_replicas": 0,
                 "routing.allocation": {"exclude._name": null, "require._name": "data-node-0"}}""");
        // The settings do not reach the index of the jobs. The balancer moves it to the empty nodes.
        Poll.until(
                "all shards have moved",
                () -> rest.text("GET", "/_cat/shards/*,-.*?h=node", "")
                        .lines()
                        .allMatch(node -> node.strip().equals("data-node-0")));
        // A shard that needs no merge would have two blobs: its old segment, and a manifest with the new settings.
        indices.forEach(ModelIndex::addSegments);
        rest.post("/_forcemerge?max_num_segments=1", "");
        setScrubInterval("1d"); // its reads keep threads alive
        Thread.sleep(SETTLING);
        rest.post("/_cache/clear?file=true", "");
        rest.post("/_cache/clear", "");
        Map<String, Long> resources = new TreeMap<>();
        for (String node : MEASURED) {
            Footprint.of(cluster.pid(node), REPORTS.resolve(node + "." + when))
                    .forEach((resource, amount) -> resources.put(node + " " + resource, amount));
        }
        List<String> files = Tools.run(
                        Map.of(), List.of("find", cluster.data("data-node-0").toString()))
                .lines()
                .toList();
        List<String> blobs = bucket.list("").stream().map(BlobStore.Blob::name).toList();
        Map.of("files", files, "blobs", blobs).forEach((kind, names) -> {
            resources.put(kind, (long) names.size());
            attempt(() -> Files.write(REPORTS.resolve(kind + "." + when), names));
        });
        log(when + " " + resources);
        rest.put("/*/_settings", "{\"number_of_replicas\": 1, \"routing.allocation.require._name\": null}");
        awaitGreen();
        return resources;
    }

    private void setScrubInterval(String interval) {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.scrub.interval\": \"" + interval + "\"}}");
    }

    private String leader() {
        awaitGreen();
        return rest.text("GET", "/_cat/master?h=node", "").strip();
    }

    private void attempt(Executable work) {
        try {
            work.execute();
        } catch (Throwable failure) {
            report(failure);
        }
    }

    private void report(Throwable violation) {
        violations.add("round " + round + ": " + violation);
        log("VIOLATION");
        violation.printStackTrace(events);
    }

    private void log(Object event) {
        events.println(LocalTime.now().withNano(0) + " round " + round + ": " + event);
    }
}
