package io.diagon.onnx;

import io.diagon.embedding.EmbeddingModel;
import io.diagon.embedding.ModelRuntime;
import io.diagon.embedding.ModelRuntime.Pooling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Opens the model of this module, or one in a directory. */
public final class OnnxRuntime implements ModelRuntime {
    private static final String BUILT_IN = "/all-minilm-l6-v2-q";

    public OnnxRuntime() {
        // Otherwise the library of the tokenizer downloads native code and reports its use.
        System.setProperty("ai.djl.offline", "true");
        System.setProperty("OPT_OUT_TRACKING", "true");
        // It unpacks its native code into the home directory by default, which containers can not write to.
        if (System.getProperty("DJL_CACHE_DIR") == null) {
            System.setProperty("DJL_CACHE_DIR", temporaryDirectory().toString());
        }
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("diagon-tokenizer");
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    @Override
    public EmbeddingModel builtIn() throws IOException {
        try (InputStream model = resource(".onnx");
                InputStream tokenizer = resource("-tokenizer.json")) {
            return new OnnxModel(model.readAllBytes(), tokenizer, Pooling.MEAN);
        }
    }

    private static InputStream resource(String suffix) {
        return Objects.requireNonNull(OnnxRuntime.class.getResourceAsStream(BUILT_IN + suffix), BUILT_IN + suffix);
    }

    @Override
    public EmbeddingModel open(Path directory, Pooling pooling) throws IOException {
        try (InputStream tokenizer = Files.newInputStream(directory.resolve("tokenizer.json"))) {
            return new OnnxModel(Files.readAllBytes(directory.resolve("model.onnx")), tokenizer, pooling);
        }
    }
}
