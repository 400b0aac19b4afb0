package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.lucene.util.IOUtils;

/** An empty Diagon of this installation, in a temporary directory. It ends with this process. */
final class TrialCluster {
    /**
     * The ports of the node stay below those of outgoing connections. Another process may have one, so a start is
     * repeated.
     */
    private static final int FIRST_PORT = 20_000;

    private static final int PORTS = 10_000;
    private static final int ATTEMPTS = 3;

    private TrialCluster() {}

    static RemoteCluster start(boolean isSecure, Map<String, String> settings)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("diagon-check");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(directory)));
        System.err.println("starting a temporary Diagon");
        String output = "";
        for (int attempt = 0; attempt < ATTEMPTS && !output.contains("not ready yet"); attempt++) {
            int port = FIRST_PORT + new Random().nextInt(PORTS);
            List<String> words = new ArrayList<>(List.of("start", "--port", Integer.toString(port)));
            if (isSecure) {
                words.add("--secure");
            }
            words.addAll(List.of("-E", "diagon.settings.[cluster.routing.allocation.disk.threshold_enabled]=false"));
            settings.forEach((key, value) -> words.addAll(List.of("-E", key + "=" + value)));
            Process process = diagon(directory, words);
            output = process.inputReader().readAllAsString();
            if (process.waitFor() == 0) {
                return Clusters.connect(
                        "--to",
                        (isSecure ? "https" : "http") + "://127.0.0.1:" + port,
                        isSecure
                                ? "admin:"
                                        + Files.readString(directory.resolve("security/admin-password"))
                                                .strip()
                                : null,
                        isSecure ? directory.resolve("security/ca/ca.crt") : null,
                        false);
            }
        }
        throw new MigrationFailure("check needs a Diagon of its own, which does not start:\n" + output);
    }

    private static Process diagon(Path directory, List<String> words) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(System.getProperty("diagon.home") + "/bin/diagon").redirectErrorStream(true);
        builder.command().addAll(words);
        builder.command().addAll(List.of("--dir", directory.toString()));
        return builder.start();
    }

    private static void remove(Path directory) {
        try {
            diagon(directory, List.of("stop", "--kill")).waitFor();
            IOUtils.rm(directory);
        } catch (IOException | InterruptedException failure) {
            System.err.println("diagon: cannot remove the temporary node in [" + directory + "]: " + failure);
        }
    }
}
