package io.diagon.migration.compare;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Response;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads requests from a file. Each line is an object with {@code path}, and optionally {@code method} and {@code body}.
 */
public final class RequestFile implements RequestSource {
    private final Path file;
    private final Comparison comparison;
    private final BufferedReader lines;
    private int lineNumber;

    public RequestFile(Path file, Comparison comparison) throws IOException {
        this.file = file;
        this.comparison = comparison;
        lines = Files.newBufferedReader(file);
    }

    @Override
    public boolean compareSome() throws IOException, InterruptedException {
        String line = lines.readLine();
        lineNumber++;
        if (line != null && !line.isBlank()) {
            Optional<Request> request = parse(line, file + ":" + lineNumber);
            if (request.isPresent()) {
                comparison.compare(request.get());
            } else {
                comparison.ignore();
            }
        }
        return line != null;
    }

    @Override
    public void stop() throws IOException {
        lines.close();
    }

    private static Optional<Request> parse(String line, String place) {
        try {
            JsonNode json = Response.JSON.readTree(line);
            JsonNode body = json.path("body");
            return Request.parse(
                    json.path("method")
                            .asString(body.isMissingNode() ? "GET" : "POST")
                            .toUpperCase(Locale.ROOT),
                    RemoteCluster.escapePath(json.required("path").asString()),
                    body.isContainer() ? body.toString() : body.asString(""),
                    "");
        } catch (JacksonException malformed) {
            throw new MigrationFailure(
                    "a line must look like {\"method\": \"POST\", \"path\": \"/logs/_search\", \"body\": {…}} [" + place
                            + "]",
                    malformed);
        }
    }
}
