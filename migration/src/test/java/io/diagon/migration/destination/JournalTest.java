package io.diagon.migration.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    @Test
    void aCrashAtAnyByteKeepsTheCompleteChanges(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("state");
        try (Journal journal = new Journal(file)) {
            journal.put("a/1", "é");
            journal.put("ab", 2);
            journal.removeAll("a/");
        }
        byte[] bytes = Files.readAllBytes(file);
        List<List<String>> states = new ArrayList<>();
        for (int length = 0; length <= bytes.length; length++) {
            Files.write(file, Arrays.copyOf(bytes, length));
            try (Journal journal = new Journal(file)) {
                states.add(journal.keys(""));
            }
        }
        assertThat(states.stream().distinct())
                .containsExactly(List.of(), List.of("a/1"), List.of("a/1", "ab"), List.of("ab"));
    }

    @Test
    void anotherFileIsRefusedAndStays(@TempDir Path directory) throws IOException {
        for (String text : List.of("notes\n", "notes", "{\"a\": 1}\n")) {
            Path file = Files.writeString(directory.resolve("notes"), text);
            assertThatThrownBy(() -> new Journal(file)).hasMessageContaining("not the state");
            assertThat(file).hasContent(text);
        }
    }
}
