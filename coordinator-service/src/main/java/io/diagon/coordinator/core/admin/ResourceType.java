package io.diagon.coordinator.core.admin;

import com.google.protobuf.ProtocolMessageEnum;
import io.diagon.cluster.StoredObject;
import io.diagon.coordinator.core.access.Action;
import io.diagon.error.SearchException;
import io.diagon.protocol.lifecycle.Policy;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A kind of {@link StoredObject}. The masters, snapshots and new incarnations handle all kinds alike. A restore takes
 * those that a feature declares.
 *
 * @param writtenWith a restore needs this permission
 * @param actsOnIndices its jobs run for no user, so a restore also needs the permissions on all indices, and
 *     that for snapshots
 */
public record ResourceType(String kind, Action writtenWith, boolean actsOnIndices) {
    public static final int MAX_ID_LENGTH = 255;
    private static final Pattern VALID_ID = Pattern.compile("[\\w-]{1," + MAX_ID_LENGTH + "}");

    /** An endpoint that stores objects. */
    public interface Owner {
        /** The kinds that it stores. */
        List<ResourceType> resourceTypes();
    }

    /** @param released see {@link StoredObject#kindOf} */
    public static ResourceType of(ProtocolMessageEnum released, Action writtenWith) {
        return new ResourceType(StoredObject.kindOf(released), writtenWith, released instanceof Policy.Kind);
    }

    /** Fails with status 400 unless a channel or a monitor may have the id. */
    public static void checkId(String id, String member) {
        if (!VALID_ID.matcher(id).matches()) {
            throw SearchException.invalid("[" + member + "] has 1 to " + MAX_ID_LENGTH + " letters, digits or [_-]");
        }
    }
}
