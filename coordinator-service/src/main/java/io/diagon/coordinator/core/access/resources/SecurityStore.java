package io.diagon.coordinator.core.access.resources;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.security.SecurityChange;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.protocol.security.SecurityState;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;

/**
 * Changes resources on the masters. A change applies only to the version that it was computed from, so concurrent ones
 * lose nothing.
 */
public final class SecurityStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_ATTEMPTS = 20;
    private static final String ADMIN = "admin";

    private final SecuritySource source;
    private final ClusterStateWatcher watcher;
    private final MasterClient master;

    public SecurityStore(SecuritySource source, ClusterStateWatcher watcher, MasterClient master) {
        this.source = source;
        this.watcher = watcher;
        this.master = master;
    }

    /** The local copy, which is at least as new as the cluster state. Does not block. */
    public SecuritySnapshot current() {
        return source.current();
    }

    /**
     * Returns when this coordinator has the result.
     *
     * @param edit called again if another coordinator has changed something meanwhile
     * @return the resources before the change
     */
    public synchronized SecuritySnapshot change(Function<SecuritySnapshot, List<SecurityResource>> edit) {
        for (int attempt = 1; ; attempt++) {
            watcher.refresh();
            SecuritySnapshot before = current();
            SecurityChange.Builder change = SecurityChange.newBuilder().setExpectedVersion(before.version());
            edit.apply(before).forEach(resource -> change.addResources(withCreatedVersion(resource, before)));
            if (before.version() == 0) {
                change.setSecret(ByteString.copyFrom(randomSecret()));
            }
            try {
                if (change.getResourcesCount() > 0) {
                    master.execute(
                            ClusterCommand.newBuilder()
                                    .setChangeSecurity(change)
                                    .build(),
                            TIMEOUT);
                }
                return before;
            } catch (SearchException failure) {
                if (failure.code() != ErrorCode.VERSION_CONFLICT || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    private SecurityResource withCreatedVersion(SecurityResource resource, SecuritySnapshot before) {
        boolean hasOne = resource.getKind().equals(ResourceKind.USERS.path())
                && watcher.current().featureLevel() >= FeatureLevels.VERSION_1_1;
        return resource.toBuilder()
                .setCreatedVersion(hasOne ? before.createdVersion(resource.getName()) : 0)
                .build();
    }

    /**
     * Creates the user {@code admin} if the cluster never had users.
     *
     * @param reset also if it has
     */
    public void initialize(Supplier<String> passwordHash, boolean reset) {
        change(known -> {
            List<SecurityResource> initial = new ArrayList<>();
            if (known.version() == 0) {
                initial.add(ResourceKind.CONFIG.change(
                        SecuritySnapshot.CONFIG,
                        ResourceKind.JSON.readValue(AuthenticationConfig.INITIAL, AuthenticationConfig.class)));
                initial.add(ResourceKind.MAPPINGS.change(
                        BuiltInResources.ALL_ACCESS,
                        new Resource.RoleMapping(List.of(), List.of(), List.of(), List.of(), "")));
            }
            if (known.version() == 0 || reset) {
                initial.add(ResourceKind.USERS.change(
                        ADMIN,
                        new Resource.User(
                                passwordHash.get(), List.of(), Map.of(), List.of(BuiltInResources.ALL_ACCESS), "")));
            }
            return initial;
        });
    }

    /** Gives the user the private tenant of that name, unless its alias is taken. */
    public void claimPrivateTenant(String user, String principal) {
        change(known -> {
            String alias = known.tenancy().aliasOf(user);
            return known.tenantsByAlias().containsKey(alias)
                    ? List.of()
                    : List.of(ResourceKind.PRIVATE_TENANTS.change(alias, new Resource.PrivateTenant(principal)));
        });
    }

    /** Fails while the cluster may have coordinators of version 1.0, which lack the feature. */
    public void requireUpgrade(String feature) {
        FeatureLevels.requireReached(watcher.current().featureLevel(), FeatureLevels.VERSION_1_1, feature);
    }

    /** A misspelt group would free the users of a role from its rules. Groups need a finished upgrade. */
    public void requireGroupOf(Resource.Role role) {
        if (!role.workloadGroup().isEmpty()
                && WorkloadGroup.find(watcher.current(), role.workloadGroup()).isEmpty()) {
            throw SearchException.invalid("no such workload group [" + role.workloadGroup() + "]");
        }
    }

    /** Stores resources of a snapshot. */
    public void restore(List<SecurityResource> resources) {
        change(known -> {
            checkRestore(known, resources);
            return resources;
        });
    }

    /** Checks each resource of a snapshot as the API does, with the others present. */
    public static void checkRestore(SecuritySnapshot known, List<SecurityResource> resources) {
        SecuritySnapshot after;
        try {
            after = new SecuritySnapshot(SecurityState.newBuilder()
                    .addAllResources(known.stored())
                    .addAllResources(resources)
                    .build());
        } catch (JacksonException malformed) {
            throw invalid("the snapshot has a malformed resource");
        }
        ResourceKind.ALL.forEach(kind -> resources.stream()
                .filter(resource -> resource.getKind().equals(kind.path()))
                .map(SecurityResource::getName)
                .forEach(name -> {
                    if (kind.builtIn().containsKey(name)
                            && !BuiltInResources.ADDED.contains(kind.path() + '/' + name)) {
                        throw invalid("Resource '" + name + "' is read-only.");
                    }
                    ResourceRules.check(name, after.require(kind, name), after);
                }));
    }

    /** 256 random bits. */
    public static byte[] randomSecret() {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return secret;
    }
}
