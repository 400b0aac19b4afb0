package io.diagon.azure;

import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobProperties;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlobInputStreamOptions;
import com.azure.storage.blob.options.BlockBlobCommitBlockListOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.options.BlockBlobStageBlockOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import io.diagon.storage.BlobStore;
import io.diagon.storage.ReloadableClient;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Blobs as block blobs of a container. The server checks each block against its MD5. */
record AzureBlobStore(ReloadableClient<BlobContainerClient> container, String prefix) implements BlobStore {
    /** The SDK keeps a block on the heap. Larger blocks need fewer requests, and more heap for each transfer. */
    private static final int BLOCK_BYTES = 4 << 20;

    private static final int MAX_BLOCKS = 50_000;

    private interface Call<T> {
        T send() throws IOException;
    }

    /** The SDK reports failures of the network by many unchecked classes. A missing container is no missing blob. */
    private static <T> T call(Call<T> request) throws IOException {
        try {
            return request.send();
        } catch (BlobStorageException refusal) {
            // Its message may quote the signature of the request.
            String reason =
                    "Azure responded with status [" + refusal.getStatusCode() + "] [" + refusal.getErrorCode() + "]";
            throw BlobErrorCode.BLOB_NOT_FOUND.equals(refusal.getErrorCode())
                    ? new NoSuchFileException(reason)
                    : new IOException(reason);
        } catch (RuntimeException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private BlockBlobClient blob(String name) {
        return container.get().getBlobClient(prefix + name).getBlockBlobClient();
    }

    @Override
    public void write(String name, byte[] content) throws IOException {
        put(name, content, new BlobRequestConditions());
    }

    @Override
    public void write(String name, Content content, LongConsumer beforePart) throws IOException {
        write(name, content, beforePart, new BlobRequestConditions());
    }

    private void write(String name, Content content, LongConsumer beforePart, BlobRequestConditions condition)
            throws IOException {
        long size = content.size();
        if (size <= BLOCK_BYTES) {
            put(name, part(content, 0, size, beforePart), condition);
            return;
        }
        List<String> ids = new ArrayList<>();
        long length = Math.max(BLOCK_BYTES, Math.ceilDiv(size, MAX_BLOCKS));
        for (long from = 0; from < size; from += length) {
            byte[] block = part(content, from, Math.min(size, from + length), beforePart);
            // All writers of a blob share its uncommitted blocks. Random ids keep their bytes apart.
            String id = Base64.getEncoder()
                    .encodeToString(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
            var stage = new BlockBlobStageBlockOptions(id, BinaryData.fromBytes(block)).setContentMd5(md5(block));
            call(() -> blob(name).stageBlockWithResponse(stage, null, Context.NONE));
            ids.add(id);
        }
        var commit = new BlockBlobCommitBlockListOptions(ids).setRequestConditions(condition);
        call(() -> blob(name).commitBlockListWithResponse(commit, null, Context.NONE));
    }

    private static byte[] part(Content content, long from, long to, LongConsumer beforePart) throws IOException {
        beforePart.accept(to - from);
        byte[] bytes = new byte[Math.toIntExact(to - from)];
        try (InputStream in = content.open(from, to)) {
            if (in.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new EOFException("the content is cut off");
            }
        }
        return bytes;
    }

    private void put(String name, byte[] content, BlobRequestConditions condition) throws IOException {
        var upload = new BlockBlobSimpleUploadOptions(BinaryData.fromBytes(content))
                .setContentMd5(md5(content))
                .setRequestConditions(condition);
        call(() -> blob(name).uploadWithResponse(upload, null, Context.NONE));
    }

    private static byte[] md5(byte[] bytes) {
        try {
            return MessageDigest.getInstance("MD5").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void rewrite(String name, LongFunction<Content> content, LongConsumer beforePart) throws IOException {
        BlobRequestConditions condition = new BlobRequestConditions();
        long size = 0;
        try {
            BlobProperties present = call(() -> blob(name).getProperties());
            condition.setIfMatch(present.getETag());
            size = present.getBlobSize();
        } catch (NoSuchFileException missing) {
            condition.setIfNoneMatch("*");
        }
        write(name, content.apply(size), beforePart, condition);
    }

    /** All blocks come from one version of the blob. A read fails if a writer replaces that version. */
    @Override
    public ReadableByteChannel read(String name, long from, long to) throws IOException {
        var range = new BlobInputStreamOptions()
                .setRange(new BlobRange(from, to - from))
                .setBlockSize(Math.clamp(to - from, 1, BLOCK_BYTES));
        return Channels.newChannel(new FilterInputStream(call(() -> blob(name).openInputStream(range))) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return call(() -> in.read(bytes, offset, length));
            }

            // The stream holds only a buffer. Closing it could make an interrupting thread wait for a running read.
            @Override
            public void close() {}
        });
    }

    @Override
    public List<Blob> list(String directory, Predicate<Blob> isWanted) throws IOException {
        var listing = new ListBlobsOptions()
                .setPrefix(BlobStore.listedPrefix(prefix, directory))
                .setMaxResultsPerPage(1000)
                .setDetails(new BlobListDetails().setRetrieveMetadata(true));
        return call(() -> container.get().listBlobs(listing, null).stream()
                .filter(item -> !isDirectory(item))
                .map(item -> new Blob(
                        item.getName().substring(prefix.length()),
                        item.getProperties().getContentLength(),
                        ""))
                .filter(isWanted)
                .toList());
    }

    /** An account with a hierarchical namespace lists its directories as blobs. */
    private static boolean isDirectory(BlobItem item) {
        return item.getMetadata() != null && item.getMetadata().containsKey("hdi_isfolder");
    }

    /** Azure deletes uncommitted blocks after a week. */
    @Override
    public List<Blob> listUploads() {
        return List.of();
    }

    @Override
    public void delete(List<Blob> blobs) throws IOException {
        for (Blob blob : blobs) {
            call(() -> blob(blob.name()).deleteIfExists());
        }
    }

    @Override
    public void reloadCredentials() throws IOException {
        container.reload();
    }

    /** The client has no such method. Its connections end when it is collected. */
    @Override
    public void close() {}
}
