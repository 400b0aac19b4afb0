package io.diagon.datanode.storage.translog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A file of a log that opens again when it is used after {@link #close}. So idle shards need no file descriptors. */
final class ReopeningFile implements LogFile {
    private final Path path;
    private final Opener opener;
    private @Nullable LogFile open;

    ReopeningFile(Path path, Opener opener) throws IOException {
        this.path = path;
        this.opener = opener;
        this.open = opener.open(path);
    }

    private synchronized LogFile file() throws IOException {
        if (open == null) {
            if (!Files.exists(path)) {
                throw new NoSuchFileException(path.toString()); // the opener would create it
            }
            open = opener.open(path);
        }
        return open;
    }

    @Override
    public void write(long position, byte[] bytes, int length) throws IOException {
        file().write(position, bytes, length);
    }

    @Override
    public void sync() throws IOException {
        file().sync();
    }

    @Override
    public void truncate(long length) throws IOException {
        file().truncate(length);
    }

    @Override
    public synchronized void close() throws IOException {
        LogFile closing = open;
        open = null;
        if (closing != null) {
            closing.close();
        }
    }
}
