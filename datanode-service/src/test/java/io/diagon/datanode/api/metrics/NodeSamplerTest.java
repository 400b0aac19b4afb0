package io.diagon.datanode.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.shard.NodeSample;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeSamplerTest {
    private final NodeSampler sampler = new NodeSampler();

    @Test
    void aSampleHasTheWorkSinceTheLastOne() {
        sampler.indexed(1);
        sampler.tick(10_300, NodeSample::newBuilder);
        sampler.indexed(7);
        sampler.searched(0);
        sampler.searched(4096);
        sampler.searched(5119);
        sampler.searched(Long.MAX_VALUE);
        sampler.tick(14_900, NodeSample::newBuilder);
        sampler.tick(15_900, NodeSample::newBuilder);

        assertThat(sampler.after(10_000))
                .containsExactly(NodeSample.newBuilder()
                        .setMillis(15_000)
                        .setSpanMillis(5600)
                        .setIndexed(7)
                        .putAllSearches(Map.of(1024L, 1L, 5120L, 2L, 1L << 40, 1L))
                        .build());
    }

    @Test
    void onlyTenMinutesAreKept() {
        for (long second = 5; second <= 3600; second++) {
            sampler.tick(second * 1000, NodeSample::newBuilder);
        }

        assertThat(sampler.after(0))
                .hasSize(120)
                .first()
                .extracting(NodeSample::getMillis)
                .isEqualTo(3_005_000L);
    }
}
