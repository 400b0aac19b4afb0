package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NativeCallTest {
    /** There are more calls than blocks. Some arguments and answers fit into a block, others do not. */
    @Test
    void concurrentCallsGetTheirOwnAnswers() throws Exception {
        for (ExecutorService threads :
                List.of(Executors.newVirtualThreadPerTaskExecutor(), Executors.newFixedThreadPool(100))) {
            try (threads) {
                List<Future<?>> calls = new ArrayList<>();
                for (int thread = 0; thread < 200; thread++) {
                    int number = thread;
                    calls.add(threads.submit(() -> {
                        for (int words : new int[] {1, 100, 5_000, 3, 20_000, 0, 2_000}) {
                            analyzed(number, words);
                        }
                    }));
                }
                for (Future<?> call : calls) {
                    call.get();
                }
            }
        }
    }

    @Test
    void aFailedCallReleasesItsBlock() {
        AnalyzeRequest unknown =
                AnalyzeRequest.newBuilder().setAnalyzer("no such thing").build();
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy(() -> NativeShardEngine.analyzeWithoutShard(unknown))
                    .isInstanceOf(SearchException.class)
                    .hasMessageContaining("no such thing");
            analyzed(i, 3);
        }
    }

    @Test
    void anAnswerLargerThanTheHeapIsRejected() {
        assertThat(NativeCall.requireFits(1 << 20)).isEqualTo(1 << 20);
        for (long length : new long[] {Runtime.getRuntime().maxMemory(), Long.MAX_VALUE / 2}) {
            assertThatThrownBy(() -> NativeCall.requireFits(length))
                    .isInstanceOfSatisfying(
                            SearchException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.CIRCUIT_BREAKING))
                    .hasMessageContaining("data for [<engine_answer>]");
        }
    }

    @Test
    void theCopiesOfARequestStayBelowTheSizeOfTheHeap() {
        ByteString request = ByteString.copyFrom(new byte[16 << 20]);
        try (NativeCall call = new NativeCall()) {
            assertThatThrownBy(() -> {
                        for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory(); bytes += request.size()) {
                            call.request(request);
                        }
                    })
                    .hasMessageContaining("too many shards");
        }
        try (NativeCall call = new NativeCall()) {
            assertThat(call.request(request).length()).isEqualTo(request.size());
        }
    }

    @Test
    void theObjectsOfALargeAnswerArePaidFor() {
        AnalyzeRequest request =
                AnalyzeRequest.newBuilder().addTexts("a ".repeat(9_000)).build();
        MemoryAccount memory = MemoryAccount.upTo(1 << 20);
        assertThat(NativeShardEngine.analyzeWithoutShard(request).getSerializedSize())
                .isLessThan(1 << 19);
        assertThatThrownBy(() -> AnswerMemory.charge(
                        bytes -> memory.add(bytes, "<tokens>"),
                        AnalyzeResponse::getSerializedSize,
                        () -> NativeShardEngine.analyzeWithoutShard(request)))
                .hasMessageContaining("data for [<tokens>]");
    }

    @Test
    void aBlockBelongsToOneCallAtATime() {
        List<CallMemory.Block> borrowed = new ArrayList<>();
        try {
            for (CallMemory.Block block = CallMemory.borrow(); block != null; block = CallMemory.borrow()) {
                borrowed.add(block);
                assertThat(borrowed).hasSizeLessThanOrEqualTo(64);
            }
            assertThat(borrowed.stream().map(CallMemory.Block::address)).doesNotHaveDuplicates();
            analyzed(1, 10);
        } finally {
            borrowed.forEach(CallMemory::release);
        }
        assertThat(CallMemory.borrow()).isNotNull().satisfies(CallMemory::release);
    }

    private static void analyzed(int number, int words) {
        String text = IntStream.rangeClosed(0, words)
                .mapToObj(word -> "t" + number + "w" + word)
                .collect(Collectors.joining(" "));
        AnalyzeResponse response = NativeShardEngine.analyzeWithoutShard(AnalyzeRequest.newBuilder()
                .setAnalyzer("keyword")
                .addTexts(text)
                .build());
        assertThat(response.getTokensList())
                .singleElement()
                .extracting(AnalyzeResponse.Token::getText)
                .isEqualTo(text);
    }
}
