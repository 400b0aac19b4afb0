package io.diagon.script.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.block.DocumentBlock;
import io.diagon.cluster.ClusterState;
import io.diagon.protocol.common.ValueFormat.Kind;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptColumn;
import io.diagon.script.Scripts;
import io.diagon.script.sandbox.Sandbox;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FormulaTest {
    private static final Scripts SCRIPTS = new Scripts(_ -> ClusterState.UNKNOWN);
    static final DocumentBlock BLOCK = new DocumentBlock(
            ScriptCall.Block.newBuilder()
                    .setDocuments(3)
                    .setScores(encode(Long.BYTES, 0, Double.doubleToLongBits(0.25), Double.doubleToLongBits(0.5)))
                    .build(),
            FormulaTest::column);

    private final Random random = new Random(1);

    private static ByteString encode(int bytesOfEach, long... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(bytesOfEach * numbers.length).order(ByteOrder.nativeOrder());
        for (long number : numbers) {
            var _ = bytesOfEach == Long.BYTES ? bytes.putLong(number) : bytes.putInt((int) number);
        }
        return ByteString.copyFrom(bytes.flip());
    }

    private static ScriptColumn column(String field, int from) {
        ScriptColumn.Builder column = ScriptColumn.newBuilder().setName(field).setDocuments(3);
        if (field.startsWith(DocumentBlock.TYPE) || DocumentBlock.isFetched(field)) {
            String text = field.equals("_source") ? "" : field.endsWith("vector") ? "float[]" : "double";
            return column.setKind(Kind.STRING)
                    .setValues(encode(Long.BYTES, text.length()))
                    .setTexts(ByteString.copyFromUtf8(text))
                    .build();
        }
        if (field.matches("many|sparse|vector")) {
            column.setOffsets(encode(Integer.BYTES, 0, 2, field.equals("sparse") ? 2 : 3, 4));
        }
        long[] bits = field.equals("day")
                ? new long[] {7, 3_600_000, -86_400_000}
                : new long[] {7, Double.doubleToLongBits(2.5), -3, 9};
        return column.setValues(encode(
                        Long.BYTES, Arrays.copyOf(bits, column.getOffsets().isEmpty() ? 3 : 4)))
                .setKind(
                        switch (field) {
                            case "price", "vector" -> Kind.DOUBLE;
                            case "at" -> Kind.GEO_POINT;
                            case "day" -> Kind.DATE;
                            case "none" -> Kind.KIND_UNSPECIFIED;
                            default -> Kind.LONG;
                        })
                .build();
    }

    /** Returns whether the script runs as a formula, and then checks the results. */
    private static boolean runsAsFormula(Script.Context context, String source) {
        Script script = Script.newBuilder()
                .setLang("painless")
                .setContext(context)
                .setSource(source)
                .setParams(ByteString.copyFromUtf8("{\"i\": 2000000000, \"l\": 5000000000, \"d\": 0.3, \"s\": \"1\"}"))
                .build();
        Formula formula = Formula.of(SCRIPTS, script, Scripts.params(script));
        double[] results = new double[BLOCK.size()];
        if (formula == null || !formula.tryRun(BLOCK, results)) {
            return false;
        }
        DocumentScript plain = new DocumentScript(SCRIPTS, script, Scripts.params(script), 0);
        double[] expected = new double[BLOCK.size()];
        plain.forEach(BLOCK, i -> expected[i] = ResultValues.number(plain.run()));
        assertThat(results).as(source).isEqualTo(expected);
        return true;
    }

    private String any(String words) {
        String[] all = words.split(" ", -1);
        return all[random.nextInt(all.length)];
    }

    private String expression(int depth) {
        return depth == 0
                ? any("doc['n'].value doc.many.value doc.price.value doc.at.lat params.i params.l params.d 3 4L 1.5")
                : any("( ( ( -( Math.abs( Math.round(") + expression(depth - 1) + " " + any("+ - * / %") + " "
                        + expression(random.nextInt(depth)) + ")";
    }

    /** The first two documents share their day, and the first and the last their hour. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'a' + params.s                              | [0, 0, 1]
        doc['n'].value + ' ' + doc.day.value.hour   | [0, 1, 2]
        doc.day.value.getHour() + "h"               | [0, 1, 0]
        doc.day.value.dayOfWeek.toString()          | [0, 0, 2]
        doc.day.value.toString()                    | [0, 1, 2]
        doc.sparse.empty ? 'none' : doc.n.size()    | [0, 1, 2]
        doc.many[1]                                 | null
        doc.vector.value                            | null
        params._source.toString()                   | null
        params.get('_source')                       | null
        _score + Math.random()                      | null
        """)
    void documentsShareAResultOnlyIfAllInputsAreEqual(String source, String equal) {
        EqualInputs inputs = EqualInputs.of(
                Script.newBuilder().setLang("painless").setSource(source).build());
        assertThat(Arrays.toString(inputs == null ? null : inputs.find(BLOCK))).isEqualTo(equal);
    }

    @Test
    void randomFormulasHaveTheResultsOfTheirScripts() {
        int formulas = 0;
        for (int round = 0; round < 12; round++) {
            formulas += runsAsFormula(Script.Context.SCORE, expression(1 + round % 3)) ? 1 : 0;
            formulas += runsAsFormula(
                            Script.Context.FILTER,
                            any("( !(") + expression(1) + any("< <= == != >") + expression(0) + ")")
                    ? 1
                    : 0;
        }
        assertThat(formulas).isGreaterThan(12);
    }

    /** The data node compiles formulas in its own heap. The parser keeps about a sixth of what it allocates. */
    @ParameterizedTest
    @CsvSource({"(, -+, 0", "(, _score-, 1", "Math.abs(, -+, 0", "-(, _score*-, 1", "(_score+, (1)-, 1"})
    void noFormulaTakesMuchHeapToCompile(String open, String repeated, String last) {
        for (int depth : new int[] {0, 1, 4, 12, 30}) {
            IntStream.iterate(450, count -> count > 0, count -> count - 1)
                    .mapToObj(count -> Script.newBuilder()
                            .setLang("painless")
                            .setSource(open.repeat(depth) + repeated.repeat(count) + last + ")".repeat(depth))
                            .build())
                    .flatMap(script -> Stream.ofNullable(Formula.of(SCRIPTS, script, Map.of())))
                    .findFirst()
                    .ifPresent(longest -> {
                        long before = Sandbox.allocatedBytes();
                        longest.tryRun(BLOCK, new double[BLOCK.size()]);
                        assertThat(Sandbox.allocatedBytes() - before).isLessThan(64 << 20);
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"return _score * doc[\"at\"].lon;", "doc.n.value / 2", "params.i * 2"})
    void formulasKeepTheTypesOfTheirInputs(String source) {
        assertThat(runsAsFormula(Script.Context.SCORE, source)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "doc.sparse.value",
                "doc.none.value",
                "doc.day.value",
                "doc.vector.value",
                "doc.n.lat",
                "params.s + 1",
                "params.i++",
                "1 / (doc.n.value - 7)",
                "(_score > 0 ? doc.n.value : 0.5) / 2"
            })
    void allElseIsLeftToTheScript(String source) {
        assertThat(runsAsFormula(Script.Context.SCORE, source)).isFalse();
    }
}
