package io.diagon.ingest.processors;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.sandbox.Sandbox;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The {@code attachment} processor. Apache Tika runs in a child process with a heap and a time of its own, because a
 * small file can make a parser use any amount of either. The price is a start of a second or two, and one file at a
 * time. {@code TextExtractor} describes the messages. Thread-safe.
 */
final class Attachments {

    private static final List<String> PROPERTIES =
            List.of("content", "title", "name", "author", "keywords", "date", "content_type", "content_length");
    private static final String HEAP = "-Xmx160m";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The text of a file counts against the memory of its document, which has less room than this. */
    private static final int MAX_CHARACTERS = 10_000_000;

    private final @Nullable Path module;
    private final ReentrantLock lock = new ReentrantLock(true);
    private @Nullable Process child;

    Attachments(@Nullable Path module) {
        this.module = module;
    }

    Operation parse(ProcessorOptions options) {
        if (module == null || !Files.exists(module.resolve("tika-core.jar"))) {
            throw options.error(
                    null, "the processor needs the attachments module in [diagon.ingest.attachment-module]");
        }
        Field field = Field.of(options);
        String target = options.text("target_field", "attachment");
        int characters = options.number("indexed_chars", 100_000);
        String charactersField = options.optionalText("indexed_chars_field");
        List<String> properties = options.texts("properties", PROPERTIES).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        for (String property : properties) {
            if (!PROPERTIES.contains(property)) {
                throw options.error(
                        "properties", "Unknown field option [" + property + "]. Valid values are " + PROPERTIES);
            }
        }
        return field.onText("cannot parse.", (document, encoded) -> {
            Integer own = charactersField == null
                    ? null
                    : Field.of(charactersField, true).integer(document);
            int limit = own == null ? characters : own;
            Map<String, @Nullable Object> found = extract(
                    Base64.getMimeDecoder().decode(encoded),
                    limit < 0 ? MAX_CHARACTERS : Math.min(limit, MAX_CHARACTERS));
            if (found.containsKey("error")) {
                throw new SearchException(
                        ErrorCode.PARSE,
                        "Error parsing document in field [" + field.name() + "]: " + found.get("error"));
            }
            found.computeIfPresent("content_length", (_, length) -> Long.valueOf(length.toString()));
            found.keySet().retainAll(properties);
            document.set(FieldPath.parse(target), found);
        });
    }

    private Map<String, @Nullable Object> extract(byte[] file, int characters) {
        lock.lock();
        try {
            Sandbox.checkDeadline();
            if (child == null || !child.isAlive()) {
                child = start();
            }
            return exchange(child, file, characters);
        } catch (IOException ended) {
            return new HashMap<>(Map.of("error", "the parser ran out of memory or time, or could not start"));
        } finally {
            lock.unlock();
        }
    }

    /** The child ends when its input does, so it does not outlive this process. */
    private Process start() throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        HEAP,
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+DisplayVMOutputToStderr",
                        "-cp",
                        module + "/*",
                        "io.diagon.attachments.TextExtractor")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static Map<String, @Nullable Object> exchange(Process process, byte[] file, int characters)
            throws IOException {
        CompletableFuture<Boolean> answered =
                new CompletableFuture<Boolean>().completeOnTimeout(false, TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        var _ = answered.thenAccept(isComplete -> {
            if (!isComplete) {
                process.destroyForcibly().onExit().join();
            }
        });
        try {
            DataOutputStream out = new DataOutputStream(process.getOutputStream());
            out.writeInt(characters);
            out.writeInt(file.length);
            out.write(file);
            out.flush();
            DataInputStream in = new DataInputStream(process.getInputStream());
            Map<String, @Nullable Object> found = new LinkedHashMap<>();
            for (int members = in.readInt(); members > 0; members--) {
                String name = in.readUTF();
                int bytes = in.readInt();
                Sandbox.expect(3L * bytes);
                found.put(name, new String(in.readNBytes(bytes), StandardCharsets.UTF_8));
            }
            answered.complete(true);
            return found;
        } finally {
            answered.complete(false); // a half-read answer would be taken for the next one
        }
    }
}
