package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.files.OptionalModule;
import io.diagon.storage.BlobStore;
import io.diagon.storage.FileBlobStore;
import io.diagon.storage.S3BlobStore;
import io.diagon.testing.Tools;
import io.diagon.testing.UnreliableS3;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of store keeps the contract of {@link BlobStore}. */
class BlobStoreTest {
    /** More than two parts. */
    private static final int LARGE = 9 << 20;

    @TempDir
    private Path directory;

    @Test
    void ofFiles() throws IOException {
        check(new FileBlobStore(directory, _ -> {}));
    }

    @Test
    void ofObjects() throws Exception {
        Tools.requirePrograms("minio");
        try (UnreliableS3 s3 = new UnreliableS3(directory);
                BlobStore store = new S3BlobStore(s3.settings(), "", _ -> {})) {
            s3.setReliable(true);
            check(store);
        }
    }

    @Test
    @Tag("full")
    void ofAzure() throws IOException {
        checkModule("azure", "container", CloudEmulators.azureContainer());
    }

    @Test
    @Tag("full")
    void ofGoogle() throws IOException {
        checkModule("gcs", "bucket", CloudEmulators.googleBucket());
    }

    @Test
    @Tag("full")
    void azureReadsItsKeyAgain() throws IOException {
        Map<String, String> settings = Map.of("container", CloudEmulators.azureContainer());
        String valid = System.getProperty("AZURE_STORAGE_CONNECTION_STRING");
        Path file = Files.writeString(directory.resolve("key"), valid.replace("AccountKey=A", "AccountKey=B"));
        System.setProperty("AZURE_STORAGE_CONNECTION_STRING_FILE", file.toString());
        try (BlobStore store = OptionalModule.load(BlobStore.Factory.class, StandaloneCluster.module("azure"))
                .open(settings, "", _ -> {})) {
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("403");
            Files.writeString(file, valid);
            store.reloadCredentials();
            Files.writeString(file, "malformed");
            assertThatThrownBy(store::reloadCredentials).isInstanceOf(IOException.class);
            assertThat(store.list("")).isEmpty();
        } finally {
            System.clearProperty("AZURE_STORAGE_CONNECTION_STRING_FILE");
        }
    }

    private static void checkModule(String type, String setting, String bucket) throws IOException {
        BlobStore.Factory module = OptionalModule.load(BlobStore.Factory.class, StandaloneCluster.module(type));
        Set<BlobStore.Request> requests = ConcurrentHashMap.newKeySet();
        try (BlobStore store = module.open(Map.of(setting, bucket, "base_path", "/base/"), "own", requests::add);
                BlobStore lost = module.open(Map.of(setting, "missing"), "", _ -> {})) {
            store.reloadCredentials();
            check(store);
            assertThat(requests).containsExactlyInAnyOrder(BlobStore.Request.values());
            assertThatThrownBy(() -> read(lost, "blob", 0, 1))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> lost.list("")).isInstanceOf(IOException.class);
        }
    }

    private static void check(BlobStore store) throws IOException {
        checkRewrites(store);
        for (int size : List.of(0, 100, LARGE)) {
            String name = "ab/+ %" + size;
            Noise content = new Noise(size);
            store.write(name, new byte[] {1});
            store.write(name, content, _ -> {});
            assertThatThrownBy(() -> store.write(name, new Noise(LARGE + 1), cancelAfter(LARGE)))
                    .isInstanceOf(CancellationException.class);
            assertThat(read(store, name, 0, Long.MAX_VALUE)).isEqualTo(content.bytes(0, size));
            if (size > 0) {
                assertThat(read(store, name, 7, size - 9)).isEqualTo(content.bytes(7, size - 9));
                assertThat(read(store, name, size - 9, size + 9)).isEqualTo(content.bytes(size - 9, size));
            }
            List<BlobStore.Blob> blobs = List.of(new BlobStore.Blob(name, size, ""));
            assertThat(store.list("ab")).isEqualTo(blobs);
            assertThat(store.list("a")).hasSize(1);
            store.delete(blobs);
            store.delete(blobs);
            assertThatThrownBy(() -> store.read(name, 0, 1)).isInstanceOf(NoSuchFileException.class);
        }
    }

    private static LongConsumer cancelAfter(long bytes) {
        AtomicLong sent = new AtomicLong();
        return part -> {
            if (sent.addAndGet(part) > bytes) {
                throw new CancellationException();
            }
        };
    }

    private static byte[] read(BlobStore store, String name, long from, long to) throws IOException {
        try (InputStream in = Channels.newInputStream(store.read(name, from, to))) {
            return in.readNBytes(Math.clamp(to - from, 0, Integer.MAX_VALUE));
        }
    }

    /** Two shards may repair the same blob. The slower one must not undo the work of the other. */
    private static void checkRewrites(BlobStore store) throws IOException {
        for (long size = 1; size <= 2; size++) {
            assertThatThrownBy(() -> store.rewrite("a/blob", _ -> new Noise(9), _ -> grow(store)))
                    .isInstanceOf(IOException.class);
            assertThat(store.list("a")).extracting(BlobStore.Blob::bytes).containsExactly(size);
        }
    }

    private static void grow(BlobStore store) {
        try {
            store.rewrite("a/blob", size -> new Noise(size + 1), _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Noise(long size) implements BlobStore.Content {
        @Override
        public InputStream open(long from, long to) {
            return new ByteArrayInputStream(bytes(from, to));
        }

        byte[] bytes(long from, long to) {
            byte[] bytes = new byte[(int) (to - from)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) ((size + from + i) % 251);
            }
            return bytes;
        }
    }
}
