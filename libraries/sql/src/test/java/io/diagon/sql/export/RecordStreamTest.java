package io.diagon.sql.export;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordStreamTest {
    @Test
    void onlyTheLastChunkEndsAtTheEndOfALine() {
        for (int digits = 0; digits < 14; digits++) {
            String line = "[" + "1".repeat(digits) + "]\n";
            List<String> chunks = new ArrayList<>();
            RecordStream out = new RecordStream(
                    (bytes, length) -> chunks.add(new String(bytes, 0, length, StandardCharsets.UTF_8)), (_, _) -> {});
            int lines = 600_000 / line.length();
            for (int i = 0; i < lines; i++) {
                out.write(line.getBytes(StandardCharsets.UTF_8));
                out.endRecord();
            }
            assertThat(chunks).isNotEmpty().noneMatch(chunk -> chunk.endsWith("]") || chunk.endsWith("\n"));
            out.finish();
            assertThat(String.join("", chunks)).isEqualTo(line.repeat(lines));
        }
    }
}
