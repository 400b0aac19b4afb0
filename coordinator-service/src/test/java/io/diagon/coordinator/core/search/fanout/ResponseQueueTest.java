package io.diagon.coordinator.core.search.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ResponseQueueTest {
    private static final String PARTIAL = "partial";

    private final ResponseQueue<String, String> queue = new ResponseQueue<>(PARTIAL::equals);
    private final CompletableFuture<String> first = new CompletableFuture<>();
    private final CompletableFuture<String> second = new CompletableFuture<>();
    private final CompletableFuture<String> firstSeen = new CompletableFuture<>();
    private final CompletableFuture<List<String>> allSeen = new CompletableFuture<>();

    @Test
    void deliversResponsesInOrderOfArrival() {
        startConsumer();

        second.complete("2");
        first.complete("1");

        assertThat(allSeen.join()).containsExactly("second 2", "first 1");
        assertThat(queue.allSucceeded()).isTrue();
    }

    @Test
    void failureWakesTheConsumerAtOnce() {
        startConsumer();

        second.completeExceptionally(new IllegalStateException("broken"));

        assertSeenAtOnce("second null");
    }

    @Test
    void responseThatNeedsActionWakesTheConsumerAtOnce() {
        startConsumer();

        second.complete(PARTIAL);

        assertSeenAtOnce("second partial");
    }

    @Test
    void everyResponseWakesTheConsumerIfRequested() {
        queue.wakeOnEveryResponse();
        startConsumer();

        first.complete("1");

        assertSeenAtOnce("first 1");
    }

    @Test
    void deliversArrivedResponsesAtTheDeadline() {
        queue.add("first", first);
        queue.add("second", second);
        first.complete("1");

        assertThat(text(queue.poll(System.nanoTime()))).isEqualTo("first 1");
        assertThat(queue.poll(System.nanoTime() + 1_000_000)).isNull();
        assertThat(queue.allSucceeded()).isFalse();
    }

    /** Starts a thread that polls until both calls are completed. */
    private void startConsumer() {
        queue.add("first", first);
        queue.add("second", second);
        Thread.ofVirtual().start(() -> {
            List<String> texts = new ArrayList<>();
            while (texts.size() < 2) {
                String text = text(queue.poll(System.nanoTime() + TimeUnit.MINUTES.toNanos(1)));
                texts.add(text);
                firstSeen.complete(text);
            }
            allSeen.complete(texts);
        });
    }

    private void assertSeenAtOnce(String text) {
        assertThat(firstSeen.join()).isEqualTo(text);
        assertThat(allSeen).isNotDone();
        first.complete("1");
        second.complete("2");
        assertThat(allSeen.join()).hasSize(2);
    }

    private static String text(ResponseQueue.@Nullable Completion<String, String> completion) {
        return completion == null ? "nothing" : completion.call() + " " + completion.response();
    }
}
