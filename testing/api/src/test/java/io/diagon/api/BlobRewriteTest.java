package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.storage.BlobStore;
import io.diagon.storage.FileBlobStore;
import io.diagon.storage.S3BlobStore;
import io.diagon.testing.Tools;
import io.diagon.testing.UnreliableS3;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two shards may repair the same blob. The slower one must not undo the work of the other. */
class BlobRewriteTest {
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

    private static void check(BlobStore store) throws IOException {
        for (long size = 1; size <= 2; size++) {
            assertThatThrownBy(() -> store.rewrite("a/blob", _ -> new Zeros(9), _ -> grow(store)))
                    .isInstanceOf(IOException.class);
            assertThat(store.list("a")).extracting(BlobStore.Blob::bytes).containsExactly(size);
        }
    }

    private static void grow(BlobStore store) {
        try {
            store.rewrite("a/blob", size -> new Zeros(size + 1), _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Zeros(long size) implements BlobStore.Content {
        @Override
        public InputStream open(long from, long to) {
            return new ByteArrayInputStream(new byte[(int) (to - from)]);
        }
    }
}
