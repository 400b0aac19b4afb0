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
