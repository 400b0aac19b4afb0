package io.diagon.datanode.api.changes;

import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.protocol.changes.Change;
import io.diagon.protocol.write.WriteOperation;
import java.util.ArrayList;
import java.util.List;

/** Collects the changes of one shard until they reach the limits of a response. One thread at a time uses it. */
final class ChangeBatch {
    /** The heap of a change besides its bytes. */
    private static final int CHANGE_BYTES = 256;

    private final int maxChanges;
    private final ResponseMemory memory;
    private final List<Change> changes = new ArrayList<>();
    private long freeBytes;

    ChangeBatch(int maxChanges, long maxBytes, ResponseMemory memory) {
        this.maxChanges = maxChanges;
        this.freeBytes = maxBytes;
        this.memory = memory;
    }

    boolean hasRoom() {
        return remainingChanges() > 0 && freeBytes > 0;
    }

    int remainingChanges() {
        return maxChanges - changes.size();
    }

    long freeBytes() {
        return freeBytes;
    }

    /** Pays for bytes that the changes share. */
    void reserve(int bytes) {
        memory.add(bytes, "<changes>");
    }

    ResponseMemory memory() {
        return memory;
    }

    void add(WriteOperation operation, long millis) {
        WriteOperation shown = operation.getDefinition().isEmpty() && operation.getPercolatorQueriesCount() == 0
                ? operation
                : operation.toBuilder()
                        .clearDefinition()
                        .clearPercolatorQueries()
                        .build();
        changes.add(Change.newBuilder().setOperation(shown).setMillis(millis).build());
        freeBytes -= CHANGE_BYTES + shown.getSource().size();
    }

    List<Change> changes() {
        return changes;
    }
}
