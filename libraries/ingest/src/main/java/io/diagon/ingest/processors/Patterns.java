package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.opensearch.dissect.DissectException;
import org.opensearch.dissect.DissectParser;
import org.opensearch.grok.Grok;
import org.opensearch.grok.MatcherWatchdog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The processors {@code grok} and {@code dissect}, which read fields from a text by a pattern. */
public final class Patterns {
    private static final Logger LOG = LoggerFactory.getLogger(Patterns.class);
    private static final String MATCH_INDEX = "_ingest._grok_match_index";
    private static final long MAX_MILLIS = 1000;

    private static final long CHECK_MILLIS = 200;
    private static final MatcherWatchdog WATCHDOG = watchdog(() -> false);

    private Patterns() {}

    /** The patterns that every {@code grok} processor knows, by name. */
    public static Map<String, String> builtIn() {
        return Grok.BUILTIN_PATTERNS;
    }

    /**
     * Interrupts matches that take longer than a second. A cancellation moves its clock past that limit. It only runs
     * while there are matches.
     */
    private static MatcherWatchdog watchdog(BooleanSupplier isCancelled) {
        return MatcherWatchdog.newInstance(
                CHECK_MILLIS,
                MAX_MILLIS,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + (isCancelled.getAsBoolean() ? MAX_MILLIS : 0),
                (delay, task) -> CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS)
                        .execute(task));
    }

    /**
     * Compiles a pattern with the built-in definitions. A match ends with a {@link RuntimeException} after a second, or
     * when it is cancelled.
     *
     * @param isCancelled is called by another thread
     */
    public static Grok compile(String pattern, BooleanSupplier isCancelled, Function<String, RuntimeException> error) {
        return compile(List.of(pattern), builtIn(), false, false, watchdog(isCancelled), error);
    }

    private static Grok compile(
            List<String> patterns,
            Map<String, String> definitions,
            boolean traces,
            boolean capturesAll,
            MatcherWatchdog watchdog,
            Function<String, RuntimeException> error) {
        try {
            return new Grok(definitions, combined(patterns, traces), watchdog, LOG::debug, capturesAll);
        } catch (RuntimeException invalid) {
            throw error.apply("Invalid regex pattern found in: " + patterns + ". " + invalid.getMessage());
        }
    }

    static Operation grok(ProcessorOptions options) {
        Field field = Field.of(options);
        List<String> patterns = options.texts("patterns");
        boolean traces = options.flag("trace_match", false);
        boolean capturesAll = options.flag("capture_all_matches", false);
        if (patterns.isEmpty()) {
            throw options.error("patterns", "List of patterns must not be empty");
        }
        Map<String, String> definitions = new HashMap<>(builtIn());
        Map<String, @Nullable Object> own = options.optionalMap("pattern_definitions");
        if (own != null) {
            own.forEach((name, definition) -> definitions.put(name, String.valueOf(definition)));
        }
        Grok grok = compile(
                patterns, definitions, traces, capturesAll, WATCHDOG, reason -> options.error("patterns", reason));
        return field.onText("cannot process it.", (document, text) -> {
            Map<String, Object> captures = grok.captures(text);
            if (captures == null) {
                throw invalid("Provided Grok expressions do not match field value: [" + text + "]");
            }
            captures.forEach((name, value) -> document.set(FieldPath.parse(name), value));
            if (traces) {
                traceMatch(document, patterns.size());
            }
        });
    }

    /**
     * One expression with an alternative for each pattern. If the match is traced, each is a group with its position as
     * its name.
     */
    private static String combined(List<String> patterns, boolean traces) {
        if (patterns.size() == 1) {
            return patterns.getFirst();
        }
        StringBuilder combined = new StringBuilder();
        for (int i = 0; i < patterns.size(); i++) {
            combined.append(i == 0 ? "" : "|")
                    .append(traces ? "(?<" + MATCH_INDEX + "." + i + ">" : "(?:")
                    .append(patterns.get(i))
                    .append(')');
        }
        return combined.toString();
    }

    private static void traceMatch(IngestDocument document, int patterns) {
        FieldPath path = FieldPath.parse(MATCH_INDEX);
        Object matched = patterns > 1 ? document.get(path) : null;
        document.set(
                path, matched instanceof Map<?, ?> map ? map.keySet().iterator().next() : "0");
    }

    static Operation dissect(ProcessorOptions options) {
        Field field = Field.of(options);
        DissectParser parser;
        try {
            parser = new DissectParser(options.text("pattern"), options.text("append_separator", ""));
        } catch (DissectException invalid) {
            throw options.error("pattern", String.valueOf(invalid.getMessage()));
        }
        return field.onText("cannot process it.", (document, text) -> {
            parse(parser, text).forEach((name, value) -> document.set(FieldPath.parse(name), value));
        });
    }

    private static Map<String, String> parse(DissectParser parser, String text) {
        try {
            return parser.parse(text);
        } catch (DissectException mismatch) {
            throw invalid(String.valueOf(mismatch.getMessage()));
        }
    }
}
