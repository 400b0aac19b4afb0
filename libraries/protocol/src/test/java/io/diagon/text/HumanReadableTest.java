package io.diagon.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HumanReadableTest {
    @Test
    void aWholeSecondHasMilliseconds() {
        assertThat(HumanReadable.time(1000)).isEqualTo("1970-01-01T00:00:01.000Z");
    }
}
