package io.diagon.command;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Command(
        name = "diagnose",
        description = {
            "Writes one archive for a bug report, without documents or secrets.",
            "It has the names of indices, fields and nodes, and their settings. It also works while the node is down."
        })
final class Diagnose implements Callable<Integer> {
    /** Pipelines, scripts, aliases, repositories and users stay out, because they may hold secrets anywhere. */
    private static final List<String> REQUESTS = List.of(
            "_cat/nodes?format=json",
            "_cat/indices?format=json&expand_wildcards=all",
            "_cat/shards?format=json",
            "_cat/segments?format=json",
            "_cat/allocation?format=json",
            "_cluster/health?level=indices",
            "_cluster/feature_level",
            "_cluster/settings?flat_settings=true",
            "_cluster/stats",
            "_cluster/pending_tasks",
            "_cluster/allocation/explain",
            "_nodes",
            "_nodes/stats",
            "_nodes/hot_threads",
            "_tasks",
            "_recovery",
            "_settings?flat_settings=true&expand_wildcards=all",
            "_mapping?expand_wildcards=all",
            "_insights/top_queries?verbose=false");

    @Mixin
    ClusterClient cluster = new ClusterClient();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Default: ${DEFAULT-VALUE}")
    Path output = Path.of("diagon-diagnosis.zip");

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "The log of another node, such as the output of kubectl logs.")
    List<Path> logs = new ArrayList<>();

    private final Set<String> names = new HashSet<>();
    private final Redaction redaction = new Redaction(names);

    @Override
    public Integer call() throws IOException, InterruptedException {
        cluster.timeout = Duration.ofSeconds(40);
        File[] own = cluster.directory.path().resolve("logs").toFile().listFiles((_, name) -> name.endsWith(".log"));
        List<Path> files = Stream.concat(
                        logs.stream(),
                        Stream.ofNullable(own).flatMap(Stream::of).map(File::toPath))
                .toList();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(output))) {
            begin(zip, "version.txt");
            write(zip, Diagon.describeVersion() + "\n" + Instant.now());
            for (String path : REQUESTS) {
                if (!addResponse(zip, path)) {
                    break;
                }
            }
            for (int i = 0; i < files.size(); i++) {
                begin(zip, "logs/" + i + "-" + files.get(i).getFileName());
                try (BufferedReader log = new BufferedReader(
                        new InputStreamReader(Files.newInputStream(files.get(i)), StandardCharsets.UTF_8))) {
                    log.lines().flatMap(redaction::logLine).forEach(line -> write(zip, line));
                }
            }
        }
        System.out.println("Look through " + output + " before you share it.");
        return 0;
    }

    /** Returns false if further requests are useless. */
    private boolean addResponse(ZipOutputStream zip, String path) throws IOException, InterruptedException {
        String name = path.substring(1).replaceFirst("\\?.*", "").replace('/', '-');
        HttpResponse<String> response;
        try {
            response = cluster.send("GET", path, HttpRequest.BodyPublishers.noBody());
        } catch (CommandFailure failure) {
            System.err.println("The archive lacks responses: " + failure.getMessage());
            return failure.getCause() instanceof HttpTimeoutException
                    && !(failure.getCause() instanceof HttpConnectTimeoutException);
        }
        if (response.statusCode() == 401 || response.statusCode() == 403) {
            System.err.println("This --user may not read " + path);
        } else if (response.headers().firstValue("Content-Type").orElse("").contains("json")) {
            JsonNode json = JsonMapper.shared().readTree(response.body());
            if (path.startsWith("_cat/")) {
                Stream.of("name", "index").map(json::findValuesAsString).forEach(names::addAll);
            }
            begin(zip, name + ".json");
            write(zip, redaction.json(json).toPrettyString());
        } else {
            begin(zip, name + ".txt");
            write(zip, response.body());
        }
        return response.statusCode() != 401;
    }

    private static void begin(ZipOutputStream zip, String name) throws IOException {
        zip.putNextEntry(new ZipEntry("diagon-diagnosis/" + name));
    }

    private static void write(OutputStream out, String line) {
        try {
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
