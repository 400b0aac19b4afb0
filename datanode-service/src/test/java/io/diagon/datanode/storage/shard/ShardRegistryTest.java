package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardRegistryTest {
    private static final int LIMIT = 10;

    @Test
    void oneOwnerLeavesRoomForTheCopiesOfOthers(@TempDir Path data) {
        ShardRegistry registry = new ShardRegistry();
        for (int number = 0; number < LIMIT && registry.hasRoom("greedy", LIMIT); number++) {
            IndexShard shard = OpenShards.open(data, OpenShards.id(number), new FakeEngine());
            shard.update(shard.index().toBuilder().setOwner("greedy").build(), shard.assignment());
            registry.put(shard);
        }

        assertThat(registry.hasRoom("greedy", LIMIT)).isFalse();
        assertThat(registry.hasRoom("other", LIMIT)).isTrue();
        assertThat(registry.hasRoom("", 1)).isTrue();

        registry.all().forEach(shard -> shard.fail(new IllegalStateException("planted")));
        assertThat(registry.hasRoom("greedy", LIMIT)).isTrue();
    }
}
