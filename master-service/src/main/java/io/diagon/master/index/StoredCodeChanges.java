package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.DeleteCodeCommand;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.record.ClusterRecord;
import java.util.List;
import java.util.Objects;

/** Decides changes of pipelines, scripts and functions. The coordinator has checked their definitions. */
public final class StoredCodeChanges {
    /** Every node gets the whole cluster state with each change. */
    private static final long MAX_TOTAL_BYTES = 16 << 20;

    private StoredCodeChanges() {}

    public static Decision put(ClusterState state, StoredCode code) {
        StoredCode old =
                Objects.requireNonNullElse(state.code(code.getKind(), code.getId()), StoredCode.getDefaultInstance());
        if (old.getDefinition().equals(code.getDefinition()) && old.getModule().equals(code.getModule())) {
            return Decision.NOTHING;
        }
        long others = state.storedCode().values().stream()
                        .mapToLong(StoredCode::getSerializedSize)
                        .sum()
                - old.getSerializedSize();
        if (others + code.getSerializedSize() > MAX_TOTAL_BYTES) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "pipelines, scripts and functions would have more than [" + MAX_TOTAL_BYTES + "] bytes together");
        }
        StoredCode.Builder next =
                code.toBuilder().setVersion(old.getVersion() + 1).setStateVersion(state.version() + 1);
        return new Decision(List.of(ClusterRecord.newBuilder().setCodePut(next).build()));
    }

    /** Pipelines may be named by a pattern. Only {@code *} may match nothing. */
    public static Decision delete(ClusterState state, DeleteCodeCommand command) {
        String id = command.getId();
        boolean isPipeline = command.getKind() == StoredCode.Kind.INGEST_PIPELINE
                || command.getKind() == StoredCode.Kind.SEARCH_PIPELINE;
        List<ClusterRecord> removed = state.code(command.getKind()).stream()
                .map(StoredCode::getId)
                .filter(known -> isPipeline ? Wildcards.matches(id, known) : id.equals(known))
                .map(known -> ClusterRecord.newBuilder()
                        .setCodeRemoved(command.toBuilder().setId(known))
                        .build())
                .toList();
        if (removed.isEmpty() && !(isPipeline && id.equals("*"))) {
            throw new SearchException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    switch (command.getKind()) {
                        case SCRIPT -> "stored script [" + id + "] does not exist and cannot be deleted";
                        case UDF -> "function [" + id + "] is missing";
                        default -> "pipeline [" + id + "] is missing";
                    });
        }
        return new Decision(removed);
    }
}
