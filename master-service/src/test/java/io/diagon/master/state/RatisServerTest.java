package io.diagon.master.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.diagon.testing.Poll;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test acts as the leader of a later term. */
class RatisServerTest {
    private static final long TERM = 100;
    private static final RaftPeers.Peer SELF = new RaftPeers.Peer("m0", "", 0, 0);
    private static final String LOG_WRITER = "SegmentedRaftLogWorker.runWorker";
    private static final String WITHIN_APPEND = "RaftServerImpl.appendEntries.logComplete";

    @Test
    @Timeout(60)
    void afterAFailedAppendAFollowerTakesEntriesAndStandsForElection(@TempDir File directory) throws Exception {
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            awaitLeadership(ratis);

            assertThatThrownBy(() -> send(ratis, nextEntry(ratis, 0)).get()).hasMessageContaining("term");
            assertThat(send(ratis, nextEntry(ratis, TERM)).get().getResult())
                    .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);

            awaitLeadership(ratis);
        }
    }

    @Test
    @Timeout(60)
    void aRepeatedBatchIsConfirmedOnlyAfterItsFlush(@TempDir File directory) throws Exception {
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        CodeInjectionForTesting.put(LOG_WRITER, (_, _, _) -> disk.join());
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            RaftLog log = ratis.division().orElseThrow().getRaftLog();
            Poll.until("the leader has its first entry", () -> log.getLastEntryTermIndex() != null);
            var batch = nextEntry(ratis, TERM);
            var first = send(ratis, batch);
            Poll.until(
                    "the log has the batch", () -> log.getLastEntryTermIndex().getTerm() == TERM);
            var repeated = send(ratis, batch);
            Throwable silence = catchThrowable(() -> repeated.get(1, TimeUnit.SECONDS));
            disk.complete(true);
            assertThat(silence).isInstanceOf(TimeoutException.class);
            assertThat(repeated.get().getMatchIndex()).isEqualTo(first.get().getMatchIndex());
        } finally {
            CodeInjectionForTesting.remove(LOG_WRITER);
        }
    }

    @Test
    @Timeout(60)
    void entriesFollowASnapshotWhoseInstallationWasInterrupted(@TempDir File directory) throws Exception {
        TermIndex installed = TermIndex.valueOf(TERM, 50);
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            awaitLeadership(ratis);
            send(ratis, nextEntry(ratis, TERM)).get();
            var snapshots = (SimpleStateMachineStorage)
                    ratis.division().orElseThrow().getStateMachine().getStateMachineStorage();
            File snapshot = snapshots.getSnapshotFile(installed.getTerm(), installed.getIndex());
            Files.createFile(snapshot.toPath());
            MD5FileUtil.computeAndSaveMd5ForFile(snapshot);
        }
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            awaitLeadership(ratis);
            assertThat(ratis.division().orElseThrow().getRaftLog().getFlushIndex())
                    .isGreaterThan(installed.getIndex());
        }
    }

    @Test
    @Timeout(60)
    void theOldSnapshotsReturnIfAnInstallationHasOnlyMovedThemAside(@TempDir File directory) throws Exception {
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            awaitLeadership(ratis);
            var machine = ratis.division().orElseThrow().getStateMachine();
            Poll.until(
                    "an entry is applied",
                    () -> machine.getLastAppliedTermIndex().getIndex() >= 0);
            machine.takeSnapshot();
        }
        Path snapshots = directory.toPath().resolve(RatisServer.GROUP.getUuid() + "/sm");
        Files.move(snapshots, snapshots.resolveSibling("sm.tmp20270101"));
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            assertThat(ratis.division().orElseThrow().getStateMachine().getLatestSnapshot())
                    .isNotNull();
        }
    }

    @Test
    @Timeout(60)
    void aVoteWaitsForARunningAppend(@TempDir File directory) throws Exception {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        CodeInjectionForTesting.put(WITHIN_APPEND, (_, _, _) -> begun.complete(true) && mayEnd.join());
        try (RatisServer ratis = server(directory)) {
            ratis.start();
            awaitLeadership(ratis);
            var batch = nextEntry(ratis, TERM);
            var _ = send(ratis, batch);
            begun.get();
            ManagedChannel channel = connect(ratis);
            var vote = RaftServerProtocolServiceGrpc.newFutureStub(channel)
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(batch.getServerRequest())
                            .build());
            Throwable silence = catchThrowable(() -> vote.get(1, TimeUnit.SECONDS));
            mayEnd.complete(true);
            vote.get();
            channel.shutdownNow();
            assertThat(silence).isInstanceOf(TimeoutException.class);
        } finally {
            CodeInjectionForTesting.remove(WITHIN_APPEND);
        }
    }

    @Test
    @Timeout(60)
    void anEmptyMasterTakesPartInElectionsOnlyWithAllCommittedEntries(@TempDir File directory) throws Exception {
        List<String> peers = RaftNodeTest.peers(3);
        var batch = AppendEntriesRequestProto.newBuilder().setLeaderTerm(TERM).setLeaderCommit(1);
        try (RatisServer ratis = server(directory, peers)) {
            ratis.start();
            var members = batch.setServerRequest(header(ratis.server()))
                    .addEntriesBuilder()
                    .setTerm(TERM)
                    .getConfigurationEntryBuilder();
            RaftPeers.of(SELF, peers)
                    .peers()
                    .forEach(peer -> members.addPeers(peer.toRatis().getRaftPeerProto()));
            send(ratis, batch.build()).get();
        }
        try (RatisServer ratis = server(directory, peers)) {
            ratis.start();
            var vote = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(batch.getServerRequest())
                    .build();
            ManagedChannel channel = connect(ratis);
            var candidate = RaftServerProtocolServiceGrpc.newBlockingStub(channel);
            assertThatThrownBy(() -> candidate.requestVote(vote)).hasMessageContaining("no part in elections");
            assertThatThrownBy(() -> ratis.server().getServerRpc().requestVote(vote))
                    .hasMessageContaining("no part in elections");
            assertThat(ratis.votes()).isFalse();

            send(ratis, nextEntry(ratis, TERM).toBuilder().setLeaderCommit(1).build())
                    .get();

            assertThat(candidate.requestVote(vote).getTerm()).isEqualTo(TERM);
            assertThat(ratis.votes()).isTrue();
            channel.shutdownNow();
        }
    }

    private static RatisServer server(File directory) throws Exception {
        return server(directory, RaftNodeTest.peers(1));
    }

    private static RatisServer server(File directory, List<String> peers) throws Exception {
        return new RatisServer(
                RaftPeers.of(SELF, peers),
                new RaftNode.Network("127.0.0.1", null),
                directory,
                Duration.ofSeconds(1),
                1000,
                new ClusterStateMachine());
    }

    private static void awaitLeadership(RatisServer ratis) {
        Poll.until(
                "the server leads",
                () -> !ratis.restartIfStopped()
                        && ratis.division()
                                .filter(division -> division.getInfo().isLeaderReady())
                                .isPresent());
    }

    private static AppendEntriesRequestProto nextEntry(RatisServer ratis, long termOfEntry) throws Exception {
        RaftServer server = ratis.server();
        TermIndex last = server.getDivision(RatisServer.GROUP).getRaftLog().getLastEntryTermIndex();
        var request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(TERM).setPreviousLog(last.toProto());
        request.setServerRequest(header(server));
        request.addEntriesBuilder()
                .setTerm(termOfEntry)
                .setIndex(last.getIndex() + 1)
                .getStateMachineLogEntryBuilder()
                .setClientId(ClientId.randomId().toByteString());
        return request.build();
    }

    private static RaftRpcRequestProto header(RaftServer server) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf("leader").toByteString())
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(RatisServer.GROUP.toByteString()))
                .build();
    }

    private static ManagedChannel connect(RatisServer ratis) {
        int port = ratis.server().getServerRpc().getInetSocketAddress().getPort();
        return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    /** Sends the request on a stream of its own. */
    private static Future<AppendEntriesReplyProto> send(RatisServer ratis, AppendEntriesRequestProto request) {
        ManagedChannel channel = connect(ratis);
        CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .appendEntries(new StreamObserver<>() {
                    @Override
                    public void onNext(AppendEntriesReplyProto value) {
                        reply.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(request);
        return reply.whenComplete((_, _) -> channel.shutdownNow());
    }
}
