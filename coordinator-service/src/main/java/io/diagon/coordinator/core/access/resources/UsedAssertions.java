package io.diagon.coordinator.core.access.resources;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.security.SecurityResource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets each SAML assertion log in once. The masters store its id until it has expired, so a replay also fails on
 * another coordinator, and after a restart.
 */
public final class UsedAssertions {
    /** Another coordinator's clock may be this much behind. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    private static final int MAX_STORED = 10_000;
    private static final int MAX_OF_USER = 100;

    private UsedAssertions() {}

    /**
     * The change for {@link SecurityStore#change} that records an assertion, and removes the expired ones.
     *
     * @throws SearchException UNAUTHENTICATED if the assertion was used or has expired
     */
    public static List<SecurityResource> add(
            SecuritySnapshot known, String id, String user, Instant expiry, Instant now) {
        Map<String, Resource.UsedAssertion> used = new HashMap<>(known.all(ResourceKind.USED_ASSERTIONS));
        if (used.containsKey(id) || !now.isBefore(expiry)) {
            throw new SearchException(ErrorCode.UNAUTHENTICATED, "the assertion was used before, or is too old");
        }
        List<SecurityResource> changes = new ArrayList<>();
        known.all(ResourceKind.USED_ASSERTIONS).forEach((name, old) -> {
            if (old.expiresAt() < now.minus(CLOCK_SKEW).toEpochMilli()) {
                used.remove(name);
                changes.add(ResourceKind.USED_ASSERTIONS.change(name, null));
            }
        });
        if (used.size() >= MAX_STORED
                || used.values().stream().filter(old -> old.user().equals(user)).count() >= MAX_OF_USER) {
            throw new SearchException(
                    ErrorCode.TOO_MANY_LOGINS,
                    "too many recent SAML logins: the limit is [%d], and [%d] for a user"
                            .formatted(MAX_STORED, MAX_OF_USER));
        }
        changes.add(ResourceKind.USED_ASSERTIONS.change(
                id, new Resource.UsedAssertion(user, expiry.toEpochMilli(), known.version() + 1)));
        return changes;
    }

    /** Whether each version between the two has only recorded an assertion. */
    static boolean areOnlyChanges(SecuritySnapshot before, SecuritySnapshot after) {
        return after.version() - before.version()
                == after.all(ResourceKind.USED_ASSERTIONS).values().stream()
                        .filter(used -> used.version() > before.version())
                        .count();
    }
}
