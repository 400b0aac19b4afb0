package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.StringList;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.testing.Suite;
import io.diagon.testing.WorldTexts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each native chain has the tokens, offsets, positions and types of its twin in Lucene. A parameter that Lucene ignores
 * makes the twin.
 */
class NativeChainsTest {
    private static final List<AnalysisComponent> CHAINS = List.of(
            component("standard", "standard").build(),
            component("simple", "simple").build(),
            component("whitespace", "whitespace").build(),
            component("keyword", "keyword").build(),
            component("stop", "stop").build(),
            component("english", "english").build(),
            component("own_stop_words", "standard")
                    .putParameters("stopwords", array("_english_", "de", "B"))
                    .build(),
            component("no_stop_words", "english")
                    .putParameters("stopwords", array())
                    .build(),
            custom("lower_keyword", "keyword", "lowercase"),
            custom("stems", "whitespace", "stop", "porter_stem"),
            custom("prefixes", "standard", "lowercase", "stop", "grams"),
            custom("prefixes_first", "letter", "grams", "stop", "lowercase"));

    private static NativeShardEngine engine;

    private final List<String> differences = new ArrayList<>();

    @BeforeAll
    static void open(@TempDir Path directory) {
        AnalysisSettings.Builder analysis = AnalysisSettings.newBuilder()
                .addTokenFilters(component("grams", "edge_ngram")
                        .putParameters("min_gram", text("2"))
                        .putParameters("max_gram", text("4")));
        for (AnalysisComponent chain : CHAINS) {
            analysis.addAnalyzers(chain)
                    .addAnalyzers(
                            chain.toBuilder().setName(chain.getName() + "_twin").putParameters("unknown", text("")));
        }
        engine = NativeShardEngine.open(
                directory, ShardConfig.newBuilder().setAnalysis(analysis).build());
    }

    @AfterAll
    static void close() {
        engine.close();
    }

    @Test
    void agreeOnTextsOfAllKinds() {
        Random random = new Random(Suite.seed());
        for (int i = 0; i < Suite.volume(400, 10_000); i++) {
            List<String> texts = Stream.generate(
                            () -> random.nextInt(20) == 0 ? WorldTexts.longRun(random) : WorldTexts.next(random))
                    .limit(10)
                    .toList();
            CHAINS.forEach(chain -> compare(chain.getName(), texts));
        }
        assertThat(differences).isEmpty();
    }

    /** The quick suite leaves out the planes without characters, and most ideographs. */
    @Test
    void agreeOnEveryCodePoint() {
        for (int first = 0; first <= Character.MAX_CODE_POINT; first += 64) {
            int plane = first >> 16;
            if (Suite.isFull()
                    || plane == 0
                    || first >> 12 == 0x1F
                    || (plane <= 3 && first % 1024 == 0)
                    || first >> 12 == 0xE0) {
                compare("standard", List.of(WorldTexts.codePoints(first, 64, "?? a?a 1?1 カ? 😀?")));
                for (String chain : List.of("simple", "lower_keyword", "whitespace")) {
                    compare(chain, List.of(WorldTexts.codePoints(first, 64, "?")));
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void theChainsAreNativeAndTheirTwinsAreNot() {
        for (AnalysisComponent chain : CHAINS) {
            assertThat(NativeTexts.onEventLoop(() -> analyze(chain.getName(), List.of("Foxes"))))
                    .isNotEmpty();
            assertThatThrownBy(
                            () -> NativeTexts.onEventLoop(() -> analyze(chain.getName() + "_twin", List.of("Foxes"))))
                    .hasMessageContaining("event loop");
        }
    }

    private void compare(String name, List<String> texts) {
        List<AnalyzeResponse.Token> ours = analyze(name, texts);
        List<AnalyzeResponse.Token> lucenes = analyze(name + "_twin", texts);
        if (!ours.equals(lucenes) && differences.size() < 30) {
            int at = 0;
            while (at < Math.min(ours.size(), lucenes.size()) && ours.get(at).equals(lucenes.get(at))) {
                at++;
            }
            differences.add(name + " has " + shown(ours, at) + " instead of " + shown(lucenes, at) + "\n");
        }
    }

    private static List<String> shown(List<AnalyzeResponse.Token> tokens, int from) {
        return tokens.stream()
                .skip(from)
                .limit(2)
                .map(token -> "%.100s %s %d-%d @%d"
                        .formatted(
                                token.getText()
                                        .codePoints()
                                        .mapToObj(c -> c < 127 ? Character.toString(c) : Integer.toHexString(c))
                                        .toList(),
                                token.getType(),
                                token.getStartOffset(),
                                token.getEndOffset(),
                                token.getPosition()))
                .toList();
    }

    private static List<AnalyzeResponse.Token> analyze(String name, List<String> texts) {
        return engine.analyze(AnalyzeRequest.newBuilder()
                        .setAnalyzer(name)
                        .addAllTexts(texts)
                        .setMaxTokenCount(100_000)
                        .build())
                .getTokensList();
    }

    private static AnalysisComponent.Builder component(String name, String type) {
        return AnalysisComponent.newBuilder().setName(name).setType(type);
    }

    private static AnalysisComponent custom(String name, String tokenizer, String... filters) {
        return component(name, "")
                .putParameters("tokenizer", text(tokenizer))
                .putParameters("filter", array(filters))
                .build();
    }

    private static StringList text(String value) {
        return StringList.newBuilder().addValues(value).build();
    }

    private static StringList array(String... values) {
        return StringList.newBuilder()
                .addAllValues(List.of(values))
                .setIsArray(true)
                .build();
    }
}
