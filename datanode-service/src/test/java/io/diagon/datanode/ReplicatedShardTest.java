package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.diagon.error.ErrorCode;
import io.diagon.logging.LogValues;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.shard.ForceMergeRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.write.WriteResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ReplicatedShardTest extends ReplicatedShardFixture {
    @Test
    void replicaCatchesUpAndFollows() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        bulk(primary, index("1", "before"), index("2", "before"), delete("2"));

        Copy replica = startReplica("b", "r");
        ShardBulkResult result = bulk(primary, index("3", "after"));

        assertThat(result.getTotalCopies()).isEqualTo(2);
        assertThat(result.getSuccessfulCopies()).isEqualTo(2);
        assertThat(get(replica, "1").getFound()).isTrue();
        assertThat(get(replica, "2").getFound()).isFalse();
        assertThat(get(replica, "3").getSource()).isEqualTo(get(primary, "3").getSource());
        assertThat(get(replica, "3").getSeqNo()).isEqualTo(get(primary, "3").getSeqNo());
        refresh(replica);
    }

    @Test
    void replicaRecoversByFilesWhenTheLogWasTrimmed() throws Exception {
        startMaster(Map.of());
        Copy first = startPrimary("a", "p");
        for (int i = 0; i < 50; i++) {
            bulk(first, index("d" + i, "word" + i));
        }
        bulk(first, delete("d7"));
        flush(first);
        first.node().close();
        Copy primary = start("a");
        bulk(primary, index("last", "word"));

        Copy replica = startReplica("b", "r");

        for (int i = 0; i < 50; i++) {
            assertThat(get(replica, "d" + i).getFound()).isEqualTo(i != 7);
        }
        assertThat(get(replica, "last").getFound()).isTrue();
        bulk(primary, index("live", "word"));
        assertThat(get(replica, "live").getFound()).isTrue();
    }

    @Test
    void replicaGetsMergedSegmentsAndMergesNothing() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");
        for (int i = 0; i < 6; i++) {
            tryBulk(primary, RefreshPolicy.IMMEDIATE, 0, 30_000, index("d" + i, "word"), index("again", "word"));
        }

        for (Copy copy : List.of(replica, primary)) {
            var _ = ShardAdminServiceGrpc.newBlockingStub(copy.channel())
                    .forceMerge(ForceMergeRequest.newBuilder()
                            .addShards(SHARD)
                            .setMaxNumSegments(1)
                            .build());
        }

        assertThat(engineStats(replica).getSearchableSegmentsList())
                .hasSize(1)
                .isEqualTo(engineStats(primary).getSearchableSegmentsList());
        assertThat(engineStats(replica).getMergedDocs()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatHasLeftAnswersNoRealtimeGet(boolean hadPrimary) throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");
        tryBulk(primary, RefreshPolicy.IMMEDIATE, 0, 30_000, index("doc", "one"));
        Copy leaving = hadPrimary ? primary : replica;
        assertThat(tryGet(leaving, "doc").hasFailure()).isFalse();
        leaving.node().leaveCluster();
        assertThat(ErrorCode.of(tryGet(leaving, "doc").getFailure().getCode()))
                .isIn(ErrorCode.REPLICA_BEHIND, ErrorCode.SHARD_NOT_FOUND);
    }

    @Test
    void promotedReplicaHasTheVersionsOfItsViewAndOfItsLog() throws Exception {
        startMaster(Map.of("index.refresh_interval", "-1"));
        Copy first = startPrimary("a", "p");
        Copy second = startReplica("b", "r");
        tryBulk(first, RefreshPolicy.IMMEDIATE, 0, 30_000, index("view", "one"), delete("view"), index("log", "one"));
        bulk(first, delete("log"));
        assertThat(ErrorCode.of(tryGet(second, "log").getFailure().getCode())).isEqualTo(ErrorCode.REPLICA_BEHIND);

        master.promote("r");
        awaitWritten(second, index("other", "two"));

        assertThat(bulk(second, index("view", "two"), index("log", "two")).getResultsList())
                .extracting(WriteResult::getVersion)
                .containsExactly(3L, 3L);
    }

    @Test
    void formerPrimaryFollowsThePromotedReplica() throws Exception {
        startMaster(Map.of());
        Copy first = startPrimary("a", "p");
        Copy second = startReplica("b", "r");
        bulk(first, index("1", "one"));

        master.promote("r");
        awaitWritten(second, index("2", "two"));
        assertThat(get(second, "2").getPrimaryTerm()).isEqualTo(2);
        assertThat(get(second, "1").getFound()).isTrue();

        master.assign(first.id(), "p2", false);
        master.awaitStarted("p2");
        bulk(second, index("3", "three"));
        assertThat(get(first, "3").getFound()).isTrue();
        assertThat(get(first, "2").getPrimaryTerm()).isEqualTo(2);
    }

    @Test
    void writeWaitsForTheRemovalOfALostCopy() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");
        replica.node().close();

        ShardBulkResult result = bulk(primary, index("1", "one"));

        assertThat(result.getSuccessfulCopies()).isEqualTo(1);
        assertThat(result.getFailedCopies()).isEqualTo(1);
        assertThat(master.inSync()).containsExactly("p");
    }

    @Test
    void slowWritesAreLoggedOnOneLine() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("index.indexing.slowlog.index");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        LogValues.install(logger.getLoggerContext());
        try {
            startMaster(Map.of(
                    "index.indexing.slowlog.threshold.index.info", "0ms", "index.indexing.slowlog.source", "12"));
            bulk(startPrimary("a", "p"), index("two\nlines", "a long title"));
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list.getFirst().getFormattedMessage())
                .contains("level[info]")
                .endsWith("id[two lines], routing[], source[{\"title\":\"a ]");
    }

    @Test
    void writesNeedTheConfiguredNumberOfInSyncCopies() throws Exception {
        startMaster(Map.of("index.write.min_in_sync", "2"));
        Copy primary = startPrimary("a", "p");

        ShardBulkResult refused = tryBulk(primary, index("1", "one"));
        Copy replica = startReplica("b", "r");

        assertThat(ErrorCode.of(refused.getFailure().getCode())).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
        bulk(primary, index("1", "one"));
        assertThat(get(replica, "1").getFound()).isTrue();
    }

    @Test
    void writeWithRefreshIsSearchableOnEveryInSyncCopy() throws Exception {
        startMaster(Map.of("index.refresh_interval", "200ms"));
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");

        for (int i = 0; i < 20; i++) {
            RefreshPolicy policy = i % 2 == 0 ? RefreshPolicy.IMMEDIATE : RefreshPolicy.WAIT_FOR;
            ShardBulkResult result = tryBulk(primary, policy, 0, 30_000, index("d" + i, "word"));
            assertThat(result.getFailure().getReason()).isEmpty();
            assertThat(visible(primary)).isEqualTo(i + 1);
            assertThat(visible(replica)).isEqualTo(i + 1);
        }
    }

    /** The coordinator sends a refresh to the copies that it knows, and may not know yet that a replica has started. */
    @Test
    void refreshOfThePrimaryReachesItsReplicas() throws Exception {
        startMaster(Map.of("index.refresh_interval", "-1"));
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");
        bulk(primary, index("1", "word"));

        refresh(primary);

        assertThat(visible(replica)).isEqualTo(1);
    }

    @Test
    void writeWithRefreshDoesNotWaitForALostCopy() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");
        replica.node().close();

        ShardBulkResult result = tryBulk(primary, RefreshPolicy.IMMEDIATE, 0, 60_000, index("1", "one"));

        assertThat(result.getFailure().getReason()).isEmpty();
        assertThat(visible(primary)).isEqualTo(1);
        assertThat(master.inSync()).containsExactly("p");
    }

    @Test
    void startedCopyShowsTheSameDocuments() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        for (int i = 0; i < 10; i++) {
            tryBulk(primary, RefreshPolicy.IMMEDIATE, 0, 30_000, index("d" + i, "word"));
        }

        Copy replica = startReplica("b", "r");

        assertThat(visible(replica)).isEqualTo(10);
    }

    @Test
    void writesWaitForActiveShards() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");

        for (int wanted : new int[] {2, -1}) {
            ShardBulkResult refused = tryBulk(primary, RefreshPolicy.NONE, wanted, 100, index("1", "one"));
            assertThat(ErrorCode.of(refused.getFailure().getCode())).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
            assertThat(refused.getFailure().getReason()).contains("Not enough active copies");
            assertThat(refused.getMaybeApplied()).isFalse();
        }
        assertThat(get(primary, "1").getFound()).isFalse();
        assertThat(tryBulk(primary, RefreshPolicy.NONE, 1, 100, index("1", "one"))
                        .hasFailure())
                .isFalse();

        Copy replica = start("b");
        master.assign(replica.id(), "r", false);
        for (int wanted : new int[] {2, -1}) {
            assertThat(tryBulk(primary, RefreshPolicy.NONE, wanted, 60_000, index("2", "two"))
                            .hasFailure())
                    .isFalse();
        }
        assertThat(get(replica, "2").getFound()).isTrue();
    }
}
