package io.diagon.coordinator.core.access;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.resources.NamePatterns;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.UserVariables;
import io.diagon.protocol.cluster.IndexMetadata;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The permissions of all roles of one user, compiled. Thread-safe. */
public final class Privileges {
    static final Privileges ALL = new Privileges(
            EnumSet.allOf(Action.class),
            List.of(new Grant(_ -> true, true, EnumSet.allOf(Action.class), IndexRules.NONE)),
            ByteString.EMPTY);

    /** One entry of {@code index_permissions}. It applies to an index if a pattern matches its name, one of its aliases or its data stream. */
    private record Grant(Predicate<String> names, boolean hasAllNames, Set<Action> actions, IndexRules rules) {
        boolean covers(IndexMetadata index) {
            return names.test(index.getName())
                    || index.getAliasesMap().keySet().stream().anyMatch(names)
                    || (index.hasBacking() && names.test(index.getBacking().getDataStream()));
        }

        /** An action of the cluster shows the indices on which the user has any permission. */
        boolean permits(Action action) {
            return action.scope() == Action.Scope.INDEX ? actions.contains(action) : !actions.isEmpty();
        }
    }

    /** What was computed from one cluster state. */
    private record Derived(
            ClusterState state, Map<Action, ClusterState> views, Map<String, IndexRules.Restriction> restrictions) {}

    private final Set<Action> cluster;
    private final List<Grant> grants;
    private final ByteString maskingKey;
    private final Set<Action> somewhere = EnumSet.noneOf(Action.class);
    private final Set<Action> everywhere = EnumSet.noneOf(Action.class);

    /** Soft, because many idle users would otherwise hold as many old cluster states. */
    private volatile SoftReference<@Nullable Derived> derived = new SoftReference<>(null);

    private Privileges(Set<Action> cluster, List<Grant> grants, ByteString maskingKey) {
        this.cluster = cluster;
        this.grants = grants;
        this.maskingKey = maskingKey;
        boolean hasRules = hasRules();
        for (Grant grant : grants) {
            somewhere.addAll(grant.actions);
            if (grant.hasAllNames && !hasRules) {
                Stream.of(Action.values()).filter(grant::permits).forEach(everywhere::add);
            }
        }
    }

    public static Privileges of(
            List<String> clusterPermissions,
            List<Resource.IndexPermission> indexPermissions,
            UserVariables user,
            SecuritySnapshot resources) {
        Set<String> patterns = resources.expand(clusterPermissions);
        Set<Action> cluster = matching(patterns, Action.Scope.CLUSTER);
        cluster.addAll(matching(
                patterns.stream()
                        .filter(pattern -> pattern.startsWith("restapi:"))
                        .toList(),
                Action.Scope.SECURITY));
        List<Grant> grants = indexPermissions.stream()
                .map(permission -> new Grant(
                        NamePatterns.anyOf(permission.indexPatterns().stream()
                                .map(user::inPattern)
                                .flatMap(Optional::stream)
                                .toList()),
                        permission.indexPatterns().contains("*"),
                        matching(resources.expand(permission.allowedActions()), Action.Scope.INDEX),
                        IndexRules.of(permission, user)))
                .toList();
        return new Privileges(cluster, grants, resources.sign("field masking"));
    }

    public static Privileges of(Set<Action> cluster) {
        return new Privileges(cluster, List.of(), ByteString.EMPTY);
    }

    private static Set<Action> matching(Collection<String> patterns, Action.Scope scope) {
        Predicate<String> matches = NamePatterns.anyOf(patterns);
        return Stream.of(Action.values())
                .filter(action -> action.scope() == scope && matches.test(action.permission()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Action.class)));
    }

    /** For an action on indices: whether it is permitted on any name. */
    public boolean permits(Action action) {
        return switch (action.scope()) {
            case ANY_USER -> true;
            case CLUSTER, SECURITY -> cluster.contains(action);
            case INDEX -> somewhere.contains(action);
        };
    }

    /** Whether the action is permitted on all documents and fields of all indices. */
    boolean permitsEverywhere(Action action) {
        return everywhere.contains(action);
    }

    /** Looks only at the name, which need not exist. */
    boolean permits(Action action, String name) {
        return grants.stream().anyMatch(grant -> grant.permits(action) && grant.names.test(name));
    }

    boolean permits(Action action, IndexMetadata index) {
        return grants.stream().anyMatch(grant -> grant.permits(action) && grant.covers(index))
                && (!action.needsWholeIndex() || rules(index).equals(IndexRules.NONE));
    }

    /** Whether the user has document or field rules on any index. */
    boolean hasRules() {
        return grants.stream().anyMatch(grant -> !grant.rules.equals(IndexRules.NONE));
    }

    IndexRules rules(IndexMetadata index) {
        return grants.stream()
                .filter(grant -> grant.covers(index))
                .map(Grant::rules)
                .reduce(IndexRules.NONE, IndexRules::with);
    }

    /** The state with only the indices on which the action is permitted, and with only their visible fields. */
    ClusterState view(ClusterState state, Action action) {
        return permitsEverywhere(action)
                ? state
                : derivedFrom(state)
                        .views
                        .computeIfAbsent(
                                action,
                                _ -> state.withIndices(state.indices().values().stream()
                                        .filter(index -> permits(action, index))
                                        .map(index -> rules(index).withVisibleFields(index))
                                        .toList()));
    }

    IndexRules.Restriction restriction(ClusterState state, IndexMetadata index) {
        return derivedFrom(state)
                .restrictions
                .computeIfAbsent(index.getUuid(), _ -> rules(index).compile(index.getMapping(), maskingKey));
    }

    @SuppressWarnings("ReferenceEquality") // a state is an immutable object
    private Derived derivedFrom(ClusterState state) {
        Derived known = derived.get();
        if (known == null || known.state != state) {
            known = new Derived(state, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
            derived = new SoftReference<>(known);
        }
        return known;
    }
}
