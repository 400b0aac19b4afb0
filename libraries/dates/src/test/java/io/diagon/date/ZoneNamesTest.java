package io.diagon.date;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ZoneNamesTest {
    @Test
    void aFormatHasFewNamesOfZones() {
        assertThat(DateFormat.of("yyyy zzzz").hasZoneNames()).isTrue();
        assertThat(DateFormat.of("yyyy 'zone' Z").hasZoneNames()).isFalse();
        assertThatThrownBy(() -> DateFormat.of("[z]".repeat(41))).hasMessageContaining("names of time zones");
    }
}
