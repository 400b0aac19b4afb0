package io.diagon.testing;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A cluster of separate JVMs that {@code bin/local-cluster} runs in a temporary directory. A node that starts again
 * gets the configuration of the first start. Several threads may stop and start different nodes. The end of this JVM
 * closes the cluster.
 */
public final class LocalCluster implements AutoCloseable {
    /**
     * The JVMs of tests run only briefly, many at a time on two CPUs. With the C1 compiler alone, they respond faster
     * and more evenly. Huge pages, compiling only what runs often, and a fixed address of the ahead-of-time cache save
     * about a third of the CPU time of a start.
     */
    private static final String QUICK_START = " -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4"
            + " -XX:+UseTransparentHugePages -XX:-UsePerfData -Dspring.backgroundpreinitializer.ignore=true"
            + " -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0";

    /** A failed assertion ends the process. Otherwise a retry on another copy would hide it from the test. */
    private static final String ASSERTIONS = " -ea:io.diagon... -XX:+UnlockDiagnosticVMOptions"
            + " -XX:AbortVMOnException=java.lang.AssertionError -XX:-CreateCoredumpOnCrash";

    /** A rolling restart needs it. By default a node stops after 3 s, even with the last copy of a shard. */
    public static final String SHUTDOWN_OF_THE_CHART = "--diagon.shutdown.timeout=300s";

    private static final Map<String, String> SHORT_RUNS = Map.of(
            "DIAGON_MASTER_OPTS", "-Xmx192m" + QUICK_START + ASSERTIONS,
            "DIAGON_DATA_NODE_OPTS", "-Xmx256m" + QUICK_START + ASSERTIONS,
            "DIAGON_COORDINATOR_OPTS", "-Xmx256m" + QUICK_START + ASSERTIONS);

    private volatile Path checkout;
    private final Path directory;
    private final Map<String, String> environment;
    private final RestClient client;
    private final Set<String> stoppedOnPurpose = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> logStarts = new ConcurrentHashMap<>();

    private LocalCluster(Path directory, Map<String, String> environment, List<String> options) {
        this(Repository.ROOT, directory, environment, options);
    }

    private LocalCluster(Path checkout, Path directory, Map<String, String> environment, List<String> options) {
        this.checkout = checkout;
        this.directory = directory;
        this.environment = environment;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        String url = run(Map.of(), "start --port 0", options).strip();
        this.client = new RestClient(url, options.contains("--secure") ? admin() : null);
    }

    /** @param arguments additional configuration of all nodes, as {@code --key=value} */
    public static LocalCluster start(int masters, int dataNodes, String... arguments) {
        return start(Map.of(), masters, dataNodes, arguments);
    }

    /** @param environment of all nodes */
    public static LocalCluster start(Map<String, String> environment, int masters, int dataNodes, String... arguments) {
        return start(
                Directories.create(),
                environment,
                List.of("--masters", "" + masters, "--data-nodes", "" + dataNodes),
                arguments);
    }

    /** @param options of {@code bin/local-cluster start} */
    public static LocalCluster start(List<String> options, String... arguments) {
        return start(Directories.create(), Map.of(), options, arguments);
    }

    private static LocalCluster start(
            Path directory, Map<String, String> environment, List<String> options, String... arguments) {
        Map<String, String> variables = new HashMap<>(SHORT_RUNS);
        variables.putAll(environment);
        variables.put("DIAGON_NODE_ARGS", String.join(" ", arguments));
        return new LocalCluster(directory, variables, options);
    }

    /**
     * @param hosts the address of each node, by name. It runs in the network namespace with the name of that address.
     * @param options of {@code bin/local-cluster start}
     */
    public static LocalCluster startInNamespaces(
            Map<String, String> hosts, Map<String, String> environment, List<String> options, String... arguments)
            throws IOException {
        Path directory = Directories.create();
        Path nodes = Files.createDirectories(directory.resolve("nodes"));
        for (Map.Entry<String, String> node : hosts.entrySet()) {
            Files.writeString(
                    nodes.resolve(node.getKey()),
                    "http=9200\ngrpc=9301\nraft=9302\nhost=%1$s\nnetns=%1$s\n".formatted(node.getValue()));
        }
        return start(directory, environment, options, arguments);
    }

    /** @param options of {@code bin/local-cluster start} */
    public static LocalCluster startSecure(int dataNodes, String... options) {
        return new LocalCluster(
                Directories.create(), SHORT_RUNS, options(options, "--secure", "--data-nodes", "" + dataNodes));
    }

    private static List<String> options(String[] given, String... more) {
        return Stream.concat(Stream.of(given), Stream.of(more)).toList();
    }

    /**
     * Starts nodes with the JVM options of users, which include the optimizing compiler.
     *
     * @param options of {@code bin/local-cluster start}
     */
    public static LocalCluster startForMeasurement(int dataNodes, String... options) {
        return startForMeasurement(Repository.ROOT, dataNodes, options);
    }

    /**
     * A secure cluster whose nodes have the heaps, and the memory for the engine, that the chart's default limits give
     * them.
     */
    public static LocalCluster startLikeTheChart() {
        return startLikeTheChart("");
    }

    /** @param jvmOptions of the data node and the coordinator */
    public static LocalCluster startLikeTheChart(String jvmOptions) {
        return new LocalCluster(
                Directories.create(),
                Map.of(
                        "DIAGON_MASTER_OPTS",
                        "-Xmx307m" + ASSERTIONS,
                        "DIAGON_DATA_NODE_OPTS",
                        "-Xmx384m -Ddiagon.native-memory.limit-bytes=" + (576 << 20)
                                + " -Ddiagon.native-memory.process-limit-bytes=" + (1382 << 20) + ASSERTIONS + ' '
                                + jvmOptions,
                        "DIAGON_COORDINATOR_OPTS",
                        "-Xmx256m -Ddiagon.worker.total-memory=1536MB" + ASSERTIONS + ' ' + jvmOptions),
                List.of("--secure", "--data-nodes", "1"));
    }

    /** @param checkout a built copy of this repository, whose services run */
    public static LocalCluster startForMeasurement(Path checkout, int dataNodes, String... options) {
        return new LocalCluster(
                checkout, Directories.create(), Map.of(), options(options, "--data-nodes", "" + dataNodes));
    }

    /** Kills all nodes, and starts them again with security and with a second coordinator. */
    public LocalCluster restartSecure() {
        run(Map.of(), "stop --kill", List.of());
        return new LocalCluster(
                directory, environment, List.of("--secure", "--data-nodes", "0", "--coordinators", "2"));
    }

    /** Nodes that start from now on run the services of this built copy of the repository. */
    public void useCheckout(Path other) {
        checkout = other;
    }

    /** A client of the first coordinator. With security, it logs in as {@code admin}. */
    public RestClient rest() {
        return client;
    }

    /** A client of the HTTP port of a node. */
    public RestClient http(String name) {
        return new RestClient("http://127.0.0.1:" + port(name, "http"));
    }

    /** The directory that {@code bin/certificates} has filled. */
    public Path certificates() {
        return directory.resolve("security");
    }

    /** Trusts the authorities that the cluster has now. */
    public RestClient.Login admin() {
        return new RestClient.Login(
                Certificates.trusting(certificates()),
                "admin",
                Repository.read(certificates().resolve("admin-password")).strip());
    }

    /**
     * Starts the nodes that do not run, also new ones, and waits until they are ready. Masters are ready only when a
     * majority runs.
     */
    public void startNodes(String... names) {
        startNodes(Map.of(), names);
    }

    /** @param variables replace those of the first start; {@code bin/local-cluster} describes its own */
    public void startNodes(Map<String, String> variables, String... names) {
        run(variables, "start-node", List.of(names));
        List.of(names).forEach(stoppedOnPurpose::remove);
    }

    /**
     * Starts one node with its own configuration.
     *
     * @param masters gRPC addresses of the masters, as {@code host:port}
     * @param arguments additional configuration, as {@code --key=value}
     */
    public void startNode(String name, String masters, String... arguments) {
        startNodes(Map.of("DIAGON_MASTERS", masters, "DIAGON_NODE_ARGS", String.join(" ", arguments)), name);
    }

    /** Runs commands of a guide for Kubernetes on this cluster, as {@code drills/local.sh} translates them. */
    public String runDrill(String commands) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("CLUSTER", directory.toString());
        variables.put("CHECKOUT", checkout.toString());
        return Tools.run(
                variables, List.of("bash", "-c", ". \"$CHECKOUT/testing/cluster/drills/local.sh\"\n" + commands));
    }

    /** Sends SIGTERM, and SIGKILL after 30 s. */
    public void stopNode(String name) {
        stoppedOnPurpose.add(name);
        run(Map.of(), "stop-node", List.of(name));
    }

    /** Sends SIGTERM and waits until the process stops. */
    public void terminateNode(String name) {
        stoppedOnPurpose.add(name);
        signal(name, "TERM");
        Poll.until(name + " has stopped", () -> !isRunning(name));
    }

    /** Sends SIGKILL. */
    public void killNode(String name) {
        stoppedOnPurpose.add(name);
        run(Map.of(), "stop-node --kill", List.of(name));
    }

    /** Stops a node, and deletes its ports and its data. */
    void removeNode(String name) {
        stopNode(name);
        Directories.remove(directory.resolve("nodes").resolve(name));
        Directories.remove(data(name));
    }

    /** Pauses a process. Its connections stay open. */
    public void freezeNode(String name) {
        signal(name, "STOP");
    }

    public void thawNode(String name) {
        signal(name, "CONT");
    }

    private void signal(String name, String signal) {
        Tools.run(Map.of(), List.of("kill", "-" + signal, Long.toString(pid(name))));
    }

    /** Waits until the coordinator knows this number of data nodes. */
    public void awaitNodes(int dataNodes) {
        Poll.until(
                "the coordinator sees " + dataNodes + " data nodes",
                () -> client.get("/_cluster/health?timeout=1s")
                                .path("number_of_data_nodes")
                                .asInt()
                        == dataNodes);
    }

    /** The node of one primary of the index, once no shard moves. A move of another index may cause the next one. */
    public String nodeOfPrimary(String index) {
        String[] node = {""};
        Poll.until("no shard moves", () -> {
            client.get("/_cluster/health?wait_for_no_relocating_shards=true&timeout=120s");
            node[0] = client.get("/_cat/shards/" + index + "?format=json&s=prirep")
                    .at("/0/node")
                    .asString();
            return !node[0].contains(" -> ");
        });
        return node[0];
    }

    /** The sorted names of all nodes, also of the stopped ones. */
    public List<String> nodes() {
        return Repository.files(directory.resolve("nodes"), "").stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    /** The nodes whose process has ended without a call of this class. */
    public List<String> crashedNodes() {
        return nodes().stream()
                .filter(name -> !stoppedOnPurpose.contains(name) && !isRunning(name))
                .toList();
    }

    /** The process id of each running node, by name. */
    public Map<String, Long> processes() {
        Map<String, Long> processes = new TreeMap<>();
        for (String name : nodes()) {
            Path file = directory.resolve("run").resolve(name + ".pid");
            if (Files.exists(file)) {
                // A process that has ended has no command, also before its parent has noticed the end.
                ProcessHandle.of(Long.parseLong(Repository.read(file).strip()))
                        .filter(process -> process.info().command().isPresent())
                        .ifPresent(process -> processes.put(name, process.pid()));
            }
        }
        return processes;
    }

    /**
     * The resident memory of each running node and its workers without mapped files, in MiB. A container is killed
     * when this exceeds its limit.
     */
    public Map<String, Long> anonymousMemory() {
        Map<String, Long> mebibytes = new TreeMap<>();
        processes()
                .keySet()
                .forEach(name -> mebibytes.put(
                        name,
                        anonymousMebibytes(pid(name))
                                + workers(name).stream()
                                        .mapToLong(worker -> anonymousMebibytes(worker.pid()))
                                        .sum()));
        return mebibytes;
    }

    private static long anonymousMebibytes(long pid) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                    .filter(line -> line.startsWith("RssAnon:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                    .sum();
        } catch (IOException ended) {
            return 0;
        }
    }

    /** The child processes of a running node. */
    public List<ProcessHandle> workers(String name) {
        return ProcessHandle.of(pid(name)).stream()
                .flatMap(ProcessHandle::descendants)
                .toList();
    }

    public boolean isRunning(String name) {
        return processes().containsKey(name);
    }

    public long pid(String name) {
        return requireNonNull(processes().get(name), name + " does not run");
    }

    public int grpcPort(String name) {
        return port(name, "grpc");
    }

    /** @param kind {@code http}, {@code grpc} or {@code raft} */
    public int port(String name, String kind) {
        return Repository.read(directory.resolve("nodes").resolve(name))
                .lines()
                .filter(line -> line.startsWith(kind + '='))
                .mapToInt(line -> Integer.parseInt(line.substring(kind.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    /** The data directory of a node. */
    public Path data(String name) {
        return directory.resolve("data").resolve(name);
    }

    /** The directory with the files of analyzers. */
    public Path dictionaries() {
        return directory.resolve("dictionaries");
    }

    /** The directory of snapshot repositories. */
    public Path repositories() {
        return directory.resolve("repositories");
    }

    /** Returns the log of a node since the test got the cluster. */
    public String log(String name) {
        return Repository.read(directory.resolve("logs").resolve(name + ".log"))
                .substring(logStarts.getOrDefault(name, 0));
    }

    void forgetLogs() {
        for (Path file : Repository.files(directory.resolve("logs"), ".log")) {
            logStarts.put(
                    file.getFileName().toString().replace(".log", ""),
                    Repository.read(file).length());
        }
    }

    void printLogs() {
        nodes().forEach(name -> System.out.println("The log of " + name + ":\n" + log(name)));
    }

    /**
     * Kills all nodes, because an orderly shutdown of the last data node waits for its timeout, and deletes the
     * directory.
     */
    @Override
    public synchronized void close() {
        if (Files.exists(directory)) {
            run(Map.of(), "stop --kill", List.of());
            Directories.remove(directory);
        }
    }

    private String run(Map<String, String> variables, String command, List<String> arguments) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        List<String> words =
                new ArrayList<>(List.of(checkout.resolve("bin/local-cluster").toString()));
        Stream.of(command.split(" ")).forEach(words::add);
        words.addAll(arguments);
        words.addAll(List.of("--dir", directory.toString()));
        return Tools.run(all, words);
    }
}
