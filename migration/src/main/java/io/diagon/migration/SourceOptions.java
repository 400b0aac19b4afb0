package io.diagon.migration;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.Report;
import io.diagon.migration.metadata.Selection;
import io.diagon.migration.snapshot.Repository;
import io.diagon.migration.snapshot.Snapshot;
import io.diagon.migration.source.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** These options select the indices and definitions, and name a snapshot. */
final class SourceOptions {
    @Option(
            names = "--snapshot",
            paramLabel = "REPOSITORY:NAME",
            description = "Reads the documents from this snapshot. REPOSITORY is a directory, s3://BUCKET/PATH, "
                    + "or its name in the old cluster.")
    @Nullable
    String snapshot;

    @Option(
            names = "--s3",
            paramLabel = "KEY=VALUE",
            description = "A setting of the bucket, such as endpoint or region.")
    Map<String, String> s3Settings = new HashMap<>();

    @Option(
            names = "--index",
            paramLabel = "PATTERN",
            split = ",",
            description = "Moves only these indices and data streams.")
    List<String> indices = new ArrayList<>();

    @Option(
            names = "--exclude",
            paramLabel = "[KIND:]PATTERN",
            split = ",",
            description = "Leaves these things out, such as old-logs-* or user:*.")
    List<String> excluded = new ArrayList<>();

    @Option(
            names = "--allow-partial",
            paramLabel = "PATTERN",
            split = ",",
            description = "Moves these indices without the fields that their _source excludes.")
    List<String> partial = new ArrayList<>();

    @Option(
            names = "--users",
            paramLabel = "FILE",
            description = "A backup of internal_users.yml, with the hashes of passwords.")
    @Nullable
    Path users;

    Selection selection() {
        return new Selection(
                indices,
                excluded,
                partial,
                users == null ? "" : users.toAbsolutePath().toString());
    }

    /** The repository stays open until the process ends. */
    Source inspect(Clusters clusters, Report report) throws IOException {
        if (snapshot == null) {
            return Source.inspect(clusters.old(), null, selection(), report);
        }
        RemoteCluster old = clusters.from == null ? null : clusters.old();
        int colon = snapshot.lastIndexOf(':');
        if (colon <= 0 || snapshot.startsWith("//", colon + 1)) {
            throw new MigrationFailure("--snapshot needs a repository and a name, such as /backups:nightly-7");
        }
        Repository repository = open(snapshot.substring(0, colon), old);
        return Source.inspect(old, new Snapshot(repository, snapshot.substring(colon + 1)), selection(), report);
    }

    private Repository open(String repository, @Nullable RemoteCluster old) {
        if (old == null || repository.contains("/") || Files.isDirectory(Path.of(repository))) {
            return Repository.open(repository, s3Settings);
        }
        JsonNode settings = old.get("/_snapshot/" + RemoteCluster.escape(repository))
                .path(repository)
                .path("settings");
        if (!settings.has("bucket") && !settings.path("location").asString("").startsWith("/")) {
            throw new MigrationFailure("--snapshot needs the directory of the repository [" + repository
                    + "], because the old cluster shows no absolute location");
        }
        Map<String, String> s3 = new HashMap<>(s3Settings);
        Stream.of("endpoint", "region", "protocol")
                .filter(settings::has)
                .forEach(name -> s3.putIfAbsent(name, settings.path(name).asString()));
        return Repository.open(
                settings.has("bucket")
                        ? "s3://" + settings.path("bucket").asString() + "/"
                                + settings.path("base_path").asString("")
                        : settings.path("location").asString(),
                s3);
    }
}
