package io.diagon.coordinator.core.access;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.WorkloadGroup;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.Sender;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides the workload group of a request. */
public final class Senders {
    /** Names a group, as in OpenSearch. */
    public static final String HEADER = "workloadGroupId";

    private Senders() {}

    /**
     * Returns the key of the {@link Sender}. The first role with a group decides, in the order of their names.
     *
     * @param asked the {@link #HEADER}; null: none. Only a user who may change the groups can leave their own with it
     */
    public static String keyOf(
            Identity user, Map<String, Resource.Role> roles, @Nullable String asked, ClusterState state) {
        String name = ownGroup(user, roles);
        if (asked != null && !asked.equals(name) && !asked.equals(Sender.DEFAULT_GROUP)) {
            if (!user.privileges().permits(Action.UPDATE_WORKLOAD_GROUP)) {
                throw new SearchException(
                        ErrorCode.FORBIDDEN,
                        "the header [" + HEADER + "] names another group than the roles of " + user);
            }
            if (WorkloadGroup.find(state, asked).isEmpty()) {
                throw SearchException.invalid("no such workload group [" + asked + "]");
            }
            name = asked;
        }
        return WorkloadGroup.find(state, name)
                .map(group -> group.sender(user.principal(), state))
                .orElse(Sender.inGroup(user.principal(), name))
                .key();
    }

    private static String ownGroup(Identity user, Map<String, Resource.Role> roles) {
        for (String name : user.roles()) {
            Resource.Role role = roles.get(name);
            if (role != null && !role.workloadGroup().isEmpty()) {
                return role.workloadGroup();
            }
        }
        // Another cluster can name any number of users, so together they get one share.
        return user.isRemote() ? Sender.REMOTE_GROUP + user.name().split("[:\t]", 2)[0] : "";
    }
}
