package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Twelve indices of one shard, six on each of two nodes. */
class LoadBalanceTest {
    private static final long GIGABYTE = 1 << 30;

    private final TestCluster cluster = new TestCluster().join("a", "b");
    private final List<String> indices =
            IntStream.range(0, 12).mapToObj(i -> "logs" + i).toList();

    @BeforeEach
    void create() {
        indices.forEach(index -> cluster.create(index, 1, 0));
        cluster.allocateAll();
    }

    private List<String> on(String node) {
        return indices.stream()
                .filter(index -> cluster.primary(index, 0).getNodeId().equals(node))
                .toList();
    }

    @Test
    void largeShardsSpread() {
        List<String> large = on("a");
        large.forEach(index -> cluster.size(index, 50 * GIGABYTE));
        cluster.allocateAll();

        assertThat(on("b")).filteredOn(large::contains).hasSizeBetween(2, 3);
    }

    @Test
    void shardsThatAreWrittenToSpread() {
        List<String> written = on("a").subList(0, 2);
        written.forEach(index -> cluster.writeRate(index, 20_000));
        cluster.allocateAll();
        cluster.now += 61_000;
        cluster.allocateAll();

        assertThat(on("b")).filteredOn(written::contains).hasSize(1);
    }

    @Test
    void smallChangesOfSizesMoveNothing() {
        List<String> before = on("a");
        Random random = new Random(1);
        for (int round = 0; round < 50; round++) {
            indices.forEach(index -> cluster.size(index, random.nextLong(40 * GIGABYTE, 50 * GIGABYTE)));
            cluster.allocateAll();
            assertThat(on("a")).isEqualTo(before);
        }
    }
}
