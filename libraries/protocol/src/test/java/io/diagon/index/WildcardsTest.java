package io.diagon.index;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WildcardsTest {
    @ParameterizedTest
    @CsvSource({
        "logs-*, logs-2026, true",
        "logs-*, *-2026, true",
        "logs-*, log, false",
        "a*b, a*c, false",
        "a*b*, *c, true",
        "*, '', true",
        "abc, abc, true",
        "abc, ab, false"
    })
    void patternsOverlapIfATextMatchesBoth(String one, String other, boolean expected) {
        assertThat(Wildcards.overlap(one, other)).isEqualTo(expected);
        assertThat(Wildcards.overlap(other, one)).isEqualTo(expected);
    }
}
