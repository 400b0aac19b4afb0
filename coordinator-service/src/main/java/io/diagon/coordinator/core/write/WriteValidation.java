package io.diagon.coordinator.core.write;

import io.diagon.error.SearchException;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Validates operations, independently of their index. */
public final class WriteValidation {
    private static final int MAX_ID_BYTES = 512;
    /** The longest term. OpenSearch indexes the routing as one. */
    private static final int MAX_ROUTING_LENGTH = 32_766;

    private WriteValidation() {}

    /** Returns one validation error that lists all problems; empty if the operation is valid. */
    public static Optional<SearchException> check(WriteOperation operation, String index) {
        List<String> problems = new ArrayList<>();
        boolean needsId =
                operation.getType() == WriteOperation.Type.UPDATE || operation.getType() == WriteOperation.Type.DELETE;
        String id = operation.getId();
        if (index.isEmpty()) {
            problems.add("index is missing");
        }
        if (id.isEmpty() && needsId) {
            problems.add("id is missing");
        }
        int idBytes = id.getBytes(StandardCharsets.UTF_8).length;
        if (idBytes > MAX_ID_BYTES) {
            problems.add("id [" + id + "] is too long, must be no longer than " + MAX_ID_BYTES + " bytes but was: "
                    + idBytes);
        }
        if (operation.getRouting().length() > MAX_ROUTING_LENGTH) {
            problems.add("routing has more than [" + MAX_ROUTING_LENGTH + "] characters");
        }
        if (hasLoneSurrogate(id) || hasLoneSurrogate(operation.getRouting())) {
            problems.add("id or routing has half a surrogate pair");
        }
        if (operation.hasIfSeqNo() != operation.hasIfPrimaryTerm()) {
            problems.add(
                    operation.hasIfSeqNo()
                            ? "ifSeqNo is set, but primary term is [0]"
                            : "ifSeqNo is unassigned, but primary term is [" + operation.getIfPrimaryTerm() + "]");
        }
        checkVersion(operation, problems);
        if (problems.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(SearchException.validation(problems));
    }

    /** UTF-8 cannot store such a text. The shard would get another one, which may name another document. */
    private static boolean hasLoneSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i++))) {
                return true;
            }
        }
        return false;
    }

    private static void checkVersion(WriteOperation operation, List<String> problems) {
        boolean external = operation.getVersionType() != VersionType.INTERNAL;
        if (external && !operation.hasVersion()) {
            problems.add("an external version type needs a version");
        }
        if (external && operation.getVersion() < 0) {
            problems.add("illegal version value [" + operation.getVersion() + "] for version type ["
                    + operation.getVersionType() + "]");
        }
        if (!external && operation.hasVersion()) {
            problems.add("internal versioning can not be used for optimistic concurrency control. "
                    + "Please use `if_seq_no` and `if_primary_term` instead");
        }
        if (external && operation.hasIfSeqNo()) {
            problems.add("compare and write operations can not use versioning");
        }
        if (external && operation.getType() == WriteOperation.Type.CREATE) {
            problems.add("create operations only support internal versioning. use index instead");
        }
        if (operation.hasVersion() && operation.getType() == WriteOperation.Type.UPDATE) {
            problems.add("internal versioning can not be used for optimistic concurrency control of updates");
        }
    }

    /** Parses the {@code version_type} parameter. */
    public static VersionType parseVersionType(String text) {
        return switch (text) {
            case "internal" -> VersionType.INTERNAL;
            case "external", "external_gt" -> VersionType.EXTERNAL;
            case "external_gte" -> VersionType.EXTERNAL_GTE;
            default -> throw SearchException.invalid("No version type match [" + text + "]");
        };
    }
}
