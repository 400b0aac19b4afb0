package io.diagon.migration.snapshot;

import io.diagon.client.Response;
import io.diagon.client.Retries;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.storage.BlobStore;
import io.diagon.storage.FileBlobStore;
import io.diagon.storage.S3BlobStore;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.store.ByteBuffersDataInput;
import org.apache.lucene.store.ByteBuffersIndexInput;
import org.apache.lucene.store.IndexInput;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.smile.SmileMapper;

/**
 * A snapshot repository in a directory or a bucket. Thread-safe.
 *
 * @param store the whole bucket, because OpenSearch may put a hash before the base path
 * @param basePath empty, or with a slash at its end
 */
public record Repository(BlobStore store, String basePath) implements AutoCloseable {
    private static final byte[] DEFLATE = {'D', 'F', 'L', 0};
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);

    /**
     * @param location a directory, or {@code s3://bucket/base/path}
     * @param s3Settings as those of a repository of the type {@code s3}
     */
    public static Repository open(String location, Map<String, String> s3Settings) {
        if (!location.startsWith("s3://")) {
            Path directory = Path.of(location).toAbsolutePath().normalize();
            if (!Files.isDirectory(directory)) {
                throw new MigrationFailure("the repository is no directory of this machine [" + directory + "]");
            }
            return new Repository(new FileBlobStore(directory, _ -> {}), "");
        }
        String[] bucketAndPath = (location.substring("s3://".length()) + "/").split("/+", 2);
        Map<String, String> settings = new HashMap<>(s3Settings);
        settings.put("bucket", bucketAndPath[0]);
        settings.putIfAbsent("path_style_access", Boolean.toString(settings.containsKey("endpoint")));
        return new Repository(new S3BlobStore(settings, "", _ -> {}), bucketAndPath[1].replaceAll("/+", "/"));
    }

    /** The list of all snapshots and indices: the blob {@code index-N} with the highest N. */
    JsonNode readRoot() throws IOException {
        try {
            long latest = ByteBuffer.wrap(read(basePath + "index.latest")).getLong();
            return Response.JSON.readTree(read(basePath + "index-" + latest));
        } catch (NoSuchFileException optionalOrStale) {
            String prefix = basePath + "index-";
            long latest = store
                    .list(basePath.replaceFirst("/$", ""), blob -> blob.name().matches(Pattern.quote(prefix) + "\\d+"))
                    .stream()
                    .mapToLong(blob -> Long.parseLong(blob.name().substring(prefix.length())))
                    .max()
                    .orElseThrow(
                            () -> new MigrationFailure("the repository has no snapshots: it lacks a blob index-N"));
            return Response.JSON.readTree(read(prefix + latest));
        }
    }

    byte[] read(String blob) throws IOException {
        return read(store, blob, 0, Long.MAX_VALUE);
    }

    /**
     * The client of a bucket repeats a request, but not a response that breaks off. This method does.
     *
     * @param to exclusive, or {@link Long#MAX_VALUE} for the end of the blob
     * @throws NoSuchFileException if the blob does not exist
     */
    static byte[] read(BlobStore store, String blob, long from, long to) throws IOException {
        Supplier<byte[]> attempt = () -> {
            try (InputStream content = Channels.newInputStream(store.read(blob, from, to))) {
                byte[] bytes = content.readNBytes((int) Math.min(to - from, Integer.MAX_VALUE));
                if (to != Long.MAX_VALUE && bytes.length != to - from) {
                    throw new EOFException("a blob is too short [" + blob + "]");
                }
                return bytes;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };
        Predicate<Throwable> isTransient = failure -> failure instanceof UncheckedIOException
                && !(failure.getCause() instanceof NoSuchFileException || store instanceof FileBlobStore);
        try {
            return new Retries(RETRY_TIME, () -> false).until(attempt, _ -> true, isTransient);
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /**
     * A blob of metadata has Lucene's header, Smile and Lucene's footer. After the bytes {@code DFL\0}, the Smile is
     * deflated.
     */
    JsonNode readMetadata(String blob) throws IOException {
        byte[] bytes = read(blob);
        IndexInput input = new ByteBuffersIndexInput(new ByteBuffersDataInput(List.of(ByteBuffer.wrap(bytes))), blob);
        CodecUtil.checksumEntireFile(input);
        input.seek(Integer.BYTES);
        int start = CodecUtil.headerLength(input.readString());
        InputStream content = new ByteArrayInputStream(bytes, start, bytes.length - start - CodecUtil.footerLength());
        if (!Arrays.equals(bytes, start, start + DEFLATE.length, DEFLATE, 0, DEFLATE.length)) {
            return SmileMapper.shared().readTree(content);
        }
        content.skipNBytes(DEFLATE.length);
        try (Inflater inflater = new Inflater(true)) {
            return SmileMapper.shared().readTree(new InflaterInputStream(content, inflater));
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
