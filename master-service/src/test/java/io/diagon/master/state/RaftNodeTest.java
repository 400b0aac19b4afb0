package io.diagon.master.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.discovery.Membership;
import io.diagon.master.state.Decision.Decider;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.protocol.security.SecurityChange;
import io.diagon.protocol.security.SecurityResource;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingSupplier;

/** The file has over 400 lines because all cases share the code that starts and awaits a group of masters. */
class RaftNodeTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    /** Long enough that a slow machine does not cause an election. */
    private static final Duration NO_ELECTION_BUT_THE_FIRST = Duration.ofSeconds(5);

    private static final Duration SHORT_ELECTION = Duration.ofMillis(300);

    @TempDir
    Path directory;

    private final List<RaftNode> running = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (RaftNode node : running) {
            node.close();
        }
    }

    @Test
    void keepsTheStateAfterARestart() throws Exception {
        List<String> peers = peers(1);
        RaftNode node = start("m0", peers);
        join(leader(List.of(node)), "n1");
        node.close();
        running.clear();

        RaftNode again = start("m0", peers);

        leader(List.of(again));
        assertThat(again.stateMachine().current().nodes()).containsKey("n1");
    }

    @Test
    void listsTheCommandThatItExecutesAndThoseThatWait() throws Exception {
        RaftNode leader = leader(List.of(start("m0", peers(1))));
        CompletableFuture<Decision> decision = new CompletableFuture<>();
        try (CommandQueue queue = new CommandQueue(leader, new SimpleMeterRegistry())) {
            CompletableFuture<?> first = queue.submit("first", _ -> decision.join());
            CompletableFuture<?> second = queue.submit("second", _ -> Decision.NOTHING);
            await(() -> queue.pendingTasks().getFirst().getExecuting());

            assertThat(queue.pendingTasks())
                    .map(task -> task.getInsertOrder() + " " + task.getSource() + " " + task.getExecuting())
                    .containsExactly("1 first true", "2 second false");
            decision.complete(Decision.NOTHING);
            CompletableFuture.allOf(first, second).join();
            assertThat(queue.pendingTasks()).isEmpty();
        }
    }

    @Test
    void nodesGoFirstAndUsersTakeTurns() throws Exception {
        RaftNode leader = leader(List.of(start("m0", peers(1))));
        CompletableFuture<Decision> first = new CompletableFuture<>();
        List<String> order = new ArrayList<>();
        try (CommandQueue queue = new CommandQueue(leader, new SimpleMeterRegistry())) {
            var _ = CurrentUser.call("ann", () -> queue.submit("first", _ -> first.join()));
            await(() -> queue.pendingTasks().getFirst().getExecuting());
            assertThatThrownBy(() -> queue.execute("late", _ -> Decision.NOTHING, Duration.ZERO))
                    .hasMessageContaining("within");
            assertThat(queue.pending()).isZero();

            var all = Stream.of("ann", "ann", "bob", "")
                    .map(user -> CurrentUser.call(
                            user,
                            () -> queue.submit("next", _ -> {
                                order.add(user);
                                return Decision.NOTHING;
                            })))
                    .toList();
            first.complete(Decision.NOTHING);
            all.forEach(CompletableFuture::join);
        }
        assertThat(order).containsExactly("", "bob", "ann", "ann");
    }

    @Test
    void largeChangesDoNotFillTheDisk() throws Exception {
        RaftNode leader = leader(List.of(start("m0", peers(1))));
        Node large = Node.newBuilder().setId("n").setName("x".repeat(3 << 20)).build();
        try (CommandQueue queue = new CommandQueue(leader, new SimpleMeterRegistry())) {
            for (int i = 0; i < 45; i++) {
                queue.execute("test", _ -> Decision.of(Decision.put(large)), LONG);
            }
        }
        await(() -> bytesIn(directory.toFile()) < 64 << 20);
    }

    private static long bytesIn(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(RaftNodeTest::bytesIn).sum();
    }

    @Test
    void startsFromASnapshot() throws Exception {
        List<String> peers = peers(1);
        RaftNode node = start("m0", peers, 10);
        RaftNode leader = leader(List.of(node));
        SecurityResource user = SecurityResource.newBuilder()
                .setKind("users")
                .setName("ann")
                .setDefinition("{}")
                .build();
        try (CommandQueue queue = new CommandQueue(leader, new SimpleMeterRegistry())) {
            queue.execute(
                    "test",
                    _ -> SecurityChanges.decide(
                            leader.stateMachine().security(),
                            SecurityChange.newBuilder().addResources(user).build()),
                    LONG);
        }
        await(() -> leader.stateMachine().snapshot().isPresent()); // for the user
        for (int i = 0; i < 25; i++) {
            join(leader, "n" + i);
        }
        await(() -> snapshots() > 0);
        node.close();
        running.clear();

        RaftNode again = start("m0", peers, 10);

        leader(List.of(again));
        assertThat(again.stateMachine().current().nodes()).hasSize(25);
        assertThat(again.stateMachine().security().getResourcesList()).containsExactly(user);
        assertThat(again.stateMachine().current().toMessage().toByteString().toStringUtf8())
                .doesNotContain("ann");
    }

    @Test
    void refusesADamagedSnapshot() throws Exception {
        List<String> peers = peers(1);
        join(leader(List.of(start("m0", peers))), "intact");
        running.removeFirst().close();
        try (Stream<Path> files = Files.walk(directory)) {
            Path snapshot = files.filter(RaftNodeTest::isSnapshot).findAny().orElseThrow();
            String bytes = Files.readString(snapshot, StandardCharsets.ISO_8859_1);
            Files.writeString(snapshot, bytes.replace("intact", "broken"), StandardCharsets.ISO_8859_1);
        }

        assertThatThrownBy(() -> start("m0", peers)).hasStackTraceContaining("did not match stored MD5");
    }

    @Test
    void aNewMasterGetsTheSnapshotOfTheLeader() throws Exception {
        List<String> both = peers(2);
        RaftNode leader = leader(List.of(start("m0", both.subList(0, 1), 10)));
        for (int i = 0; i < 25; i++) {
            join(leader, "n" + i);
        }
        await(() -> snapshots() > 0);
        List<RaftPeers.Peer> wanted = RaftPeers.parse(both);
        RaftNode added = start(new RaftPeers(wanted.getLast(), wanted.subList(0, 1)), 1000, Duration.ofSeconds(1));

        leader.reconfigure(wanted, LONG);

        await(() -> added.members().size() == 2);
        join(leader, "last");
        await(() -> added.stateMachine().current().nodes().size() == 26);
    }

    @Test
    void rejectsAChangeThatIsTooLargeForTheLog() throws Exception {
        RaftNode leader = leader(List.of(start("m0", peers(1))));
        Node large = Node.newBuilder()
                .setId("large")
                .putAttributes("mapping", "x".repeat(33 << 20))
                .build();
        RecordBatch change =
                RecordBatch.newBuilder().addRecords(Decision.put(large)).build();
        assertThatThrownBy(() -> leader.replicate(change, LONG))
                .hasMessageStartingWith("change of the cluster state is too large");
        join(leader, "n1");
        assertThat(leader.stateMachine().current().nodes()).containsOnlyKeys("n1");
    }

    @Test
    void rejectsAChangeThatNoMasterCouldParse() throws Exception {
        RaftNode leader = leader(List.of(start("m0", peers(1))));
        IndexMetadata.Builder index = IndexMetadata.newBuilder();
        FieldMapping.Builder field = index.getMappingBuilder().addPropertiesBuilder();
        for (int level = 0; level < 100; level++) {
            field = field.addFieldsBuilder();
        }
        RecordBatch change =
                RecordBatch.newBuilder().addRecords(Decision.put(index.build())).build();

        assertThatThrownBy(() -> leader.replicate(change, LONG)).hasMessageContaining("nested too deeply");
        join(leader, "n1");
        assertThat(leader.stateMachine().current().nodes()).containsOnlyKeys("n1");
    }

    @Test
    void readsAChangeThatIsLargerThanASegmentOfTheLog() throws Exception {
        List<String> peers = peers(1);
        RaftNode node = leader(List.of(start("m0", peers)));
        Node large = Node.newBuilder()
                .setId("large")
                .putAttributes("mapping", "x".repeat(5 << 20))
                .build();
        node.replicate(RecordBatch.newBuilder().addRecords(Decision.put(large)).build(), LONG);
        join(node, "n1");
        node.close();
        running.clear();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(each -> each.getParent().endsWith("sm")).toList()) {
                Files.delete(file);
            }
        }

        assertThat(leader(List.of(start("m0", peers))).stateMachine().current().nodes())
                .containsKeys("large", "n1");
    }

    private static boolean isSnapshot(Path file) {
        return file.getFileName().toString().matches("snapshot\\.\\d+_\\d+");
    }

    private long snapshots() {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(RaftNodeTest::isSnapshot).count();
        } catch (IOException | UncheckedIOException changing) {
            return 0;
        }
    }

    @Test
    void electsANewLeaderWhenTheLeaderStops() throws Exception {
        List<String> peers = peers(3);
        List<RaftNode> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(start("m" + i, peers));
        }
        RaftNode first = leader(nodes);
        join(first, "n1");
        await(() -> first.followers(LONG).size() == 2);
        first.close();
        running.remove(first);
        nodes.remove(first);

        RaftNode second = leader(nodes);
        join(second, "n2");
        await(() -> second.followers(Duration.ofSeconds(3)).size() == 1);

        for (RaftNode node : nodes) {
            await(() -> node.stateMachine().current().nodes().keySet().containsAll(List.of("n1", "n2")));
        }
    }

    /** With one change for each periodic heartbeat, these would take four minutes. */
    @Test
    void followersLearnOfACommitAtOnce() throws Exception {
        List<String> peers = peers(3);
        for (int i = 0; i < 3; i++) {
            start("m" + i, peers, 1000, NO_ELECTION_BUT_THE_FIRST);
        }
        RaftNode leader = leader(running);
        await(() -> {
            int nodes = leader.stateMachine().current().nodes().size();
            if (running.stream()
                    .allMatch(node -> node.stateMachine().current().nodes().size() == nodes)) {
                join(leader, "n" + nodes);
            }
            return nodes == 100;
        });
    }

    @Test
    void aStoppingLeaderTransfersLeadershipWithoutLosingCommands() throws Exception {
        List<String> peers = peers(3);
        List<RaftNode> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(start("m" + i, peers, 1000, NO_ELECTION_BUT_THE_FIRST));
        }
        RaftNode first = leader(nodes);
        long term = first.term();
        join(first, "n0");
        await(() -> first.followers(LONG).size() == 2);
        List<RaftNode> others = nodes.stream().filter(node -> node != first).toList();
        AtomicInteger joined = new AtomicInteger();
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Void> commands = CompletableFuture.runAsync(() -> {
            while (!stopped.get()) {
                joinAnywhere(nodes, "c" + joined.get());
                joined.incrementAndGet();
            }
        });
        await(() -> joined.get() > 5);

        first.transferLeadership();

        assertThat(first.leads()).isFalse();
        assertThat(first.leader()).isPresent();
        RaftNode second = leader(others);
        assertThat(second.term()).isEqualTo(term + 1);
        int before = joined.get();
        await(() -> joined.get() > before + 5);
        first.close();
        running.remove(first);
        int after = joined.get();
        await(() -> joined.get() > after + 5);
        stopped.set(true);
        commands.get(1, TimeUnit.MINUTES);
        assertThat(second.term()).as("there was no further election").isEqualTo(term + 1);
        for (int number = 0; number < joined.get(); number++) {
            assertThat(second.stateMachine().current().nodes()).containsKey("c" + number);
        }
    }

    private static void joinAnywhere(List<RaftNode> nodes, String id) {
        long end = System.nanoTime() + LONG.toNanos();
        while (true) {
            for (RaftNode node : nodes) {
                try {
                    join(node, id);
                    return;
                } catch (SearchException failure) {
                    assertThat(failure.code()).isEqualTo(ErrorCode.NOT_MASTER);
                }
            }
            assertThat(System.nanoTime()).as("a leader is found in time").isLessThan(end);
        }
    }

    @Test
    void emptyMastersTakeTheLogOfAMajorityAndNeverReplaceThatOfAMinority() throws Exception {
        List<String> peers = peers(3);
        join(leader(List.of(start("m0", peers), start("m1", peers), start("m2", peers))), "n1");
        await(() -> running.stream()
                .allMatch(node -> node.stateMachine().current().nodes().containsKey("n1")));
        int follower = running.getFirst().leads() ? 1 : 0;
        running.remove(follower).close();
        FileSystemUtils.deleteRecursively(directory.resolve("m" + follower));
        RaftNode replaced = start("m" + follower, peers);
        await(() -> replaced.stateMachine().current().nodes().containsKey("n1"));

        while (!running.isEmpty()) {
            running.removeLast().close();
        }
        FileSystemUtils.deleteRecursively(directory.resolve("m0"));
        FileSystemUtils.deleteRecursively(directory.resolve("m1"));
        List<RaftNode> empty = List.of(start("m0", peers), start("m1", peers));
        var _ = start("m2", peers);
        LockSupport.parkNanos(Founding.INTERVAL.multipliedBy(10).toNanos());

        assertThat(empty).allMatch(node -> node.members().size() == 0);
    }

    @Test
    void aRestartedMasterGivesANewNodeOnlyTheCurrentState() throws Exception {
        List<String> peers = peers(3);
        RaftNode leader = leader(List.of(start("m0", peers), start("m1", peers), start("m2", peers)));
        join(leader, "early");
        RaftNode follower = running.remove(running.getFirst() == leader ? 1 : 0);
        await(() -> follower.stateMachine().current().nodes().containsKey("early"));
        follower.close();
        join(leader, "late");
        while (!running.isEmpty()) {
            running.removeLast().close();
        }

        RaftNode behind = start(follower.id(), peers);
        assertThat(behind.hasNoNews(true)).isTrue();
        var _ = start(leader.id(), peers);
        await(() -> !behind.hasNoNews(true));
        assertThat(behind.stateMachine().current().nodes()).containsKey("late");
    }

    @Test
    void refusesADecisionFromAnEarlierTerm() throws Exception {
        List<String> peers = peers(2);
        List<RaftNode> nodes = List.of(start("m0", peers), start("m1", peers));
        RaftNode first = leader(nodes);
        Decider slow = state -> {
            long term = first.term();
            await(() -> {
                leader(nodes).transferLeadership();
                return leader(nodes) == first && first.term() > term;
            });
            return Membership.joined(state, Node.newBuilder().setId("stale").build(), 1);
        };
        try (CommandQueue queue = new CommandQueue(first, new SimpleMeterRegistry())) {
            assertThatThrownBy(() -> queue.execute("test", slow, LONG)).hasMessageContaining("election");
        }
    }

    @Test
    void aMasterWithoutALeaderSendsWatchersToTheOthers() throws Exception {
        List<String> peers = peers(3);
        RaftNode alone = start("m0", peers);
        assertThat(alone.hasNoNews(false)).isTrue();

        var _ = start("m1", peers);
        var _ = start("m2", peers);

        await(() -> !alone.hasNoNews(false));
    }

    @Test
    @Tag("full")
    void electsALeaderWhileAHostNameCannotBeResolved() throws Exception {
        List<String> peers = new ArrayList<>(peers(2));
        peers.add("m2@m2.masters.invalid:9302:20002");

        RaftNode leader =
                leader(List.of(start("m0", peers, 1000, SHORT_ELECTION), start("m1", peers, 1000, SHORT_ELECTION)));
        join(leader, "n1");

        assertThat(leader.stateMachine().current().nodes()).containsKey("n1");
    }

    @Test
    void startsWhileItsOwnHostNameCannotBeResolved() throws Exception {
        String own = peers(1).getFirst().replace("127.0.0.1", "m0.masters.invalid");

        RaftNode node = start("m0", List.of(own));

        join(leader(List.of(node)), "n1");
    }

    private static void join(RaftNode leader, String id) {
        try (CommandQueue queue = new CommandQueue(leader, new SimpleMeterRegistry())) {
            queue.execute(
                    "test",
                    state ->
                            Membership.joined(state, Node.newBuilder().setId(id).build(), 1),
                    LONG);
        }
    }

    private RaftNode start(String id, List<String> peers) throws IOException {
        return start(id, peers, 1000);
    }

    private RaftNode start(String id, List<String> peers, int snapshotEvery) throws IOException {
        return start(id, peers, snapshotEvery, Duration.ofSeconds(1));
    }

    private RaftNode start(String id, List<String> peers, int snapshotEvery, Duration electionTimeout)
            throws IOException {
        return start(RaftPeers.of(new RaftPeers.Peer(id, "", 0, 0), peers), snapshotEvery, electionTimeout);
    }

    private RaftNode start(RaftPeers peers, int snapshotEvery, Duration electionTimeout) throws IOException {
        RaftNode node = new RaftNode(
                peers,
                new RaftNode.Network("127.0.0.1", null),
                directory.resolve(peers.self().id()).toFile(),
                electionTimeout,
                snapshotEvery);
        running.add(node);
        node.start();
        return node;
    }

    private RaftNode leader(List<RaftNode> nodes) {
        await(() -> nodes.stream().anyMatch(RaftNode::leads));
        return nodes.stream().filter(RaftNode::leads).findFirst().orElseThrow();
    }

    private void await(ThrowingSupplier<Boolean> condition) {
        long end = System.nanoTime() + LONG.toNanos();
        while (!condition.get()) {
            assertThat(System.nanoTime()).as("the condition is met in time").isLessThan(end);
            running.forEach(RaftNode::restartIfStopped);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    static List<String> peers(int count) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            try (ServerSocket socket = new ServerSocket(0)) {
                peers.add("m" + i + "@127.0.0.1:" + socket.getLocalPort() + ":" + (20_000 + i));
            }
        }
        return peers;
    }
}
