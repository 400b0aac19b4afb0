package io.diagon.analysis;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.diagon.analysis.worker.CpuBudget;
import io.diagon.analysis.worker.TextService;
import io.diagon.error.SearchException;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import io.diagon.protocol.text.Tokens;
import io.diagon.protocol.worker.AnalyzerDefinition;
import io.diagon.protocol.worker.TextWork;
import io.diagon.protocol.worker.TextWorkResult;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gets the answers to {@link TextRequest}s from the worker, and caches the small ones. Thread-safe. */
final class AnalyzerCalls {
    /** Of a request and its response. The texts of most queries are smaller. */
    private static final int MAX_CACHED_BYTES = 512;

    private static final int CACHED_ANSWERS = 4096;
    /** So a request ends few workers, however many bad texts it has. */
    private static final long FAILURE_NANOS = CpuBudget.SLOW_REQUEST_NANOS / 2;

    /** @param id differs for all analyzers that may give other tokens */
    record Analyzers(long id, TextRequest.Open index, Dictionaries.Copy files, Dictionaries.Copy updateableFiles) {
        AnalyzerDefinition definition() {
            return AnalyzerDefinition.newBuilder()
                    .setSettings(index.getSettings())
                    .setDirectory(files.path())
                    .setDirectoryOfUpdateable(updateableFiles.path())
                    .build();
        }
    }

    private record Key(long analyzers, ByteString request) {}

    private final TextWorker worker;
    private final Cache<Key, TextResponse> answers = Caffeine.newBuilder()
            .maximumSize(CACHED_ANSWERS)
            .executor(Runnable::run)
            .build();

    AnalyzerCalls(TextWorker worker) {
        this.worker = worker;
    }

    /** Fails if the definition is invalid. Returns the names of the updateable analyzers. */
    List<String> build(Analyzers analyzers) {
        return call(TextWorker.sender(), analyzers, TextWork.newBuilder().setBuild(true))
                .getUpdateableAnalyzersList();
    }

    /** Drops the cached answers, which hold texts of the index. */
    void forget(Analyzers analyzers) {
        answers.asMap().keySet().removeIf(key -> key.analyzers == analyzers.id);
    }

    /** The sender chooses the components, so the index is not blamed. */
    TextResponse analyze(@Nullable Analyzers analyzers, TextRequest request, Path dictionaries) {
        return call(
                        TextWorker.sender(),
                        analyzers,
                        TextWork.newBuilder().setText(request).setDictionaries(dictionaries.toString()))
                .getText();
    }

    TextResponse answer(@Nullable Analyzers analyzers, TextRequest request) {
        Key key = request.getSerializedSize() > MAX_CACHED_BYTES
                ? null
                : new Key(
                        analyzers == null ? 0 : analyzers.id,
                        request.toBuilder().clearSlowNanos().build().toByteString());
        TextResponse response = key == null ? null : answers.getIfPresent(key);
        if (response == null) {
            TextCaller.requireMayWait();
            response = request.hasTokenize() && !TextCaller.isEssential()
                    ? tokenize(analyzers, request)
                    : ask(analyzers, request);
            if (key != null
                    && key.request.size() + response.getSerializedSize() <= MAX_CACHED_BYTES
                    && response.getTokensList().stream().noneMatch(Tokens::hasFailure)) {
                answers.put(key, response.toBuilder().clearSlowNanos().build());
            }
        }
        return response.toBuilder()
                .setSlowNanos(request.getSlowNanos() + response.getSlowNanos())
                .build();
    }

    /** After a failure, each text gets a call of its own. So the other documents of a bulk request succeed. */
    private TextResponse tokenize(@Nullable Analyzers analyzers, TextRequest request) {
        TextResponse.Builder response = TextResponse.newBuilder();
        try {
            CpuBudget.requireTimeLeft(request.getSlowNanos());
            return ask(analyzers, request);
        } catch (SearchException failed) {
            if (request.getTokenize().getTextsCount() == 1) {
                return response.addTokens(Tokens.newBuilder().setFailure(failed.toFailure()))
                        .setSlowNanos(FAILURE_NANOS)
                        .build();
            }
        }
        long bytes = 0;
        for (int i = 0; i < request.getTokenize().getTextsCount() && bytes < TextService.RESULT_BYTES; i++) {
            TextResponse one = tokenize(
                    analyzers,
                    request.toBuilder()
                            .setTokenize(TextRequest.Texts.newBuilder()
                                    .addTexts(request.getTokenize().getTexts(i)))
                            .setSlowNanos(request.getSlowNanos() + response.getSlowNanos())
                            .build());
            response.addTokens(one.getTokens(0)).setSlowNanos(response.getSlowNanos() + one.getSlowNanos());
            bytes += one.getSerializedSize();
        }
        return response.build();
    }

    /** The check of a new definition describes its analyzers, and its index may have any name. */
    private TextResponse ask(@Nullable Analyzers analyzers, TextRequest request) {
        String owner = analyzers == null || request.hasDescribe()
                ? TextWorker.sender()
                : worker.senderIn(analyzers.index.getIndexName());
        return call(owner, analyzers, TextWork.newBuilder().setText(request)).getText();
    }

    private TextWorkResult call(String sender, @Nullable Analyzers analyzers, TextWork.Builder work) {
        TextCaller.requireMayWait();
        String owner = TextCaller.isEssential()
                ? worker.openingsOf(analyzers == null ? "" : analyzers.index.getIndexName())
                : sender;
        work.setDefinitionId(analyzers == null ? 0 : analyzers.id).setIsEssential(TextCaller.isEssential());
        TextWorkResult result = worker.call(owner, work.build());
        return analyzers != null && result.getNeedsDefinition()
                ? worker.call(owner, work.setDefinition(analyzers.definition()).build())
                : result;
    }
}
