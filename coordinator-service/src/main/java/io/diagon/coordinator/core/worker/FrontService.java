package io.diagon.coordinator.core.worker;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.AuditLog;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.worker.FrontRequest;
import io.diagon.protocol.worker.FrontResponse;
import io.diagon.worker.FrameSocket;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the {@link FrontClient}s. A worker gets its states from the front. So it starts without a master, and the
 * front knows each change that a worker has confirmed. Thread-safe.
 *
 * @param security null, like the audit log: security is off
 */
public record FrontService(
        Map<String, String> configuration,
        Supplier<Map<String, String>> dynamicProperties,
        ClusterStateWatcher watcher,
        NodeProcesses processes,
        @Nullable SecuritySource security,
        @Nullable AuditLog audit) {
    private static final int MAX_REQUEST_BYTES = 8 << 20;
    /** The dynamic properties travel with the polls. */
    private static final long MAX_WAIT_MILLIS = 5000;

    static Path socketIn(Path directory) {
        return directory.resolve("front");
    }

    /** @param directory of the supervisor */
    public Closeable listen(Path directory) throws IOException {
        return FrameSocket.listen(
                socketIn(directory),
                Thread.ofVirtual().factory(),
                socket -> socket.sendLarge(answer(FrontRequest.parseFrom(socket.receive(MAX_REQUEST_BYTES)))));
    }

    private FrontResponse answer(FrontRequest request) {
        FrontResponse.Builder response = FrontResponse.newBuilder();
        switch (request.getKindCase()) {
            case CONFIGURATION -> response.putAllProperties(configuration);
            case STATE -> response.setState(watch(request.getState())).putAllProperties(dynamicProperties.get());
            case AUDIT_LINE -> Objects.requireNonNull(audit).append(request.getAuditLine());
            case EVENT -> processes.handle(request.getEvent());
            case KIND_NOT_SET -> throw new IllegalStateException("a request of a worker has no kind");
        }
        return response.build();
    }

    private WatchStateResponse.Builder watch(WatchStateRequest known) {
        Predicate<ClusterState> isNew = state -> state.version() != known.getVersion()
                || state.term() != known.getTerm()
                || !state.clusterUuid().equals(known.getClusterUuid());
        if (known.getWaitMillis() == 0 && known.getVersion() > 0) {
            watcher.refresh();
        } else {
            watcher.await(isNew, Duration.ofMillis(MAX_WAIT_MILLIS));
        }
        ClusterState state = watcher.current();
        WatchStateResponse.Builder response = isNew.test(state)
                ? state.updateFor(
                        known.getVersion() < state.version() ? known.getClusterUuid() : "", known.getVersion())
                : WatchStateResponse.newBuilder().setClusterUuid(state.clusterUuid());
        if (security != null && (response.hasState() || security.current().version() != known.getSecurityVersion())) {
            response.setSecurity(security.current().toMessage());
        }
        return response;
    }
}
