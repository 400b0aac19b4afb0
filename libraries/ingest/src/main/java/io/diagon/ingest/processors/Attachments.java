package io.diagon.ingest.processors;

import com.google.common.base.Suppliers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code attachment} processor. Thread-safe.
 */
final class Attachments {

    private static final List<String> PROPERTIES =
            List.of("content", "title", "name", "author", "keywords", "date", "content_type", "content_length");

    /** The text of a file counts against the memory of its document, which has less room than this. */
    private static final int MAX_CHARACTERS = 10_000_000;

    private final @Nullable Path module;
    private final Supplier<AttachmentWorker> worker;

    Attachments(@Nullable Path module) {
        this.module = module;
        this.worker = Suppliers.memoize(() -> new AttachmentWorker(Objects.requireNonNull(module)));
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
            Map<String, @Nullable Object> found = worker.get()
                    .extract(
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
}
