package io.diagon.membership;

import io.diagon.cluster.FeatureLevels;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.MasterVersion;
import io.diagon.protocol.cluster.VersionRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Asks masters for their versions and for the feature level of their cluster. Thread-safe. */
public final class MasterVersions implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 2;

    private final Function<String, ManagedChannel> open;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /** @param open opens a channel to {@code host:port} */
    public MasterVersions(Function<String, ManagedChannel> open) {
        this.open = open;
    }

    /**
     * Stops the start of a node that the masters would refuse. The node starts if no master answers.
     *
     * @throws SearchException UNSUPPORTED_FORMAT
     */
    public static void requireSupported(List<String> addresses, Function<String, ManagedChannel> open) {
        try (MasterVersions masters = new MasterVersions(open)) {
            FeatureLevels.requireSupported(
                    masters.ask(addresses).stream()
                            .mapToInt(MasterVersion::getFeatureLevel)
                            .max()
                            .orElse(0),
                    "the cluster");
        }
    }

    /** Returns an answer for each address, after two seconds at most. That of a silent master is empty. */
    public List<MasterVersion> ask(List<String> addresses) {
        return addresses.stream()
                .gather(Gatherers.mapConcurrent(addresses.size() + 1, this::askOne))
                .toList();
    }

    private MasterVersion askOne(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, open);
        try {
            return MasterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .describeVersion(VersionRequest.getDefaultInstance());
        } catch (StatusRuntimeException silent) {
            return MasterVersion.getDefaultInstance();
        } finally {
            channel.enterIdle(); // the next call looks the name up again, because an upgraded pod has a new address
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
