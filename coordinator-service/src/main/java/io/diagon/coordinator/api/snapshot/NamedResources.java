package io.diagon.coordinator.api.snapshot;

import io.diagon.cluster.StoredObject;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.GlobalState;
import io.diagon.protocol.repository.SnapshotMetadata;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects what a restore takes from a snapshot besides indices: the whole global state, or resources by their kind and
 * name.
 */
final class NamedResources {
    /**
     * By the path of the kind in the security API. API tokens and the authentication of one cluster do not fit another.
     */
    static final Map<String, Action> SECURITY = Map.of(
            "internalusers",
            Action.MANAGE_USERS,
            "roles",
            Action.MANAGE_ROLES,
            "rolesmapping",
            Action.MANAGE_ROLE_MAPPINGS,
            "actiongroups",
            Action.MANAGE_ACTION_GROUPS);

    private static final ResourceType SETTINGS =
            new ResourceType("cluster_settings", Action.PUT_CLUSTER_SETTINGS, false);

    private final Map<String, ResourceType> types;

    private final Access access;
    /** Patterns of names, by kind. */
    private final Map<String, List<String>> patterns = new HashMap<>();
    /** Kinds and names that the request gives without a wildcard, and that were not found yet. */
    private final Set<List<String>> missing = new HashSet<>();

    /** Fails if the user may not change a kind that the request asks for. */
    NamedResources(Stream<ResourceType> declared, Json body, Access access) {
        this.types = Stream.concat(declared, Stream.of(SETTINGS))
                .collect(Collectors.toMap(ResourceType::kind, type -> type));
        this.access = access;
        if (body.flag("include_global_state", false)) {
            types.keySet().forEach(kind -> patterns.put(kind, List.of("*")));
        }
        body.find("resources").ifPresent(resources -> {
            resources.allowOnly(
                    "resources",
                    Stream.concat(types.keySet().stream(), SECURITY.keySet().stream())
                            .toArray(String[]::new));
            resources.members().forEach((kind, names) -> {
                patterns.put(kind, names.asTexts());
                names.asTexts().stream()
                        .filter(name -> !Wildcards.isPattern(name))
                        .forEach(name -> missing.add(List.of(kind, name)));
            });
        });
        patterns.keySet()
                .forEach(kind -> access.require(
                        types.containsKey(kind)
                                ? types.get(kind).writtenWith()
                                : Objects.requireNonNull(SECURITY.get(kind))));
    }

    /**
     * The selected part of the metadata, without indices. Fails if a resource is missing, or if the user may not change
     * it.
     */
    SnapshotMetadata select(SnapshotMetadata all) {
        SnapshotMetadata.Builder selected = SnapshotMetadata.newBuilder();
        GlobalState.Builder global = selected.getGlobalBuilder();
        all.getGlobal().getPersistentSettingsMap().entrySet().stream()
                .filter(setting -> takes(SETTINGS.kind(), setting.getKey()))
                .forEach(setting -> global.putPersistentSettings(setting.getKey(), setting.getValue()));
        List<StoredObject> objects = StoredObject.allOf(all.getGlobal())
                .filter(object -> types.containsKey(object.kind()) && takes(object.kind(), object.name()))
                .toList();
        objects.forEach(object -> object.addTo(global));
        all.getSecurityList().stream()
                .filter(resource ->
                        SECURITY.containsKey(resource.getKind()) && takes(resource.getKind(), resource.getName()))
                .forEach(selected::addSecurity);
        if (!missing.isEmpty()) {
            throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "the snapshot does not have " + missing);
        }
        if (objects.stream()
                .anyMatch(object ->
                        Objects.requireNonNull(types.get(object.kind())).actsOnIndices())) {
            access.requireEverywhere(Action.SEARCH, Action.DELETE_INDEX, Action.PUT_SETTINGS, Action.CHANGE_ALIASES);
            access.require(Action.CREATE_SNAPSHOT);
        }
        return selected.build();
    }

    private boolean takes(String kind, String name) {
        missing.remove(List.of(kind, name));
        return Wildcards.matchesAny(patterns.getOrDefault(kind, List.of()), name);
    }

    static SecurityStore require(@Nullable SecurityStore security) {
        if (security == null) {
            throw SearchException.invalid("security is not enabled, so there are no users and roles");
        }
        return security;
    }
}
