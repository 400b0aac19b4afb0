package io.diagon.api;

import io.diagon.datanode.DataNodeApplication;
import io.diagon.testing.Directories;
import io.diagon.testing.Repository;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The ports and the data directory of a standalone cluster. */
record StandaloneCluster(List<Integer> ports, Path directory) {
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(10_000 + (int) (ProcessHandle.current().pid() % 40) * 200);

    /** Chooses free ports. */
    static StandaloneCluster in(Path directory) {
        return new StandaloneCluster(freePorts(7), directory);
    }

    /** Chooses free ports, and a directory that is deleted when the JVM ends. */
    static StandaloneCluster untilExit() {
        Path directory = Directories.create();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Directories.remove(directory)));
        return in(directory);
    }

    String[] arguments(String... more) {
        Stream<String> own = Stream.of(
                "--coordinator.server.port=" + ports.getFirst(),
                "--master.server.port=" + ports.get(1),
                "--master.diagon.grpc.port=" + ports.get(2),
                "--diagon.raft.port=" + ports.get(3),
                "--data-node.server.port=" + ports.get(4),
                "--data-node.diagon.grpc.port=" + ports.get(5),
                "--diagon.masters=" + masters(),
                "--diagon.master-http=http://127.0.0.1:" + ports.get(1),
                "--diagon.path.data=" + directory,
                "--diagon.path.modules.azure=" + module("azure"),
                "--diagon.path.modules.gcs=" + module("gcs"),
                "--diagon.notifications.aws-module=" + module("aws"),
                "--diagon.ingest.attachment-module=" + module("attachments"),
                "--diagon.embeddings.module=" + module("embeddings"));
        return Stream.concat(own, Stream.of(more)).toArray(String[]::new);
    }

    static Path module(String name) {
        return Repository.ROOT.resolve("libraries/" + name + "/target/module");
    }

    /** Starts a further data node in this JVM. The other nodes reach it through sockets. */
    ConfigurableApplicationContext startDataNode(String name, String... arguments) {
        List<Integer> ports = freePorts(2);
        Stream<String> own = Stream.of(
                "--diagon.node.name=" + name,
                "--server.port=" + ports.getFirst(),
                "--diagon.grpc.port=" + ports.getLast(),
                "--diagon.masters=" + masters(),
                "--diagon.path.data=" + directory().resolve(name),
                "--diagon.path.modules.azure=" + module("azure"),
                "--diagon.path.modules.gcs=" + module("gcs"),
                "--diagon.path.repo=" + directory().resolve("repositories"));
        return new SpringApplicationBuilder(DataNodeApplication.class)
                .properties("spring.config.name=datanode", "management.metrics.use-global-registry=false")
                .registerShutdownHook(false)
                .run(Stream.concat(own, Stream.of(arguments)).toArray(String[]::new));
    }

    /** The gRPC address of the master. */
    String masters() {
        return "127.0.0.1:" + ports.get(2);
    }

    String coordinator() {
        return "http://127.0.0.1:" + ports.getFirst();
    }

    String master() {
        return "http://127.0.0.1:" + ports.get(1);
    }

    String dataNode() {
        return "http://127.0.0.1:" + ports.get(4);
    }

    /**
     * Ports below those of outgoing connections and of {@code bin/local-cluster}, so that other tests cannot take them
     * before they are bound.
     */
    static List<Integer> freePorts(int count) {
        return Stream.generate(NEXT_PORT::getAndIncrement)
                .filter(StandaloneCluster::isFree)
                .limit(count)
                .toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port)) {
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }
}
