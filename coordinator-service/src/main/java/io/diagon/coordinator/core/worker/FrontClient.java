package io.diagon.coordinator.core.worker;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.worker.FrontRequest;
import io.diagon.protocol.worker.FrontResponse;
import io.diagon.protocol.worker.ProcessMessage;
import io.diagon.worker.FrameSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A worker asks its {@link FrontService}. All methods block. Thread-safe. */
public final class FrontClient {
    /** The Spring profile of a worker. */
    public static final String IN_WORKER = "worker";

    public static final String IN_FRONT = "!" + IN_WORKER;

    private final Path socket;
    private volatile Consumer<Map<String, String>> onDynamicProperties = _ -> {};

    /** @param directory of the supervisor */
    public FrontClient(Path directory) {
        this.socket = FrontService.socketIn(directory);
    }

    /** The properties that the front has started with. */
    public Map<String, String> configuration() {
        return ask(FrontRequest.newBuilder().setConfiguration(true)).getPropertiesMap();
    }

    /** The listener gets all dynamic properties with each poll. */
    public void onDynamicProperties(Consumer<Map<String, String>> listener) {
        onDynamicProperties = listener;
    }

    /** Polls as if the front were a master. */
    public WatchStateResponse watch(WatchStateRequest request) {
        FrontResponse response = ask(FrontRequest.newBuilder().setState(request));
        onDynamicProperties.accept(response.getPropertiesMap());
        return response.getState();
    }

    /** The {@link ClusterStateWatcher.Source} without security. */
    public Optional<ClusterState> fetch(ClusterState known, Duration wait) {
        return known.updated(
                watch(known.watchRequest().setWaitMillis(wait.toMillis()).build()));
    }

    /** Returns when the audit log has the line. */
    public void audit(String line) {
        var _ = ask(FrontRequest.newBuilder().setAuditLine(line));
    }

    void tell(ProcessMessage event) {
        var _ = ask(FrontRequest.newBuilder().setEvent(event));
    }

    /** Another thread asks, because the interrupt of a cancelled request would close the socket. */
    private FrontResponse ask(FrontRequest.Builder request) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try (FrameSocket front = FrameSocket.connect(socket)) {
                                front.send(request.build().toByteString());
                                return FrontResponse.parseFrom(front.receive(Integer.MAX_VALUE));
                            } catch (IOException lost) {
                                throw new UncheckedIOException(lost);
                            }
                        },
                        Thread::startVirtualThread)
                .join();
    }
}
