package io.diagon.coordinator.core.access;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.resources.NamePatterns;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.Tenancy;
import io.diagon.coordinator.core.access.resources.UserVariables;
import io.diagon.index.IndexNames;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The permissions of all roles of one user, compiled. Thread-safe. */
public final class Privileges {
    static final Privileges ALL = new Privileges(
            EnumSet.allOf(Action.class),
            List.of(new Grant(_ -> true, true, EnumSet.allOf(Action.class), IndexRules.NONE, _ -> false)),
            Tenants.NONE,
            ByteString.EMPTY);

    private static final int GRANT_BYTES = 1024;

    private static final List<String> TENANT_READ =
            List.of("indices:data/read/*", "indices:admin/get", "indices:admin/*/get", "indices:admin/resolve/index");
    private static final List<String> TENANT_WRITE = List.of("indices:data/write/*", "indices:admin/refresh");

    /**
     * One entry of {@code index_permissions}, or one tenant. It applies to an index if a pattern matches its name, one
     * of its aliases or its data stream.
     *
     * @param guarded the names of the indices that it only lets the user monitor
     */
    private record Grant(
            Predicate<String> names,
            boolean hasAllNames,
            Set<Action> actions,
            IndexRules rules,
            Predicate<String> guarded) {
        boolean covers(IndexMetadata index) {
            return isNamed(index, names);
        }

        boolean permits(Action action, String name) {
            return permits(action) && (action.onlyMonitors() || !guarded.test(name));
        }

        /** An action of the cluster shows the indices on which the user has any permission. */
        boolean permits(Action action) {
            return action.scope() == Action.Scope.INDEX ? actions.contains(action) : !actions.isEmpty();
        }
    }

    private final Set<Action> cluster;
    private final List<Grant> grants;
    private final Tenants tenants;
    private final ByteString maskingKey;

    /** Must permit each action on an index too; null: none. */
    private final @Nullable Privileges limit;

    private final Set<Action> somewhere = EnumSet.noneOf(Action.class);
    private final Set<Action> everywhere = EnumSet.noneOf(Action.class);
    private final Set<Action> unrestricted = EnumSet.noneOf(Action.class);

    /** By the identity of an index, so all cluster states with this version of it share them. */
    private final Map<IndexMetadata, IndexMetadata> withVisibleFields = newCache();

    private final Map<IndexMetadata, IndexRules.Restriction> restrictions = newCache();

    private Privileges(Set<Action> cluster, List<Grant> grants, Tenants tenants, ByteString maskingKey) {
        this(cluster, grants, tenants, maskingKey, null);
    }

    private Privileges(
            Set<Action> cluster,
            List<Grant> grants,
            Tenants tenants,
            ByteString maskingKey,
            @Nullable Privileges limit) {
        this.limit = limit;
        this.tenants = tenants;
        this.cluster = cluster;
        this.grants = grants;
        this.maskingKey = maskingKey;
        boolean hasRules = hasRules();
        String anyTenant = tenants.tenancy().aliasOf("any");
        for (Grant grant : grants) {
            somewhere.addAll(grant.actions);
            if (grant.hasAllNames && !hasRules) {
                Stream.of(Action.values()).filter(grant::permits).forEach(everywhere::add);
                Stream.of(Action.values())
                        .filter(action -> grant.permits(action, anyTenant))
                        .forEach(unrestricted::add);
            }
        }
        if (limit != null) {
            somewhere.retainAll(limit.somewhere);
            everywhere.retainAll(limit.everywhere);
            unrestricted.retainAll(limit.unrestricted);
        }
    }

    /** The intersection with the permissions of another cluster's token, for the calls of that cluster. */
    Privileges within(Privileges token) {
        return new Privileges(
                Sets.intersection(Set.of(Action.REMOTE_READ), token.cluster), grants, token.tenants, maskingKey, token);
    }

    /** Expands action groups and user variables, and adds the permissions on the indices of the user's tenants. */
    public static Privileges of(
            List<String> clusterPermissions,
            List<Resource.IndexPermission> indexPermissions,
            Tenants tenants,
            UserVariables user,
            SecuritySnapshot resources) {
        Set<String> patterns = resources.expand(clusterPermissions);
        Set<Action> cluster = matching(patterns, Action.Scope.CLUSTER);
        cluster.addAll(matching(
                patterns.stream()
                        .filter(pattern -> pattern.startsWith("restapi:"))
                        .toList(),
                Action.Scope.SECURITY));
        List<Grant> grants = new ArrayList<>();
        for (Resource.IndexPermission permission : indexPermissions) {
            Set<Action> actions = matching(resources.expand(permission.allowedActions()), Action.Scope.INDEX);
            boolean hasAllNames = permission.indexPatterns().contains("*");
            boolean administers = hasAllNames && actions.equals(matching(List.of("*"), Action.Scope.INDEX));
            grants.add(new Grant(
                    NamePatterns.ofIndices(user.inPatterns(permission.indexPatterns())),
                    hasAllNames,
                    actions,
                    IndexRules.of(permission, user),
                    administers
                            ? _ -> false
                            : tenants.isServer() ? IndexNames::isSystem : guarded(permission, tenants.tenancy())));
        }
        tenants.mayWrite()
                .forEach((tenant, mayWrite) ->
                        grants.addAll(onTenant(tenants.tenancy().aliasOf(tenant), mayWrite)));
        if (!tenants.privateAlias().isEmpty()) {
            grants.addAll(onTenant(tenants.privateAlias(), true));
        }
        return new Privileges(cluster, grants, tenants, resources.sign("field masking"));
    }

    /**
     * The results of tasks quote the documents of all users. So a role has to name their index. None opens a system
     * index.
     */
    private static Predicate<String> guarded(Resource.IndexPermission permission, Tenancy tenancy) {
        boolean namesTasks = permission.indexPatterns().contains(IndexNames.TASKS);
        return name ->
                tenancy.guards(name) || IndexNames.isSystem(name) || (!namesTasks && name.equals(IndexNames.TASKS));
    }

    /** A write may create the first index of a tenant. Only the Dashboards server creates the later ones. */
    private static List<Grant> onTenant(String alias, boolean mayWrite) {
        Set<Action> actions = matching(TENANT_READ, Action.Scope.INDEX);
        actions.addAll(matching(mayWrite ? TENANT_WRITE : List.of(), Action.Scope.INDEX));
        Predicate<String> own = name -> Tenancy.isVersionOf(alias, name);
        Predicate<String> guarded = own.negate(); // an alias opens no other index
        return List.of(
                new Grant(own, false, actions, IndexRules.NONE, guarded),
                new Grant(
                        alias::equals,
                        false,
                        mayWrite ? Set.of(Action.AUTO_CREATE_INDEX) : Set.of(),
                        IndexRules.NONE,
                        guarded));
    }

    /** Permits these cluster actions, and no index or tenant. */
    public static Privileges of(Set<Action> cluster) {
        return new Privileges(cluster, List.of(), Tenants.NONE, ByteString.EMPTY);
    }

    /** Permits only the search of the index with this name. */
    static Privileges toSearch(String index) {
        Predicate<String> isNamed = index::equals;
        Grant grant = new Grant(isNamed, false, Set.of(Action.SEARCH), IndexRules.NONE, isNamed.negate());
        return new Privileges(Set.of(), List.of(grant), Tenants.NONE, ByteString.EMPTY);
    }

    /** An estimate without the caches, whose values are soft. Each login compiles its own privileges. */
    public int heapBytes() {
        return grants.stream()
                .mapToInt(grant -> GRANT_BYTES
                        + 2
                                * grant.rules.queries().stream()
                                        .mapToInt(String::length)
                                        .sum())
                .sum();
    }

    /** The Dashboards tenants that the user may read or write. */
    public Tenants tenants() {
        return tenants;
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
            case GUEST -> false; // its requests never reach a user, whose bodies may be large
            case CLUSTER, SECURITY -> cluster.contains(action);
            case INDEX -> somewhere.contains(action);
        };
    }

    /** Whether the action is permitted on all documents and fields of all indices. */
    boolean isUnrestricted(Action action) {
        return unrestricted.contains(action);
    }

    /** The same, apart from the indices of tenants. */
    boolean permitsEverywhere(Action action) {
        return everywhere.contains(action);
    }

    /** Looks only at the name, which need not exist. */
    boolean permits(Action action, String name) {
        return grants.stream().anyMatch(grant -> grant.permits(action, name) && grant.names.test(name))
                && (limit == null || limit.permits(action, name));
    }

    boolean permits(Action action, IndexMetadata index) {
        return grants.stream().anyMatch(grant -> grant.permits(action, index.getName()) && grant.covers(index))
                && (limit == null || limit.permits(action, index))
                && (!action.needsWholeIndex() || rules(index).equals(IndexRules.NONE));
    }

    /** Whether the user has document or field rules on any index. */
    boolean hasRules() {
        return grants.stream().anyMatch(grant -> !grant.rules.equals(IndexRules.NONE))
                || (limit != null && limit.hasRules());
    }

    IndexRules rules(IndexMetadata index) {
        IndexRules own = grants.stream()
                .filter(grant -> grant.covers(index))
                .map(Grant::rules)
                .reduce(IndexRules.NONE, IndexRules::with);
        return limit == null ? own : own.within(limit.rules(index));
    }

    /** The state with only the indices on which the action is permitted, and with only their visible fields. */
    ClusterState view(ClusterState state, Action action) {
        if (isUnrestricted(action)) {
            return state;
        }
        Map<Action, ClusterState> views = state.derived().get(this, ConcurrentHashMap::new);
        return cached(
                views,
                action,
                _ -> state.withOnly(state.indices().values().stream()
                        .filter(index -> permits(action, index))
                        .map(this::withVisibleFields)));
    }

    private IndexMetadata withVisibleFields(IndexMetadata index) {
        IndexRules rules = rules(index);
        return rules.hasFieldRules() ? cached(withVisibleFields, index, rules::withVisibleFields) : index;
    }

    IndexRules.Restriction restriction(IndexMetadata index) {
        return cached(restrictions, index, _ -> rules(index).compile(index.getMapping(), maskingKey));
    }

    private static <T> Map<IndexMetadata, T> newCache() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .weakKeys()
                .softValues()
                .<IndexMetadata, T>build()
                .asMap();
    }

    /** Computes without the lock of the cache, because event loops take it. */
    private static <K, T> T cached(Map<K, T> cache, K key, Function<K, T> compute) {
        T known = cache.get(key);
        if (known == null) {
            known = compute.apply(key);
            cache.put(key, known);
        }
        return known;
    }

    /** Whether the index, one of its aliases or its data stream has one of the names. */
    public static boolean isNamed(IndexMetadata index, Predicate<String> names) {
        return names.test(index.getName())
                || index.getAliasesMap().keySet().stream().anyMatch(names)
                || (index.hasBacking() && names.test(index.getBacking().getDataStream()));
    }
}
