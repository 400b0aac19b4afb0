package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ShardMaintenanceTest {
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES)
    void noWriteWaitsForARefreshAfterTheLastCommit(@TempDir Path data) {
        IndexShard shard = OpenShards.open(data, OpenShards.id(0), new FakeEngine());
        ShardMaintenance maintenance = shard.openedCopy().maintenance();
        maintenance.finish();
        assertThat(maintenance.awaitRefresh(TimeUnit.HOURS.toMillis(1))).isFalse();
        shard.close(false);
    }

    @Test
    void writesWaitUntilTheMergesHaveCaughtUp(@TempDir Path data) {
        FakeEngine engine = new FakeEngine();
        IndexShard shard = OpenShards.open(data, OpenShards.id(0), engine);
        ShardMaintenance maintenance = shard.openedCopy().maintenance();
        engine.setWaitingSegments(103);
        shard.readStats();

        assertThatThrownBy(() -> maintenance.awaitMerges(-1, Runnable::run))
                .hasMessage("merges are behind, waiting segments [103]");
        maintenance.awaitMerges(TimeUnit.HOURS.toMillis(1), Runnable::run);
        assertThat(shard.recentStats().getWaitingSegments()).isEqualTo(100);
        assertThat(shard.counters().throttle.nanos()).isPositive();
        assertThat(shard.counters().throttle.current()).isZero();
        shard.close(false);
    }

    @Test
    void filesThatAMergeHasReplacedMakeACommitDue(@TempDir Path data) {
        ShardMaintenance maintenance =
                OpenShards.open(data, OpenShards.id(0), new FakeEngine()).maintenance();
        long later = System.nanoTime() + Duration.ofHours(1).toNanos();
        assertThat(maintenance.flushDue(later)).isFalse();

        maintenance.forceMerge(1, false);
        assertThat(maintenance.flushDue(later)).isTrue();

        maintenance.flush();
        assertThat(maintenance.flushDue(later)).isFalse();
    }

    @Test
    void aFlushEndsTheWaitForARefresh(@TempDir Path data) {
        IndexShard shard = OpenShards.open(data, OpenShards.id(0), new FakeEngine());
        Future<Void> waiting = shard.refreshListeners().add(1);

        shard.maintenance().flush();

        assertThat(waiting).isDone();
    }
}
