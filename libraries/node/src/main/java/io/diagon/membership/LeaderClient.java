package io.diagon.membership;

import com.google.common.collect.Comparators;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureGate;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.MasterServiceGrpc.MasterServiceBlockingStub;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the leader of the masters. It remembers the leader; when a call fails there, it follows the address in the
 * failure or tries the other masters in turn. Thread-safe.
 */
public final class LeaderClient implements AutoCloseable {
    /** The wait after all masters have failed, since an election may be in progress. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Supplier<List<String>> addresses;
    private final Function<String, ManagedChannel> open;
    private final Supplier<ClusterState> known;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final RequestBreaker commands = new RequestBreaker(() -> 32 << 20);
    private final CountDownLatch closed = new CountDownLatch(1);
    /** The address of the last known leader; empty before the first call. */
    private volatile String current = "";

    /**
     * @param addresses the current gRPC addresses of the masters as {@code host:port}, the most likely leader first;
     *     never empty
     * @param open opens a channel to an address
     * @param known the newest cluster state of this node
     */
    public LeaderClient(
            Supplier<List<String>> addresses, Function<String, ManagedChannel> open, Supplier<ClusterState> known) {
        this.known = known;
        this.addresses = addresses;
        this.open = open;
    }

    /** Pays for a user's command, which the master has to receive before it can refuse it. */
    public RequestMemory commandMemory() {
        return commands.open();
    }

    ClusterState knownState() {
        return known.get();
    }

    /** Like {@link #call}. The masters of another cluster reject the command. */
    public CommandResponse execute(ClusterCommand command, Duration deadline, Duration totalTimeout) {
        FeatureGate.PROTOCOL.check(command, known.get().featureLevel());
        ClusterCommand named =
                command.toBuilder().setClusterUuid(known.get().clusterUuid()).build();
        return call(deadline, totalTimeout, stub -> stub.execute(named));
    }

    /**
     * Calls the leader and retries on other masters until the total timeout. The call must be idempotent, since it may
     * run twice.
     *
     * @param deadline for a single attempt
     * @param totalTimeout for all attempts; {@link Duration#ZERO}: try each address once
     */
    public <T> T call(Duration deadline, Duration totalTimeout, Function<MasterServiceBlockingStub, T> call) {
        long end = System.nanoTime() + totalTimeout.toNanos();
        Duration attempt = deadline;
        int attempts = 0;
        while (true) {
            String address = address();
            try {
                return call.apply(MasterServiceGrpc.newBlockingStub(channel(address))
                        .withDeadlineAfter(attempt.toNanos(), TimeUnit.NANOSECONDS));
            } catch (StatusRuntimeException e) {
                attempts++;
                SearchException failure = GrpcFailures.fromStatus(e);
                if (!shouldTryNextMaster(e, failure)) {
                    throw failure;
                }
                // Otherwise gRPC waits up to two minutes before it reconnects to a restarted master, which may be the
                // leader by then.
                channel(address).resetConnectBackoff();
                List<String> masters = addresses.get();
                String leader = leaderHint(e);
                current = leader != null && !leader.equals(address) ? leader : next(masters, address);
                closeChannelsExcept(masters);
                boolean roundOver = attempts > masters.size();
                boolean stop = roundOver && (totalTimeout.isZero() || pause());
                if (!totalTimeout.isZero()) {
                    Duration left = Duration.ofNanos(end - System.nanoTime());
                    stop |= !left.isPositive();
                    attempt = Comparators.min(left, deadline);
                }
                if (stop) {
                    throw failure.code() == ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT
                            ? failure
                            : new SearchException(
                                    ErrorCode.MASTER_NOT_DISCOVERED,
                                    "cluster manager not discovered: " + failure.getMessage(),
                                    failure);
                }
            }
        }
    }

    private static boolean shouldTryNextMaster(StatusRuntimeException status, SearchException failure) {
        Status.Code code = status.getStatus().getCode();
        return failure.code() == ErrorCode.NOT_MASTER
                || code == Status.Code.UNAVAILABLE
                || code == Status.Code.DEADLINE_EXCEEDED;
    }

    private static @Nullable String leaderHint(StatusRuntimeException status) {
        Metadata trailers = status.getTrailers();
        String leader = trailers == null ? null : trailers.get(GrpcFailures.LEADER);
        return leader == null || leader.isBlank() ? null : leader;
    }

    /** Keeps using one master until it fails, since DNS may return the masters in a different order each time. */
    private String address() {
        String known = current;
        if (known.isEmpty()) {
            known = addresses.get().getFirst();
            current = known;
        }
        return known;
    }

    private static String next(List<String> masters, String address) {
        return masters.get((masters.indexOf(address) + 1) % masters.size());
    }

    /** Closes the channels to removed masters. Calls in progress still complete. */
    private void closeChannelsExcept(List<String> masters) {
        channels.forEach((address, channel) -> {
            if (!masters.contains(address) && !address.equals(current) && channels.remove(address, channel)) {
                channel.shutdown();
            }
        });
    }

    /** Returns true if the client was closed meanwhile. */
    private boolean pause() {
        try {
            return closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /**
     * Returns the connection to a master. A call may ask for one while the client closes, so that one is shut down at
     * once.
     */
    private ManagedChannel channel(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, open);
        return closed.getCount() == 0 ? channel.shutdownNow() : channel;
    }

    @Override
    public void close() {
        closed.countDown();
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
