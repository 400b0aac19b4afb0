package io.diagon.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import org.junit.jupiter.api.Test;

class DockerfilesTest {
    @Test
    void allImagesHaveTheSameRuntimeWithTheLicences() {
        assertThat(runtime("Dockerfile.datanode"))
                .isEqualTo(runtime("Dockerfile.service"))
                .contains("LICENSE NOTICE");
    }

    /** From the first argument to the end of the stage {@code runtime}. */
    private static String runtime(String file) {
        String text = Repository.read(Repository.ROOT.resolve(file));
        return text.substring(text.indexOf("ARG "), text.indexOf("\n\n", text.indexOf(" AS runtime")));
    }
}
