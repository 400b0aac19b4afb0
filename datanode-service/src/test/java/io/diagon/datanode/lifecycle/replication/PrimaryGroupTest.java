package io.diagon.datanode.lifecycle.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.FakeMasterGateway;
import io.diagon.datanode.storage.shard.FakeEngine;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OpenShards;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.ViewSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrimaryGroupTest {
    @TempDir
    Path temporary;

    private Runnable reconcile = () -> {};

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
                            _ -> reconcile.run()));
        } finally {
            shard.writeLock().unlock();
        }
    }

    @Test
    void aWakingPrimaryLearnsItsSearchReplicasBeforeTheWrite() {
        PrimaryGroup group = group();
        group.idle().markIdle(-1, Duration.ZERO);
        ShardUpload idle = Uploads.idle("manifest", ViewSummary.getDefaultInstance());
        reconcile = () -> apply(group, 1, idle); // a state with a later term does not reach the group
        assertThatThrownBy(() -> group.awaitCopies(1, 1000)).hasMessageContaining("another primary");
        reconcile = () -> apply(group, 2, ShardUpload.getDefaultInstance());
        group.awaitCopies(1, 1000);
    }

    private static void apply(PrimaryGroup group, long version, ShardUpload upload) {
        ClusterStateMessage.Builder state = ClusterStateMessage.newBuilder().setVersion(version);
        state.addIndicesBuilder()
                .setName(OpenShards.id(0).getIndexName())
                .setUuid(OpenShards.id(0).getIndexUuid())
                .putUploads(0, upload);
        group.apply(ClusterState.of(state.build()), List.of(), List.of("allocation"), 1, 1);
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
