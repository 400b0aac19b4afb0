package io.diagon.analysis;

import io.diagon.analysis.AnalyzerCalls.Analyzers;
import io.diagon.date.DateFormat;
import io.diagon.date.DateRequests;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the {@link TextRequest}s of the engine. It parses most dates and finds hexagons itself, and passes all else
 * to the worker. The shards of an index share its analyzers. The node keeps only their definition. Thread-safe.
 */
public final class TextLibrary {
    private static final long MAX_REPLACED_BYTES = 16 << 20;

    private static final class Shared {
        final long handle;
        final TextRequest.Open definition;
        final long heapBytes;
        /** A reload replaces them. */
        volatile Analyzers analyzers;

        int users;

        Shared(Analyzers analyzers) {
            this.handle = analyzers.id();
            this.definition = analyzers.index();
            this.heapBytes = MessageHeap.of(definition);
            this.analyzers = analyzers;
        }
    }

    private final AnalyzerCalls calls;
    private final TextWorker worker;
    private final Map<Long, Shared> byHandle = new ConcurrentHashMap<>();
    /** Guards itself and the users of its values. */
    private final Map<TextRequest.Open, Shared> byDefinition = new HashMap<>();

    private final AtomicLong lastId = new AtomicLong();
    private volatile Dictionaries dictionaries = new Dictionaries(Path.of("dictionaries"), null);

    public TextLibrary(TextWorker worker) {
        this.calls = new AnalyzerCalls(worker);
        this.worker = worker;
    }

    /**
     * @param directory has synonyms, stop words and dictionaries. No path of a definition leaves it
     * @param copies gets the versions of these files that open indices use
     */
    public void setDirectories(Path directory, Path copies) {
        dictionaries = new Dictionaries(directory, copies);
    }

    /** An invalid request gives a response with a failure. */
    public TextResponse answer(TextRequest request) {
        TextResponse.Builder response = TextResponse.newBuilder();
        try {
            switch (request.getOperationCase()) {
                case OPEN -> response.setAnalysis(open(request.getOpen()).handle);
                case CLOSE -> close(shared(request));
                case DESCRIBE, TOKENIZE, NORMALIZE, MATCH -> {
                    Supplier<TextResponse> answer = () -> calls.answer(analyzersOf(request), request);
                    return request.getAcknowledged() ? TextCaller.essential(answer) : answer.get();
                }
                case ANALYZE -> {
                    return calls.analyze(analyzersOf(request), request, dictionaries.directory());
                }
                case DATE -> {
                    return needsWorker(request.getDate())
                            ? calls.answer(null, request)
                            : DateRequests.parse(request.getDate());
                }
                case HEXAGONS -> {
                    TextCaller.requireMayWait();
                    Hexagons.find(request.getHexagons(), response);
                }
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
                .flatMap(shared -> reload(shared).stream())
                .distinct()
                .toList();
    }

    private List<String> reload(Shared shared) {
        synchronized (shared) {
            Analyzers next = new Analyzers(
                    lastId.incrementAndGet(),
                    shared.definition,
                    shared.analyzers.files(),
                    dictionaries.copyFor(shared.definition.getSettings()));
            List<String> names = calls.build(next);
            calls.forget(shared.analyzers);
            shared.analyzers = next;
            return names;
        }
    }

    /**
     * Keeps the analyzers of an index until the result is run, if they read files or are updateable. An engine that
     * opens meanwhile gets these analyzers, even if the files have changed. Other analyzers are the same after each
     * build.
     *
     * @throws SearchException ILLEGAL_ARGUMENT if a file is missing or invalid
     */
    public Runnable retain(String indexName, AnalysisSettings settings) {
        if (!Dictionaries.areUsedBy(settings)) {
            return () -> {};
        }
        Shared shared = TextCaller.essential(() -> open(TextRequest.Open.newBuilder()
                .setIndexName(indexName)
                .setSettings(settings)
                .build()));
        return () -> close(shared);
    }

    private Shared shared(TextRequest request) {
        return Objects.requireNonNull(byHandle.get(request.getAnalysis()));
    }

    private @Nullable Analyzers analyzersOf(TextRequest request) {
        return request.getAnalysis() == 0 ? null : shared(request).analyzers;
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
        TextCaller.requireMayWait();
        requireRoom(definition.getIndexName());
        Dictionaries.Copy files = dictionaries.copyFor(definition.getSettings());
        Analyzers analyzers = new Analyzers(lastId.incrementAndGet(), definition, files, files);
        calls.build(analyzers);
        synchronized (byDefinition) {
            Shared shared = byDefinition.computeIfAbsent(definition, _ -> new Shared(analyzers));
            shared.users++;
            byHandle.put(shared.handle, shared);
            return shared;
        }
    }

    /**
     * The readers of a shard keep the analyzers of their start, and the master counts only the current ones. So an
     * index gets no further ones while the replaced analyzers of its owner take much heap. Only one node checks a
     * change first. On the others, an accepted one gets more room, and beyond that its copy waits for the readers.
     */
    private void requireRoom(String index) {
        String owner = worker.ownerOf(index);
        Map<String, List<Shared>> byIndex = byHandle.values().stream()
                .sorted(Comparator.comparingLong(shared -> shared.handle))
                .collect(Collectors.groupingBy(shared -> shared.definition.getIndexName()));
        if (owner.isEmpty() || !byIndex.containsKey(index)) {
            return;
        }
        long replacedBytes = byIndex.entrySet().stream()
                .filter(each -> each.getValue().size() > 1 && owner.equals(worker.ownerOf(each.getKey())))
                .flatMap(each -> each.getValue().reversed().stream().skip(1))
                .mapToLong(shared -> shared.heapBytes)
                .sum();
        if (replacedBytes > (TextCaller.isEssential() ? 2 : 1) * MAX_REPLACED_BYTES) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "searches keep too many old analyzers of the index's owner [" + index + "]");
        }
    }

    private void close(Shared shared) {
        synchronized (byDefinition) {
            if (--shared.users == 0) {
                byDefinition.remove(shared.definition);
                byHandle.remove(shared.handle);
                calls.forget(shared.analyzers);
            }
        }
    }

    /** The JDK keeps the zone names of each locale until its process ends. Those of all locales take 120 MB. */
    private static boolean needsWorker(TextRequest.Date date) {
        if (!DateFormat.isCached(date.getFormat(), date.getLocale())) {
            TextCaller.requireMayWait();
        }
        if (!DateFormat.of(date.getFormat(), date.getLocale()).hasZoneNames()) {
            return false;
        }
        TextCaller.requireMayWait();
        return date.hasText() && !date.getLocale().isEmpty();
    }
}
