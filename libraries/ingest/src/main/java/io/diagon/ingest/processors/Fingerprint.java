package io.diagon.ingest.processors;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Metadata;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.runtime.JsonMaps;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@code fingerprint} processor: the hash of some fields, or of all. */
final class Fingerprint implements Operation {
    /** The version is a part of the name and of the hash, because it defines how fields are joined. */
    private static final String VERSION = "@2.16.0";

    private static final Set<String> METHODS =
            Set.of("MD5" + VERSION, "SHA-1" + VERSION, "SHA-256" + VERSION, "SHA3-256" + VERSION);

    /** Empty: all but the excluded ones. */
    private final List<String> fields;

    private final List<String> excluded;
    private final FieldPath target;
    private final String method;
    private final boolean ignoresMissing;

    Fingerprint(ProcessorOptions options) {
        fields = names("fields", options);
        excluded = names("exclude_fields", options);
        if (!fields.isEmpty() && !excluded.isEmpty()) {
            throw options.error("fields", "either fields or exclude_fields can be set");
        }
        target = FieldPath.parse(options.text("target_field", "fingerprint"));
        method = options.text("hash_method", "SHA-1" + VERSION);
        if (!METHODS.contains(method.toUpperCase(Locale.ROOT))) {
            throw options.error(
                    "hash_method", "hash method must be MD5@2.16.0, SHA-1@2.16.0, SHA-256@2.16.0 or SHA3-256@2.16.0");
        }
        ignoresMissing = options.flag("ignore_missing", false);
    }

    private static List<String> names(String option, ProcessorOptions options) {
        List<@Nullable Object> names = options.optionalList(option);
        if (names == null) {
            return List.of();
        }
        if (names.stream().anyMatch(name -> name == null || name.equals(""))) {
            throw options.error(option, "field name cannot be null nor empty");
        }
        return names.stream().map(String::valueOf).toList();
    }

    @Override
    public void apply(IngestDocument document) {
        List<String> names =
                new ArrayList<>(fields.isEmpty() ? document.fields().keySet() : fields);
        names.removeIf(Metadata::contains);
        names.removeAll(excluded);
        StringBuilder text = new StringBuilder();
        names.stream().distinct().sorted().forEach(name -> append(name, document, text));
        if (!text.isEmpty()) {
            byte[] bytes = text.append('|').toString().getBytes(StandardCharsets.UTF_8);
            document.set(target, method + ":" + hash(method.substring(0, method.indexOf('@')), bytes));
        }
    }

    private void append(String name, IngestDocument document, StringBuilder text) {
        FieldPath path = FieldPath.parse(name);
        if (!document.has(path)) {
            if (!ignoresMissing) {
                throw SearchException.invalid("field [" + name + "] doesn't exist");
            }
            return;
        }
        Map<String, String> values = new TreeMap<>();
        flatten(name, document.get(path), values);
        values.forEach((field, value) -> text.append('|')
                .append(field)
                .append('|')
                .append(value.length())
                .append(':')
                .append(value));
    }

    private static void flatten(String name, @Nullable Object value, Map<String, String> values) {
        if (value instanceof Map<?, ?> map) {
            JsonMaps.cast(map).forEach((member, inner) -> flatten(name + "." + member, inner, values));
        } else {
            values.put(name, String.valueOf(value));
        }
    }

    /** Returns the hash in Base64. */
    static String hash(String algorithm, byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance(algorithm).digest(bytes);
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
