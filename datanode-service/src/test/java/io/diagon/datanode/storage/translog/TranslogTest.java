package io.diagon.datanode.storage.translog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.script.sandbox.Sandbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TranslogTest {
    @TempDir
    Path directory;

    @Test
    void syncedOperationsSurviveTheProcess() {
        Translog log = open();
        log.sync(log.append(operations(0, 5)));
        log.append(operations(5, 7));

        assertThat(replayed(open(), -1)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(replayed(open(), 3)).containsExactly(4L, 5L, 6L);
    }

    @Test
    void largeBatchesAreCompressedInFramesThatAreDamagedAlone() throws IOException {
        List<WriteOperation> written = new ArrayList<>(operations(0, 30_000));
        written.set(
                10_000,
                written.get(10_000).toBuilder()
                        .setSource(ByteString.copyFrom(new byte[300_000]))
                        .build());
        try (Translog log = open()) {
            log.sync(log.append(written));
        }
        List<WriteOperation> replayed = new ArrayList<>();
        try (Translog log = open()) {
            log.replay(4_999, replayed::add);
        }
        assertThat(replayed).isEqualTo(written.subList(5_000, 30_000));
        byte[] bytes = Files.readAllBytes(file(1));
        assertThat(bytes.length)
                .isLessThan(written.stream()
                                .mapToInt(WriteOperation::getSerializedSize)
                                .sum()
                        / 2);

        bytes[100] ^= 1;
        Files.write(file(1), bytes);
        List<WriteOperation> saved = new ArrayList<>();
        DamagedLog.read(directory, saved::add);
        assertThat(saved).hasSizeBetween(20_000, 29_999).isEqualTo(written.subList(30_000 - saved.size(), 30_000));
    }

    @Test
    void aHugeOperationIsCopiedOnceForEachWriteAndRead() throws IOException {
        int bytes = 8 << 20;
        List<WriteOperation> written = new ArrayList<>(operations(0, 3));
        written.set(
                1,
                written.get(1).toBuilder()
                        .setSource(ByteString.copyFrom(new byte[bytes]))
                        .build());
        List<WriteOperation> replayed = new ArrayList<>();
        try (Translog log = open()) {
            long start = Sandbox.allocatedBytes();
            log.sync(log.append(written));
            log.replay(-1, replayed::add);
            assertThat(Sandbox.allocatedBytes() - start).isLessThan(3L * bytes);
        }
        assertThat(replayed.equals(written)).isTrue();
    }

    @Test
    void aFlippedBitCostsADamagedLogOneOperationAtMost() throws IOException {
        try (Translog log = open()) {
            log.append(operations(0, 3));
            log.roll();
            log.sync(log.append(operations(3, 6)));
        }
        for (Path file : List.of(file(1), file(2))) {
            byte[] bytes = Files.readAllBytes(file);
            for (int at = 0; at < bytes.length; at++) {
                byte[] damaged = bytes.clone();
                damaged[at] ^= (byte) (1 << at % 8);
                Files.write(file, damaged);
                List<Long> found = new ArrayList<>();
                DamagedLog.read(directory, operation -> found.add(operation.getSeqNo()));
                assertThat(found).as("byte %d of %s", at, file).isSorted().hasSizeBetween(5, 6);
            }
            Files.write(file, bytes);
        }
    }

    @Test
    void aDamagedLogNoticesThatItsEndIsMissing() throws IOException {
        try (Translog log = open()) {
            log.sync(log.append(operations(0, 3)));
            log.roll();
        }
        assertThat(DamagedLog.read(directory, _ -> {})).isFalse();
        for (Path file : List.of(file(1), file(2))) {
            byte[] bytes = Files.readAllBytes(file);
            for (int length = 0; length < bytes.length; length++) {
                Files.write(file, Arrays.copyOf(bytes, length));
                assertThat(DamagedLog.read(directory, _ -> {}))
                        .as("%d bytes of %s", length, file)
                        .isTrue();
            }
            Files.delete(file);
            assertThat(DamagedLog.read(directory, _ -> {})).isTrue();
            Files.write(file, bytes);
        }
    }

    @Test
    void unsyncedEndIsCutOff() throws IOException {
        Translog log = open();
        log.sync(log.append(operations(0, 3)));
        long synced = log.currentGenerationBytes();
        log.append(operations(3, 5));
        long full = log.currentGenerationBytes();
        byte[] bytes = Files.readAllBytes(file(1));
        log.close();

        for (long length = synced; length <= full; length++) {
            Files.write(file(1), Arrays.copyOf(bytes, (int) length));
            Translog reopened = open();
            List<Long> found = replayed(reopened, -1);
            assertThat(found).as("length %d", length).startsWith(0L, 1L, 2L).hasSizeBetween(3, 5);
            reopened.sync(reopened.append(operations(100, 101)));
            reopened.close();
            assertThat(replayed(open(), -1)).endsWith(100L);
            Files.write(directory.resolve(Checkpoint.FILE_NAME), new Checkpoint(1, 1, synced).encode());
        }
    }

    @Test
    void aGenerationOfAnUnknownFormatIsNeitherOpenedNorSalvaged() throws IOException {
        try (Translog log = open()) {
            log.sync(log.append(operations(0, 3)));
        }
        byte[] newer = ByteBuffer.wrap(Files.readAllBytes(file(1)))
                .put(RecordFormat.header(1, 77))
                .array();
        Files.write(file(1), newer);
        assertThatThrownBy(this::open).hasMessageContaining("does not read the format [77]");
        assertThatThrownBy(() -> DamagedLog.read(directory, _ -> {}))
                .hasMessageContaining("does not read the format [77]");
        assertThat(file(1)).hasBinaryContent(newer);
    }

    @Test
    void missingSyncedByteIsCorruption() throws IOException {
        Translog log = open();
        log.sync(log.append(operations(0, 3)));
        log.close();
        byte[] bytes = Files.readAllBytes(file(1));

        for (int length = 0; length < bytes.length; length++) {
            Files.write(file(1), Arrays.copyOf(bytes, length));
            assertCorrupt("length " + length);
        }
    }

    @Test
    void flippedSyncedBitIsCorruption() throws IOException {
        Translog log = open();
        log.sync(log.append(operations(0, 3)));
        log.roll();
        log.sync(log.append(operations(3, 5)));
        log.close();

        for (Path file : List.of(file(1), file(2), directory.resolve(Checkpoint.FILE_NAME))) {
            byte[] bytes = Files.readAllBytes(file);
            for (int i = 0; i < bytes.length; i++) {
                byte[] damaged = bytes.clone();
                damaged[i] ^= (byte) (1 << (i % 8));
                Files.write(file, damaged);
                assertCorrupt(file.getFileName() + " byte " + i);
            }
            Files.write(file, bytes);
        }
        assertThat(replayed(open(), -1)).hasSize(5);
    }

    @Test
    void cursorsAndTruncationsSplitCompressedRecords() {
        Translog log = open();
        log.append(operations(0, 1000));
        log.roll();
        log.append(operations(1000, 2000));
        LogCursor cursor = log.cursor();
        for (long seqNo : new long[] {1500, 700, 300, 1000}) {
            assertThat(LogRecords.operations(cursor.read(seqNo, 1).getFirst())
                            .getFirst()
                            .getSeqNo())
                    .isEqualTo(seqNo);
        }

        log.truncate(499);
        log.sync(log.append(operations(500, 501)));

        assertThat(log.cursor().read(501, 1)).isEmpty();
        assertThat(replayed(open(), 497)).containsExactly(498L, 499L, 500L);
    }

    @Test
    void committedGenerationsAreTrimmed() {
        Translog log = open();
        log.append(operations(0, 3));
        log.roll();
        log.append(operations(3, 6));
        log.roll();
        log.append(operations(6, 8));

        log.trim(4, 0, Long.MAX_VALUE);

        assertThat(file(1)).doesNotExist();
        assertThat(file(2)).exists();
        assertThat(log.stats().operations()).isEqualTo(5);
        assertThat(replayed(open(), 4)).containsExactly(5L, 6L, 7L);
        log.trim(5, 0, 2);
        assertThat(file(2)).as("the retained log has not seen it").exists();
        log.trim(5, 0, Long.MAX_VALUE);
        assertThat(file(2)).doesNotExist();
        assertThat(log.stats().uncommittedOperations()).isEqualTo(2);
    }

    @Test
    void manyTinyGenerationsAreNotRetained() {
        Translog log = open();
        for (int seqNo = 0; seqNo < 1100; seqNo++) {
            log.append(operations(seqNo, seqNo + 1));
            log.roll();
        }

        log.trim(49, Long.MAX_VALUE, Long.MAX_VALUE);

        assertThat(file(50)).doesNotExist();
        assertThat(file(51)).as("not committed").exists();
    }

    @Test
    void missingGenerationIsCorruption() throws IOException {
        Translog log = open();
        log.append(operations(0, 3));
        log.roll();
        log.close();
        Files.delete(file(1));

        assertCorrupt("missing generation");
    }

    @Test
    void logRejectsEverythingAfterAFailedSync() {
        FailingOpener opener = new FailingOpener();
        Translog log = Translog.open(directory, opener, (operations, nanos) -> {});
        log.sync(log.append(operations(0, 1)));
        opener.failing = true;
        long position = log.append(operations(1, 2));

        assertThatThrownBy(() -> log.sync(position)).isInstanceOf(SearchException.class);
        opener.failing = false;

        assertThatThrownBy(() -> log.sync(position)).hasMessageContaining("failed before");
        assertThatThrownBy(() -> log.append(operations(2, 3))).hasMessageContaining("failed before");
    }

    @Test
    void anUnchangedLogOpensWithoutASyncAndSyncsItsCheckpointWithTheFirstWrite() throws IOException {
        try (Translog log = Translog.open(directory, (operations, nanos) -> {})) {
            log.sync(log.append(operations(0, 1)));
        }
        FailingOpener opener = new FailingOpener();

        try (Translog log = Translog.open(directory, opener, (operations, nanos) -> {})) {
            assertThat(opener.synced).isEmpty();
            log.sync(log.append(operations(1, 2)));
            log.sync(log.append(operations(2, 3)));
        }

        Path generation = Generation.path(directory, 1);
        assertThat(opener.synced).containsExactly(generation, directory.resolve(Checkpoint.FILE_NAME), generation);
    }

    @Test
    void writersShareSyncs() throws Exception {
        AtomicInteger syncs = new AtomicInteger();
        Translog log = Translog.open(directory, (operations, nanos) -> syncs.incrementAndGet());
        int writers = 16;
        int rounds = 20;
        AtomicInteger seqNo = new AtomicInteger();
        CountDownLatch start = new CountDownLatch(1);
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int writer = 0; writer < writers; writer++) {

                running.add(executor.submit(() -> {
                    start.await();
                    for (int round = 0; round < rounds; round++) {
                        long position;
                        synchronized (seqNo) { // the write lock of a shard
                            position = log.append(operations(seqNo.get(), seqNo.incrementAndGet()));
                        }
                        log.sync(position);
                    }
                    return null;
                }));
            }
            start.countDown();
            for (Future<?> future : running) {
                future.get();
            }
        }

        assertThat(syncs.get()).isBetween(1, writers * rounds);
        assertThat(replayed(open(), -1))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, (long) writers * rounds).boxed().toList());
    }

    private void assertCorrupt(String what) {
        assertThatThrownBy(this::open)
                .as(what)
                .isInstanceOfSatisfying(
                        SearchException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_INDEX));
    }

    private Translog open() {
        return Translog.open(directory, (operations, nanos) -> {});
    }

    private Path file(long generation) {
        return Generation.path(directory, generation);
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
                        .setSource(ByteString.copyFromUtf8("{\"n\":" + seqNo + "}"))
                        .setSeqNo(seqNo)
                        .setVersion(1)
                        .setPrimaryTerm(1)
                        .build())
                .toList();
    }

    /** Files whose syncs fail on demand. */
    private static final class FailingOpener implements LogFile.Opener {
        private final List<Path> synced = new ArrayList<>();
        private volatile boolean failing;

        @Override
        public LogFile open(Path path) throws IOException {
            LogFile file = LogFile.open(path);
            return new LogFile() {
                @Override
                public void write(long position, byte[] bytes, int length) throws IOException {
                    file.write(position, bytes, length);
                }

                @Override
                public void sync() throws IOException {
                    if (failing) {
                        throw new IOException("disk is gone");
                    }
                    file.sync();
                    synced.add(path);
                }

                @Override
                public void truncate(long length) throws IOException {
                    file.truncate(length);
                }

                @Override
                public void close() throws IOException {
                    file.close();
                }
            };
        }
    }
}
