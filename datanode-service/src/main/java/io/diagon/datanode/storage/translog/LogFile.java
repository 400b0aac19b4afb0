package io.diagon.datanode.storage.translog;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/** A file that the log appends to and overwrites in place. Not thread-safe, but a sync may run during a write. */
public interface LogFile extends Closeable {
    void write(long position, byte[] bytes, int length) throws IOException;

    /** Returns when everything written before the call is on the disk. */
    void sync() throws IOException;

    void truncate(long length) throws IOException;

    /** Opens files. Tests replace it to make files fail. */
    interface Opener {
        LogFile open(Path path) throws IOException;
    }

    /** Uses no FileChannel, because the interrupt of a thread would close it. */
    static LogFile open(Path path) throws IOException {
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        return new LogFile() {
            @Override
            public void write(long position, byte[] bytes, int length) throws IOException {
                file.seek(position);
                file.write(bytes, 0, length);
            }

            @Override
            public void sync() throws IOException {
                file.getFD().sync();
            }

            @Override
            public void truncate(long length) throws IOException {
                file.setLength(length);
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }
}
