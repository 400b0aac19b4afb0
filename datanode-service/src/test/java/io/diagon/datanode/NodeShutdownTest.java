package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.lifecycle.shutdown.ShutdownResult;
import io.diagon.datanode.lifecycle.shutdown.ShutdownResult.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class NodeShutdownTest extends ReplicatedShardFixture {
    private static final Duration GRACE = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofHours(1);

    private static final Supplier<ShutdownReason> RESTART = () -> ShutdownReason.RESTART;
    private static final Supplier<ShutdownReason> REMOVAL = () -> ShutdownReason.REMOVAL;
    private static final Supplier<ShutdownReason> DELETION = () -> ShutdownReason.DELETION;

    @Test
    void restartWaitsForPermission() throws Exception {
        Copy first = primary(LONG, RESTART);
        await(() -> first.node().ready());
        master.rejectsShutdowns = true;

        CompletableFuture<ShutdownResult> result = leaveCluster(first);
        await(() -> master.shutdownRequests.size() > 2);
        assertThat(master.shutdownRequests).containsOnly("leave");
        assertThat(first.node().ready()).isFalse();
        bulk(first, index("1", "served during the shutdown"));
        master.rejectsShutdowns = false;

        assertThat(outcome(result)).isEqualTo(Outcome.LEFT);
        assertThat(master.shutdownRequests).endsWith("leave", "leave gone");
    }

    @Test
    void restartWithoutPermissionEndsAfterThePatienceAndHandsOffPrimaries() throws Exception {
        Copy first = primary(Duration.ZERO, RESTART);
        Copy second = startReplica("b", "r");
        master.rejectsShutdowns = true;

        assertThat(first.node().leaveCluster().outcome()).isEqualTo(Outcome.TIMED_OUT);

        assertThat(master.shutdownRequests).containsExactly("leave", "leave gone");
        assertThat(master.inSync()).containsExactly("r");
    }

    @Test
    void errorIsNoPermission() throws Exception {
        Copy first = primary(Duration.ZERO, RESTART);
        master.failsShutdownRequests = true;
        assertThat(first.node().leaveCluster().outcome()).isEqualTo(Outcome.NO_MASTER);
    }

    @Test
    void shutdownHappensOnce() throws Exception {
        Copy first = primary(LONG, RESTART);
        CompletableFuture<ShutdownResult> other = leaveCluster(first);

        ShutdownResult result = first.node().leaveCluster();
        first.node().close();

        assertThat(other.get(1, TimeUnit.MINUTES)).isSameAs(result);
        assertThat(master.shutdownRequests).containsExactly("leave", "leave", "leave gone");
    }

    @Test
    void unknownReasonCountsAsARestart() throws Exception {
        Copy first = primary(Duration.ofMillis(100), () -> {
            throw new IllegalStateException("nobody answers");
        });
        assertThat(first.node().leaveCluster()).isEqualTo(new ShutdownResult(ShutdownReason.RESTART, Outcome.LEFT));
    }

    @Test
    void reasonIsRetried() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        Copy first = primary(LONG, () -> {
            if (asked.incrementAndGet() < 3) {
                throw new IllegalStateException("nobody answers");
            }
            return ShutdownReason.DELETION;
        });
        Copy second = start("b");
        CompletableFuture<ShutdownResult> result = leaveCluster(first);
        await(() -> master.shutdownRequests.contains("drain"));
        master.relocate(second.id(), "t");

        assertThat(result.get(1, TimeUnit.MINUTES))
                .isEqualTo(new ShutdownResult(ShutdownReason.DELETION, Outcome.DRAINED));
    }

    @Test
    void removedNodeStopsWhenNoCopyIsLeft() throws Exception {
        Copy first = primary(Duration.ZERO, REMOVAL);
        bulk(first, index("1", "word"));
        Copy second = start("b");

        master.failsShutdownRequests = true;
        CompletableFuture<ShutdownResult> result = leaveCluster(first);
        await(() -> master.shutdownRequests.size() > 1);
        master.failsShutdownRequests = false;
        await(() -> master.shutdownRequests.stream().filter("drain"::equals).count() > 1);
        master.rejectsShutdowns = true;
        master.relocate(second.id(), "t");
        await(() ->
                master.shutdownRequests.stream().filter("drain gone"::equals).count() > 1);
        assertThat(result).as("the master knows of a copy").isNotDone();
        master.rejectsShutdowns = false;

        assertThat(outcome(result)).isEqualTo(Outcome.DRAINED);
        assertThat(master.shutdownRequests).doesNotContain("leave", "leave gone");
        assertThat(master.inSync()).containsExactly("t");
        assertThat(get(second, "1").getFound()).isTrue();
    }

    @Test
    void deletedNodeStopsWhenNoMasterAnswers() throws Exception {
        Copy first = primary(Duration.ofMillis(200), DELETION);
        bulk(first, index("1", "word"));
        master.failsShutdownRequests = true;

        assertThat(first.node().leaveCluster())
                .isEqualTo(new ShutdownResult(ShutdownReason.DELETION, Outcome.NO_MASTER));

        assertThat(master.shutdownRequests).containsOnly("failed");
    }

    @Test
    void deletedNodeIsDrained() throws Exception {
        Copy first = primary(LONG, DELETION);
        bulk(first, index("1", "word"));
        Copy second = start("b");

        CompletableFuture<ShutdownResult> result = leaveCluster(first);
        await(() -> master.shutdownRequests.contains("drain"));
        master.relocate(second.id(), "t");

        assertThat(outcome(result)).isEqualTo(Outcome.DRAINED);
        assertThat(get(second, "1").getFound()).isTrue();
    }

    @Test
    void deletedNodeStopsWhenItsCopiesDoNotMove() throws Exception {
        Copy first = primary(Duration.ofMillis(200), DELETION);

        assertThat(first.node().leaveCluster().outcome()).isEqualTo(Outcome.TIMED_OUT);

        assertThat(master.shutdownRequests).endsWith("drain", "leave gone");
    }

    private Copy primary(Duration timeout, Supplier<ShutdownReason> reason) throws Exception {
        startMaster(Map.of());
        Copy copy = start("a", GRACE, timeout, reason);
        master.assign(copy.id(), "p", true);
        master.awaitStarted("p");
        return copy;
    }

    private static CompletableFuture<ShutdownResult> leaveCluster(Copy copy) {
        CompletableFuture<ShutdownResult> result = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> result.complete(copy.node().leaveCluster()));
        return result;
    }

    private static Outcome outcome(CompletableFuture<ShutdownResult> result) throws Exception {
        return result.get(1, TimeUnit.MINUTES).outcome();
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("waited long enough").isLessThan(end);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
