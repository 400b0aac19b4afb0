package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damaged copies are reported, never reopened, and replaced if there is a good copy. */
class DamagedCopyTest extends ReplicatedShardFixture {
    private static final int DOCUMENTS = 40;

    private enum Damage {
        SEGMENT_FLIPPED("engine", ".seg") {
            @Override
            void to(Path file) throws IOException {
                flip(file);
            }
        },
        SEGMENT_TRUNCATED("engine", ".seg") {
            @Override
            void to(Path file) throws IOException {
                Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
            }
        },
        SEGMENT_MISSING("engine", ".seg") {
            @Override
            void to(Path file) throws IOException {
                Files.delete(file);
            }
        },
        COMMIT_FLIPPED("engine", "commit") {
            @Override
            void to(Path file) throws IOException {
                flip(file);
            }
        },
        COMMIT_MISSING("engine", "commit") {
            @Override
            void to(Path file) throws IOException {
                Files.delete(file);
            }
        },
        LOG_FLIPPED("translog", ".tlog") {
            @Override
            void to(Path file) throws IOException {
                flip(file);
            }
        },
        LOG_EMPTIED("translog", ".tlog") {
            @Override
            void to(Path file) throws IOException {
                Files.write(file, new byte[0]);
            }
        },
        LOG_MISSING("translog", "") {
            @Override
            void to(Path file) throws IOException {
                try (Stream<Path> files = Files.list(file.getParent())) {
                    for (Path log : files.toList()) {
                        Files.delete(log);
                    }
                }
            }
        },
        RECORD_FLIPPED("", "shard") {
            @Override
            void to(Path file) throws IOException {
                flip(file);
            }
        };

        private final String directory;
        private final String ending;

        Damage(String directory, String ending) {
            this.directory = directory;
            this.ending = ending;
        }

        abstract void to(Path file) throws IOException;

        void toCopy(Path shard) {
            try (Stream<Path> files = Files.list(shard.resolve(directory))) {
                to(files.filter(Files::isRegularFile)
                        .filter(file -> file.getFileName().toString().endsWith(ending))
                        .max(Comparator.comparingLong(file -> file.toFile().length()))
                        .orElseThrow());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static void flip(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 0x10;
            Files.write(file, bytes);
        }
    }

    @ParameterizedTest
    @EnumSource
    void damagedReplicaIsReplaced(Damage damage) throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        Copy replica = startReplica("b", "r");
        write(primary);
        replica.node().close();
        damage.toCopy(shard("b"));

        Copy again = start("b");
        String reason = master.awaitFailure("r");

        assertThat(reason).contains("corrupt_index_exception");
        assertThat(shard("b").resolve("corrupted")).exists();
        master.assign(again.id(), "r2", false);
        master.awaitStarted("r2");
        bulk(primary, index("after", "word"));
        expectDocuments(again);
        assertThat(get(again, "after").getFound()).isTrue();
        assertThat(shard("b").resolve("corrupted")).doesNotExist();
        assertThat(shard("b").resolve("damaged")).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void damagedOnlyCopyKeepsItsFilesAndIsNotReopened(Damage damage) throws Exception {
        startMaster(Map.of());
        Copy first = startPrimary("a", "p");
        write(first);
        first.node().close();
        Path saved = temporary.resolve("saved");
        copy(shard("a"), saved);
        damage.toCopy(shard("a"));

        Copy again = start("a");
        assertThat(master.awaitFailure("p")).contains("corrupt_index_exception");
        copy(saved, shard("a"));
        master.reopen(again.id(), "p");
        assertThat(master.awaitFailure("p")).contains("corrupt_index_exception", "corrupted");

        Files.delete(shard("a").resolve("corrupted"));
        again.node().close();
        Copy repaired = start("a");
        master.reopen(repaired.id(), "p");
        master.awaitStarted("p");
        expectDocuments(repaired);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG_FLIPPED", "LOG_EMPTIED"})
    void primaryWithDamagedLogCommitsAndFillsItsReplica(Damage damage) throws Exception {
        startMaster(Map.of("index.refresh_interval", "-1"));
        Copy primary = startPrimary("a", "p");
        for (int i = 0; i < DOCUMENTS; i++) {
            bulk(primary, index("d" + i, "word"));
        }
        damage.toCopy(shard("a"));

        Copy replica = start("b");
        master.assign(replica.id(), "r", false);

        master.awaitStarted("r");
        expectDocuments(replica);
    }

    @Test
    void primaryKeepsItsOperationsIfAReplicaHasNearlyCaughtUpWithADamagedLog() throws Exception {
        startMaster(Map.of("index.refresh_interval", "-1"));
        Copy primary = startPrimary("a", "p");
        for (int i = 0; i < DOCUMENTS; i++) {
            bulk(primary, index("d" + i, "word ".repeat(20_000))); // several batches come before the damage
        }
        Damage.LOG_FLIPPED.toCopy(shard("a"));

        Copy replica = start("b");
        master.assign(replica.id(), "r", false);
        assertThat(master.awaitFailure("r")).contains("translog is damaged");
        master.assign(replica.id(), "again", false);

        master.awaitStarted("again");
        expectDocuments(replica);
    }

    @Test
    void primaryCommitsBeforeAMissingLogFailsIt() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("a", "p");
        Path log = shard("a").resolve("translog");
        copy(log, temporary.resolve("empty"));
        write(primary);
        Files.move(log, temporary.resolve("lost"));

        assertThatThrownBy(() -> flush(primary)).hasMessageContaining("translog failed");

        master.awaitFailure("p");
        copy(temporary.resolve("empty"), log);
        master.reopen(primary.id(), "p");
        master.awaitStarted("p");
        expectDocuments(primary);
    }

    @Test
    @Tag("full")
    void primaryCommitsIfALargeLogGetsNoNextFile() throws Exception {
        startMaster(Map.of("index.refresh_interval", "-1"));
        Copy primary = startPrimary("a", "p");
        Path log = shard("a").resolve("translog");
        copy(log, temporary.resolve("empty"));
        write(primary);
        Files.createDirectories(log.resolve("translog-3.tlog/obstacle"));
        Random random = new Random(1);
        // Punctuation has no tokens, so the log is large before a merge leads to a flush.
        String marks = "!$%&()+,-./:;<=>?@[]^`{|}~";
        StringBuilder noise = new StringBuilder();
        random.ints(4 << 20, 0, marks.length()).forEach(mark -> noise.append(marks.charAt(mark)));

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        bulk(primary, index("large" + i, noise.toString()));
                    }
                })
                .hasMessageContaining("translog failed");

        master.awaitFailure("p");
        Files.move(log, temporary.resolve("lost"));
        copy(temporary.resolve("empty"), log);
        master.reopen(primary.id(), "p");
        master.awaitStarted("p");
        expectDocuments(primary);
    }

    @Test
    void primaryDoesNotSendDamagedFiles() throws Exception {
        startMaster(Map.of());
        Copy first = startPrimary("a", "p");
        write(first);
        flush(first);
        first.node().close(); // drops the operations that it has in memory for replicas
        Copy primary = start("a");
        flush(primary);
        Damage.SEGMENT_FLIPPED.toCopy(shard("a"));

        Copy replica = start("b");
        master.assign(replica.id(), "r", false);

        assertThat(master.awaitFailure("p")).contains("corrupt_index_exception");
        assertThat(shard("a").resolve("corrupted")).exists();
    }

    /** Some documents are committed on all copies, some are only in their logs. */
    private void write(Copy primary) {
        for (int i = 0; i < DOCUMENTS; i++) {
            bulk(primary, index("d" + i, "word" + i));
            if (i == DOCUMENTS / 2) {
                flush(primary);
            }
        }
    }

    private static void expectDocuments(Copy copy) {
        for (int i = 0; i < DOCUMENTS; i++) {
            assertThat(get(copy, "d" + i).getFound()).as("document %d", i).isTrue();
        }
    }

    private Path shard(String node) {
        return temporary
                .resolve(node)
                .resolve("indices")
                .resolve(FakeMaster.UUID)
                .resolve("0");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.write(target, Files.readAllBytes(file));
                }
            }
        }
    }
}
