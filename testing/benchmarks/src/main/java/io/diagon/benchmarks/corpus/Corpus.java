package io.diagon.benchmarks.corpus;

import java.io.IOException;
import java.util.function.Consumer;

/** A sequence of documents, which is the same in every iteration. */
public interface Corpus {
    int size();

    /** Identifies the documents. Corpora with the same identity have the same documents. */
    String identity();

    void forEach(Consumer<Document> consumer) throws IOException;
}
