package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.destination.Journal;
import io.diagon.migration.destination.Workers;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that write to Diagon. */
final class TargetOptions {
    private static final int MAX_THREADS = 64;

    @Option(
            names = "--state",
            paramLabel = "FILE",
            description = "Keeps the progress. Default: a file for this Diagon in ~/.local/state/diagon-migrate")
    @Nullable
    Path state;

    @Option(
            names = "--threads",
            paramLabel = "NUMBER",
            description = "Requests at the same time. Default: ${DEFAULT-VALUE}")
    int threads = 3;

    Workers workers() {
        if (threads < 1 || threads > MAX_THREADS) {
            throw new MigrationFailure("--threads must be from 1 to " + MAX_THREADS);
        }
        return new Workers(threads);
    }

    Journal openJournal(RemoteCluster diagon) throws IOException {
        // An exchange of --from and --to must not write to the old cluster.
        if (!diagon.withoutRetries()
                .send("GET", "/_cluster/feature_level", null)
                .json()
                .has("level")) {
            throw new MigrationFailure("--to is no Diagon, or its user may not monitor the cluster [" + diagon + "]");
        }
        String cluster =
                RemoteCluster.escape(diagon.get("/").path("cluster_uuid").asString());
        String home = Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home"));
        return new Journal(state != null ? state : Path.of(home, ".local/state/diagon-migrate", cluster));
    }
}
