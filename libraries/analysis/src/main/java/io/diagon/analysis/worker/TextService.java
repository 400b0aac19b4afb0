package io.diagon.analysis.worker;

import com.google.common.base.Throwables;
import io.diagon.analysis.lucene.LuceneAnalysis;
import io.diagon.analysis.lucene.TokenWriter;
import io.diagon.date.DateRequests;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import io.diagon.protocol.text.Tokens;
import io.diagon.protocol.worker.TextWork;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.script.Scripts;
import io.diagon.script.sandbox.SandboxThread;
import io.diagon.script.shard.ShardScripts;
import io.diagon.worker.Worker;
import io.diagon.worker.WorkerTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The work of a data node's worker. Its only state is caches, so it may end at any time. Thread-safe. */
public final class TextService {
    /** A result ends after the text or document that reaches this size. */
    public static final int RESULT_BYTES = 4 << 20;

    private final AnalyzerCache analyzers = new AnalyzerCache();
    private final Scripts scripts = Scripts.ofResolved();
    private JvmAndHost reported = JvmAndHost.getDefaultInstance();

    /** Runs the worker's process. */
    public static void main(String[] arguments) throws IOException {
        Worker worker = Worker.start();
        TextService service = new TextService();
        worker.onLowMemory(service.analyzers::clear);
        Consumer<WorkerTask> loadLucene = worker.lazyLoad(LuceneAnalysis::load);
        worker.serve(SandboxThread.factory("request-", 0), (task, socket) -> {
            TextWork work = TextWork.parseFrom(socket.receive(Integer.MAX_VALUE));
            if (work.hasScriptsOfShard()) {
                new SearchScripts(task, socket, service.scriptsOf(work.getScriptsOfShard())).serve();
            } else if (usesLucene(work)) {
                loadLucene.accept(task);
            }
            socket.send(service.answer(work).toByteString());
        });
    }

    private static boolean usesLucene(TextWork work) {
        return work.hasBuild()
                || (work.hasText()
                        && !work.getText().hasDate()
                        && !work.getText().hasMatch());
    }

    /** The caller passes the calls of one request to the result, and then gets the statistics with {@link #answer}. */
    public ShardScripts scriptsOf(ShardId shard) {
        return new ShardScripts(scripts, shard);
    }

    /** Invalid input gives a result with a failure. A cancellation is thrown. */
    public TextWorkResult answer(TextWork work) {
        TextWorkResult.Builder result = TextWorkResult.newBuilder();
        CpuBudget budget = new CpuBudget(work);
        budget.beginBuild();
        try {
            switch (work.getKindCase()) {
                case TEXT, BUILD -> analyze(work, budget, result);
                case UPDATES -> {
                    new UpdateScripts(scripts).update(work.getUpdates(), result);
                    addStats(result);
                }
                case SCRIPTS_OF_SHARD -> addStats(result.setCpuNanos(budget.usedNanos()));
                case KIND_NOT_SET -> throw new IllegalArgumentException("the call has no work");
            }
        } catch (IOException | RuntimeException | StackOverflowError invalid) {
            result.clear().setFailure(failureOf(invalid));
        }
        return result.build();
    }

    private synchronized void addStats(TextWorkResult.Builder result) {
        JvmAndHost now = scripts.addStats(JvmAndHost.newBuilder()).build();
        result.setScriptCompilations(now.getScriptCompilations() - reported.getScriptCompilations())
                .setScriptEvictions(now.getScriptEvictions() - reported.getScriptEvictions());
        reported = now;
    }

    private void analyze(TextWork work, CpuBudget budget, TextWorkResult.Builder result) throws IOException {
        TextRequest request = work.getText();
        if (request.hasDate()) {
            result.setText(DateRequests.parse(request.getDate()));
            return;
        }
        if (request.hasMatch()) {
            budget.beginText(request.getMatch().getText().length());
            result.getTextBuilder()
                    .setMatches(Pattern.matches(
                            request.getMatch().getPattern(), request.getMatch().getText()));
            return;
        }
        LuceneAnalysis analysis = analysisOf(work);
        if (analysis == null) {
            result.setNeedsDefinition(true);
        } else if (work.hasBuild()) {
            result.addAllUpdateableAnalyzers(analysis.updateable());
        } else if (request.hasDescribe()) {
            result.setText(analysis.describe(request.getDescribe()));
        } else if (request.hasAnalyze()) {
            result.getTextBuilder().setAnalyzed(analysis.analyze(request, Path.of(work.getDictionaries())));
        } else if (request.hasNormalize()) {
            begin(request.getNormalize(), analysis, budget);
            result.getTextBuilder()
                    .setNormalized(analysis.normalize(request.getNormalize()))
                    .setSlowNanos(budget.slowNanos());
        } else {
            tokenize(request.getTokenize(), analysis, budget, result.getTextBuilder());
        }
    }

    /** The analyzers of a text were built before. A failure to build them again does not make the text invalid. */
    private @Nullable LuceneAnalysis analysisOf(TextWork work) throws IOException {
        try {
            return analyzers.find(work);
        } catch (IOException | RuntimeException failed) {
            if (work.hasBuild()) {
                throw failed;
            }
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING, "the analyzers cannot be built again: " + reason(failed), failed);
        }
    }

    private static void tokenize(
            TextRequest.Texts texts, LuceneAnalysis analysis, CpuBudget budget, TextResponse.Builder response) {
        TokenWriter writer = new TokenWriter();
        long bytes = 0;
        for (int i = 0; i < texts.getTextsCount() && bytes < RESULT_BYTES; i++) {
            try {
                begin(texts.getTexts(i), analysis, budget);
                response.addTokens(analysis.tokenize(texts.getTexts(i), writer));
            } catch (IOException | RuntimeException | StackOverflowError invalid) {
                response.addTokens(Tokens.newBuilder().setFailure(failureOf(invalid)));
            }
            bytes += response.getTokens(i).getSerializedSize();
        }
        response.setSlowNanos(budget.slowNanos());
    }

    private static void begin(TextRequest.Text text, LuceneAnalysis analysis, CpuBudget budget) throws IOException {
        if (!analysis.isLoaded(text.getAnalyzer())) {
            budget.beginBuild();
            analysis.describe(text.getAnalyzer());
        }
        budget.beginText(text.getText().size());
    }

    /** A replay skips invalid values. So this throws if the cause is the worker, and not the input. */
    private static Failure failureOf(Throwable thrown) {
        RequestScope.current().checkCancelled();
        return switch (Throwables.getRootCause(thrown)) {
            case OutOfMemoryError full -> throw full;
            case StackOverflowError _ ->
                SearchException.invalid("the analysis nests too deeply").toFailure();
            default ->
                (thrown instanceof SearchException known ? known : SearchException.invalid(reason(thrown))).toFailure();
        };
    }

    /**
     * OpenSearch lists the mistakes of several analyzers as suppressed exceptions. A script's failure has its details
     * in its cause.
     */
    private static String reason(Throwable failure) {
        String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        Stream<String> details = failure instanceof SearchException known
                ? Stream.of(known.toFailure().getCausedBy().getReason())
                : Stream.concat(Arrays.stream(failure.getSuppressed()), Stream.ofNullable(failure.getCause()))
                        .map(TextService::reason);
        return details.filter(detail -> !message.contains(detail))
                .map(detail -> "; " + detail)
                .collect(Collectors.joining("", message, ""));
    }
}
