package io.diagon.benchmarks.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Diagon with all three roles in one process, like a node of OpenSearch. */
final class StandaloneServer extends ProcessServer {
    private static final Path TARGET = Path.of("standalone/target");

    private StandaloneServer(Path directory, int port) {
        super(directory, port);
    }

    static StandaloneServer start() throws IOException, InterruptedException {
        int[] ports = freePorts(6);
        StandaloneServer server = new StandaloneServer(Files.createTempDirectory("diagon-benchmark"), ports[0]);
        server.start(new ProcessBuilder(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "@scripts/jvm/jvm.options",
                // The heaps of a coordinator and a data node of bin/local-cluster together.
                "-Xmx768m",
                "-XX:+UseSerialGC",
                "-jar",
                jar().toString(),
                "--diagon.path.data=" + server.directory().resolve("data"),
                "--coordinator.server.port=" + ports[0],
                "--master.server.port=" + ports[1],
                "--master.diagon.grpc.port=" + ports[2],
                "--diagon.raft.port=" + ports[3],
                "--data-node.server.port=" + ports[4],
                "--data-node.diagon.grpc.port=" + ports[5],
                "--diagon.masters=127.0.0.1:" + ports[2],
                "--diagon.master-http=http://127.0.0.1:" + ports[1])));
        server.awaitStart("/_cluster/health?wait_for_nodes=3");
        return server;
    }

    private static Path jar() throws IOException {
        try (Stream<Path> files = Files.list(TARGET)) {
            return files.filter(file -> file.toString().endsWith("-exec.jar"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("standalone is not built: run make build"));
        }
    }
}
