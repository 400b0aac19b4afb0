package io.diagon.datanode.lifecycle.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.Membership;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.HeartbeatResponse;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.RegisterResponse;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.common.ShardId;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private static final int REGISTERED = 2;

    /** The master sends each version of the state, one with each poll. */
    private final AtomicInteger sent = new AtomicInteger();

    private final BlockingQueue<Long> stored = new LinkedBlockingQueue<>();
    private final String name = UUID.randomUUID().toString();
    private final BlockingQueue<Node> registered = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    /** How many registrations fail before one succeeds. */
    private final AtomicInteger failures = new AtomicInteger();

    private final Server master = InProcessServerBuilder.forName(name)
            .addService(new MasterServiceGrpc.MasterServiceImplBase() {
                @Override
                public void register(RegisterRequest request, StreamObserver<RegisterResponse> observer) {
                    if (failures.getAndDecrement() > 0) {
                        calls.add("failed registration");
                        observer.onError(Status.INTERNAL.asRuntimeException());
                        return;
                    }
                    calls.add("registration");
                    registered.add(request.getNode());
                    observer.onNext(RegisterResponse.newBuilder()
                            .setClusterUuid("cluster")
                            .setVersion(REGISTERED)
                            .build());
                    observer.onCompleted();
                }

                @Override
                public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> observer) {
                    observer.onNext(HeartbeatResponse.getDefaultInstance());
                    observer.onCompleted();
                }

                @Override
                public void watchState(WatchStateRequest request, StreamObserver<WatchStateResponse> observer) {
                    calls.add("poll");
                    ClusterStateMessage state = ClusterStateMessage.newBuilder()
                            .setClusterUuid("cluster")
                            .setVersion(sent.incrementAndGet())
                            .build();
                    observer.onNext(
                            WatchStateResponse.newBuilder().setState(state).build());
                    observer.onCompleted();
                }

                @Override
                public void execute(ClusterCommand command, StreamObserver<CommandResponse> observer) {
                    observer.onNext(CommandResponse.getDefaultInstance());
                    observer.onCompleted();
                }
            })
            .build()
            .start();
    private volatile Node node = Node.newBuilder().setId("n").setName("data-0").build();
    private final Membership membership =
            new Membership(client(), () -> node, HeartbeatRequest::newBuilder, Duration.ofMillis(5));
    private final ClusterStateWatcher watcher = new ClusterStateWatcher(
            client(), membership, new AppliedState(), state -> stored.add(state.version()), (_, _) -> {});

    MembershipTest() throws IOException {}

    private LeaderClient client() {
        return new LeaderClient(
                () -> List.of("127.0.0.1:9301"),
                address -> InProcessChannelBuilder.forName(name).build(),
                () -> ClusterState.UNKNOWN);
    }

    @AfterEach
    void stop() {
        membership.close();
        watcher.close();
        master.shutdownNow();
    }

    @Test
    void changedAttributesAreRegistered() throws InterruptedException {
        membership.start();
        assertThat(next().getAttributesMap()).isEmpty();

        node = node.toBuilder().putAttributes("zone", "b").build();
        assertThat(next().getAttributesMap()).isEqualTo(Map.of("zone", "b"));
    }

    @Test
    void takesNoStateBeforeItIsRegistered() throws InterruptedException {
        failures.set(2);
        watcher.start();
        membership.start();

        List<String> first = new ArrayList<>();
        while (!first.contains("poll")) {
            String call = calls.poll(1, TimeUnit.MINUTES);
            assertThat(call).as("a call after %s", first).isNotNull();
            first.add(call);
        }
        assertThat(first).containsExactly("failed registration", "failed registration", "registration", "poll");
    }

    @Test
    void takesNoStateFromBeforeItsRegistration() throws InterruptedException {
        watcher.start();
        membership.start();
        assertThat(stored.poll(1, TimeUnit.MINUTES)).isEqualTo(REGISTERED);
    }

    @Test
    void aPrimaryOfAnIndexThatIsGoneRemovesNoReplica() {
        try (LeaderClient client = client()) {
            ShardId shard = ShardId.newBuilder().setIndexUuid("gone").build();
            assertThat(new GrpcMasterGateway(client, new AppliedState()).removeCopy(shard, "replica", "", 1, ""))
                    .isFalse();
        }
    }

    private Node next() throws InterruptedException {
        @Nullable Node next = registered.poll(1, TimeUnit.MINUTES);
        assertThat(next).as("a registration").isNotNull();
        return next;
    }
}
