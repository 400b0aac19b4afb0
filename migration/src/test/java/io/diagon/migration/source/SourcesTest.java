package io.diagon.migration.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.cbor.CBORMapper;
import tools.jackson.dataformat.smile.SmileMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

class SourcesTest {
    private static String line(byte[] source) {
        return new String(Sources.toLine(source), StandardCharsets.UTF_8);
    }

    @Test
    void everyFormatBecomesOneLineOfJson() {
        Map<String, Object> document = Map.of("a", List.of(1, "é\n", Map.of("b", 2.5)));
        for (ObjectMapper format : List.of(SmileMapper.shared(), CBORMapper.shared(), YAMLMapper.shared())) {
            assertThat(line(format.writeValueAsBytes(document))).isEqualTo("{\"a\":[1,\"é\\n\",{\"b\":2.5}]}");
        }
    }

    @Test
    void numbersKeepTheirDigits() {
        assertThat(line(" {\"a\": 1.10, // b\n \"c\": 1e400}\n".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("{\"a\":1.10,\"c\":1e400}");
    }
}
