package io.diagon.coordinator.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.error.Attempt;
import io.diagon.protocol.common.SourceFilter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.netty.resources.LoopResources;

class SourceFilteringTest {
    private static final ByteString SOURCE = ByteString.copyFromUtf8("{\"b\":1,\"" + "a".repeat(500) + "\":2}");

    private static Attempt<String> filter(String pattern) {
        SourceFilter filter = SourceFilter.newBuilder().addIncludes(pattern).build();
        return Attempt.of(() -> new SourceFiltering(filter).apply(SOURCE).toStringUtf8());
    }

    @Test
    void aNameAfterADeeperObjectHasItsOwnPath() {
        SourceFilter filter = SourceFilter.newBuilder().addExcludes("a.c").build();
        String source = "{'a':[{'bb':{'c':1},'c':2},{'c':3,'d':4}],'c':5}".replace('\'', '"');

        ByteString filtered = new SourceFiltering(filter).apply(ByteString.copyFromUtf8(source));

        assertThat(filtered.toStringUtf8().replace('"', '\'')).isEqualTo("{'a':[{'bb':{'c':1}},{'d':4}],'c':5}");
    }

    @Test
    void onlyCostlyPatternsLeaveTheEventLoop() {
        String costly = "*a".repeat(100) + "c";
        assertThat(filter(costly).get()).isEqualTo("{}");
        LoopResources loops = LoopResources.create("filter", 1, true);
        try {
            CompletableFuture.runAsync(
                            () -> {
                                assertThat(filter("*b").get()).isEqualTo("{\"b\":1}");
                                assertThat(filter(costly).needs(Attempt.Threads.WORKERS))
                                        .isTrue();
                            },
                            loops.onServer(false))
                    .join();
        } finally {
            loops.dispose();
        }
    }
}
