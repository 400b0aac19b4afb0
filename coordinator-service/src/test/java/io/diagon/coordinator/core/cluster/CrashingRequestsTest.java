package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CrashingRequestsTest {
    private static final Throwable CRASH = Status.UNAVAILABLE
            .withDescription("Network closed for unknown reason")
            .asRuntimeException();

    private final AtomicLong clock = new AtomicLong();
    private final CrashingRequests requests = new CrashingRequests(clock::get);

    private static RequestFingerprint search(String index, String field, String value, long now) {
        return RequestFingerprint.ofSearch(
                List.of(index),
                SearchBody.newBuilder()
                        .setShard(ShardSearchRequest.newBuilder()
                                .setNowMillis(now)
                                .setQuery(Query.newBuilder()
                                        .setTerm(TermQuery.newBuilder()
                                                .setField(field)
                                                .setValue(Value.newBuilder().setStringValue(value)))))
                        .build());
    }

    private boolean crash(RequestFingerprint request, String process) {
        Node node = Node.newBuilder().setName("node").setEphemeralId(process).build();
        return requests.onFailure(() -> request, node, CRASH, true) != null;
    }

    private boolean isBlocked(RequestFingerprint request) {
        try {
            requests.check(() -> request);
            return false;
        } catch (SearchException refusal) {
            return true;
        }
    }

    private void advance(Duration time) {
        clock.addAndGet(time.toNanos());
    }

    @Test
    void aPartitionIsNoCrash() {
        RequestFingerprint request = search("books", "title", "dune", 0);
        Node second = Node.newBuilder().setEphemeralId("second").build();
        crash(request, "first");
        crash(request, "second");
        requests.onResponse(second); // it may have been on its way
        assertThat(isBlocked(request)).isTrue();

        advance(Duration.ofSeconds(5));
        requests.onResponse(second);
        assertThat(isBlocked(request)).isFalse();
    }

    @Test
    void blocksRequestAfterSecondCrashForALimitedTime() {
        RequestFingerprint request = search("books", "title", "x", 1);
        assertThat(crash(request, "a")).isFalse();
        assertThat(crash(request, "a")).as("one process dies once").isFalse();
        assertThat(crash(request, "b")).isTrue();
        advance(Duration.ofMinutes(4));
        assertThatExceptionOfType(SearchException.class)
                .isThrownBy(() -> requests.check(() -> search("books", "title", "x", 2)))
                .withMessageContaining("refused for [360s]");
        advance(Duration.ofMinutes(6));
        assertThat(isBlocked(request)).isFalse();
        assertThat(crash(request, "c")).as("it has no second try any more").isTrue();
        advance(Duration.ofMinutes(19));
        assertThat(isBlocked(request)).as("twice as long").isTrue();
        advance(Duration.ofMinutes(1));
        assertThat(isBlocked(request)).isFalse();
    }

    @Test
    void blamesOnlyTheRequestThatWasAloneOnANodeWhenItDied() {
        RequestFingerprint poison = search("books", "title", "x", 1);
        RequestFingerprint harmless = search("films", "year", "y", 1);
        assertThat(crash(poison, "a")).isFalse();
        assertThat(crash(harmless, "a")).isFalse();
        Node second = Node.newBuilder().setName("node").setEphemeralId("b").build();

        CrashingRequests.Turn turn = requests.awaitTurn(() -> poison, second);
        assertThat(crash(harmless, "b")).as("its call broke with the others").isFalse();
        turn.end(CRASH);

        assertThat(crash(harmless, "b")).isFalse();
        assertThat(crash(poison, "b")).isTrue();
    }

    @Test
    void blamesTheHedgeThatReachedANodeBeforeTheOtherSuspects() {
        RequestFingerprint poison = search("books", "title", "x", 1);
        RequestFingerprint harmless = search("films", "year", "y", 1);
        Node second = Node.newBuilder().setName("node").setEphemeralId("b").build();
        var _ = requests.startTurn(() -> search("songs", "slow", "z", 1), second);
        CrashingRequests.Turn hedge = requests.startTurn(() -> poison, second);
        assertThat(crash(poison, "a")).isFalse();
        assertThat(crash(harmless, "a")).isFalse();

        requests.awaitTurn(() -> harmless, second).end(CRASH);
        hedge.end(CRASH);

        assertThat(crash(harmless, "b")).isFalse();
        assertThat(crash(poison, "b")).isTrue();
    }

    @Test
    void blocksSearchesOfTheSameShapeForAShorterTime() {
        RequestFingerprint request = search("books", "title", "x", 1);
        crash(request, "a");
        crash(request, "b");
        assertThat(isBlocked(search("books", "title", "y", 1))).isTrue();
        assertThat(isBlocked(search("books", "author", "x", 1))).isFalse();
        assertThat(isBlocked(search("films", "title", "x", 1))).isFalse();
        advance(Duration.ofMinutes(1));
        assertThat(isBlocked(search("books", "title", "y", 1))).isFalse();
        assertThat(isBlocked(request)).isTrue();
    }

    @Test
    void responseClearsRequestAndItsShape() {
        RequestFingerprint request = search("books", "title", "x", 1);
        crash(request, "a");
        requests.onAnswered(() -> search("books", "title", "y", 1));
        assertThat(crash(request, "b")).isTrue();
        assertThat(isBlocked(search("books", "title", "y", 1)))
                .as("the shape was answered between the crashes")
                .isFalse();
        requests.onAnswered(() -> request);
        assertThat(isBlocked(request)).isFalse();
        assertThat(requests.isSuspect(() -> request)).isFalse();
    }

    @Test
    void doesNotBlockPopularSearchThatWasInFlightOnEveryCrashedNode() {
        RequestFingerprint popular = search("books", "title", "x", 1);
        Node first = Node.newBuilder().setEphemeralId("a").build();
        Node second = Node.newBuilder().setEphemeralId("b").build();
        assertThat(requests.onFailure(() -> popular, first, CRASH, false)).isNull();
        assertThat(requests.onFailure(() -> popular, second, CRASH, false)).isNull();
        assertThat(isBlocked(popular)).isFalse();
        assertThat(crash(popular, "c")).isTrue();
    }

    @Test
    void forgetsOldSuspects() {
        for (int i = 0; i < 6000; i++) {
            crash(search("books", "field" + i, "x", 1), "a");
        }
        assertThat(requests.isSuspect(() -> search("books", "field0", "x", 1))).isFalse();
        assertThat(requests.isSuspect(() -> search("books", "field5999", "x", 1)))
                .isTrue();
        advance(Duration.ofHours(2));
        assertThatCode(() -> requests.check(() -> search("books", "field5999", "x", 1)))
                .doesNotThrowAnyException();
        assertThat(requests.isSuspect(() -> search("books", "field5999", "x", 1)))
                .isFalse();
    }

    @Test
    void rejectedRequestIsNoSuspect() {
        RequestFingerprint request = search("books", "title", "x", 1);
        Node node = Node.getDefaultInstance();
        requests.onFailure(() -> request, node, Status.UNAVAILABLE.asRuntimeException(), true);
        requests.onFailure(() -> request, node, Status.DEADLINE_EXCEEDED.asRuntimeException(), true);
        assertThat(requests.isSuspect(() -> request)).isFalse();
    }
}
