package io.diagon.command;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "start",
        sortOptions = false,
        description = {
            "Starts a node in the background, and waits until it is ready.",
            "The directory remembers all options but -E. Lasting settings go into its file diagon.yaml, "
                    + "and options of the JVM into DIAGON_JAVA_OPTS."
        })
final class Start implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(50);

    @Mixin
    NodeDirectory directory = new NodeDirectory();

    @Option(
            names = "--secure",
            description = "Turns on TLS and logins. Creates certificates and a password for admin, "
                    + "unless DIRECTORY/security exists.")
    boolean wantsSecurity;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "The name or address to listen on. Another one than 127.0.0.1 needs --secure.")
    @Nullable
    String host;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "${env:DIAGON_PORT}",
            description = "Of the REST API. The other ports move with it. Default: DIAGON_PORT, or 9200")
    @Nullable
    Integer port;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "Of Java, such as 2g. Without it, the role all prefers little memory to speed.")
    @Nullable
    String heap;

    @Option(names = "--role", paramLabel = "ROLE", description = "One of ${COMPLETION-CANDIDATES}. Default: all")
    @Nullable
    Role role;

    @Option(names = "-E", paramLabel = "KEY=VALUE", description = "A setting for this start.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--no-wait", description = "Returns at once. Masters are ready only when most of them run.")
    boolean returnsAtOnce;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (directory.process().isPresent()) {
            throw new CommandFailure("a node runs already in [" + directory.path() + "]");
        }
        NodeDirectory.Launch launch = launch();
        requireFreePorts(launch);
        Files.createDirectories(directory.path().resolve("logs"));
        if (wantsSecurity && !directory.isSecure()) {
            secure(launch);
        }
        File output = directory.log().resolveSibling("jvm.log").toFile();
        long logStart = directory.log().toFile().length();
        ProcessBuilder builder = new ProcessBuilder(command(launch))
                .directory(directory.path().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(output)
                .redirectErrorStream(true);
        if (launch.role() != Role.DATA_NODE) {
            builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
        }
        Process process = builder.start();
        directory.save(process);
        long end = System.nanoTime() + TIMEOUT.toNanos();
        boolean isReady = false;
        while (!returnsAtOnce && !isReady && System.nanoTime() - end < 0) {
            if (process.waitFor(POLL)) {
                throw new CommandFailure("the node has stopped; its log is [" + directory.log() + "]\n"
                        + errors(output.toPath(), 0) + errors(directory.log(), logStart));
            }
            isReady = directory.isReady(launch);
        }
        directory.save(launch);
        if (isReady) {
            announce(launch);
        } else if (!returnsAtOnce) {
            throw new CommandFailure("the node runs, but is not ready yet; its log is [" + directory.log() + "]");
        }
        return 0;
    }

    private NodeDirectory.Launch launch() throws IOException {
        Role first = Objects.requireNonNullElse(role, Role.ALL);
        NodeDirectory.Launch last =
                directory.lastLaunch().orElse(new NodeDirectory.Launch(first, "127.0.0.1", 9200, first.defaultHeap));
        if (role != null && role != last.role()) {
            throw new CommandFailure(
                    "each node needs its own --dir, and this one belongs to the role [" + last.role() + "]");
        }
        if (host != null
                && !host.equals(last.host())
                && directory.isSecure()
                && directory.lastLaunch().isPresent()) {
            System.err.println("The certificate may lack the new host. To renew it, run "
                    + Installation.current().certificates() + " " + directory.security() + " " + host);
        }
        return new NodeDirectory.Launch(
                last.role(),
                Objects.requireNonNullElse(host, last.host()),
                Objects.requireNonNullElse(port, last.port()),
                Objects.requireNonNullElse(heap, last.heap()));
    }

    /** Otherwise the probes of another node would answer for this one. */
    private static void requireFreePorts(NodeDirectory.Launch launch) {
        for (Role service : launch.role().services()) {
            for (int number : service.ports(launch.port()).values()) {
                try (ServerSocket socket = new ServerSocket(number, 1, InetAddress.getByName(launch.host()))) {
                    if (socket.getInetAddress().isAnyLocalAddress()) {
                        throw new CommandFailure(
                                "--host goes into the certificate, so it must be the name or the address "
                                        + "that clients use");
                    }
                } catch (IOException | IllegalArgumentException unusable) {
                    throw new CommandFailure(
                            "choose another --port or --host: cannot listen on [" + launch.host() + ":" + number + "]: "
                                    + unusable.getMessage(),
                            unusable);
                }
            }
        }
    }

    /** The directory gets its name when it is complete. Only its owner can enter it. */
    private void secure(NodeDirectory.Launch launch) throws IOException, InterruptedException {
        Path fresh = Files.createTempDirectory(directory.path(), "security");
        Installation.current().issueCertificates(fresh, List.of(launch.host()));
        byte[] password = new byte[16];
        new SecureRandom().nextBytes(password);
        Files.writeString(
                fresh.resolve(directory.adminPassword().getFileName()),
                HexFormat.of().formatHex(password) + "\n");
        Files.move(fresh, directory.security());
    }

    private List<String> command(NodeDirectory.Launch launch) throws IOException {
        Installation installation = Installation.current();
        List<String> words = new ArrayList<>(List.of("setsid")); // the node outlives the terminal
        words.addAll(installation.java(launch.role(), launch.heap()));
        words.addAll(List.of(directory.marker(), "-XX:ErrorFile=logs/hs_err_%p.log"));
        Stream.of(System.getenv().getOrDefault("DIAGON_JAVA_OPTS", "").split("\\s+"))
                .filter(word -> !word.isEmpty())
                .forEach(words::add);
        words.addAll(List.of("-jar", installation.jar(launch.role()).toString()));
        Map<String, Object> arguments = new TreeMap<>(NodeSettings.prepare(installation, directory, launch));
        arguments.putAll(settings);
        arguments.forEach((key, value) -> words.add("--" + key + "=" + value));
        return words;
    }

    /** The last lines after the offset, without stack traces and progress. */
    private static String errors(Path log, long offset) throws IOException {
        byte[] bytes = Files.exists(log) ? Files.readAllBytes(log) : new byte[0];
        int from = offset <= bytes.length ? (int) offset : 0;
        List<String> lines = new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("\t") && !line.contains(" INFO "))
                .toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 6), lines.size()));
    }

    private void announce(NodeDirectory.Launch launch) {
        System.out.println("The node is ready. Its files are in " + directory.path());
        if (launch.role().services().contains(Role.COORDINATOR)) {
            System.out.printf("The API is at %1$s, and the console at %1$s/_console/%n", directory.url(launch));
            if (directory.isSecure()) {
                System.out.println("The first password of admin is in " + directory.adminPassword());
            }
        }
    }
}
