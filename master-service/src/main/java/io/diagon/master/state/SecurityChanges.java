package io.diagon.master.state;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.security.SecurityChange;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.protocol.security.SecurityState;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Decides and applies changes of users, roles and keys. The coordinator has checked their definitions. */
public final class SecurityChanges {
    /** Every coordinator gets the whole state with each change. */
    private static final int MAX_BYTES = 16 << 20;

    private SecurityChanges() {}

    /** Fails with {@code VERSION_CONFLICT} after a concurrent change. Rejects a result above the size limit. */
    public static Decision decide(SecurityState state, SecurityChange change) {
        if (change.getExpectedVersion() != state.getVersion()) {
            throw new SearchException(ErrorCode.VERSION_CONFLICT, "the security configuration has changed meanwhile");
        }
        if (apply(state, change).getSerializedSize() > MAX_BYTES) {
            throw SearchException.invalid("the security configuration would have more than [" + MAX_BYTES + "] bytes");
        }
        return Decision.of(ClusterRecord.newBuilder().setSecurityChanged(change).build());
    }

    static SecurityState apply(SecurityState state, SecurityChange change) {
        Map<String, SecurityResource> resources = new TreeMap<>();
        Stream.concat(state.getResourcesList().stream(), change.getResourcesList().stream())
                .forEach(resource -> resources.put(resource.getKind() + '/' + resource.getName(), resource));
        resources.values().removeIf(resource -> resource.getDefinition().isEmpty());
        return SecurityState.newBuilder()
                .setVersion(state.getVersion() + 1)
                .setSecret(state.getVersion() == 0 ? change.getSecret() : state.getSecret())
                .addAllResources(resources.values())
                .build();
    }
}
