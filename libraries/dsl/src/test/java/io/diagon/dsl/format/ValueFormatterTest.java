package io.diagon.dsl.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueFormatterTest {
    private static final String LETTERS = "yuMdHhmsSnNAaEeGDFwWYQqKkVzOXxpB'#0.,;%[]{}-:/ |";
    private static final long[] LONGS = {
        0, 1, -1, 1_577_923_200_000L, -62_135_596_800_001L, Long.MAX_VALUE, Long.MIN_VALUE
    };
    private static final double[] DOUBLES = {0, 1.5, -1e308, Double.NaN, Double.POSITIVE_INFINITY, 1e-300};

    private static String pattern(Random random) {
        StringBuilder pattern = new StringBuilder();
        for (int runs = random.nextInt(5); runs >= 0; runs--) {
            char letter = LETTERS.charAt(random.nextInt(LETTERS.length()));
            pattern.append(String.valueOf(letter).repeat(1 + random.nextInt(5)));
        }
        return pattern.toString();
    }

    @Test
    void everyValueCanBeFormattedWithEveryPattern() {
        long seed = Suite.seed();
        Random random = new Random(seed);
        byte[][] texts = {{}, "sea".getBytes(StandardCharsets.UTF_8), new byte[4], new byte[16], {-1, -2}};
        for (int i = 0; i < 20_000; i++) {
            String pattern = pattern(random);
            ValueFormat.Kind kind = ValueFormat.Kind.forNumber(random.nextInt(ValueFormat.Kind.values().length - 1));
            ValueFormat format = ValueFormat.newBuilder().setKind(kind).build();
            ZoneId zone = random.nextBoolean() ? ZoneOffset.UTC : ZoneId.of("America/New_York");
            String drawn = "seed " + seed + " pattern [" + pattern + "] kind " + kind;
            ValueFormatter formatter = new ValueFormatter(format, pattern, zone);
            for (long value : LONGS) {
                assertThat(formatter.text(value)).as(drawn).isNotNull();
            }
            for (double value : DOUBLES) {
                assertThat(formatter.text(value)).as(drawn).isNotNull();
            }
            for (byte[] value : texts) {
                assertThat(formatter.text(value)).as(drawn).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"DATE, 1969-12-31T19:00:00.001-05:00", "DATE_NANOS, 1969-12-31T19:00:00.000000001-05:00"})
    void datesThatAreTooWideForThePatternAreWrittenInFull(ValueFormat.Kind kind, String expected) {
        ValueFormat format = ValueFormat.newBuilder().setKind(kind).build();

        assertThat(new ValueFormatter(format, "ppppXXX", ZoneId.of("America/New_York")).text(1))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bb", "strict_date||bb", "#.0"})
    void invalidDatePatternsAreRejected(String pattern) {
        assertThatThrownBy(() -> ValueFormatter.checkPattern(pattern, true))
                .isInstanceOfSatisfying(
                        SearchException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.ILLEGAL_ARGUMENT))
                .hasMessageStartingWith("Invalid format: [");
    }

    @Test
    void datesAreFormattedLikeTheJdkDoes() {
        ValueFormat format =
                ValueFormat.newBuilder().setKind(ValueFormat.Kind.DATE).build();
        DateTimeFormatter jdk = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);
        long seed = Suite.seed();
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            long millis = random.nextLong(-62_167_219_200_000L, 253_402_300_800_000L);
            assertThat(new ValueFormatter(format).text(millis))
                    .as("seed %d, %d", seed, millis)
                    .isEqualTo(jdk.format(Instant.ofEpochMilli(millis).atZone(ZoneOffset.UTC)));
        }
    }
}
