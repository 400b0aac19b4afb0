package io.diagon.embedding;

import java.util.List;

/** Turns texts into vectors. Thread-safe. */
public interface EmbeddingModel extends AutoCloseable {
    /**
     * Returns one vector for each text. It does not depend on the other texts. Blocks, and may ignore the end of a text
     * of more than 500 tokens.
     *
     * @throws io.diagon.error.SearchException if the model fails
     */
    List<float[]> embed(List<String> texts);

    @Override
    void close();
}
