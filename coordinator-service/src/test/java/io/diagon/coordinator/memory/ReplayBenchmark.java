package io.diagon.coordinator.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Measures a coordinator with the chart's heap in a cluster of 100 nodes and 10,000 shards. The nodes replay the
 * responses of one real node. Only {@code make bench-replay} runs it.
 */
class ReplayBenchmark {
    private static final int NODES = 100;
    private static final int SHARDS_OF_A_NODE = 100;
    private static final int BULKS = 40;
    private static final int BULK_DOCUMENTS = 5000;
    private static final int REPEATS = Integer.getInteger("diagon.repeats", 20);
    private static final String INDEX = """
            {"settings": {"number_of_shards": %d, "number_of_replicas": 0, "refresh_interval": -1},
             "mappings": {"properties": {"time": {"type": "date"}, "host": {"type": "keyword"},
                                         "region": {"type": "keyword"}, "size": {"type": "long"}}}}""";
    private static final String SEARCHES = """
            newest ten hits | {"sort": {"time": "desc"}, "track_total_hits": true}
            hours and their statistics | "date_histogram": {"field": "time", "fixed_interval": "1h"} | stats | size
            10 terms with a mean | "terms": {"field": "host"} | avg | size
            1,000 terms with a mean | "terms": {"field": "host", "size": 1000} | avg | size
            100 terms with percentiles | "terms": {"field": "host", "size": 100} | percentiles | size
            regions with cardinality | "terms": {"field": "region", "size": 30} | cardinality | host""";
    private static final String AGGREGATION = """
            {"size": 0, "track_total_hits": true, "aggs": {"a": {%s, "aggs": {"m": {"%s": {"field": "%s"}}}}}}""";

    @Test
    void measure() throws IOException {
        try (LocalCluster cluster = LocalCluster.startForMeasurement(1);
                ReplayingNodes nodes = new ReplayingNodes(fill(cluster), cluster.grpcPort("data-node-0"));
                CoordinatorProcess coordinator = new CoordinatorProcess(
                        nodes.state(NODES),
                        List.of("-Xmx512m"),
                        "--diagon.worker.enabled=false", // the figures are those of one process
                        "--logging.level.root=warn",
                        "--diagon.search.node.unresponsive-after=1m")) {
            System.out.println(
                    "| Search | ms | ms of CPU | MB allocated | peak MB of the process |\n|---|---:|---:|---:|---:|");
            for (String line : SEARCHES.lines().toList()) {
                String[] parts = line.split(" \\| ");
                measure(
                        coordinator,
                        parts[0],
                        parts.length == 2 ? parts[1] : AGGREGATION.formatted(parts[1], parts[2], parts[3]));
            }
        }
    }

    /** Two weeks of logs from 10,000 hosts. */
    private static ClusterStateMessage fill(LocalCluster cluster) throws IOException {
        cluster.rest().put("/logs", INDEX.formatted(SHARDS_OF_A_NODE));
        Random random = new Random(1);
        for (int bulk = 0; bulk < BULKS; bulk++) {
            StringBuilder lines = new StringBuilder();
            for (int i = 0; i < BULK_DOCUMENTS; i++) {
                lines.append("{\"index\":{}}\n{\"time\":%d,\"host\":\"host-%d\",\"region\":\"r%d\",\"size\":%d}\n"
                        .formatted(
                                1_700_000_000_000L + random.nextInt(14 * 86_400_000),
                                random.nextInt(10_000),
                                random.nextInt(25),
                                random.nextInt(3000)));
            }
            cluster.rest().post("/logs/_bulk?filter_path=errors", lines.toString());
        }
        cluster.rest().post("/logs/_refresh", "");
        URLConnection state = URI.create(cluster.http("master-0").base() + "/cluster/state")
                .toURL()
                .openConnection();
        state.setRequestProperty("Accept", "application/x-protobuf");
        return ClusterStateMessage.parseFrom(state.getInputStream());
    }

    private static void measure(CoordinatorProcess coordinator, String name, String body) throws IOException {
        RestClient rest = new RestClient("http://127.0.0.1:" + coordinator.port());
        repeat(rest, body);
        double allocated = allocatedBytes(rest);
        long cpu = cpuMillis(coordinator);
        long start = System.nanoTime();
        repeat(rest, body);
        String status = Files.readString(Path.of("/proc/" + coordinator.pid() + "/status"));
        System.out.printf(
                "| %s | %.0f | %d | %.0f | %d |%n",
                name,
                (System.nanoTime() - start) / 1e6 / REPEATS,
                (cpuMillis(coordinator) - cpu) / REPEATS,
                (allocatedBytes(rest) - allocated) / 1e6 / REPEATS,
                Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1")) / 1024);
    }

    private static void repeat(RestClient rest, String body) {
        for (int i = 0; i < REPEATS; i++) {
            JsonNode response = rest.search("replay-*", body);
            assertThat(response.at("/hits/total/value").asInt())
                    .as("%s", response.get("_shards"))
                    .isEqualTo(NODES * BULKS * BULK_DOCUMENTS);
        }
    }

    private static long cpuMillis(CoordinatorProcess coordinator) {
        return ProcessHandle.of(coordinator.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow()
                .toMillis();
    }

    private static double allocatedBytes(RestClient rest) {
        return rest.text("GET", "/actuator/prometheus", "")
                .lines()
                .filter(line -> line.startsWith("jvm_gc_memory_allocated_bytes_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
