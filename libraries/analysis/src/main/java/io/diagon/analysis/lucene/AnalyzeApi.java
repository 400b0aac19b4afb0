package io.diagon.analysis.lucene;

import com.google.protobuf.ByteString;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.opensearch.action.admin.indices.analyze.AnalyzeAction;
import org.opensearch.action.admin.indices.analyze.TransportAnalyzeAction;
import org.opensearch.common.xcontent.json.JsonXContent;
import org.opensearch.core.xcontent.ToXContent;
import org.opensearch.core.xcontent.XContentBuilder;
import org.opensearch.index.IndexSettings;
import org.opensearch.index.analysis.AnalysisRegistry;
import org.opensearch.index.analysis.AnalyzerProvider;
import org.opensearch.index.analysis.AnalyzerScope;
import org.opensearch.index.analysis.NameOrDefinition;

/** Answers one {@code _analyze} request with OpenSearch's own code. */
final class AnalyzeApi {
    private static final int MAX_TOKENS = 10_000;
    private static final int MAX_RESPONSE_BYTES = 16 << 20;
    /** Of a token in a response, without its text. */
    private static final int TOKEN_BYTES = 32;

    private final AnalyzeRequest request;
    private long responseBytes;

    AnalyzeApi(AnalyzeRequest request) {
        this.request = request;
    }

    /** A chain without a tokenizer is a normalizer. */
    AnalyzeResponse analyzeWithOwnChain(AnalysisRegistry registry, @Nullable IndexSettings index) throws IOException {
        AnalysisSettings inline = request.getDefinitions();
        boolean isNormalizer = request.getTokenizer().isEmpty();
        try (Analyzer analyzer = registry.buildCustomAnalyzer(
                index,
                isNormalizer,
                component(isNormalizer ? "keyword" : request.getTokenizer(), inline.getTokenizersList()),
                request.getCharFiltersList().stream()
                        .map(name -> component(name, inline.getCharFiltersList()))
                        .toList(),
                request.getFiltersList().stream()
                        .map(name -> component(name, inline.getTokenFiltersList()))
                        .toList())) {
            return analyze(analyzer);
        }
    }

    private static NameOrDefinition component(String name, List<AnalysisComponent> inline) {
        return inline.stream()
                .filter(component -> component.getName().equals(name))
                .findFirst()
                .map(component -> new NameOrDefinition(Components.asMap(component)))
                .orElseGet(() -> new NameOrDefinition(name));
    }

    AnalyzeResponse analyze(Analyzer analyzer) throws IOException {
        checkSize(analyzer);
        AnalyzeAction.Response theirs = run(analyzer);
        AnalyzeResponse.Builder response = AnalyzeResponse.newBuilder();
        if (request.getExplain()) {
            return response.setJson(json(theirs)).build();
        }
        boolean hasHalfPair = false;
        for (AnalyzeAction.AnalyzeToken token : theirs.getTokens()) {
            count(TOKEN_BYTES + token.getTerm().length());
            String indexed = new BytesRef(token.getTerm()).utf8ToString(); // with U+FFFD for half a surrogate pair
            hasHalfPair |= !indexed.equals(token.getTerm());
            response.addTokensBuilder()
                    .setText(indexed)
                    .setStartOffset(token.getStartOffset())
                    .setEndOffset(token.getEndOffset())
                    .setType(token.getType())
                    .setPosition(token.getPosition())
                    .setPositionLength(token.getPositionLength());
        }
        return (hasHalfPair ? response.setJson(json(theirs)) : response).build();
    }

    private int maxTokens() {
        return request.getMaxTokenCount() == 0 ? MAX_TOKENS : request.getMaxTokenCount();
    }

    /** OpenSearch keeps all tokens, and each may be as long as its text. So long texts get a pass that keeps none. */
    private void checkSize(Analyzer analyzer) throws IOException {
        int left = maxTokens();
        for (String text : request.getTextsList()) {
            if ((long) text.length() * left > MAX_RESPONSE_BYTES) {
                try (TokenStream tokens = analyzer.tokenStream("", text)) {
                    CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
                    for (tokens.reset(); left > 0 && tokens.incrementToken(); left--) {
                        count(term.length());
                    }
                }
            }
        }
        responseBytes = 0;
    }

    /** OpenSearch takes an analyzer from a running index or from a registry. So this one gets a registry of its own. */
    private AnalyzeAction.Response run(Analyzer analyzer) throws IOException {
        AnalyzeAction.Request theirs = new AnalyzeAction.Request()
                .analyzer(Given.NAME)
                .text(request.getTextsList())
                .explain(request.getExplain())
                .attributes(request.getAttributesList().toArray(String[]::new));
        // The registry stays open, because it would close the analyzer.
        AnalysisRegistry registry = new AnalysisRegistry(
                null,
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(Given.NAME, (_, _, name, _) -> new Given(name, AnalyzerScope.GLOBAL, analyzer)),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of());
        return TransportAnalyzeAction.analyze(theirs, registry, null, maxTokens());
    }

    private record Given(String name, AnalyzerScope scope, Analyzer get) implements AnalyzerProvider<Analyzer> {
        static final String NAME = "given";
    }

    private ByteString json(AnalyzeAction.Response response) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        OutputStream counted = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] values, int from, int length) {
                count(length);
                bytes.write(values, from, length);
            }
        };
        try (XContentBuilder json = new XContentBuilder(JsonXContent.jsonXContent, counted)) {
            response.toXContent(json, ToXContent.EMPTY_PARAMS);
        }
        return bytes.toByteString();
    }

    private void count(int bytes) {

        responseBytes += bytes;
        if (responseBytes > MAX_RESPONSE_BYTES) {
            throw new IllegalArgumentException(
                    "the analysis exceeds the allowed maximum of [" + MAX_RESPONSE_BYTES + "] bytes of tokens to show");
        }
    }
}
