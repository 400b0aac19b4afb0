package io.diagon.cluster.tests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** A cluster of separate JVMs that {@code bin/local-cluster} runs in a temporary directory. */
public final class LocalCluster implements AutoCloseable {
    private static final Path SCRIPT = script();
    /** The JVMs run only briefly, six at a time on two CPUs. With the C1 compiler alone, they respond faster and more evenly. */
    private static final Map<String, String> JVM_OPTIONS = Map.of(
            "DIAGON_MASTER_OPTS", "-Xmx192m -XX:TieredStopAtLevel=1",
            "DIAGON_DATA_NODE_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1",
            "DIAGON_COORDINATOR_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1");

    private final Path directory;
    private final RestClient client;

    private LocalCluster(Path directory, Map<String, String> environment, List<String> options) {
        this.directory = directory;
        List<String> arguments = new ArrayList<>(List.of("start", "--dir", directory.toString(), "--port", "0"));
        arguments.addAll(options);
        String url = run(environment, arguments.toArray(String[]::new)).strip();
        this.client = new RestClient(url, options.contains("--secure") ? admin() : null);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** @param arguments additional configuration of all nodes, as {@code --key=value} */
    public static LocalCluster start(int masters, int dataNodes, String... arguments) {
        return start(Map.of(), masters, dataNodes, arguments);
    }

    /** @param environment of all nodes */
    public static LocalCluster start(Map<String, String> environment, int masters, int dataNodes, String... arguments) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("DIAGON_NODE_ARGS", String.join(" ", arguments));
        return new LocalCluster(
                newDirectory(), variables, List.of("--masters", "" + masters, "--data-nodes", "" + dataNodes));
    }

    static LocalCluster startSecure(int dataNodes) {
        return new LocalCluster(newDirectory(), Map.of(), List.of("--secure", "--data-nodes", "" + dataNodes));
    }

    /** Kills all nodes, and starts them again with security and with a second coordinator. */
    LocalCluster restartSecure() {
        run(Map.of(), "stop", "--kill", "--dir", directory.toString());
        return new LocalCluster(directory, Map.of(), List.of("--secure", "--data-nodes", "0", "--coordinators", "2"));
    }

    private static Path newDirectory() {
        try {
            return Files.createTempDirectory("diagon-cluster");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The directory that {@code bin/certificates} has filled. */
    Path certificates() {
        return directory.resolve("security");
    }

    /** Trusts the authorities that the cluster has now. */
    RestClient.Login admin() {
        try {
            var authorities = PemSslStoreDetails.forCertificate(
                    Files.readString(certificates().resolve("ca/ca.crt")));
            return new RestClient.Login(
                    SslBundle.of(new PemSslStoreBundle(null, authorities)).createSslContext(),
                    "admin",
                    Files.readString(certificates().resolve("admin-password")).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public RestClient rest() {
        return client;
    }

    /** Starts nodes and waits until they are ready. Masters are ready only when a majority runs. */
    void startNodes(String... names) {
        startNodes(Map.of(), names);
    }

    public void startNodes(Map<String, String> environment, String... names) {
        List<String> arguments = new ArrayList<>(List.of("start-node", "--dir", directory.toString()));
        arguments.addAll(List.of(names));
        run(environment, arguments.toArray(String[]::new));
    }

    /**
     * Starts one node with its own configuration.
     *
     * @param masters gRPC addresses of the masters, as {@code host:port}
     * @param arguments additional configuration, as {@code --key=value}
     */
    void startNode(String name, String masters, String... arguments) {
        run(
                Map.of("DIAGON_MASTERS", masters, "DIAGON_NODE_ARGS", String.join(" ", arguments)),
                "start-node",
                name,
                "--dir",
                directory.toString());
    }

    void stopNode(String name) {
        run(Map.of(), "stop-node", name, "--dir", directory.toString());
    }

    /** Sends SIGTERM and waits until the process stops. {@link #stopNode} kills it after 30 s. */
    void terminateNode(String name) {
        signal(name, "TERM");
        Poll.until(
                name + " has stopped",
                () -> status().stream().anyMatch(line -> line.startsWith(name + " ") && line.endsWith(" stopped")));
    }

    /** Kills a node with SIGKILL. */
    public void killNode(String name) {
        run(Map.of(), "stop-node", name, "--kill", "--dir", directory.toString());
    }

    /** Pauses a process. Its connections stay open. */
    void freezeNode(String name) {
        signal(name, "STOP");
    }

    void thawNode(String name) {
        signal(name, "CONT");
    }

    private void signal(String name, String signal) {
        try {
            Process kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid(name)))
                    .inheritIO()
                    .start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("kill -" + signal + " of " + name + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits until the coordinator knows this number of data nodes. */
    void awaitNodes(int dataNodes) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (client.get("/_cluster/health?timeout=1s")
                        .get("number_of_data_nodes")
                        .asInt()
                != dataNodes) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("the coordinator does not see " + dataNodes + " data nodes");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    /** The output of {@code bin/local-cluster status}. */
    public List<String> status() {
        return run(Map.of(), "status", "--dir", directory.toString()).lines().toList();
    }

    /** The name and the process id of each node. */
    public List<String> processes() {
        return status().stream()
                .map(line -> String.join(" ", List.of(line.split("\\s+")).subList(0, 2)))
                .toList();
    }

    /** The gRPC port of a node. */
    int grpcPort(String name) {
        return port(name, "grpc");
    }

    /** A client of the HTTP port of a node. */
    RestClient http(String name) {
        return new RestClient("http://127.0.0.1:" + port(name, "http"));
    }

    /** @param kind {@code http}, {@code grpc} or {@code raft} */
    int port(String name, String kind) {
        try (Stream<String> lines = Files.lines(directory.resolve("nodes").resolve(name))) {
            return lines.filter(line -> line.startsWith(kind + '='))
                    .mapToInt(line -> Integer.parseInt(line.substring(kind.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid(String name) {
        return status().stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> Long.parseLong(line.split("\\s+")[1]))
                .findFirst()
                .orElseThrow();
    }

    /** The data directory of a node. */
    Path data(String name) {
        return directory.resolve("data").resolve(name);
    }

    String log(String name) {
        try {
            return Files.readString(directory.resolve("logs").resolve(name + ".log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        if (!Files.exists(directory)) {
            return;
        }
        run(Map.of(), "stop", "--dir", directory.toString());
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String run(Map<String, String> environment, String... arguments) {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
        command.addAll(List.of(arguments));
        try {
            Path output = Files.createTempFile("local-cluster", ".out");
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectOutput(output.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().putAll(JVM_OPTIONS);
            builder.environment().putAll(environment);
            int code = builder.start().waitFor();
            String text = Files.readString(output, StandardCharsets.UTF_8);
            Files.delete(output);
            if (code != 0) {
                throw new IllegalStateException(String.join(" ", command) + " failed with " + code + ": " + text);
            }
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static Path script() {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.isExecutable(at.resolve("bin/local-cluster"))) {
                return at.resolve("bin/local-cluster");
            }
        }
        throw new IllegalStateException(
                "bin/local-cluster is not above " + Path.of("").toAbsolutePath());
    }
}
