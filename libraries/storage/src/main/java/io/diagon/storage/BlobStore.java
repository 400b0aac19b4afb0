package io.diagon.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ReadableByteChannel;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Named sequences of bytes. Names are paths with slashes. A blob is durable when its write returns. Thread-safe. */
public interface BlobStore extends AutoCloseable {
    /** @param uploadId set if this is an upload that was never completed */
    record Blob(String name, long bytes, String uploadId) {}

    /** The bytes of a blob to write. They may be read more than once. */
    interface Content {
        long size();

        /** The bytes in [from, to). */
        InputStream open(long from, long to);
    }

    /** Buckets charge by these kinds of requests. A listing costs as much as a PUT. */
    enum Request {
        GET,
        PUT,
        LIST,
        DELETE
    }

    /** The service of an optional module. */
    interface Factory {
        /**
         * Sends no request.
         *
         * @param directory below the base path
         * @param requests hears of each request
         * @throws IOException if the node has no usable credentials
         */
        BlobStore open(Map<String, String> settings, String directory, Consumer<Request> requests) throws IOException;
    }

    /** Readers see the whole blob or none. */
    void write(String name, byte[] content) throws IOException;

    /**
     * Readers see the whole blob, or the one that it replaces. A crash may leave an incomplete upload.
     *
     * @param beforePart gets the size of each part; it may wait or throw
     */
    void write(String name, Content content, LongConsumer beforePart) throws IOException;

    /**
     * Like a write, but fails if another writer changes the blob meanwhile.
     *
     * @param content gets the present size of the blob, or 0 if it is missing. It may read the blob.
     */
    void rewrite(String name, LongFunction<Content> content, LongConsumer beforePart) throws IOException;

    /**
     * Reads the bytes in [from, to). The channel may continue after them, and ends early if the blob is shorter.
     *
     * @throws NoSuchFileException if there is no such blob
     */
    ReadableByteChannel read(String name, long from, long to) throws IOException;

    /** @param directory without a slash at its end, and empty for the root; blobs in its subdirectories are included */
    default List<Blob> list(String directory) throws IOException {
        return list(directory, _ -> true);
    }

    /** Only the wanted blobs take memory. */
    List<Blob> list(String directory, Predicate<Blob> isWanted) throws IOException;

    /** The start of the names of all objects that {@link #list} finds in a bucket. */
    static String listedPrefix(String rootPrefix, String directory) {
        return directory.isEmpty() ? rootPrefix : rootPrefix + directory + "/";
    }

    /** Uploads that were never completed. They take space, but are no blobs. */
    List<Blob> listUploads() throws IOException;

    /** Fails if a store that had blobs is away as a whole. Its blobs then look missing, but are not lost. */
    default void requireMounted() throws IOException {}

    /** Reads the credentials again. After a failure, the earlier ones stay in use. */
    default void reloadCredentials() throws IOException {}

    /** Missing blobs are ignored. */
    void delete(List<Blob> blobs) throws IOException;

    @Override
    void close();
}
