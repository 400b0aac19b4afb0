package io.diagon.master.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.master.discovery.Membership;
import io.diagon.master.index.IndexDefinitions;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import io.diagon.protocol.shard.CheckDefinitionResponse;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DefinitionChecksTest {
    private static final CheckDefinitionRequest DEFINITION =
            CheckDefinitionRequest.newBuilder().setIndexName("films").build();
    private static final IndexDefinitions.Changed PLAIN = new IndexDefinitions.Changed(DEFINITION, true);
    private static final IndexDefinitions.Changed NAMED = new IndexDefinitions.Changed(DEFINITION, false);

    private final String run = UUID.randomUUID().toString();
    private final List<Server> servers = new ArrayList<>();
    private final List<String> asked = new ArrayList<>();
    private final DefinitionChecks checks = new DefinitionChecks(node ->
            InProcessChannelBuilder.forName(run + node.getId()).directExecutor().build());
    private ClusterState state = ClusterState.UNKNOWN;

    @AfterEach
    void stop() {
        checks.close();
        servers.forEach(Server::shutdownNow);
    }

    /** @param failure the failure of every call; null if the calls succeed */
    private void node(String id, @Nullable Throwable failure) throws IOException {
        servers.add(InProcessServerBuilder.forName(run + id)
                .directExecutor()
                .addService(new ShardAdminServiceGrpc.ShardAdminServiceImplBase() {
                    @Override
                    public void checkDefinition(
                            CheckDefinitionRequest request, StreamObserver<CheckDefinitionResponse> observer) {
                        asked.add(id);
                        if (failure != null) {
                            observer.onError(failure);
                            return;
                        }
                        observer.onNext(CheckDefinitionResponse.getDefaultInstance());
                        observer.onCompleted();
                    }
                })
                .build()
                .start());
        join(id);
    }

    private void join(String id) {
        state = ClusterStateBuilder.apply(
                state,
                RecordBatch.newBuilder()
                        .addAllRecords(Membership.joined(
                                        state,
                                        Node.newBuilder()
                                                .setId(id)
                                                .setName(id)
                                                .setEphemeralId("first")
                                                .setGrpcPort(1)
                                                .addRoles(NodeRole.DATA)
                                                .build(),
                                        1)
                                .records())
                        .build(),
                1);
    }

    @Test
    void acceptsADefinitionThatOneNodeHasChecked() throws IOException {
        node("a", null);
        node("b", null);
        checks.check(state, NAMED);
        assertThat(asked).containsExactly("a");
    }

    @Test
    void returnsTheErrorOfTheDataNode() throws IOException {
        node("a", GrpcFailures.toStatus(new SearchException(ErrorCode.MAPPER_PARSING, "no such analyzer")));
        node("b", null);
        assertThatThrownBy(() -> checks.check(state, PLAIN))
                .isInstanceOfSatisfying(
                        SearchException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MAPPER_PARSING))
                .hasMessage("no such analyzer");
        assertThat(asked).containsExactly("a");
    }

    @Test
    void asksNoThirdNodeAfterTwoHaveCrashed() throws IOException {
        for (String id : List.of("a", "b", "c")) {
            node(id, Status.UNAVAILABLE.withDescription("connection reset").asRuntimeException());
        }
        assertThatThrownBy(() -> checks.check(state, PLAIN))
                .isInstanceOfSatisfying(
                        SearchException.class,
                        e -> assertThat(e.code().retryable()).isTrue())
                .hasMessage("no data node could check the definition of index [films], try again later");
        assertThat(asked).containsExactly("a", "b");
    }

    @Test
    void tellsThatTheCheckLacksMemory() throws IOException {
        node("a", GrpcFailures.toStatus(new SearchException(ErrorCode.CIRCUIT_BREAKING, "no memory")));

        assertThatThrownBy(() -> checks.check(state, NAMED)).hasMessageEndingWith("[films], no memory");
    }

    @Test
    void withoutDataNodesOnlyPlainDefinitionsPass() {
        checks.check(state, PLAIN);
        assertThatThrownBy(() -> checks.check(state, NAMED)).hasMessageContaining("try again later");
    }

    @Test
    void skipsNodesOfAnOlderVersion() throws IOException {
        node("a", Status.UNIMPLEMENTED.asRuntimeException());
        checks.check(state, PLAIN);
        assertThatThrownBy(() -> checks.check(state, NAMED)).hasMessageContaining("try again later");
        node("b", null);
        checks.check(state, NAMED);
    }
}
