package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.CorruptionMarker;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardOpenerTest {
    @Test
    void aPrimaryStartsWithoutMemoryForItsRefresh(@TempDir Path data) {
        FakeEngine engine = new FakeEngine();
        engine.failNextRefresh(new SearchException(ErrorCode.CIRCUIT_BREAKING, "memory is exhausted"));

        IndexShard shard = OpenShards.open(data, OpenShards.id(0), engine);

        assertThat(shard.state()).isEqualTo(ShardState.STARTED);
        assertThat(shard.maintenance().refreshDue()).isTrue();
    }

    @Test
    void markerThatIsRemovedDuringAnAttemptDoesNotReturn(@TempDir Path data) {
        ShardId id = OpenShards.id(0);
        OpenShards.open(data, id, new FakeEngine()).close(false);
        ShardStore store = new ShardStore(data);
        store.mark(id, "allocation", CorruptionMarker.Cause.DAMAGED, "checksum does not match");
        ShardObserver repair = new ShardObserver() {
            @Override
            public void synced(long operations, long nanos) {}

            @Override
            public void recoveryFailed() {
                store.corruptionMarkers().remove(ShardKey.of(id));
            }
        };

        assertThat(OpenShards.open(store, id, new FakeEngine(), true, repair).state())
                .isEqualTo(ShardState.FAILED);
        assertThat(store.corruptionMarkers().all()).isEmpty();
    }
}
