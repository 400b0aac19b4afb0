package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.core.tasks.Task;
import io.diagon.memory.RequestMemory;
import java.time.Duration;
import java.util.List;

/** The documents that a {@link ByQueryRun} reads. Immutable. */
sealed interface DocumentSource permits LocalSource, RemoteSource {
    /** The documents at one time, for all slices. Thread-safe. */
    interface Readers extends AutoCloseable {
        /** @param memory counts the search and its first page */
        Pages scroll(SliceProgress slice, Duration keepAlive, Task task, RequestMemory memory);

        @Override
        default void close() {}
    }

    /** An open scroll. One thread uses it. */
    interface Pages extends AutoCloseable {
        long total();

        /** @param memory counts the page */
        List<FoundDocument> next(Duration keepAlive, RequestMemory memory);

        @Override
        default void close() {}
    }

    /** For the description of the task. It has no credentials. */
    String describe();

    int pageSize();

    /** Whether a new scroll can continue the work of a lost one. */
    boolean isRestartable();

    /** Whether a shard and a sequence number identify a document. */
    default boolean hasUniqueSeqNos() {
        return false;
    }

    /** Whether a new scroll must skip the document, because it was written after the run began. */
    default boolean isTooNew(FoundDocument hit) {
        return false;
    }

    /** Whether the run writes the documents that it reads, so that a change by others is a conflict. */
    default boolean isWrittenInPlace() {
        return false;
    }

    /** The number for {@code slices=auto}. */
    int shards();

    /** @param memory counts the request */
    Readers open(Duration keepAlive, RequestMemory memory);
}
