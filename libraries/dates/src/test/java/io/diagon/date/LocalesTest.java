package io.diagon.date;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneOffset;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class LocalesTest {
    @Test
    void inventedLocalesEndAtALimitAndKeepTheirTexts() {
        Locales.requireUsable(Locale.of("en", "RU"));
        for (int i = 0; i < 300; i++) {
            assertThat(DateFormat.of("MMMM", "de_DE_other" + i).format(0, ZoneOffset.UTC))
                    .isEqualTo("Januar");
        }
        assertThat(Locales.nearestUsable(Locale.of("de", "DE", "newest"))).isEqualTo(Locale.GERMANY);
        assertThatThrownBy(() -> Locales.requireUsable(Locale.of("new"))).hasMessageContaining("unknown locales");
        Locales.requireUsable(Locale.of("en", "RU"));
        Locales.requireUsable(Locale.FRANCE);
    }
}
