package io.diagon.script.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedJsonFactoryTest {
    @Test
    void namesAreForgottenAfterMuchInput() {
        read("x".repeat(1 << 20));
        String first = read("name");
        assertThat(read("name")).isSameAs(first);
        for (int i = 0; i < 20; i++) {
            read(i + "x".repeat(40_000));
        }
        assertThat(read("name")).isEqualTo(first).isNotSameAs(first);
    }

    private static String read(String name) {
        return JsonMaps.readObject(JsonMaps.write(Map.of(name, 1)))
                .keySet()
                .iterator()
                .next();
    }
}
