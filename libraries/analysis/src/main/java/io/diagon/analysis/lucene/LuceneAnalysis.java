package io.diagon.analysis.lucene;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.text.AnalyzerName;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import io.diagon.protocol.text.Tokens;
import io.diagon.protocol.worker.AnalyzerDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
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

/**
 * The analyzers that OpenSearch builds for the settings of an index. The methods throw any exception for invalid
 * definitions and texts. An instance holds only heap, and needs no closing. Thread-safe.
 */
public final class LuceneAnalysis {
    private static final int POSITION_INCREMENT_GAP = 100;

    static {
        ClassLoader loader = LuceneAnalysis.class.getClassLoader();
        // OpenSearch runs without assertions, and users can violate some.
        List.of("org.apache.lucene", "org.opensearch", "com.ibm.icu")
                .forEach(name -> loader.setPackageAssertionStatus(name, false));
        // OpenSearch looks for service providers, and a thread of the engine has no class loader for that.
        Thread.currentThread().setContextClassLoader(loader);
        Objects.requireNonNull(Components.BUILT_IN);
    }

    private final AnalysisSettings settings;
    /** Null if the settings define nothing. */
    private final @Nullable IndexAnalyzers defined;

    private final Map<AnalyzerName, NamedAnalyzer> analyzers = new ConcurrentHashMap<>();

    public LuceneAnalysis(AnalyzerDefinition definition) throws IOException {
        this.settings = definition.getSettings();
        boolean isEmpty = settings.toBuilder()
                        .clearMaxNgramDiff()
                        .clearMaxShingleDiff()
                        .build()
                        .getSerializedSize()
                == 0;
        this.defined = isEmpty ? null : build(definition.getDirectory());
        if (!updateable().isEmpty() && !definition.getDirectoryOfUpdateable().equals(definition.getDirectory())) {
            IndexAnalyzers reloaded = build(definition.getDirectoryOfUpdateable());
            updateable()
                    .forEach(name -> analyzers.put(
                            AnalyzerName.newBuilder().setName(name).build(), reloaded.get(name)));
        }
    }

    /** Loads the classes that all analyzers need, which takes about a second of CPU. */
    public static void load() {
        try {
            var _ = new LuceneAnalysis(AnalyzerDefinition.getDefaultInstance())
                    .describe(AnalyzerName.newBuilder().setName("standard").build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private IndexAnalyzers build(String directory) throws IOException {
        return Components.namedBy(settings, Path.of(directory)).build(Components.indexSettings(settings, settings));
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

    /** Also loads the classes and dictionaries of the analyzer. */
    public TextResponse describe(AnalyzerName name) throws IOException {
        TextResponse.Builder response = TextResponse.newBuilder();
        NamedAnalyzer analyzer = find(name);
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

    /** Whether the analyzer has been used before. */
    public boolean isLoaded(AnalyzerName name) {
        return analyzers.containsKey(name);
    }

    /** Applies only the filters that suit a part of a term. */
    public ByteString normalize(TextRequest.Text text) throws IOException {
        BytesRef term = analyzerOf(text).normalize("", text.getText().toStringUtf8());
        return ByteString.copyFrom(term.bytes, term.offset, term.length);
    }

    /** The writer lends its buffer. */
    public Tokens tokenize(TextRequest.Text text, TokenWriter writer) throws IOException {
        return writer.write(analyzerOf(text), text.getText().toStringUtf8());
    }

    private NamedAnalyzer analyzerOf(TextRequest.Text text) throws IOException {
        return Objects.requireNonNull(find(text.getAnalyzer()));
    }

    /** @param directory has the files that the request names */
    public AnalyzeResponse analyze(TextRequest request, Path directory) throws IOException {
        boolean hasIndex = request.getAnalysis() != 0;
        AnalyzeApi api = new AnalyzeApi(request.getAnalyze());
        AnalyzeRequest asked = request.getAnalyze();
        if (!asked.getTokenizer().isEmpty() || asked.getFiltersCount() + asked.getCharFiltersCount() > 0) {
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

    /** The names of the analyzers that a reload changes. */
    public List<String> updateable() {
        return defined == null
                ? List.of()
                : List.copyOf(Maps.filterValues(defined.getAnalyzers(), LuceneAnalysis::isUpdateable)
                        .keySet());
    }

    private static boolean isUpdateable(NamedAnalyzer analyzer) {
        return analyzer.getAnalysisMode() == AnalysisMode.SEARCH_TIME;
    }
}
