package io.diagon.coordinator.core.access;

import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.UserVariables;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.worker.ForwardedUser;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user who has logged in. Immutable: a change of users or roles leads to a new identity.
 *
 * @param realm who vouches for the name: {@link #INTERNAL}, an issuer of tokens, or the like
 * @param attributes by names such as {@code attr.internal.department}
 * @param origin lets a worker derive the same identity
 */
public record Identity(
        String realm,
        String name,
        List<String> backendRoles,
        SortedSet<String> roles,
        Map<String, String> attributes,
        Privileges privileges,
        ForwardedUser origin) {
    public static final String INTERNAL = "internal";
    /** Begins the realm of a user of another cluster. */
    private static final String REMOTE = "remote:";

    /** Requests, queues and caches of all nodes copy the principal, and no account pays for that. */
    private static final int MAX_PRINCIPAL_LENGTH = 1024;

    /** Every client while security is off, and the coordinator itself. */
    public static final Identity UNRESTRICTED = of("", "", Privileges.ALL);

    /** @throws SearchException UNAUTHENTICATED if the realm and the name are too long */
    public Identity {
        if (realm.length() + name.length() > MAX_PRINCIPAL_LENGTH) {
            throw new SearchException(
                    ErrorCode.UNAUTHENTICATED,
                    "the name of a user may have [" + MAX_PRINCIPAL_LENGTH + "] characters with its realm");
        }
    }

    /** An identity that has privileges of its own instead of roles. */
    public static Identity of(String realm, String name, Privileges privileges) {
        return new Identity(
                realm,
                name,
                List.of(),
                Collections.emptySortedSet(),
                Map.of(),
                privileges,
                ForwardedUser.getDefaultInstance());
    }

    /** The same identity, as that of the API token with this id. */
    public Identity ofApiToken(String id) {
        return withOrigin(ForwardedUser.newBuilder().setApiToken(id));
    }

    /** The same identity, as that of the internal user who was created in this version of the resources. */
    public Identity createdIn(long version) {
        return withOrigin(origin.toBuilder().setCreatedVersion(version));
    }

    private Identity withOrigin(ForwardedUser.Builder other) {
        return new Identity(realm, name, backendRoles, roles, attributes, privileges, other.build());
    }

    /**
     * @param ownRoles the roles that the user has without a mapping
     * @param lists the names of the attributes that hold several values
     */
    public static Identity of(
            String realm,
            String name,
            List<String> backendRoles,
            List<String> ownRoles,
            Map<String, String> attributes,
            Set<String> lists,
            SecuritySnapshot resources) {
        Map<String, Resource.Role> known = resources.all(ResourceKind.ROLES);
        SortedSet<String> roles = Stream.concat(ownRoles.stream(), resources.mappedRoles(name, backendRoles))
                .filter(known::containsKey)
                .collect(Collectors.toCollection(TreeSet::new));
        List<Resource.Role> definitions = roles.stream().map(known::get).toList();
        UserVariables variables = UserVariables.of(name, backendRoles, roles, attributes, lists);
        Privileges privileges = Privileges.of(
                definitions.stream()
                        .flatMap(role -> role.clusterPermissions().stream())
                        .toList(),
                definitions.stream()
                        .flatMap(role -> role.indexPermissions().stream())
                        .toList(),
                Tenants.of(principal(realm, name), name, roles, variables, resources),
                variables,
                resources);
        ForwardedUser origin = ForwardedUser.newBuilder()
                .setRealm(realm)
                .setName(name)
                .addAllBackendRoles(backendRoles)
                .addAllOwnRoles(ownRoles)
                .putAllAttributes(attributes)
                .addAllLists(lists)
                .build();
        return new Identity(realm, name, backendRoles, roles, attributes, privileges, origin);
    }

    /**
     * This user of another cluster, with only the permissions that the token of that cluster has too.
     * The name begins with that of the token, so logs show both, and the caller cannot choose one that they ignore.
     */
    public Identity through(Identity token) {
        return new Identity(
                REMOTE + realm,
                token.name + ':' + name,
                backendRoles,
                roles,
                attributes,
                privileges.within(token.privileges),
                origin.toBuilder().setApiToken(token.origin.getApiToken()).build());
    }

    /** Whether another cluster has named this user. It can name a new one in each request. */
    public boolean isRemote() {
        return realm.startsWith(REMOTE);
    }

    /** An estimate, with the names, the attributes and the privileges. */
    public int heapBytes() {
        return 1024 + 4 * origin.getSerializedSize() + 64 * backendRoles.size() + privileges.heapBytes();
    }

    /** Owns scrolls and points in time. Equal names in two realms are two users. */
    public String principal() {
        return principal(realm, name);
    }

    static String principal(String realm, String name) {
        return realm.isEmpty() ? "" : realm + '\n' + name;
    }

    /** As in OpenSearch's messages. */
    @Override
    public String toString() {
        return "User [name=" + name + ", backend_roles=" + backendRoles + ", requestedTenant=null]";
    }
}
