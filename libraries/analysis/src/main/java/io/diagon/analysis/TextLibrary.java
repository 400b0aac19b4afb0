package io.diagon.analysis;

import io.diagon.analysis.meter.Meter;
import io.diagon.analysis.meter.MeteredCalls;
import io.diagon.analysis.meter.MeteredClassLoader;
import io.diagon.date.DateFormat;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Answers the {@link TextRequest}s of the engine. The shards of an index share its analyzers. Lucene is loaded when the
 * first request needs it. Thread-safe.
 */
public final class TextLibrary {
    private static final Instant EARLIEST = Instant.ofEpochMilli(Long.MIN_VALUE);
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    private static final class Lucene {
        static final IndexAnalysis.Factory FACTORY = new MeteredClassLoader()
                .create("io.diagon.analysis.lucene.LuceneAnalysis$Factory", IndexAnalysis.Factory.class);
    }

    private static final class Shared {
        final long handle;
        final TextRequest.Open definition;
        final IndexAnalysis analysis;
        int users;

        Shared(long handle, TextRequest.Open definition, IndexAnalysis analysis) {
            this.handle = handle;
            this.definition = definition;
            this.analysis = analysis;
        }
    }

    private final Map<Long, Shared> byHandle = new ConcurrentHashMap<>();
    /** Guards itself, the users of its values and {@link #lastHandle}. */
    private final Map<TextRequest.Open, Shared> byDefinition = new HashMap<>();

    private long lastHandle;
    private volatile Path directory = Path.of("dictionaries");

    /** Sets the directory of synonyms, stop words and dictionaries. No path of a definition leaves it. */
    public void setDirectory(Path directory) {
        this.directory = directory;
    }

    /** Whether the request may load Lucene or run a user's regular expression. Such a request can take seconds. */
    public static boolean mayBeSlow(TextRequest request) {
        return !request.hasDate() && !request.hasClose();
    }

    /** An invalid request gives a response with a failure. */
    public TextResponse answer(TextRequest request) {
        TextResponse.Builder response = TextResponse.newBuilder();
        try {
            switch (request.getOperationCase()) {
                case OPEN -> response.setAnalysis(open(request.getOpen()).handle);
                case CLOSE -> close(shared(request));
                case DESCRIBE -> {
                    return Meter.forBuild(() -> shared(request).analysis.describe(request));
                }
                case TOKENIZE, NORMALIZE -> {
                    return shared(request).analysis.tokenize(request);
                }
                case ANALYZE -> {
                    IndexAnalysis analysis = request.getAnalysis() == 0
                            ? build(AnalysisSettings.getDefaultInstance())
                            : shared(request).analysis;
                    response.setAnalyzed(Meter.forBuild(() -> analysis.analyze(request)));
                }
                case DATE -> parse(request.getDate(), response);
                case MATCH -> response.setMatches(matches(request.getMatch()));
                case HEXAGONS -> Hexagons.find(request.getHexagons(), response);
                case OPERATION_NOT_SET -> throw new IllegalArgumentException("the request has no operation");
            }
        } catch (SearchException failed) {
            response.setFailure(failed.toFailure());
        }
        return response.build();
    }

    /**
     * Builds the updateable analyzers of the index again, and returns their names.
     *
     * @throws SearchException ILLEGAL_ARGUMENT if a file is missing or invalid; the old analyzers stay
     */
    public List<String> reload(String indexName) {
        return byHandle.values().stream()
                .filter(shared -> shared.definition.getIndexName().equals(indexName))
                .flatMap(shared -> Meter.forBuild(shared.analysis::reload).stream())
                .distinct()
                .toList();
    }

    /**
     * Keeps the analyzers of an index until the result is run, if they read files or are updateable. An engine that
     * opens meanwhile gets these analyzers, even if the files have changed. Other analyzers are the same after each
     * build, so they need not occupy the heap.
     *
     * @throws SearchException ILLEGAL_ARGUMENT if a file is missing or invalid
     */
    public Runnable retain(String indexName, AnalysisSettings settings) {
        if (Stream.of(
                        settings.getAnalyzersList(),
                        settings.getTokenizersList(),
                        settings.getTokenFiltersList(),
                        settings.getCharFiltersList())
                .flatMap(List::stream)
                .noneMatch(TextLibrary::mayChange)) {
            return () -> {};
        }
        Shared shared = open(TextRequest.Open.newBuilder()
                .setIndexName(indexName)
                .setSettings(settings)
                .build());
        return () -> close(shared);
    }

    private static boolean mayChange(AnalysisComponent component) {
        return component.getType().equals("hunspell")
                || component.getParametersMap().keySet().stream()
                        .anyMatch(name -> name.matches(".*_path|user_dictionary|rule_files|rules|updateable"));
    }

    private Shared shared(TextRequest request) {
        return Objects.requireNonNull(byHandle.get(request.getAnalysis()));
    }

    private IndexAnalysis build(AnalysisSettings settings) {
        return Meter.forBuild(() -> Lucene.FACTORY.create(settings, directory));
    }

    /** A build may take seconds, so it holds no lock. Shards that open at the same time may both build. */
    private Shared open(TextRequest.Open definition) {
        synchronized (byDefinition) {
            Shared known = byDefinition.get(definition);
            if (known != null) {
                known.users++;
                return known;
            }
        }
        IndexAnalysis analysis = build(definition.getSettings());
        Shared shared;
        synchronized (byDefinition) {
            shared = byDefinition.computeIfAbsent(definition, _ -> new Shared(++lastHandle, definition, analysis));
            shared.users++;
            byHandle.put(shared.handle, shared);
        }
        if (!shared.analysis.equals(analysis)) {
            close(analysis);
        }
        return shared;
    }

    private void close(Shared shared) {
        synchronized (byDefinition) {
            if (--shared.users > 0) {
                return;
            }
            byDefinition.remove(shared.definition);
            byHandle.remove(shared.handle);
        }
        close(shared.analysis);
    }

    private static void close(IndexAnalysis analysis) {
        Meter.forBuild(() -> {
            analysis.close();
            return true;
        });
    }

    private static void parse(TextRequest.Date date, TextResponse.Builder response) {
        DateFormat format = DateFormat.of(date.getFormat(), date.getLocale());
        ZoneId zone = date.getTimeZone().isEmpty() ? ZoneOffset.UTC : ZoneId.of(date.getTimeZone());
        Instant time = date.hasText() ? format.parse(date.getText(), zone, date.getRoundUp()) : null;
        if (time != null) {
            time = time.isBefore(EARLIEST) ? EARLIEST : time.isAfter(LATEST) ? LATEST : time; // as in OpenSearch
            response.setMatches(true)
                    .setEpochMillis(time.toEpochMilli())
                    .setNanos(time.get(ChronoField.NANO_OF_SECOND) % 1_000_000);
        }
    }

    private static boolean matches(TextRequest.Pattern match) {
        return new Meter(0, false)
                .forText(
                        match.getText().length(),
                        () -> MeteredCalls.matcher(MeteredCalls.compile(match.getPattern()), match.getText())
                                .matches());
    }
}
