package io.diagon.coordinator.core.access;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.AuditLog.Category;
import io.diagon.coordinator.core.access.resources.Resource.Compliance;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Records in the audit log what one request reads of watched fields, and what it writes to watched indices. The methods
 * that record block until the line is written, so a user can not hide an event behind many others. Thread-safe.
 */
public final class ComplianceLog {
    static final ComplianceLog NONE =
            new ComplianceLog("", () -> Compliance.OFF, () -> ClusterState.UNKNOWN, (_, _) -> {});
    /** An event has at most about so many characters of a document. */
    static final int MAX_BODY = 64 << 10;

    static final String BODY = "audit_request_body";

    private final String user;
    private final Supplier<Compliance> config;
    private final Supplier<ClusterState> state;
    private final BiConsumer<Category, Map<String, Object>> events;

    ComplianceLog(
            String user,
            Supplier<Compliance> config,
            Supplier<ClusterState> state,
            BiConsumer<Category, Map<String, Object>> events) {
        this.user = user;
        this.config = config;
        this.state = state;
        this.events = events;
    }

    /** Whether any read of this user may be recorded. Does not block. */
    public boolean watchesReads() {
        Compliance watched = config.get();
        return !watched.readWatchedFields().isEmpty() && !Wildcards.matchesAny(watched.readIgnoreUsers(), user);
    }

    /** The same for writes. */
    public boolean watchesWrites() {
        Compliance watched = config.get();
        return !watched.writeWatchedIndices().isEmpty() && !Wildcards.matchesAny(watched.writeIgnoreUsers(), user);
    }

    /**
     * Records a read if it has a watched field.
     *
     * @param id empty: the read covers many documents
     * @param read adds the fields; called only for a watched index
     */
    public void onRead(String index, String id, Consumer<WatchedFields> read) {
        Compliance watched = config.get();
        List<String> patterns = watched.readWatchedFields().entrySet().stream()
                .filter(entry -> isWatched(List.of(entry.getKey()), index))
                .flatMap(entry -> entry.getValue().isEmpty() ? Stream.of("*") : entry.getValue().stream())
                .flatMap(field -> Stream.of(field, field + ".*"))
                .toList();
        if (patterns.isEmpty() || !watchesReads()) {
            return;
        }
        WatchedFields fields = new WatchedFields(patterns);
        read.accept(fields);
        if (!fields.values().isEmpty()) {
            Object body = watched.readMetadataOnly()
                    ? Map.of("field_names", fields.values().keySet())
                    : fields.values();
            Map<String, Object> event = about(index, id);
            event.put(BODY, ResourceKind.JSON.writeValueAsString(body));
            events.accept(Category.COMPLIANCE_DOC_READ, event);
        }
    }

    /** The longest diff that the log takes of a write to this index; 0: it needs none. */
    public int maxDiffBytes(String index) {
        Compliance watched = config.get();
        return watched.writeLogDiffs()
                        && !watched.writeMetadataOnly()
                        && watchesWrites()
                        && isWatched(watched.writeWatchedIndices(), index)
                ? MAX_BODY
                : 0;
    }

    /**
     * Records a write if it has changed a watched index. An update that returns the source is also a read.
     *
     * @param diff a JSON Patch; empty: the event has the document instead
     */
    public void onWrite(String index, WriteOperation write, WriteResult result, String diff) {
        if (write.getUpdate().getReturnSource()) {
            onRead(
                    index,
                    write.getId(),
                    fields -> fields.addSource("", result.getSource())
                            .addSource("", result.getTranslated().getSource()));
        }
        String operation =
                switch (result.getOutcome()) {
                    case CREATED -> "CREATE";
                    case UPDATED -> "UPDATE";
                    case DELETED -> "DELETE";
                    case FAILED, NOT_FOUND, NOOP, UNRECOGNIZED -> "";
                };
        Compliance watched = config.get();
        if (operation.isEmpty() || !watchesWrites() || !isWatched(watched.writeWatchedIndices(), index)) {
            return;
        }
        Map<String, Object> event = about(index, write.getId());
        event.put("audit_compliance_operation", operation);
        event.put("audit_compliance_doc_version", result.getVersion());
        ByteString body = sent(write, result);
        if (!diff.isEmpty()) {
            boolean isNoop = diff.equals("[]");
            event.put("audit_compliance_diff_is_noop", isNoop);
            if (!isNoop) {
                event.put("audit_compliance_diff_content", diff);
            }
        } else if (!watched.writeMetadataOnly() && !body.isEmpty()) {
            event.put(BODY, body.substring(0, Math.min(body.size(), MAX_BODY)).toStringUtf8());
        }
        events.accept(Category.COMPLIANCE_DOC_WRITE, event);
    }

    /** The patterns match as those of a role do. */
    private boolean isWatched(List<String> patterns, String name) {
        IndexMetadata index = state.get().indices().get(name);
        return index == null
                ? Wildcards.matchesAny(patterns, name)
                : Privileges.isNamed(index, each -> Wildcards.matchesAny(patterns, each));
    }

    private static ByteString sent(WriteOperation write, WriteResult result) {
        if (!write.hasUpdate()) {
            return write.getSource();
        }
        boolean isUpsert = result.getOutcome() == WriteResult.Outcome.CREATED
                && !write.getUpdate().getDocAsUpsert();
        return isUpsert ? write.getUpdate().getUpsert() : write.getUpdate().getPartialDocument();
    }

    /**
     * Records that the security API has read or changed resources.
     *
     * @param name empty: the request names none in its path
     */
    public void onConfiguration(String kind, String name, boolean isWrite) {
        Compliance watched = config.get();
        if (watched.internalConfig()
                && !Wildcards.matchesAny(isWrite ? watched.writeIgnoreUsers() : watched.readIgnoreUsers(), user)) {
            events.accept(
                    isWrite ? Category.COMPLIANCE_INTERNAL_CONFIG_WRITE : Category.COMPLIANCE_INTERNAL_CONFIG_READ,
                    Map.of("audit_trace_doc_id", kind, "audit_compliance_resource", name));
        }
    }

    private static Map<String, Object> about(String index, String id) {
        return new HashMap<>(Map.of(
                "audit_trace_indices",
                List.of(index),
                "audit_trace_resolved_indices",
                List.of(index),
                "audit_trace_doc_id",
                id));
    }
}
