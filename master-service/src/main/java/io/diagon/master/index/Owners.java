package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StoredObject;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.record.ClusterRecord;

/**
 * Gives a new index to its creator, and a stored object to its last author. It reads the records of a decision, so it
 * covers every way to create one. An owner only has a share in {@link StateLimits}, and no permission.
 */
public final class Owners {
    private Owners() {}

    /** Returns the decision of the command, with the owners in its records. */
    public static Decision assign(ClusterState state, ClusterCommand command, Decision decision) {
        return new Decision(
                decision.records().stream()
                        .map(record -> assign(state, command, record))
                        .toList(),
                decision.isDivisible());
    }

    private static ClusterRecord assign(ClusterState state, ClusterCommand command, ClusterRecord record) {
        IndexMetadata index = record.getIndexPut();
        if (record.hasIndexPut() && state.indexByUuid(index.getUuid()).isEmpty()) {
            return Decision.put(
                    index.toBuilder().setOwner(ofNew(state, command, index)).build());
        }
        StoredObject object = StoredObject.changedBy(record);
        if (object == null || object.isRemovedBy(record)) {
            return record;
        }
        String owner = command.getOwner().isEmpty()
                ? state.objects().replacedBy(object).map(StoredObject::owner).orElse("")
                : command.getOwner();
        return object.withOwner(owner)
                .putRecord(object.revision(), record.getCodePut().getStateVersion());
    }

    /** A split in place keeps the owner. So do a rollover and an import that no user has asked for. */
    private static String ofNew(ClusterState state, ClusterCommand command, IndexMetadata index) {
        if (!index.hasSplit() && (command.hasRestore() || !command.getOwner().isEmpty())) {
            return command.getOwner();
        }
        String predecessor = index.hasSplit()
                ? index.getSplit().getPartnerUuid()
                : command.getRollover().getOldIndexUuid();
        return state.indexByUuid(predecessor).orElse(index).getOwner();
    }
}
