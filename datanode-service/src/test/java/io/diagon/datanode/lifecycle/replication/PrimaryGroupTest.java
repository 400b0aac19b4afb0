package io.diagon.datanode.lifecycle.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.FakeMasterGateway;
import io.diagon.datanode.storage.shard.FakeEngine;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OpenShards;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrimaryGroupTest {
    @TempDir
    Path temporary;

    private int reconciliations;

    private PrimaryGroup group() {
        IndexShard shard = OpenShards.open(temporary, OpenShards.id(0), new FakeEngine());
        ReplicaConnections connections = (node, answers) -> {
            throw new AssertionError("there are no other copies");
        };
        shard.writeLock().lock();
        try {
            return new PrimaryGroup(
                    shard,
                    1,
                    List.of("allocation"),
                    new PrimaryGroup.Context(
                            "here",
                            connections,
                            new FakeMasterGateway(),
                            new RecoveryLimits(() -> 0),
                            new WorkerPool("write", 1, 1),
                            _ -> reconciliations++));
        } finally {
            shard.writeLock().unlock();
        }
    }

    @Test
    void aWakingPrimaryLearnsItsSearchReplicasBeforeTheWrite() {
        PrimaryGroup group = group();
        group.idle().markIdle(-1, Duration.ZERO);
        int whileIdle = reconciliations;
        group.awaitCopies(1, 1000);
        assertThat(reconciliations).isGreaterThan(whileIdle);
    }

    @Test
    void operationsOnAllCopiesAreAcknowledgedAfterThePrimaryStopped() {
        PrimaryGroup group = group();
        group.synced(0);
        group.stop("another copy is the primary");
        assertThat(group.awaitAcknowledged(0, 1000)).isEqualTo(1);
        assertThatThrownBy(() -> group.awaitAcknowledged(1, 1000))
                .isInstanceOfSatisfying(
                        SearchException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.STALE_PRIMARY));
    }
}
