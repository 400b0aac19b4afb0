package io.diagon.coordinator.api.snapshot;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of a request that creates a snapshot.
 *
 * @param indices an index expression
 * @param partial whether the snapshot starts although a primary is missing
 * @param includeSecurity whether it has users, roles and their password hashes
 * @param metadata a JSON object; null: none
 * @param isArchive whether the indices may be deleted next, so that older blobs must be read or replaced
 */
public record SnapshotOptions(
        String indices,
        IndexOptions options,
        boolean includeGlobalState,
        boolean partial,
        boolean includeSecurity,
        @Nullable Json metadata,
        boolean isArchive) {

    private static final int MAX_METADATA_BYTES = 1024;

    /** @param others further members that the body may have */
    public static SnapshotOptions parse(Json body, String... others) {
        body.allowOnly(
                "snapshot",
                Stream.concat(
                                Stream.of(others),
                                Stream.of(
                                        "indices",
                                        "ignore_unavailable",
                                        "allow_no_indices",
                                        "expand_wildcards",
                                        "include_global_state",
                                        "partial",
                                        "include_security",
                                        "metadata"))
                        .toArray(String[]::new));
        Json metadata = body.members().get("metadata");
        if (metadata != null && (!metadata.isObject() || metadata.toBytes().size() > MAX_METADATA_BYTES)) {
            throw SearchException.validation("metadata must be an object of at most " + MAX_METADATA_BYTES + " bytes");
        }
        return new SnapshotOptions(
                indices(body),
                options(body, false),
                body.flag("include_global_state", true),
                body.flag("partial", false),
                body.flag("include_security", false),
                metadata,
                false);
    }

    static String indices(Json body) {
        String given = body.members().containsKey("indices")
                ? String.join(",", body.required("indices").asTexts())
                : "";
        return given.isEmpty() ? "*" : given;
    }

    /** @param allowsNoIndices true overrides {@code allow_no_indices} */
    static IndexOptions options(Json body, boolean allowsNoIndices) {
        boolean mayBeEmpty = body.flag("allow_no_indices", true) || allowsNoIndices;
        IndexOptions options = new IndexOptions(body.flag("ignore_unavailable", false), mayBeEmpty, true, false, true);
        IndexOptions asked = body.find("expand_wildcards")
                .map(states -> options.expanding(
                        List.of(String.join(",", states.asTexts()).split(",", -1))))
                .orElse(options);
        // A backup goes on when an index is deleted that it excludes.
        return asked.allowingClosed(true).lenientIf(true);
    }

    /** Fails unless the user may see everything that the snapshot has besides indices. */
    public void authorize(Access access) {
        if (includeSecurity) {
            NamedResources.SECURITY.values().forEach(access::require);
        }
    }
}
