package io.diagon.analysis.lucene;

import io.diagon.protocol.text.AnalyzerName;
import java.io.IOException;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.AnalyzerWrapper;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.ngram.EdgeNGramTokenFilter;
import org.apache.lucene.analysis.shingle.FixedShingleFilter;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.opensearch.index.analysis.AnalyzerComponents;
import org.opensearch.index.analysis.AnalyzerComponentsProvider;
import org.opensearch.index.analysis.AnalyzerScope;
import org.opensearch.index.analysis.CustomAnalyzer;
import org.opensearch.index.analysis.NamedAnalyzer;

/**
 * Turns the tokens of an analyzer into shingles or prefixes, for {@code search_as_you_type}, {@code index_phrases} and
 * {@code index_prefixes}.
 */
final class DerivedAnalyzer extends AnalyzerWrapper {
    private final Analyzer words;
    private final AnalyzerName name;

    private DerivedAnalyzer(Analyzer words, AnalyzerName name) {
        super(GLOBAL_REUSE_STRATEGY);
        this.words = words;
        this.name = name;
    }

    static NamedAnalyzer of(NamedAnalyzer words, AnalyzerName name) {
        Analyzer wrapped = words.analyzer();
        if (wrapped instanceof AnalyzerComponentsProvider custom) { // an updateable one can not be wrapped
            AnalyzerComponents parts = custom.getComponents();
            wrapped = new CustomAnalyzer(parts.getTokenizerFactory(), parts.getCharFilters(), parts.getTokenFilters());
        }
        return new NamedAnalyzer(
                words.name(),
                AnalyzerScope.INDEX,
                new DerivedAnalyzer(wrapped, name),
                words.getPositionIncrementGap(""));
    }

    @Override
    protected Analyzer getWrappedAnalyzer(String field) {
        return words;
    }

    @Override
    protected TokenStreamComponents wrapComponents(String field, TokenStreamComponents components) {
        TokenStream tokens = components.getTokenStream();
        int size = name.getShingleSize();
        if (size > 1) {
            tokens = new FixedShingleFilter(
                    name.getMaxPrefix() > 0 ? new TrailingGap(tokens, size - 1) : tokens, size, " ", "");
        }
        if (name.getMaxPrefix() > 0) {
            tokens = new EdgeNGramTokenFilter(tokens, name.getMinPrefix(), name.getMaxPrefix(), size > 1);
        }
        return new TokenStreamComponents(components.getSource(), tokens);
    }

    /** Adds empty positions after the last token, so that a shingle begins at each token. */
    private static final class TrailingGap extends TokenFilter {
        private final PositionIncrementAttribute increment = addAttribute(PositionIncrementAttribute.class);
        private final int positions;

        TrailingGap(TokenStream input, int positions) {
            super(input);
            this.positions = positions;
        }

        @Override
        public boolean incrementToken() throws IOException {
            return input.incrementToken();
        }

        @Override
        public void end() throws IOException {
            super.end();
            increment.setPositionIncrement(positions);
        }
    }
}
