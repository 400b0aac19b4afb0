package io.diagon.analysis.lucene;

import com.ibm.icu.text.Collator;
import com.ibm.icu.text.FilteredNormalizer2;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.Transliterator;
import com.ibm.icu.text.UnicodeSet;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.core.KeywordTokenizer;
import org.apache.lucene.analysis.icu.ICUFoldingFilter;
import org.apache.lucene.analysis.icu.ICUNormalizer2CharFilter;
import org.apache.lucene.analysis.icu.ICUNormalizer2Filter;
import org.apache.lucene.analysis.icu.ICUTransformFilter;
import org.apache.lucene.analysis.icu.segmentation.ICUTokenizer;
import org.apache.lucene.analysis.icu.segmentation.ICUTokenizerFactory;
import org.apache.lucene.util.ResourceLoader;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.settings.Settings;
import org.opensearch.common.xcontent.XContentType;
import org.opensearch.env.Environment;
import org.opensearch.index.analysis.Analysis;
import org.opensearch.index.analysis.AnalyzerProvider;
import org.opensearch.index.analysis.AnalyzerScope;
import org.opensearch.index.analysis.CharFilterFactory;
import org.opensearch.index.analysis.CustomAnalyzer;
import org.opensearch.index.analysis.NormalizingCharFilterFactory;
import org.opensearch.index.analysis.NormalizingTokenFilterFactory;
import org.opensearch.index.analysis.PreBuiltAnalyzerProvider;
import org.opensearch.index.analysis.TokenFilterFactory;
import org.opensearch.index.analysis.TokenizerFactory;
import org.opensearch.indices.analysis.AnalysisModule.AnalysisProvider;
import org.opensearch.plugins.AnalysisPlugin;

/** Lucene's components for ICU, with the names and parameters of OpenSearch's plugin {@code analysis-icu}. */
final class IcuComponents implements AnalysisPlugin {
    @Override
    public Map<String, AnalysisProvider<CharFilterFactory>> getCharFilters() {
        return Map.of(
                "icu_normalizer",
                (_, _, name, settings) -> new NormalizerCharFilter(
                        name, restricted(normalizer(settings.get("name", "nfkc_cf"), settings), settings)));
    }

    @Override
    public Map<String, AnalysisProvider<TokenizerFactory>> getTokenizers() {
        return Map.of("icu_tokenizer", (_, environment, name, settings) -> tokenizer(name, settings, environment));
    }

    @Override
    public Map<String, AnalysisProvider<TokenFilterFactory>> getTokenFilters() {
        return Map.of(
                "icu_normalizer",
                (_, _, name, settings) ->
                        normalizing(name, restricted(normalizer(settings.get("name", "nfkc_cf"), settings), settings)),
                "icu_folding",
                (_, _, name, settings) -> normalizing(name, restricted(ICUFoldingFilter.NORMALIZER, settings)),
                "icu_collation",
                (_, environment, name, settings) ->
                        collating(name, CollationKeyFilter.collator(settings, rules(settings, environment))),
                "icu_transform",
                (_, _, name, settings) -> {
                    Transliterator transform = Transliterator.getInstance(
                            settings.get("id", "Null"),
                            settings.get("dir", "forward").equals("forward")
                                    ? Transliterator.FORWARD
                                    : Transliterator.REVERSE);
                    return new Filter(name, tokens -> new ICUTransformFilter(tokens, transform));
                });
    }

    @Override
    public Map<String, AnalysisProvider<AnalyzerProvider<? extends Analyzer>>> getAnalyzers() {
        return Map.of(
                "icu_analyzer",
                (_, _, name, settings) -> new PreBuiltAnalyzerProvider(
                        name, AnalyzerScope.INDEX, analyzer(normalizer(settings.get("method", "nfkc_cf"), settings))));
    }

    private static Normalizer2 normalizer(String form, Settings settings) {
        String mode = settings.get("mode", "compose");
        if (!mode.equals("compose") && !mode.equals("decompose")) {
            throw new IllegalArgumentException("Unknown mode [" + mode + "], expected one of [compose, decompose]");
        }
        return Normalizer2.getInstance(
                null, form, mode.equals("compose") ? Normalizer2.Mode.COMPOSE : Normalizer2.Mode.DECOMPOSE);
    }

    private static Normalizer2 restricted(Normalizer2 normalizer, Settings settings) {
        String characters = settings.get("unicode_set_filter", settings.get("unicodeSetFilter"));
        return characters == null
                ? normalizer
                : new FilteredNormalizer2(normalizer, new UnicodeSet(characters).freeze());
    }

    private static Filter normalizing(String name, Normalizer2 normalizer) {
        return new Filter(name, tokens -> new ICUNormalizer2Filter(tokens, normalizer));
    }

    /** The normalizer of a field {@code icu_collation_keyword}. */
    static Analyzer collation(String parametersJson) {
        Settings settings = Settings.builder()
                .loadFromSource(parametersJson, XContentType.JSON)
                .build();
        return new CustomAnalyzer(
                TokenizerFactory.newFactory("keyword", KeywordTokenizer::new),
                new CharFilterFactory[0],
                new TokenFilterFactory[] {
                    collating("icu_collation", CollationKeyFilter.collator(settings, settings.get("rules")))
                });
    }

    private static Filter collating(String name, Collator collator) {
        return new Filter(name, tokens -> new CollationKeyFilter(tokens, collator));
    }

    /** The parameter has the rules, or the path of a file with them. */
    private static @Nullable String rules(Settings settings, Environment environment) {
        String rules = settings.get("rules");
        try {
            return rules == null ? null : Files.readString(Analysis.resolveAnalyzerPath(environment, rules));
        } catch (IOException | IllegalArgumentException noFile) {
            return rules;
        }
    }

    private static Analyzer analyzer(Normalizer2 normalizer) {
        return new Analyzer() {
            @Override
            protected Reader initReader(String field, Reader text) {
                return new ICUNormalizer2CharFilter(text, normalizer);
            }

            @Override
            protected TokenStreamComponents createComponents(String field) {
                Tokenizer words = new ICUTokenizer();
                return new TokenStreamComponents(words, new ICUFoldingFilter(words));
            }
        };
    }

    /** {@code rule_files} has pairs such as {@code Latn:keywords.rbbi}. */
    private static TokenizerFactory tokenizer(String name, Settings settings, Environment environment)
            throws IOException {
        Map<String, String> arguments = new HashMap<>();
        if (settings.hasValue("rule_files")) {
            arguments.put("rulefiles", String.join(",", settings.getAsList("rule_files")));
        }
        ICUTokenizerFactory factory = new ICUTokenizerFactory(arguments);
        factory.inform(new ResourceLoader() {
            @Override
            public InputStream openResource(String file) throws IOException {
                return Files.newInputStream(Analysis.resolveAnalyzerPath(environment, file));
            }

            @Override
            public <T> Class<? extends T> findClass(String className, Class<T> type) {
                throw new UnsupportedOperationException("rules name no classes");
            }
        });
        return TokenizerFactory.newFactory(name, factory::create);
    }

    private record Filter(String name, UnaryOperator<TokenStream> filter) implements NormalizingTokenFilterFactory {
        @Override
        public TokenStream create(TokenStream tokens) {
            return filter.apply(tokens);
        }
    }

    private record NormalizerCharFilter(String name, Normalizer2 normalizer) implements NormalizingCharFilterFactory {
        @Override
        public Reader create(Reader text) {
            return new ICUNormalizer2CharFilter(text, normalizer);
        }
    }
}
