package io.diagon.migration.snapshot;

import io.diagon.storage.BlobStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.lucene.store.BaseDirectory;
import org.apache.lucene.store.ByteBuffersDataInput;
import org.apache.lucene.store.ByteBuffersIndexInput;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.NoLockFactory;
import tools.jackson.databind.JsonNode;

/** The files of a shard in a snapshot, as a directory that Lucene can read. One thread uses it. */
final class BlobDirectory extends BaseDirectory {
    private final BlobStore store;
    private final String path;
    private final Map<String, JsonNode> files = new TreeMap<>();

    /** @param listed the member {@code files} of the shard's {@code snap-UUID.dat} */
    BlobDirectory(BlobStore store, String path, JsonNode listed) {
        super(NoLockFactory.INSTANCE);
        this.store = store;
        this.path = path;
        listed.forEach(file -> files.put(file.path("physical_name").asString(), file));
    }

    private JsonNode file(String name) throws NoSuchFileException {
        JsonNode file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(path + name);
        }
        return file;
    }

    @Override
    public String[] listAll() {
        return files.keySet().toArray(String[]::new);
    }

    @Override
    public long fileLength(String name) throws IOException {
        return file(name).path("length").asLong();
    }

    /** A file with a name {@code v__…} has no blob: its bytes are in the list. */
    @Override
    public IndexInput openInput(String name, IOContext context) throws IOException {
        JsonNode file = file(name);
        String blob = file.path("name").asString();
        if (blob.startsWith("v__")) {
            ByteBuffer bytes = ByteBuffer.wrap(file.path("meta_hash").binaryValue());
            return new ByteBuffersIndexInput(new ByteBuffersDataInput(List.of(bytes)), name);
        }
        long length = fileLength(name);
        return new BlobChunks(store, path + blob, length, file.path("part_size").asLong(Long.MAX_VALUE));
    }

    @Override
    public Set<String> getPendingDeletions() {
        return Set.of();
    }

    @Override
    public void close() {}

    private static IOException readOnly() {
        return new IOException("a migration never writes to a repository");
    }

    @Override
    public void deleteFile(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public IndexOutput createOutput(String name, IOContext context) throws IOException {
        throw readOnly();
    }

    @Override
    public IndexOutput createTempOutput(String prefix, String suffix, IOContext context) throws IOException {
        throw readOnly();
    }

    @Override
    public void sync(Collection<String> names) throws IOException {
        throw readOnly();
    }

    @Override
    public void syncMetaData() throws IOException {
        throw readOnly();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw readOnly();
    }
}
