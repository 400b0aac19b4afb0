package io.diagon.spark;

import static io.diagon.spark.Clusters.read;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A filter that is pushed down selects the same rows as in Spark. */
class PushDownTest {
    private static final long SEED = Long.parseLong(System.getenv().getOrDefault("DIAGON_SEED", "42"));
    private static final Random RANDOM = new Random(SEED);
    private static final String CODE_GENERATION = "spark.sql.codegen.factoryMode";

    /** The values of documents, and more that only filters have, are separated by {@code |}. */
    private record Field(String name, String mapping, String values, String others) {}

    private static final String TIMES = "2025-01-01T00:00:00Z|2025-01-01T00:00:00.001Z|2025-01-01T00:00:00.001001500Z";
    private static final String WORDS = "|a|A|ab|a*|a b|abcdef|\uFF5E|😀";
    private static final List<Field> FIELDS = List.of(
            new Field("flag", "'boolean'", "true|false", "true"),
            new Field("tiny", "'byte'", "-128|0|127", "128|-70000"),
            new Field("o.long", "'long'", "-9223372036854775808|0|9007199254740993|9223372036854775807", "1"),
            new Field("filled", "'integer', 'null_value': 1", "1|2", "0"),
            new Field("single", "'float'", "-0.0|0.0|0.1|-1.5|16777217", "NaN|Infinity"),
            new Field("wide", "'double'", "-0.0|0.0|0.1|1e300", "NaN|-Infinity"),
            new Field("half", "'half_float'", "0.1|1", "1.0001"),
            new Field("scaled", "'scaled_float', 'scaling_factor': 10", "0.14|1", "0.1"),
            new Field("millis", "'date'", TIMES + "|1969-12-31T23:59:59.999Z", "1970-01-01|9999-01-01"),
            new Field("nanos", "'date_nanos'", TIMES, "1900-01-01|1970-01-01|9999-01-01"),
            new Field("day", "'date', 'format': 'yyyy-MM-dd'", "2025-01-01|2025-01-02", TIMES),
            new Field("word", "'keyword'", WORDS, "b"),
            new Field("brief", "'keyword', 'ignore_above': 2", WORDS, "b"),
            new Field("folded", "'keyword', 'normalizer': 'lowercase'", WORDS, "b"),
            new Field("stored", "'keyword', 'index': false, 'doc_values': false", WORDS, "b"),
            new Field("text", "'text'", WORDS, "b"),
            new Field("address", "'ip'", "9.0.0.1|10.0.0.1|::1", "10.0.0.0/8|x"));

    private static Dataset<Row> rows;

    @BeforeAll
    static void createIndex() {
        Clusters.create(
                "filtered",
                FIELDS.stream()
                        .map(field -> "'%s': {'type': %s}".formatted(field.name, field.mapping))
                        .collect(Collectors.joining(",")),
                IntStream.range(0, 200).mapToObj(PushDownTest::document));
        rows = read("filtered").option("slices", 1).load();
    }

    private static String document(int number) {
        return FIELDS.stream()
                .map(field -> "'" + field.name + "': "
                        + (RANDOM.nextInt(5) == 0 ? pick("null|[]") : "'" + pick(field.values) + "'"))
                .collect(Collectors.joining(",", "{'n': " + number + ",", "}"));
    }

    private static String pick(String choices) {
        String[] all = choices.split("\\|");
        return all[RANDOM.nextInt(all.length)];
    }

    private static String filter(int depth) {
        String sign = pick("|not ");
        if (depth > 0) {
            return sign + "(" + filter(depth - 1) + pick(" and | or ") + filter(RANDOM.nextInt(depth)) + ")";
        }
        Field field = FIELDS.get(RANDOM.nextInt(FIELDS.size()));
        String type = rows.schema().apply(field.name).dataType().sql();
        Supplier<String> value = () -> "cast('" + pick(field.values + "|" + field.others) + "' as " + type + ")";
        String test = pick("= %s|<=> %s|< %s|<= %s|> %s|>= %s|in (%s, %s)|in (%s, null)|is null"
                + (type.equals("STRING") ? "|like concat(%s, '%%')" : ""));
        return sign + "(`" + field.name + "` " + test.formatted(value.get(), value.get()) + ")";
    }

    @Test
    void randomFiltersSelectTheSameRows() {
        Dataset<Row> copy = Clusters.SPARK.createDataFrame(rows.collectAsList(), rows.schema());
        // Spark would compile each filter, which takes longer than its query.
        rows.sparkSession().conf().set(CODE_GENERATION, "NO_CODEGEN");
        SoftAssertions each = new SoftAssertions();
        for (int round = 0; round < 200; round++) {
            String filter = filter(Math.max(0, round % 4 - 1));
            each.assertThat(rows.where(filter).select("n").collectAsList())
                    .as("DIAGON_SEED=%d: %s", SEED, filter)
                    .containsExactlyInAnyOrderElementsOf(
                            copy.where(filter).select("n").collectAsList());
        }
        rows.sparkSession().conf().unset(CODE_GENERATION);
        each.assertAll();
    }

    @Test
    void theClusterGetsColumnsFiltersAndLimits() throws IOException {
        AtomicReference<String> sent = new AtomicReference<>();
        try (Proxy proxy = new Proxy("\"slice\"", (call, number) -> {
            sent.set(call.body());
            return call.forward();
        })) {
            DataFrameReader reader = read("filtered").option("url", proxy.url());
            String filter = "word like 'a%' and (`o.long` <> 0 or millis > '2025-01-01' or flag or wide < 1)";
            assertThat(reader.load().where(filter).select("n").takeAsList(3)).hasSize(3);
            assertThat(sent.get()).contains("\"fields\":[\"n\"]", "\"size\":3", "prefix", "o.long");
            assertThat(reader.option("push_filters", false).load().where(filter).takeAsList(3))
                    .hasSize(3);
            assertThat(sent.get()).doesNotContain("\"size\"", "prefix");
        }
    }
}
