package io.diagon.migration.destination;

import io.diagon.client.Response;
import io.diagon.files.DurableFiles;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The progress of a migration, as a map in a file. Each change is a line of JSON, and is durable when its call returns.
 * A lock keeps a second process out. Thread-safe.
 */
public final class Journal implements AutoCloseable {
    private static final int SPARE_LINES = 10_000;

    private final Path file;
    private final FileChannel lock;
    private final TreeMap<String, JsonNode> entries = new TreeMap<>();
    private long lines;

    public Journal(Path file) throws IOException {
        this.file = file.toAbsolutePath();
        Files.createDirectories(this.file.resolveSibling(""));
        lock = FileChannel.open(sibling(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new MigrationFailure("another migration runs with the state [" + file + "]");
        }
        String text = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        try {
            // A crash may leave a last line without its end.
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(Response.JSON::readTree)
                    .forEach(this::apply);
            if (!text.isEmpty() && !text.startsWith("[")) {
                throw new IllegalArgumentException("no array");
            }
        } catch (JacksonException | IllegalArgumentException malformed) {
            lock.close();
            throw new MigrationFailure("the file is not the state of a migration [" + file + "]", malformed);
        }
        compact();
    }

    /** A file beside the journal. */
    Path sibling(String suffix) {
        return Path.of(file + suffix);
    }

    /** A line has a key and a value, or only the prefix of the keys to remove. */
    private void apply(JsonNode line) {
        String key = line.required(0).asString();
        if (line.size() > 1) {
            entries.put(key, line.get(1));
        } else {
            below(key).clear();
        }
    }

    private Map<String, JsonNode> below(String prefix) {
        return entries.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    private void compact() throws IOException {
        StringBuilder all = new StringBuilder();
        entries.forEach((key, value) ->
                all.append(Response.JSON.createArrayNode().add(key).add(value)).append('\n'));
        DurableFiles.replace(file, all.toString().getBytes(StandardCharsets.UTF_8));
        lines = entries.size();
    }

    /** Returns a missing node for an unknown key. */
    public synchronized JsonNode get(String key) {
        return entries.getOrDefault(key, MissingNode.getInstance()).deepCopy();
    }

    /** Returns the keys with a prefix, without it. */
    public synchronized List<String> keys(String prefix) {
        return below(prefix).keySet().stream()
                .map(key -> key.substring(prefix.length()))
                .toList();
    }

    /** Stores the value as JSON, replaces an earlier one, and blocks until the change is on disk. */
    public void put(String key, Object value) {
        append(List.of(key, value));
    }

    /** Removes all keys with the prefix in one atomic change, and blocks until it is on disk. */
    public void removeAll(String prefix) {
        append(List.of(prefix));
    }

    /** Removes all keys without the prefix in one atomic change, and blocks until it is on disk. */
    public synchronized void retainAll(String prefix) {
        entries.keySet().removeIf(key -> !key.startsWith(prefix));
        try {
            compact();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private synchronized void append(List<Object> change) {
        String line = Response.JSON.writeValueAsString(change);
        try {
            Files.writeString(file, line + "\n", StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
            apply(Response.JSON.readTree(line));
            if (++lines > 2L * entries.size() + SPARE_LINES) {
                compact();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
