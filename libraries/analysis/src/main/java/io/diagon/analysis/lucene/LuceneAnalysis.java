package io.diagon.analysis.lucene;

import com.google.protobuf.ByteString;
import io.diagon.analysis.IndexAnalysis;
import io.diagon.analysis.meter.Meter;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.text.AnalyzerName;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import io.diagon.protocol.text.Tokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.opensearch.index.analysis.AnalysisMode;
import org.opensearch.index.analysis.AnalyzerScope;
import org.opensearch.index.analysis.IndexAnalyzers;
import org.opensearch.index.analysis.LowercaseNormalizer;
import org.opensearch.index.analysis.NamedAnalyzer;
import org.opensearch.lucene.analysis.miscellaneous.DisableGraphAttribute;

/** The analyzers that OpenSearch builds for the settings of an index. */
public final class LuceneAnalysis implements IndexAnalysis {
    private static final int POSITION_INCREMENT_GAP = 100;
    /** A response ends after the text that reaches this size. */
    private static final int RESPONSE_BYTES = 4 << 20;

    public static final class Factory implements IndexAnalysis.Factory {
        /** Initializes the classes of OpenSearch that look for service providers. */
        public Factory() {
            Objects.requireNonNull(Components.BUILT_IN);
        }

        @Override
        public IndexAnalysis create(AnalysisSettings settings, Path directory) throws IOException {
            return new LuceneAnalysis(settings, directory);
        }
    }

    private final AnalysisSettings settings;
    private final Path directory;
    /** Null if the settings define nothing. */
    private final @Nullable IndexAnalyzers defined;
    /** A reload replaces the updateable ones. */
    private final Map<AnalyzerName, NamedAnalyzer> analyzers = new ConcurrentHashMap<>();

    private LuceneAnalysis(AnalysisSettings settings, Path directory) throws IOException {
        this.settings = settings;
        this.directory = directory;
        boolean isEmpty = settings.toBuilder()
                        .clearMaxNgramDiff()
                        .clearMaxShingleDiff()
                        .build()
                        .getSerializedSize()
                == 0;
        this.defined = isEmpty ? null : build();
    }

    private IndexAnalyzers build() throws IOException {
        return Components.namedBy(settings, directory).build(Components.indexSettings(settings, settings));
    }

    private @Nullable NamedAnalyzer find(AnalyzerName name) throws IOException {
        NamedAnalyzer analyzer = analyzers.get(name);
        if (analyzer != null) {
            return analyzer;
        }
        if (isDerived(name)) {
            NamedAnalyzer words =
                    find(AnalyzerName.newBuilder().setName(name.getName()).build());
            analyzer = words == null ? null : DerivedAnalyzer.of(words, name);
        } else if (!name.getCollation().isEmpty()) {
            analyzer =
                    new NamedAnalyzer("collation", AnalyzerScope.INDEX, IcuComponents.collation(name.getCollation()));
        } else {
            analyzer = name.getIsNormalizer() ? normalizer(name.getName()) : analyzer(name.getName());
        }
        return analyzer == null ? null : Objects.requireNonNullElse(analyzers.putIfAbsent(name, analyzer), analyzer);
    }

    private @Nullable NamedAnalyzer analyzer(String name) throws IOException {
        NamedAnalyzer own = defined == null ? null : defined.get(name);
        if (own != null) {
            return own;
        }
        Analyzer builtIn = Components.BUILT_IN.getAnalyzer(name);
        return builtIn == null
                ? null
                : new NamedAnalyzer(
                        name,
                        AnalyzerScope.GLOBAL,
                        builtIn instanceof NamedAnalyzer named ? named.analyzer() : builtIn,
                        POSITION_INCREMENT_GAP);
    }

    private @Nullable NamedAnalyzer normalizer(String name) {
        if (defined != null) {
            return defined.getNormalizer(name);
        }
        return name.equals("lowercase")
                ? new NamedAnalyzer(name, AnalyzerScope.INDEX, new LowercaseNormalizer())
                : null;
    }

    private static boolean isDerived(AnalyzerName name) {
        return name.getShingleSize() > 1 || name.getMaxPrefix() > 0;
    }

    @Override
    public TextResponse describe(TextRequest request) throws IOException {
        TextResponse.Builder response = TextResponse.newBuilder();
        NamedAnalyzer analyzer = find(request.getDescribe());
        if (analyzer != null) {
            try (TokenStream tokens = analyzer.tokenStream("", "")) {
                tokens.reset();
                response.getDescriptionBuilder()
                        .setPositionIncrementGap(Math.max(0, analyzer.getPositionIncrementGap("")))
                        .setIsUpdateable(analyzer.getAnalysisMode() == AnalysisMode.SEARCH_TIME)
                        .setDisablesGraph(tokens.hasAttribute(DisableGraphAttribute.class));
            }
        }
        return response.build();
    }

    @Override
    public TextResponse tokenize(TextRequest request) {
        Meter meter = new Meter(request.getSlowNanos(), request.getAcknowledged());
        TextResponse.Builder response = TextResponse.newBuilder();
        if (request.hasNormalize()) {
            TextRequest.Text text = request.getNormalize();
            BytesRef term =
                    meter.forText(text.getText().size(), () -> analyzerOf(text).normalize("", stringOf(text)));
            response.setNormalized(ByteString.copyFrom(term.bytes, term.offset, term.length));
        }
        TokenWriter writer = new TokenWriter();
        long bytes = 0;
        for (TextRequest.Text text : request.getTokenize().getTextsList()) {
            Tokens tokens;
            try {
                tokens = meter.forText(text.getText().size(), () -> writer.write(analyzerOf(text), stringOf(text)));
            } catch (SearchException failed) {
                tokens = Tokens.newBuilder().setFailure(failed.toFailure()).build();
            }
            response.addTokens(tokens);
            bytes += tokens.getEncoded().size();
            if (bytes >= RESPONSE_BYTES) {
                break;
            }
        }
        return response.setSlowNanos(meter.slowNanos()).build();
    }

    private NamedAnalyzer analyzerOf(TextRequest.Text text) throws IOException {
        return Objects.requireNonNull(find(text.getAnalyzer()));
    }

    private static String stringOf(TextRequest.Text text) {
        Meter.allocate(text.getText().size(), Character.BYTES);
        return text.getText().toStringUtf8();
    }

    @Override
    public AnalyzeResponse analyze(TextRequest request) throws IOException {
        boolean hasIndex = request.getAnalysis() != 0;
        AnalyzeApi api = new AnalyzeApi(request.getAnalyze());
        if (api.hasOwnChain()) {
            return api.analyzeWithOwnChain(
                    Components.all(directory),
                    hasIndex
                            ? Components.indexSettings(
                                    settings, request.getAnalyze().getDefinitions())
                            : null);
        }
        if (request.hasAnalyzer()) {
            return api.analyze(new NamedAnalyzer(
                    Objects.requireNonNull(find(request.getAnalyzer())), request.getPositionIncrementGap()));
        }
        String name = request.getAnalyze().getAnalyzer();
        if (!name.isEmpty()) {
            throw new IllegalArgumentException(
                    "failed to find " + (hasIndex ? "" : "global ") + "analyzer [" + name + "]");
        }
        name = request.getAnalyze().getNormalizer();
        NamedAnalyzer normalizer = normalizer(name);
        if (normalizer == null) {
            throw new IllegalArgumentException("failed to find normalizer under [" + name + "]");
        }
        return api.analyze(normalizer);
    }

    @Override
    public synchronized List<String> reload() throws IOException {
        List<String> names = new ArrayList<>();
        if (defined != null && defined.getAnalyzers().values().stream().anyMatch(LuceneAnalysis::isUpdateable)) {
            build().getAnalyzers().forEach((name, analyzer) -> {
                if (isUpdateable(analyzer)) {
                    analyzers.put(AnalyzerName.newBuilder().setName(name).build(), analyzer);
                    names.add(name);
                }
            });
            analyzers.keySet().removeIf(name -> isDerived(name) && names.contains(name.getName()));
        }
        return names;
    }

    private static boolean isUpdateable(NamedAnalyzer analyzer) {
        return analyzer.getAnalysisMode() == AnalysisMode.SEARCH_TIME;
    }

    @Override
    public void close() throws IOException {
        if (defined != null) {
            defined.close();
        }
    }
}
