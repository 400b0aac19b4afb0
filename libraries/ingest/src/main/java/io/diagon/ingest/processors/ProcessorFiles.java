package io.diagon.ingest.processors;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The directories that the operator supplies for processors; null: none.
 *
 * @param geoipDirectory has databases in MaxMind's format
 * @param attachmentModule has the jars of the module {@code diagon-attachments}
 * @param userAgentDirectory has YAML files in the format of uap-core
 */
public record ProcessorFiles(
        @Nullable Path geoipDirectory,
        @Nullable Path attachmentModule,
        @Nullable Path userAgentDirectory) {
    public static final ProcessorFiles NONE = new ProcessorFiles(null, null, null);
}
