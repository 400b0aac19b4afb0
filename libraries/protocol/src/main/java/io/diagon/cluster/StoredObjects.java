package io.diagon.cluster;

import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.record.ClusterRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The stored objects of a cluster state, by kind and name. Immutable; the states share the unchanged ones. */
public record StoredObjects(TreePMap<String, TreePMap<String, StoredObject>> byKind) {
    static final StoredObjects NONE = new StoredObjects(TreePMap.empty());

    static StoredObjects of(ClusterStateMessage state, StoredObjects earlier) {
        StoredObjects all = NONE;
        for (StoredObject object : StoredObject.allOf(state).toList()) {
            all = all.with(earlier.sharing(object), true);
        }
        return all;
    }

    /** In the order of their kinds and names. */
    public Stream<StoredObject> all() {
        return byKind.values().stream().flatMap(byName -> byName.values().stream());
    }

    /** The values of one kind, in the order of their names. */
    public <T> List<T> values(String kind, Class<T> type) {
        return byName(kind).values().stream()
                .map(object -> type.cast(object.value()))
                .toList();
    }

    /** Returns null if there is no such object. */
    public <T> @Nullable T value(String kind, String name, Class<T> type) {
        StoredObject object = byName(kind).get(name);
        return object == null ? null : type.cast(object.value());
    }

    /** The object with the kind and the name of the other. */
    public Optional<StoredObject> replacedBy(StoredObject other) {
        return Optional.ofNullable(byName(other.kind()).get(other.name()));
    }

    /** An equal object, which is one of these if possible. */
    StoredObject sharing(StoredObject object) {
        return replacedBy(object).filter(object::equals).orElse(object);
    }

    StoredObjects after(ClusterRecord record) {
        StoredObject object = Objects.requireNonNull(StoredObject.changedBy(record));
        return with(object, !object.isRemovedBy(record));
    }

    private StoredObjects with(StoredObject object, boolean exists) {
        TreePMap<String, StoredObject> before = byName(object.kind());
        TreePMap<String, StoredObject> after =
                exists ? before.plus(object.name(), object) : before.minus(object.name());
        return new StoredObjects(after.isEmpty() ? byKind.minus(object.kind()) : byKind.plus(object.kind(), after));
    }

    private TreePMap<String, StoredObject> byName(String kind) {
        return Objects.requireNonNullElseGet(byKind.get(kind), TreePMap::empty);
    }
}
