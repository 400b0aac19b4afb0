package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ManageIndexCommand;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.record.ClusterRecord;

/**
 * Decides changes of policies, and of the progress of indices in them. Two coordinators may run a policy at once, so
 * each change names the revision that it follows.
 */
public final class PolicyChanges {
    private static final int MAX_POLICY_BYTES = 64 << 10;

    private PolicyChanges() {}

    public static Decision put(ClusterState state, Policy policy) {
        Policy known = state.policy(policy.getKind(), policy.getName());
        checkRevision(policy.getName(), known == null ? 0 : known.getRevision(), policy.getRevision());
        if (policy.getDefinition().size() > MAX_POLICY_BYTES) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "policy has more than [" + MAX_POLICY_BYTES + "] bytes [" + policy.getName() + "]");
        }
        return Decision.of(ClusterRecord.newBuilder()
                .setPolicyPut(policy.toBuilder().setRevision(policy.getRevision() + 1))
                .build());
    }

    public static Decision manage(ClusterState state, ManageIndexCommand command) {
        IndexMetadata index = InPlaceSplit.listed(state, IndexChanges.find(state, command.getIndexUuid()));
        ManagedIndex managed = command.getManaged();
        checkRevision(index.getName(), index.getManaged().getRevision(), managed.getRevision());
        return Decision.of(Decision.put(index.toBuilder()
                .setManaged(managed.toBuilder().setRevision(managed.getRevision() + 1))
                .build()));
    }

    static void checkRevision(String name, long current, long expected) {
        if (current != expected) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT,
                    "[" + name + "]: version conflict, "
                            + (expected == 0 ? "document already exists" : "it has changed meanwhile"));
        }
    }
}
