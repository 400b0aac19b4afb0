package io.diagon.membership;

import java.security.Security;

/**
 * Sets how long the JVM caches DNS lookups. With the default of 30 s a rescheduled pod would stay unreachable for that
 * long.
 */
public final class DnsCache {
    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";

    private DnsCache() {}

    /**
     * Caches lookups for one second, unless the operator has set another time. Must run before the first lookup of the
     * process.
     */
    public static void limitTtl() {
        String seconds = System.getProperty(FOUND, "1");
        Security.setProperty(FOUND, seconds);
        Security.setProperty(NOT_FOUND, "1");
        // gRPC, also the copy inside Ratis, has its own DNS cache and reads this property.
        System.setProperty(FOUND, seconds);
    }
}
