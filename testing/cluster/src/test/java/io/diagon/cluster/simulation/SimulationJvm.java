package io.diagon.cluster.simulation;

import ch.qos.logback.classic.LoggerContext;
import io.diagon.cluster.simulation.jvm.Agent;
import io.diagon.files.DurableFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** A JVM with the {@link Agent}. It reads one request from each line of its input, and answers with one line. */
final class SimulationJvm implements AutoCloseable {
    /** The optimizing compiler pays only after hundreds of runs. */
    static final String FEW_RUNS = "-XX:TieredStopAtLevel=1";

    private static final String ANSWER = "> ";
    private static final Duration MAX_RUN = Duration.ofMinutes(2);

    /** @param violation empty: the run has passed */
    record Result(long seed, String fingerprint, String violation) {}

    private final Path directory;
    private final Process process;

    /** The property {@code diagon.simulation.options} adds options, such as the agent of JaCoCo. */
    SimulationJvm(String... options) throws IOException {
        // Real syncs would only cost time.
        Path memory = Path.of("/dev/shm");
        directory = Files.isWritable(memory)
                ? Files.createTempDirectory(memory, "simulation")
                : Files.createTempDirectory("simulation");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "-ea:io.diagon...",
                "-Xms512m",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of(options));
        Optional.ofNullable(System.getProperty("diagon.simulation.options"))
                .ifPresent(more -> command.addAll(List.of(more.split(" "))));
        command.addAll(Agent.options(directory));
        command.addAll(List.of(SimulationJvm.class.getName(), directory.toString()));
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    Result run(long seed) {
        String[] answer = ask("run " + seed).split(" ", 2);
        return new Result(seed, answer[0], answer[1]);
    }

    /** The faults, writes and terms of all runs so far. */
    Map<String, Long> counts() {
        return Pattern.compile("(\\w[\\w ]*)=(\\d+)")
                .matcher(ask("counts"))
                .results()
                .collect(Collectors.toMap(count -> count.group(1), count -> Long.valueOf(count.group(2))));
    }

    private String ask(String request) {
        CompletableFuture<Void> timeout = CompletableFuture.runAsync(
                process::destroyForcibly, CompletableFuture.delayedExecutor(MAX_RUN.toSeconds(), TimeUnit.SECONDS));
        try {
            process.outputWriter().append(request).append('\n').flush();
            for (String line; (line = process.inputReader().readLine()) != null; System.out.println(line)) {
                if (line.startsWith(ANSWER)) {
                    return line.substring(ANSWER.length());
                }
            }
            throw new EOFException();
        } catch (IOException e) {
            throw new AssertionError(
                    "the simulation has crashed, or waits outside of its scheduler [" + request + "]", e);
        } finally {
            timeout.cancel(false);
        }
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            process.onExit().join();
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void main(String[] arguments) throws Exception {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new ProductLog());
        for (String line; (line = IO.readln()) != null; ) {
            System.out.println(ANSWER
                    + (line.equals("counts")
                            ? Simulation.COUNTS
                            : simulate(Long.parseLong(line.split(" ")[1]), Path.of(arguments[0], "run"))));
        }
    }

    private static String simulate(long seed, Path directory) throws IOException {

        Simulation simulation = new Simulation(seed, directory);
        Optional<Throwable> violation = simulation.run();
        violation.filter(_ -> Simulation.isTraced()).ifPresent(Throwable::printStackTrace);
        return simulation.fingerprint() + " "
                + violation.map(cause -> cause.toString().replace('\n', ' ')).orElse("");
    }
}
