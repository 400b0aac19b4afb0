package io.diagon.membership;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current addresses of the configured masters. A host name may have several addresses that change, for example the
 * name of a headless Service.
 *
 * <p>A call that finds the addresses older than one second starts a new lookup in the background and returns the known
 * addresses, so that callers do not wait for DNS. While a lookup fails, the last addresses remain valid. Thread-safe.
 */
public final class MasterAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(MasterAddresses.class);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How long the first caller waits for the first lookup. */
    private static final Duration FIRST_LOOKUP = Duration.ofSeconds(1);

    @FunctionalInterface
    public interface Resolver {
        /** The addresses of the host, in the form that {@code address:port} needs. */
        List<String> resolve(String host) throws UnknownHostException;
    }

    private final List<String> configured;
    private final Resolver resolver;
    private final Executor lookups;
    private final LongSupplier nanoClock;
    private final AtomicBoolean lookingUp = new AtomicBoolean();
    private final CountDownLatch lookedUp = new CountDownLatch(1);
    /** The last addresses of each configured entry. Used only by the running lookup. */
    private final Map<String, List<String>> last = new LinkedHashMap<>();

    private volatile List<String> current;
    private volatile long lookedUpNanos;

    /**
     * @param configured {@code host:port} entries; the host is a name or an address
     * @param lookups runs the lookups
     */
    public MasterAddresses(List<String> configured, Resolver resolver, Executor lookups, LongSupplier nanoClock) {
        if (configured.isEmpty()) {
            throw new IllegalArgumentException("no master is configured");
        }
        if (!configured.stream().allMatch(entry -> entry.matches(".+:\\d+"))) {
            throw new IllegalArgumentException("each master needs the form host:port " + configured);
        }
        this.configured = List.copyOf(configured);
        this.resolver = resolver;
        this.lookups = lookups;
        this.nanoClock = nanoClock;
        this.current = this.configured;
        this.lookedUpNanos = nanoClock.getAsLong() - MAX_AGE_NANOS;
    }

    /** Uses the name service of the operating system. */
    public static MasterAddresses of(List<String> configured) {
        return new MasterAddresses(
                configured,
                MasterAddresses::resolve,
                lookup -> Thread.ofVirtual().name("master-lookup").start(lookup),
                System::nanoTime);
    }

    private static List<String> resolve(String host) throws UnknownHostException {
        List<String> addresses = new ArrayList<>();
        for (InetAddress address : InetAddress.getAllByName(host)) {
            String written = address.getHostAddress();
            addresses.add(address instanceof Inet6Address ? '[' + written + ']' : written);
        }
        return addresses;
    }

    /**
     * The {@code address:port} of each master, in configuration order. An entry whose host was never found is returned
     * as configured.
     */
    public List<String> current() {
        if (nanoClock.getAsLong() - lookedUpNanos >= MAX_AGE_NANOS && lookingUp.compareAndSet(false, true)) {
            lookups.execute(this::lookUp);
        }
        try {
            var _ = lookedUp.await(FIRST_LOOKUP.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return current;
    }

    private void lookUp() {
        try {
            Set<String> addresses = new LinkedHashSet<>();
            configured.forEach(entry -> addresses.addAll(lookUp(entry)));
            current = List.copyOf(addresses);
        } finally {
            lookedUpNanos = nanoClock.getAsLong();
            lookingUp.set(false);
            lookedUp.countDown();
        }
    }

    private List<String> lookUp(String entry) {
        int colon = entry.lastIndexOf(':');
        try {
            String port = entry.substring(colon);
            List<String> found = resolver.resolve(entry.substring(0, colon)).stream()
                    .map(address -> address + port)
                    .toList();
            List<String> before = last.put(entry, found);
            if (before != null && !Set.copyOf(before).equals(Set.copyOf(found))) {
                LOG.info("addresses of masters changed [{}]: {}, before {}", entry, found, before);
            }
            return found;
        } catch (UnknownHostException e) {
            LOG.debug("host of master not found [{}]", entry);
            return last.getOrDefault(entry, List.of(entry));
        }
    }
}
