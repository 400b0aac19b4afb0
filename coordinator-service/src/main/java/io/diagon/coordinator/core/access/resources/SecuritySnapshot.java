package io.diagon.coordinator.core.access.resources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.protocol.security.SecurityState;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One version of all resources, with the built-in ones. Immutable. */
public final class SecuritySnapshot {
    /** The name of the only {@link AuthenticationConfig}, and of the only audit filter. */
    public static final String CONFIG = "config";

    private final long version;
    private final List<SecurityResource> stored;
    private final ByteString secret;
    private final Map<String, SortedMap<String, Resource>> byKind = new HashMap<>();
    private final Map<String, Long> createdVersions = new HashMap<>();

    public SecuritySnapshot(SecurityState state) {
        version = state.getVersion();
        this.stored = state.getResourcesList();
        secret = state.getSecret();
        for (ResourceKind<?> kind : ResourceKind.ALL) {
            SortedMap<String, Resource> resources = new TreeMap<>(kind.builtIn());
            state.getResourcesList().stream()
                    .filter(one -> one.getKind().equals(kind.path()))
                    .forEach(one -> resources.put(
                            one.getName(), ResourceKind.JSON.readValue(one.getDefinition(), kind.type())));
            byKind.put(kind.path(), Collections.unmodifiableSortedMap(resources));
        }
        stored.stream()
                .filter(one -> one.getKind().equals(ResourceKind.USERS.path()))
                .forEach(user -> createdVersions.put(user.getName(), user.getCreatedVersion()));
    }

    /** The reverse of the constructor. */
    public SecurityState toMessage() {
        return SecurityState.newBuilder()
                .setVersion(version)
                .addAllResources(stored)
                .setSecret(secret)
                .build();
    }

    /** 0: no master has answered yet, or the cluster has no administrator yet. */
    public long version() {
        return version;
    }

    /** The stored and the built-in resources of the kind, by name. */
    @SuppressWarnings("unchecked") // the constructor has read each kind as its type
    public <T extends Resource> SortedMap<String, T> all(ResourceKind<T> kind) {
        return (SortedMap<String, T>) Objects.requireNonNull(byKind.get(kind.path()));
    }

    /** Fails with {@code RESOURCE_NOT_FOUND} if the kind has no resource of this name. */
    public <T extends Resource> T require(ResourceKind<T> kind, String name) {
        T resource = all(kind).get(name);
        if (resource == null) {
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "Resource '" + name + "' not found.");
        }
        return resource;
    }

    /** {@link SecurityResource#getCreatedVersion} of the user. For an unknown one, the version of the next change. */
    public long createdVersion(String user) {
        return createdVersions.getOrDefault(user, version + 1);
    }

    /** Whether the resource is a built-in one. False if a user stored it before its name was reserved. */
    public boolean isBuiltIn(ResourceKind<?> kind, String name) {
        Resource builtIn = kind.builtIn().get(name);
        return builtIn != null && builtIn.equals(all(kind).get(name));
    }

    /** All resources but the built-in ones. */
    public List<SecurityResource> stored() {
        return stored;
    }

    /** Fails with {@code RESOURCE_NOT_FOUND} before security is initialized. */
    public AuthenticationConfig config() {
        return require(ResourceKind.CONFIG, CONFIG);
    }

    /** {@code AuditFilter.NONE} if no filter is stored. */
    public Resource.AuditFilter auditFilter() {
        return all(ResourceKind.AUDIT).getOrDefault(CONFIG, Resource.AuditFilter.NONE);
    }

    /** {@code Compliance.OFF} if none is stored. */
    public Resource.Compliance compliance() {
        return all(ResourceKind.COMPLIANCE).getOrDefault(CONFIG, Resource.Compliance.OFF);
    }

    /** Reads the {@code kibana} section of the configuration; the default if there is no configuration. */
    public Tenancy tenancy() {
        AuthenticationConfig config = all(ResourceKind.CONFIG).get(CONFIG);
        return config == null ? Tenancy.DEFAULT : Tenancy.of(config.dynamic().at("kibana"));
    }

    /** The names of all tenants by their alias. Private tenants have the name {@link Tenancy#PRIVATE}. */
    public Map<String, String> tenantsByAlias() {
        Tenancy tenancy = tenancy();
        Map<String, String> names = new TreeMap<>();
        all(ResourceKind.TENANTS).keySet().forEach(name -> names.put(tenancy.aliasOf(name), name));
        all(ResourceKind.PRIVATE_TENANTS).keySet().forEach(alias -> names.put(alias, Tenancy.PRIVATE));
        return names;
    }

    /** The roles that mappings give to a user. */
    public Stream<String> mappedRoles(String user, Collection<String> backendRoles) {
        return all(ResourceKind.MAPPINGS).entrySet().stream()
                .filter(entry -> {
                    Resource.RoleMapping mapping = entry.getValue();
                    return NamePatterns.anyOf(mapping.users()).test(user)
                            || backendRoles.stream().anyMatch(NamePatterns.anyOf(mapping.backendRoles()))
                            || (!mapping.andBackendRoles().isEmpty()
                                    && backendRoles.containsAll(mapping.andBackendRoles()));
                })
                .map(Map.Entry::getKey);
    }

    /** Adds the members of action groups to the permissions. Groups may contain each other. */
    public Set<String> expand(List<String> permissions) {
        Set<String> expanded = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(permissions);
        while (!open.isEmpty()) {
            String permission = open.pop();
            Resource.ActionGroup group = all(ResourceKind.ACTION_GROUPS).get(permission);
            if (expanded.add(permission) && group != null) {
                open.addAll(group.allowedActions());
            }
        }
        return expanded;
    }

    /**
     * The HMAC of a text by the secret of the cluster. It also serves as the key for the purpose that the text names.
     */
    public ByteString sign(String text) {
        return ByteString.copyFrom(
                Hashing.hmacSha256(secret.toByteArray()).hashString(text, UTF_8).asBytes());
    }
}
