package io.diagon.analysis;

import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The analyzers of one index, and the built-in ones. Thread-safe. The implementation has a class loader of its own, so
 * no type of Lucene appears here. Its methods run inside a {@code Meter}, and throw any unchecked exception for invalid
 * definitions and texts.
 */
public interface IndexAnalysis extends AutoCloseable {
    interface Factory {
        /** @param directory has the files that the settings name */
        IndexAnalysis create(AnalysisSettings settings, Path directory) throws IOException;
    }

    /** Answers {@code describe}. */
    TextResponse describe(TextRequest request) throws IOException;

    /** Answers {@code tokenize} and {@code normalize}. It has a meter for each text, and needs none around it. */
    TextResponse tokenize(TextRequest request);

    AnalyzeResponse analyze(TextRequest request) throws IOException;

    /**
     * Builds the updateable analyzers again from their files, and returns their names. After a failure, the old ones
     * stay.
     */
    List<String> reload() throws IOException;

    @Override
    void close() throws IOException;
}
