package io.diagon.gcs;

import com.google.cloud.ReadChannel;
import com.google.cloud.WriteChannel;
import com.google.cloud.storage.BlobId;
import com.google.cloud.storage.BlobInfo;
import com.google.cloud.storage.Storage;
import com.google.cloud.storage.Storage.BlobListOption;
import com.google.cloud.storage.Storage.BlobTargetOption;
import com.google.cloud.storage.Storage.BlobWriteOption;
import com.google.cloud.storage.StorageException;
import io.diagon.storage.BlobStore;
import io.diagon.storage.ReloadableClient;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Blobs as objects of a bucket. The server checks each upload against its CRC32C.
 *
 * @param requests hears of each operation, and not of its repetitions. Google charges once for all parts of an upload.
 */
record GcsBlobStore(
        ReloadableClient<Storage> client, String bucket, String prefix, Consumer<BlobStore.Request> requests)
        implements BlobStore {
    /** The client keeps a part on the heap. Larger parts need fewer requests, and more heap for each upload. */
    private static final int PART_BYTES = 4 << 20;

    private interface Call<T> {
        T send() throws IOException;
    }

    private <T> T call(Request kind, Call<T> request) throws IOException {
        requests.accept(kind);
        try {
            return request.send();
        } catch (StorageException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    /** A server may leave out a size of 0. */
    private static long size(BlobInfo object) {
        return Objects.requireNonNullElse(object.getSize(), 0L);
    }

    private BlobId id(String name) {
        return BlobId.of(bucket, prefix + name);
    }

    @Override
    public void write(String name, byte[] content) throws IOException {
        call(
                Request.PUT,
                () -> client.get()
                        .create(BlobInfo.newBuilder(id(name)).build(), content, BlobTargetOption.disableGzipContent()));
    }

    @Override
    public void write(String name, Content content, LongConsumer beforePart) throws IOException {
        upload(name, content, beforePart, BlobWriteOption.crc32cMatch());
    }

    @Override
    public void rewrite(String name, LongFunction<Content> content, LongConsumer beforePart) throws IOException {
        BlobInfo present = call(Request.GET, () -> client.get().get(id(name)));
        upload(
                name,
                content.apply(present == null ? 0 : size(present)),
                beforePart,
                BlobWriteOption.crc32cMatch(),
                present == null
                        ? BlobWriteOption.doesNotExist()
                        : BlobWriteOption.generationMatch(present.getGeneration()));
    }

    private void upload(String name, Content content, LongConsumer beforePart, BlobWriteOption... options)
            throws IOException {
        BlobInfo object = BlobInfo.newBuilder(id(name))
                .setCrc32cFromHexString(checksum(content))
                .build();
        call(Request.PUT, () -> {
            // Closing the writer publishes the object, so a failure must leave it open.
            WriteChannel writer = client.get().writer(object, options);
            writer.setChunkSize(Math.clamp(content.size(), 1, PART_BYTES));
            for (long from = 0; from < content.size(); from += PART_BYTES) {
                long to = Math.min(content.size(), from + PART_BYTES);
                beforePart.accept(to - from);
                try (InputStream part = content.open(from, to)) {
                    if (part.transferTo(Channels.newOutputStream(writer)) < to - from) {
                        throw new EOFException("the content is cut off");
                    }
                }
            }
            writer.close();
            return object;
        });
    }

    private static String checksum(Content content) throws IOException {
        try (var in = new CheckedInputStream(content.open(0, content.size()), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return "%08x".formatted(in.getChecksum().getValue());
        }
    }

    /** The client sends its request at the first read, so this method reads one byte ahead. */
    @Override
    public ReadableByteChannel read(String name, long from, long to) throws IOException {
        ReadChannel reader = client.get().reader(id(name)).limit(to);
        reader.seek(from);
        requests.accept(Request.GET);
        reader.setChunkSize(0); // no buffer
        ByteBuffer first = ByteBuffer.allocate(1);
        try {
            reader.read(first);
            return new OpenRead(first.flip(), reader);
        } catch (IOException failure) {
            reader.close();
            if (failure.getCause() instanceof StorageException refusal
                    && refusal.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                // A missing bucket has the same status, and proves no loss of a blob. The listing then fails.
                var _ = list(name);
                throw new NoSuchFileException(name);
            }
            throw failure;
        }
    }

    /** With a channel of the JDK, an interrupting thread would close the reader, and so wait for its read. */
    private record OpenRead(ByteBuffer first, ReadChannel rest) implements ReadableByteChannel {
        @Override
        public int read(ByteBuffer target) throws IOException {
            if (first.hasRemaining() && target.hasRemaining()) {
                target.put(first);
                return 1;
            }
            return rest.isOpen() ? rest.read(target) : -1;
        }

        @Override
        public boolean isOpen() {
            return rest.isOpen();
        }

        @Override
        public void close() {
            rest.close();
        }
    }

    @Override
    public List<Blob> list(String directory, Predicate<Blob> isWanted) throws IOException {
        BlobListOption start = BlobListOption.prefix(BlobStore.listedPrefix(prefix, directory));
        return call(
                Request.LIST,
                () -> client.get()
                        .list(bucket, start)
                        .streamAll()
                        .map(object -> new Blob(object.getName().substring(prefix.length()), size(object), ""))
                        .filter(isWanted)
                        .toList());
    }

    /** Google deletes unfinished uploads after a week. */
    @Override
    public List<Blob> listUploads() {
        return List.of();
    }

    @Override
    public void delete(List<Blob> blobs) throws IOException {
        for (Blob blob : blobs) {
            call(Request.DELETE, () -> client.get().delete(id(blob.name())));
        }
    }

    @Override
    public void reloadCredentials() throws IOException {
        client.reload();
    }

    /** The connections belong to the pool of the JDK. */
    @Override
    public void close() {}
}
