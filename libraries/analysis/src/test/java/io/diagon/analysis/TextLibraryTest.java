package io.diagon.analysis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.Ledger;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.StringList;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.text.AnalyzerName;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import io.diagon.protocol.text.Tokens;
import io.diagon.protocol.worker.TextWork;
import io.diagon.testing.Suite;
import io.diagon.testing.WorldTexts;
import io.diagon.worker.Supervisor;
import io.diagon.worker.WorkerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.cn.smart.SmartChineseAnalyzer;
import org.apache.lucene.analysis.custom.CustomAnalyzer;
import org.apache.lucene.analysis.ja.JapaneseAnalyzer;
import org.apache.lucene.analysis.ko.KoreanAnalyzer;
import org.apache.lucene.analysis.pl.PolishAnalyzer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The analyzers of OpenSearch's plugins have Lucene's tokens, and a worker may end at any time. */
class TextLibraryTest {
    private static final TextWorker WORKER = new TextWorker();
    private static final Supervisor SUPERVISOR = WORKER.useProcesses(160 << 20, new Ledger());
    private static final TextLibrary LIBRARY = new TextLibrary(WORKER);

    @AfterAll
    static void stop() {
        SUPERVISOR.close();
    }

    static Stream<Arguments> plugins() throws IOException {
        return Stream.of(
                arguments(builtIn("kuromoji"), new JapaneseAnalyzer()),
                arguments(builtIn("nori"), new KoreanAnalyzer()),
                arguments(builtIn("smartcn"), new SmartChineseAnalyzer()),
                arguments(builtIn("polish"), new PolishAnalyzer()),
                arguments(
                        builtIn("icu_analyzer"),
                        CustomAnalyzer.builder()
                                .addCharFilter("icuNormalizer2")
                                .withTokenizer("icu")
                                .addTokenFilter("icuFolding")
                                .build()),
                arguments(
                        chain("tokenizer", "icu_tokenizer", "type", "icu_transform", "id", "Any-Latin"),
                        CustomAnalyzer.builder()
                                .withTokenizer("icu")
                                .addTokenFilter("icuTransform", "id", "Any-Latin")
                                .build()),
                arguments(
                        chain(
                                "tokenizer",
                                "whitespace",
                                "type",
                                "icu_normalizer",
                                "name",
                                "nfc",
                                "mode",
                                "decompose",
                                "unicode_set_filter",
                                "[^ä]"),
                        CustomAnalyzer.builder()
                                .withTokenizer("whitespace")
                                .addTokenFilter("icuNormalizer2", "form", "nfc", "mode", "decompose", "filter", "[^ä]")
                                .build()),
                arguments(
                        chain("tokenizer", "standard", "type", "phonetic", "encoder", "double_metaphone"),
                        CustomAnalyzer.builder()
                                .withTokenizer("standard")
                                .addTokenFilter("doubleMetaphone", "inject", "false")
                                .build()));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("plugins")
    void hasTheTokensOfLucene(AnalysisSettings settings, Analyzer lucene) throws IOException {
        long handle = open(settings).getAnalysis();
        Random random = new Random(Suite.seed());
        for (int i = 0; i < Suite.volume(100, 10_000); i++) {
            String text = WorldTexts.next(random);
            TextResponse response = LIBRARY.answer(TextRequest.newBuilder()
                    .setAnalysis(handle)
                    .setAnalyzer(AnalyzerName.newBuilder().setName("a"))
                    .setAnalyze(AnalyzeRequest.newBuilder().addTexts(text))
                    .build());
            assertThat(response.getAnalyzed().getTokensList())
                    .as("%s %s", text, response.getFailure())
                    .map(token -> token.getText()
                            + ' '
                            + token.getStartOffset()
                            + ' '
                            + token.getEndOffset()
                            + ' '
                            + token.getPosition())
                    .isEqualTo(tokens(lucene, text));
        }
    }

    private static List<String> tokens(Analyzer analyzer, String text) throws IOException {
        List<String> tokens = new ArrayList<>();
        try (TokenStream stream = analyzer.tokenStream("", text)) {
            OffsetAttribute offset = stream.addAttribute(OffsetAttribute.class);
            stream.reset();
            for (int position = -1; stream.incrementToken(); ) {
                position +=
                        stream.addAttribute(PositionIncrementAttribute.class).getPositionIncrement();
                String term =
                        stream.addAttribute(CharTermAttribute.class).toString().replaceAll("\\p{Cs}", "\uFFFD");
                tokens.add(term + ' ' + offset.startOffset() + ' ' + offset.endOffset() + ' ' + position);
            }
            stream.end();
        }
        return tokens;
    }

    static Stream<Arguments> attacks() {
        String as = "a".repeat(40) + '!';
        String backtracking = "(.*a){20}b";
        return Stream.of(
                attack(as, "takes longer", "pattern_capture", "patterns", backtracking),
                attack(as, "takes longer", "pattern_replace", "pattern", "(|)".repeat(50) + 'b'),
                attack("ab".repeat(100_000), "too deeply", "pattern_replace", "pattern", "(a|b)*c"),
                attack(
                        "a".repeat(1 << 20),
                        "memory",
                        "pattern_replace",
                        "pattern",
                        ".+",
                        "replacement",
                        "$0".repeat(1000)),
                // A character of three bytes reaches this limit well before that of the time, also on a slow machine.
                attack("€".repeat(20_000), "bytes of tokens", "ngram", "max_gram", "100000"),
                attack("a", "memory", "min_hash", "hash_count", "2000000000"),
                arguments(
                        "a",
                        "memory",
                        AnalysisSettings.newBuilder()
                                .addTokenizers(AnalysisComponent.newBuilder()
                                        .setName("t")
                                        .setType("path_hierarchy")
                                        .putParameters("buffer_size", value("1000000000")))
                                .addAnalyzers(AnalysisComponent.newBuilder()
                                        .setName("a")
                                        .putParameters("tokenizer", value("t")))
                                .build()),
                attack("a", "too deeply", "multiplexer", "filters", "f"),
                attack(
                        "a",
                        "maximum number of statements",
                        "predicate_token_filter",
                        "script.source",
                        "for (int i = 0; i < 900000; i++) { for (int j = 0; j < 900000; j++) {} } true"));
    }

    @ParameterizedTest(name = "{index} {1}")
    @MethodSource("attacks")
    @Tag("full")
    void refuses(String text, String reason, AnalysisSettings settings) {
        TextResponse opened = CurrentUser.call("attacker", () -> open("attacker", settings));
        Failure failure = opened.hasFailure()
                ? opened.getFailure()
                : tokenize(opened.getAnalysis(), text).getFailure();

        assertThat(failure.toString()).contains(reason);
        assertThat(ErrorCode.of(failure.getCode()).status()).isIn(400, 429);
    }

    @Test
    @Tag("full")
    void refusesSynonymsThatFillTheHeap() {
        String words = IntStream.range(0, 50_000).mapToObj(i -> "w" + i).collect(Collectors.joining(","));
        AnalysisSettings.Builder settings = chain("tokenizer", "standard", "type", "synonym").toBuilder();
        settings.getTokenFiltersBuilder(0)
                .putParameters(
                        "synonyms",
                        StringList.newBuilder()
                                .addValues(words)
                                .setIsArray(true)
                                .build());

        assertThat(CurrentUser.call("attacker", () -> open(settings.build()))
                        .getFailure()
                        .getReason())
                .containsAnyOf("memory", "takes longer");
    }

    @Test
    @Tag("full")
    void aSlowTextFailsAloneUntilItsRequestHasNoTimeLeft() {
        long handle = open("slow", chain("tokenizer", "keyword", "type", "pattern_replace", "pattern", "(.*a){20}b"))
                .getAnalysis();
        TextRequest.Text slow = text("a".repeat(40));
        TextResponse response = LIBRARY.answer(TextRequest.newBuilder()
                .setAnalysis(handle)
                .setTokenize(TextRequest.Texts.newBuilder().addAllTexts(List.of(slow, text("b"), slow, text("c"))))
                .build());

        assertThat(response.getTokensList())
                .map(tokens -> tokens.hasFailure()
                        ? ErrorCode.of(tokens.getFailure().getCode()).status()
                        : 200)
                .containsExactly(400, 200, 400, 429);
    }

    @Test
    void aNewWorkerHasTheFilesOfTheOldOneAndNoSecrets(@TempDir Path files, @TempDir Path copies) throws IOException {
        LIBRARY.setDirectories(files, copies);
        Files.writeString(files.resolve("words"), "a => old");
        long handle = open(chain("tokenizer", "standard", "type", "synonym", "synonyms_path", "words"))
                .getAnalysis();
        Files.writeString(files.resolve("words"), "a => changed");
        for (WorkerProcess worker : SUPERVISOR.workers()) {
            assertThat(Files.readString(Path.of("/proc/" + worker.pid() + "/environ"))
                            .contains("HOME="))
                    .isFalse();
            ProcessHandle.of(worker.pid()).orElseThrow().destroyForcibly();
        }

        assertThat(tokenize(handle, "a").getEncoded().toStringUtf8()).endsWith("old");
    }

    @Test
    void theZoneNamesOfALocaleAreOnlyInTheWorker() {
        TextWorker worker = new TextWorker();
        TextRequest.Builder request = TextRequest.newBuilder();
        request.getDateBuilder()
                .setFormat("yyyy-MM-dd HH zzzz")
                .setLocale("de")
                .setText("1970-01-01 02 Mitteleuropäische Normalzeit");
        try (Supervisor supervisor = worker.useProcesses(64 << 20, new Ledger())) {
            assertThat(new TextLibrary(worker).answer(request.build()).getEpochMillis())
                    .isEqualTo(3_600_000);
            assertThat(supervisor.workers()).hasSize(1);
        }
    }

    @Test
    void aLostFileMakesNoTextInvalid(@TempDir Path files) {
        TextWork.Builder work = TextWork.newBuilder().setDefinitionId(-1);
        work.getDefinitionBuilder()
                .setDirectory(files.toString())
                .setSettings(chain("tokenizer", "standard", "type", "stop", "stopwords_path", "lost"));
        work.getTextBuilder().getTokenizeBuilder().addTexts(text("a"));

        assertThat(catchThrowableOfType(SearchException.class, () -> WORKER.call("", work.build()))
                        .code())
                .isEqualTo(ErrorCode.CIRCUIT_BREAKING);
    }

    private static Arguments attack(String text, String reason, String filter, String... parameters) {
        Stream<String> pairs = Stream.concat(Stream.of("tokenizer", "keyword", "type", filter), Stream.of(parameters));
        return arguments(text, reason, chain(pairs.toArray(String[]::new)));
    }

    private static AnalysisSettings builtIn(String type) {
        return AnalysisSettings.newBuilder()
                .addAnalyzers(AnalysisComponent.newBuilder().setName("a").setType(type))
                .build();
    }

    /**
     * The analyzer {@code a} with the filter {@code f}. The pairs are its tokenizer, and the type and the parameters of
     * the filter.
     */
    private static AnalysisSettings chain(String... pairs) {
        AnalysisComponent.Builder analyzer =
                AnalysisComponent.newBuilder().setName("a").putParameters("filter", value("f"));
        AnalysisComponent.Builder filter = AnalysisComponent.newBuilder().setName("f");
        for (int i = 0; i < pairs.length; i += 2) {
            switch (pairs[i]) {
                case "tokenizer" -> analyzer.putParameters("tokenizer", value(pairs[i + 1]));
                case "type" -> filter.setType(pairs[i + 1]);
                default -> filter.putParameters(pairs[i], value(pairs[i + 1]));
            }
        }
        return AnalysisSettings.newBuilder()
                .addAnalyzers(analyzer)
                .addTokenFilters(filter)
                .build();
    }

    private static StringList value(String text) {
        return StringList.newBuilder().addValues(text).build();
    }

    private static TextResponse open(AnalysisSettings settings) {
        return open("index", settings);
    }

    private static TextResponse open(String index, AnalysisSettings settings) {
        return LIBRARY.answer(TextRequest.newBuilder()
                .setOpen(TextRequest.Open.newBuilder().setIndexName(index).setSettings(settings))
                .build());
    }

    @Test
    void anIndexGetsNoFurtherAnalyzersWhileItsOwnerKeepsManyOldOnes() {
        TextWorker worker = new TextWorker();
        worker.setOwners(index -> index);
        TextLibrary library = new TextLibrary(worker);
        AnalysisSettings.Builder settings = AnalysisSettings.newBuilder();
        settings.addTokenFiltersBuilder()
                .setName("unused")
                .setType("stop")
                .putParameters(
                        "stopwords",
                        StringList.newBuilder()
                                .addAllValues(Collections.nCopies(100_000, "a"))
                                .build());
        Predicate<String> opens = index -> !library.answer(TextRequest.newBuilder()
                        .setOpen(TextRequest.Open.newBuilder()
                                .setIndexName(index)
                                .setSettings(settings.setGeneration(settings.getGeneration() + 1)))
                        .build())
                .hasFailure();

        assertThat(Stream.generate(() -> "greedy").limit(20).takeWhile(opens).count())
                .isBetween(2L, 10L);
        assertThat(List.of("other", "other")).allMatch(opens);
        assertThat(TextCaller.essential(() -> Stream.generate(() -> "greedy")
                        .limit(20)
                        .takeWhile(opens)
                        .count()))
                .isBetween(1L, 10L);
    }

    private static TextRequest.Text text(String text) {
        return TextRequest.Text.newBuilder()
                .setAnalyzer(AnalyzerName.newBuilder().setName("a"))
                .setText(ByteString.copyFromUtf8(text))
                .build();
    }

    private static Tokens tokenize(long handle, String text) {
        return LIBRARY.answer(TextRequest.newBuilder()
                        .setAnalysis(handle)
                        .setTokenize(TextRequest.Texts.newBuilder().addTexts(text(text)))
                        .build())
                .getTokens(0);
    }
}
