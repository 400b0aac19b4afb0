package io.diagon.embedding;

import java.io.IOException;
import java.nio.file.Path;

/** Runs models in this process. The module provides it through {@link java.util.ServiceLoader}. */
public interface ModelRuntime {
    /** How the vectors of the tokens become that of the text. */
    enum Pooling {
        MEAN,
        CLS
    }

    /** Opens {@link io.diagon.index.SemanticFields#BUILT_IN_MODEL}. */
    EmbeddingModel builtIn() throws IOException;

    /** @param directory contains {@code model.onnx} and {@code tokenizer.json} */
    EmbeddingModel open(Path directory, Pooling pooling) throws IOException;
}
