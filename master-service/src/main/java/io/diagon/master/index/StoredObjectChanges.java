package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.Message;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StoredObject;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.DeleteCodeCommand;
import io.diagon.protocol.cluster.StoredCode;
import java.util.List;
import java.util.Optional;

/** Decides changes of stored objects. The coordinator or {@link TemplateChanges} has checked their definitions. */
public final class StoredObjectChanges {

    private static final int MAX_BYTES = 64 << 10;

    private StoredObjectChanges() {}

    /** Two coordinators may change an object at once. So this fails unless the stored one has its revision. */
    public static Decision compareAndPut(ClusterState state, StoredObject object) {
        checkRevision(object.name(), storedRevision(state, object), object.revision());
        return put(state, object);
    }

    /** Stores the object with the next revision. Unchanged code keeps its revision, so that nodes keep it compiled. */
    public static Decision put(ClusterState state, StoredObject object) {
        if (object.value() instanceof StoredCode) {
            Optional<StoredObject> old = state.objects().replacedBy(object);
            if (old.map(StoredObject::definition).equals(Optional.of(object.definition()))) {
                return Decision.NOTHING;
            }

        } else if (object.definition().size() > MAX_BYTES) {
            throw invalid("definition has more than [" + MAX_BYTES + "] bytes [" + object.name() + "]");
        }
        return Decision.of(object.putRecord(storedRevision(state, object) + 1, state.version() + 1));
    }

    /** Pipelines may be named by a pattern. Only {@code *} may match nothing. */
    public static Decision deleteCode(ClusterState state, DeleteCodeCommand command) {
        String id = command.getId();
        boolean isPipeline = command.getKind() == StoredCode.Kind.INGEST_PIPELINE
                || command.getKind() == StoredCode.Kind.SEARCH_PIPELINE;
        List<StoredCode> removed = state.code(command.getKind()).stream()
                .filter(known -> isPipeline ? Wildcards.matches(id, known.getId()) : id.equals(known.getId()))
                .toList();
        if (removed.isEmpty() && !(isPipeline && id.equals("*"))) {
            throw new SearchException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    switch (command.getKind()) {
                        case SCRIPT -> "stored script [" + id + "] does not exist and cannot be deleted";
                        case UDF -> "function [" + id + "] is missing";
                        default -> "pipeline [" + id + "] is missing";
                    });
        }
        return remove(removed);
    }

    static Decision remove(List<? extends Message> values) {
        return new Decision(values.stream()
                .map(value -> StoredObject.of(value).removalRecord())
                .toList());
    }

    static void checkRevision(String name, long current, long expected) {
        if (current != expected) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT,
                    "[" + name + "]: version conflict, "
                            + (expected == 0 ? "document already exists" : "it has changed meanwhile"));
        }
    }

    private static long storedRevision(ClusterState state, StoredObject object) {
        return state.objects().replacedBy(object).map(StoredObject::revision).orElse(0L);
    }
}
