package io.diagon.benchmarks.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** An OpenSearch cluster with the unchanged distribution, and the field type {@code murmur3}. */
public final class OpenSearchServer extends ProcessServer {
    /** Where {@code testing/benchmarks/opensearch/pom.xml} unpacks the distribution. */
    public static final Path DISTRIBUTION = Path.of("testing/benchmarks/opensearch/target/opensearch");

    private static final String NOBODY = "nobody";

    private OpenSearchServer(Path directory, int port) {
        super(directory, port);
    }

    /** @param heap of each node's JVM, such as 4g */
    public static OpenSearchServer start(int nodes, String heap) throws IOException, InterruptedException {
        return start(DISTRIBUTION, nodes, heap);
    }

    static OpenSearchServer start(Path distribution, int nodes, String heap) throws IOException, InterruptedException {
        return launch(distribution, nodes, "-Xms" + heap + " -Xmx" + heap);
    }

    /**
     * Starts one node that is cheap for a few thousand requests: without the optimizing compiler, and without threads
     * that collect garbage. Lucene's hashes get a fixed seed, because some answers depend on them.
     */
    public static OpenSearchServer startForTests() throws IOException, InterruptedException {
        return launch(
                DISTRIBUTION,
                1,
                "-Xms512m -Xmx512m -XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:+UseSerialGC -XX:-AlwaysPreTouch "
                        + "-XX:+UseTransparentHugePages -XX:CompileThresholdScaling=2 -XX:+UnlockDiagnosticVMOptions "
                        + "-XX:-BytecodeVerificationRemote -Dtests.seed=1");
    }

    /** Starts one node of Elasticsearch 7 or of an older OpenSearch, on the JDK that it needs. */
    public static OpenSearchServer startOlder(Path distribution, Path jdk) throws IOException, InterruptedException {
        return launch(distribution, jdk, 1, "-Xms512m -Xmx512m -XX:TieredStopAtLevel=1");
    }

    private static OpenSearchServer launch(Path distribution, int nodes, String options)
            throws IOException, InterruptedException {
        return launch(distribution, Path.of(System.getProperty("java.home")), nodes, options);
    }

    private static OpenSearchServer launch(Path distribution, Path jdk, int nodes, String options)
            throws IOException, InterruptedException {
        int[] ports = freePorts(1 + nodes);
        OpenSearchServer server = new OpenSearchServer(Files.createTempDirectory("opensearch-benchmark"), ports[0]);
        List<String> addresses = Arrays.stream(ports)
                .skip(1)
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
        for (int i = 0; i < nodes; i++) {
            // Clients use only the first node, as with Diagon's coordinator.
            server.startNode(distribution, jdk, i, options, i == 0 ? ports[0] : 0, ports[1 + i], addresses);
        }
        server.awaitStart("/_cluster/health?wait_for_status=yellow&wait_for_nodes=" + nodes);
        return server;
    }

    private void startNode(
            Path distribution,
            Path jdk,
            int number,
            String options,
            int httpPort,
            int transportPort,
            List<String> addresses)
            throws IOException, InterruptedException {
        Path home = directory().resolve("node-" + number);
        run("cp", "-r", distribution.toString(), home.toString());
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            // OpenSearch refuses to run as root.
            run("chown", "-R", NOBODY, directory().toString());
            command.addAll(List.of("setpriv", "--reuid", NOBODY, "--clear-groups"));
        }
        boolean isOpenSearch = Files.exists(home.resolve("bin/opensearch"));
        command.addAll(
                isOpenSearch
                        ? List.of(
                                home.resolve("bin/opensearch").toString(),
                                "-Ecluster.initial_cluster_manager_nodes=node-0",
                                "-Escript.disable_max_compilations_rate=true")
                        : List.of(
                                home.resolve("bin/elasticsearch").toString(), "-Ecluster.initial_master_nodes=node-0"));
        command.addAll(List.of(
                "-Enode.name=node-" + number,
                "-Ehttp.port=" + httpPort,
                "-Etransport.port=" + transportPort,
                "-Ediscovery.seed_hosts=" + String.join(",", addresses),
                "-Epath.repo=" + directory().resolve("repositories"),
                "-Ecluster.routing.allocation.disk.threshold_enabled=false"));
        ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        builder.environment()
                .putAll(
                        isOpenSearch
                                ? Map.of("OPENSEARCH_JAVA_HOME", jdk.toString(), "OPENSEARCH_JAVA_OPTS", options)
                                : Map.of("JAVA_HOME", jdk.toString(), "ES_JAVA_OPTS", options));
        start(builder);
    }

    private static void run(String... command) throws IOException, InterruptedException {
        int code = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (code != 0) {
            throw new IOException(String.join(" ", command) + " failed with " + code);
        }
    }
}
