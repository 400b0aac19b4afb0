package io.diagon.command;

import io.diagon.client.RemoteCluster;
import io.diagon.files.DurableFiles;
import io.diagon.migration.copy.Progress;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

@Command(name = "export", description = "Writes the matches of a query to a file, as Parquet or NDJSON.")
final class Export implements Callable<Integer> {
    @Mixin
    ClusterClient cluster = new ClusterClient();

    @Parameters(index = "0", paramLabel = "INDICES", description = "Such as 'logs-*'")
    String indices = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "Ends with .parquet or .ndjson. Only a complete export creates or replaces it.")
    Path file = Path.of("");

    @Option(
            names = "--query",
            paramLabel = "QUERY",
            description = "A query in JSON, or a query string such as status:500")
    @Nullable
    String query;

    @Option(
            names = "--fields",
            paramLabel = "FIELD",
            split = ",",
            description = "Names or patterns. Default: all fields in Parquet, and whole documents in NDJSON")
    @Nullable
    List<String> fields;

    @Option(names = "--arrays", paramLabel = "FIELD", split = ",", description = "The fields that have several values.")
    List<String> arrays = new ArrayList<>();

    @Option(names = "--size", paramLabel = "ROWS", description = "At most this many rows.")
    long size = Long.MAX_VALUE;

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean isParquet = file.toString().endsWith(".parquet");
        if (!isParquet && !file.toString().endsWith(".ndjson")) {
            throw new CommandFailure("the name of the file must end with .parquet or .ndjson [" + file + "]");
        }
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), "." + file.getFileName(), ".partial");
        partial.toFile().deleteOnExit(); // also after Ctrl-C
        ExportBody body = new ExportBody();
        HttpResponse<InputStream> response = cluster.send(
                "POST",
                RemoteCluster.escape(indices) + "/_export?allow_no_indices=false&format="
                        + (isParquet ? "arrow" : "ndjson"),
                HttpRequest.BodyPublishers.ofString(request()),
                _ -> body);
        try (InputStream in = response.body()) {
            if (response.statusCode() != 200) {
                throw ClusterClient.failure(
                        response.statusCode(), new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
            long expected = response.headers()
                    .firstValueAsLong("Diagon-Rows")
                    .orElseThrow(() -> new CommandFailure("the response lacks the header [Diagon-Rows]"));
            try (Progress progress = new Progress("export", expected, 0)) {
                long rows =
                        isParquet ? ParquetFile.write(in, partial, progress::add) : copyLines(in, partial, progress);
                if (rows != expected) {
                    throw new EOFException("the response has [" + rows + "] rows of [" + expected + "]");
                }
            }
        } catch (IOException broken) {
            throw new CommandFailure(body.describe(broken), broken);
        }
        DurableFiles.sync(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        return 0;
    }

    private String request() {
        ObjectNode body =
                JsonMapper.shared().createObjectNode().put("size", size).putPOJO("arrays", arrays);
        if (fields != null) {
            body.putPOJO("fields", fields);
        }
        if (query != null && query.strip().startsWith("{")) {
            body.putRawValue("query", new RawValue(query));
        } else if (query != null) {
            body.putObject("query").putObject("query_string").put("query", query);
        }
        return JsonMapper.shared().writeValueAsString(body);
    }

    private static long copyLines(InputStream in, Path target, Progress progress) throws IOException {
        long total = 0;
        byte[] buffer = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(target)) {
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                out.write(buffer, 0, length);
                long lines = IntStream.range(0, length)
                        .filter(i -> buffer[i] == '\n')
                        .count();
                progress.add(lines);
                total += lines;
            }
        }
        return total;
    }
}
