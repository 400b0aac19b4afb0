package io.diagon.ingest.pipeline;

import io.diagon.ingest.document.IngestDocument;

/** What a processor does to a document. Used by several threads at the same time. */
@FunctionalInterface
public interface Operation {
    /** @throws io.diagon.error.SearchException if the processor fails; the document may be changed partly */
    void apply(IngestDocument document);

    /** Creates the operation of one type of processor from its options. */
    @FunctionalInterface
    interface Factory {
        /** @throws io.diagon.error.SearchException PARSE if an option is invalid */
        Operation create(ProcessorOptions options);
    }
}
