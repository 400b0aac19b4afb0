package io.diagon.datanode.storage.translog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.datanode.base.disk.RecordedDisk;
import io.diagon.error.SearchException;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TranslogPowerLossTest {
    private static final int CUTS = 100;
    private static final int STEPS = 120;

    @TempDir
    Path directory;

    private final long seed = Suite.seed();
    private final Random random = new Random(seed);
    /** The durable state after a number of disk events. */
    private final List<Moment> moments = new ArrayList<>(List.of(new Moment(0, -1, -1)));

    /**
     * @param acknowledged the last operation whose sync had returned
     * @param forgotten the last operation that the log was allowed to drop
     */
    private record Moment(int events, long acknowledged, long forgotten) {}

    private long written = -1;
    private long acknowledged = -1;
    private long forgotten = -1;

    /** A truncation does not lower it. */
    private long highestWritten = -1;

    @Test
    void acknowledgedOperationsSurviveAPowerFailureDuringAppends() throws IOException {
        run(0, 0);
    }

    @Test
    void acknowledgedOperationsSurviveAPowerFailureDuringRollTrimAndTruncation() throws IOException {
        run(3, 0);
    }

    @Test
    void reopenedLogIsDurableAfterAFailedSync() throws IOException {
        run(3, 2);
    }

    /**
     * @param changes of ten steps, how many start, trim or truncate a generation
     * @param failures of ten steps, how many are preceded by a failing sync
     */
    private void run(int changes, int failures) throws IOException {
        RecordedDisk disk = new RecordedDisk(Files.createDirectory(directory.resolve("disk")));
        Translog log = open(disk);
        for (int step = 0; step < STEPS; step++) {
            if (random.nextInt(10) < failures) {
                disk.failSync(random.nextInt(4));
            }
            try {
                if (random.nextInt(10) < changes) {
                    change(log, disk);
                } else {
                    append(log, disk);
                }
            } catch (SearchException syncFailed) {
                log.close();
                log = reopen(disk);
            }
        }
        log.close();
        for (int i = 0; i < CUTS; i++) {
            int cut = random.nextInt(disk.events() + 1);
            RecordedDisk left = new RecordedDisk(Files.createDirectory(directory.resolve("cut-" + i)));
            disk.cut(cut, random, left);
            assertNothingLost(left, cut);
        }
    }

    private static Translog open(RecordedDisk disk) {
        return Translog.open(disk.root(), disk, (operations, nanos) -> {});
    }

    /** Reopens the log after a failed sync. All operations that it has then count as durable. */
    private Translog reopen(RecordedDisk disk) {
        disk.failSync(-1);
        Translog log = open(disk);
        log.syncAll();
        written = forgotten + replayed(log, forgotten).size();
        acknowledged = written;
        moments.add(new Moment(disk.events(), acknowledged, forgotten));
        return log;
    }

    private void append(Translog log, RecordedDisk disk) {
        long next = written + 1 + random.nextInt(5);
        long position = log.append(operations(written + 1, next + 1));
        written = next;
        highestWritten = Math.max(highestWritten, written);
        if (random.nextInt(3) > 0) {
            log.sync(position);
            acknowledged = written;
            moments.add(new Moment(disk.events(), acknowledged, forgotten));
        }
    }

    private void change(Translog log, RecordedDisk disk) {
        if (written > forgotten && random.nextInt(3) == 0) {
            written = random.nextLong(forgotten, written);
            acknowledged = Math.min(acknowledged, written);
            moments.add(new Moment(disk.events(), acknowledged, forgotten));
            log.truncate(written);
        } else if (random.nextBoolean()) {
            log.roll();
            acknowledged = written;
            moments.add(new Moment(disk.events(), acknowledged, forgotten));
        } else {
            forgotten = Math.max(forgotten, random.nextLong(acknowledged + 2) - 1);
            moments.add(new Moment(disk.events(), acknowledged, forgotten));
            log.trim(forgotten, 0, Long.MAX_VALUE);
        }
    }

    private void assertNothingLost(RecordedDisk left, int cut) throws IOException {
        Moment moment = moments.stream()
                .filter(candidate -> candidate.events() <= cut)
                .reduce((first, second) -> second)
                .orElseThrow();
        List<Long> found;
        try (Translog log = open(left)) {
            found = replayed(log, moment.forgotten());
            assertThat(found)
                    .as("seed %d, cut after event %d", seed, cut)
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(moment.forgotten() + 1, moment.forgotten() + found.size())
                                    .boxed()
                                    .toList());
            assertThat(moment.forgotten() + found.size())
                    .as("seed %d, cut after event %d: last operation", seed, cut)
                    .isBetween(moment.acknowledged(), highestWritten);
            log.sync(log.append(operations(written + 100, written + 101)));
        }
        try (Translog again = open(left)) {
            found.add(written + 100);
            assertThat(replayed(again, moment.forgotten())).isEqualTo(found);
        }
    }

    private static List<Long> replayed(Translog log, long committed) {
        List<Long> seqNos = new ArrayList<>();
        log.replay(committed, operation -> seqNos.add(operation.getSeqNo()));
        return seqNos;
    }

    private static List<WriteOperation> operations(long from, long to) {
        return LongStream.range(from, to)
                .mapToObj(seqNo -> WriteOperation.newBuilder()
                        .setType(WriteOperation.Type.INDEX)
                        .setId("id-" + seqNo)
                        .setSource(ByteString.copyFromUtf8("{\"n\":\"" + "x".repeat((int) (seqNo % 300)) + "\"}"))
                        .setSeqNo(seqNo)
                        .setVersion(1)
                        .setPrimaryTerm(1)
                        .build())
                .toList();
    }
}
