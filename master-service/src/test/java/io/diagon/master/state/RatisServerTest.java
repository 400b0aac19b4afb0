package io.diagon.master.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test acts as the leader of a later term. */
class RatisServerTest {
    private static final long TERM = 100;

    @Test
    @Timeout(60)
    void afterAFailedAppendAFollowerTakesEntriesAndStandsForElection(@TempDir File directory) throws Exception {
        RaftPeers peers = RaftPeers.of(new RaftPeers.Peer("m0", "", 0, 0), RaftNodeTest.peers(1));
        try (RatisServer ratis = new RatisServer(
                peers,
                new RaftNode.Network("127.0.0.1", null),
                directory,
                Duration.ofSeconds(1),
                1000,
                new ClusterStateMachine())) {
            ratis.start();
            awaitLeadership(ratis);

            assertThatThrownBy(() -> append(ratis.server(), 0)).hasMessageContaining("term");
            assertThat(append(ratis.server(), TERM).getResult())
                    .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);

            awaitLeadership(ratis);
        }
    }

    private static void awaitLeadership(RatisServer ratis) throws InterruptedException {
        while (ratis.division()
                .filter(division -> division.getInfo().isLeaderReady())
                .isEmpty()) {
            var _ = ratis.restartIfStopped();
            Thread.sleep(20);
        }
    }

    private static AppendEntriesReplyProto append(RaftServer server, long termOfEntry) throws Exception {
        TermIndex last = server.getDivision(RatisServer.GROUP).getRaftLog().getLastEntryTermIndex();
        var request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(TERM).setPreviousLog(last.toProto());
        request.getServerRequestBuilder()
                .setRequestorId(RaftPeerId.valueOf("leader").toByteString())
                .setReplyId(server.getId().toByteString())
                .getRaftGroupIdBuilder()
                .setId(RatisServer.GROUP.toByteString());
        request.addEntriesBuilder()
                .setTerm(termOfEntry)
                .setIndex(last.getIndex() + 1)
                .getStateMachineLogEntryBuilder()
                .setClientId(ClientId.randomId().toByteString());
        return server.appendEntriesAsync(request.build()).get();
    }
}
