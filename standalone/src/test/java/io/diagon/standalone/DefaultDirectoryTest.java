package io.diagon.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DefaultDirectoryTest {
    @Test
    void theDefaultDataDirectoryDoesNotDependOnTheWorkingDirectory() {
        assertThat(StandaloneApplication.defaultDirectory(null, "/home/ann"))
                .isEqualTo(Path.of("/home/ann/.local/share/diagon-search"));
        assertThat(StandaloneApplication.defaultDirectory("", "/home/ann"))
                .isEqualTo(Path.of("/home/ann/.local/share/diagon-search"));
        assertThat(StandaloneApplication.defaultDirectory("/srv", "/home/ann"))
                .isEqualTo(Path.of("/srv/diagon-search"));
    }
}
