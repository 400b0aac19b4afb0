package io.diagon.datanode.storage.translog;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.replication.RetainedRange;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetainedLogTest {
    private static final RetainedLog.Limits LIMITS = new RetainedLog.Limits(Duration.ofMillis(800), Long.MAX_VALUE);

    @TempDir
    Path directory;

    /** A copy whose operation n has the time 10 n. */
    private final class Copy implements AutoCloseable {
        final Path path;
        final Translog translog;
        RetainedLog log;
        long last = -1;

        Copy(String name) {
            path = directory.resolve(name);
            translog = Translog.open(path, (_, _) -> {});
            log = new RetainedLog(translog, () -> last);
            log.follow(LIMITS);
        }

        void writeAndFlush(int operations) {
            for (int i = 0; i < operations; i++) {
                last++;
                translog.appendRecords(LogRecords.of(
                        List.of(WriteOperation.newBuilder().setSeqNo(last).build()), 10 * last));
            }
            translog.roll();
            translog.trim(last, 0, log.retain(last, LIMITS));
        }

        /** The operations up to the first gap. */
        List<Long> read(long first) {
            List<Long> found = new ArrayList<>();
            while (found.addAll(log.read(first + found.size(), last, 20, _ -> {}).stream()
                    .map(LogRecord::getFirstSeqNo)
                    .toList())) {
                assertThat(found.getLast()).isEqualTo(first + found.size() - 1);
            }
            return found;
        }

        List<Path> files() throws IOException {
            try (Stream<Path> all = Files.list(path.resolve("retained"))) {
                return all.filter(file -> file.toString().endsWith(".tlog"))
                        .sorted()
                        .toList();
            }
        }

        @Override
        public void close() throws IOException {
            translog.close();
        }
    }

    @Test
    void smallGenerationsShareFilesWhichOutliveARestartAndExpire() throws IOException {
        try (Copy copy = new Copy("a")) {
            IntStream.range(0, 20).forEach(_ -> copy.writeAndFlush(2));
            assertThat(copy.files()).hasSize(4);
            copy.log = new RetainedLog(copy.translog, () -> copy.last);
            assertThat(copy.read(0)).hasSize(40);
            assertThat(copy.log.seqNoAt(245, copy.last)).hasValue(25);

            copy.log.expire(200, Long.MAX_VALUE);
            assertThat(copy.read(19)).isEmpty();
            assertThat(copy.read(20)).hasSize(20);
            assertThat(copy.log.seqNoAt(190, copy.last)).isEmpty();
            assertThat(copy.log.seqNoAt(191, copy.last)).hasValue(20);
        }
    }

    @Test
    void aDamagedFileEndsTheLogBeforeIt() throws IOException {
        try (Copy copy = new Copy("a")) {
            IntStream.range(0, 3).forEach(_ -> copy.writeAndFlush(10));
            Path file = copy.files().get(1);
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
            assertThat(copy.read(0)).hasSizeLessThan(20);
            assertThat(copy.log.range().orElseThrow().getFirstSeqNo()).isEqualTo(20);
        }
    }

    @Test
    void aReplicaAsksOnlyForTheGapOfItsAbsence() throws IOException {
        try (Copy primary = new Copy("a");
                Copy replica = new Copy("b")) {
            IntStream.range(0, 4).forEach(_ -> primary.writeAndFlush(10));
            replica.writeAndFlush(12);
            replica.last = 32;
            replica.writeAndFlush(7);
            RetainedRange range = primary.log.range().orElseThrow();
            List<Long> asked = new ArrayList<>();
            for (OptionalLong missing = replica.log.fill(range, List.of()); missing.isPresent(); ) {
                asked.add(missing.getAsLong());
                missing = replica.log.fill(range, primary.log.read(missing.getAsLong(), primary.last, 9999, _ -> {}));
            }
            assertThat(asked).containsExactly(12L, 20L, 30L);
            assertThat(replica.read(0)).hasSize(40);

            replica.log.expire(0, 0);
            assertThat(replica.log.fill(range, List.of())).isEmpty();
        }
    }
}
