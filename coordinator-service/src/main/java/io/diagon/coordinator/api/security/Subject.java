package io.diagon.coordinator.api.security;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A user as a token or a certificate describes it.
 *
 * @param lists the names of the attributes whose claims are arrays
 * @param expiresMillis since the epoch
 */
record Subject(
        String name,
        List<String> backendRoles,
        Map<String, String> attributes,
        Set<String> lists,
        long expiresMillis) {}
