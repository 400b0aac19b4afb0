package io.diagon.datanode.base.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.datanode.base.disk.RememberingEngine.Fault;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients write to a primary and its replica, refresh, and commit, while some engine calls fail half-way. Then the
 * power fails for both copies at the same moment. Whichever copy is promoted has to open, and to have everything
 * acknowledged. The test tries many such moments: make test-full tries 1,000; -Ddiagon.seed=n repeats a run, except for
 * the order of its threads.
 */
class PowerLossTest {
    private static final int RUNS = Suite.volume(4, 50);
    private static final int CUTS_PER_RUN = 20;
    private static final int CLIENTS = 4;
    private static final int STEPS = 40;
    private static final long LONGEST_SYNC_NANOS = 400_000;

    @TempDir
    Path temporary;

    /** @param events number of disk events at the time of the answer */
    private record Acknowledged(int events, long seqNo, String id) {}

    @Test
    void acknowledgedWritesSurviveAPowerFailureOfAllCopies() throws Exception {
        long seed = Suite.seed();
        int acknowledged = 0;
        int failed = 0;
        for (int run = 0; run < RUNS; run++) {
            Path directory = Files.createDirectory(temporary.resolve("run-" + run));
            Run done = new Run(seed + run, directory);
            acknowledged += done.acknowledged.size();
            failed += done.failed.size();
            done.cut();
        }
        System.out.printf(
                "seed %d, power cuts %d, operations acknowledged %d, failed %d%n",
                seed, RUNS * CUTS_PER_RUN, acknowledged, failed);
        assertThat(acknowledged).isGreaterThan(failed);
    }

    private static final class Run {
        private final long seed;
        private final Random random;
        private final Path directory;
        private final RecordedDisk disk;
        private final int begun;
        private final int replicaLost;
        private final ConcurrentLinkedQueue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<String> failed = new ConcurrentLinkedQueue<>();

        Run(long seed, Path directory) throws Exception {
            this.seed = seed;
            this.random = new Random(seed);
            this.directory = directory;
            this.disk = new RecordedDisk(Files.createDirectory(directory.resolve("disk")));
            Random faults = new Random(random.nextLong());
            try (RecordedCopies copies = new RecordedCopies(disk, () -> fault(faults))) {
                begun = disk.events();
                disk.longestSyncNanos(LONGEST_SYNC_NANOS);
                List<Thread> clients = IntStream.range(0, CLIENTS)
                        .mapToObj(client -> {
                            Random steps = new Random(random.nextLong());
                            return Thread.ofVirtual().start(() -> run(copies, steps, "c" + client + "-"));
                        })
                        .toList();
                for (Thread client : clients) {
                    client.join();
                }
                disk.longestSyncNanos(0);
                replicaLost = copies.replicaLost();
            }
        }

        /** Called under the lock of the engine. */
        private static Fault fault(Random random) {
            int drawn = random.nextInt(400);
            return drawn == 0 ? Fault.BROKEN : drawn < 40 ? Fault.FULL : Fault.NONE;
        }

        private void run(RecordedCopies copies, Random random, String name) {
            for (int step = 0; step < STEPS; step++) {
                int drawn = random.nextInt(20);
                if (drawn == 0) {
                    flush(random.nextBoolean() ? copies.primary() : copies.replica());
                } else {
                    RefreshPolicy refresh = drawn < 8 ? RefreshPolicy.IMMEDIATE : RefreshPolicy.NONE;
                    write(copies, operations(name + step + "-", random.nextInt(5)), refresh);
                }
            }
        }

        private static void flush(IndexShard shard) {
            try {
                shard.maintenance().flush();
            } catch (SearchException closed) {
                assertThat(closed).hasMessageContaining("not started");
            }
        }

        private void write(RecordedCopies copies, List<WriteOperation> operations, RefreshPolicy refresh) {
            ShardBulkResult result = copies.write(operations, refresh);
            int now = disk.events();
            for (int i = 0; i < operations.size(); i++) {
                String id = operations.get(i).getId();
                if (result.hasFailure() || result.getResults(i).hasFailure()) {
                    failed.add(id);
                } else {
                    acknowledged.add(new Acknowledged(now, result.getResults(i).getSeqNo(), id));
                }
            }
        }

        private static List<WriteOperation> operations(String prefix, int count) {
            return IntStream.range(0, count)
                    .mapToObj(i -> WriteOperation.newBuilder()
                            .setType(WriteOperation.Type.INDEX)
                            .setId(prefix + i)
                            .setSource(ByteString.copyFromUtf8("{\"n\":\"" + "x".repeat(i * 40) + "\"}"))
                            .build())
                    .toList();
        }

        void cut() throws IOException {
            List<Acknowledged> answers = new ArrayList<>(acknowledged);
            for (int i = 0; i < CUTS_PER_RUN; i++) {
                boolean atAnAnswer = random.nextBoolean() && !answers.isEmpty();
                int cut = atAnAnswer
                        ? answers.get(random.nextInt(answers.size())).events()
                        : begun + random.nextInt(disk.events() - begun + 1);
                RecordedDisk left = new RecordedDisk(Files.createDirectory(directory.resolve("cut-" + i)));
                disk.cut(cut, random, left);
                assertNothingLost(left, RecordedCopies.PRIMARY, cut);
                if (cut < replicaLost) {
                    assertNothingLost(left, RecordedCopies.REPLICA, cut);
                }
            }
        }

        private void assertNothingLost(RecordedDisk left, String copy, int cut) {
            String where = "seed " + seed + ", " + copy + ", cut after event " + cut;
            List<WriteOperation> found;
            try {
                found = RecordedCopies.promote(left, copy);
            } catch (AssertionError e) {
                throw new AssertionError(where, e);
            }
            for (Acknowledged answer : acknowledged) {
                if (answer.events() <= cut) {
                    assertThat(found.size()).as(where).isGreaterThan((int) answer.seqNo());
                    assertThat(found.get((int) answer.seqNo()).getId())
                            .as(where)
                            .isEqualTo(answer.id());
                }
            }
        }
    }
}
