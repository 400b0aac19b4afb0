package io.diagon.datanode.base.disk;

import io.diagon.datanode.storage.translog.LogFile;
import java.io.IOException;
import java.util.Arrays;

/** A log file on a {@link RecordedDisk}. */
record RecordedLogFile(RecordedDisk disk, int number, LogFile file) implements LogFile {
    @Override
    public void write(long position, byte[] bytes, int length) throws IOException {
        synchronized (disk) {
            file.write(position, bytes, length);
            disk.written(number, position, Arrays.copyOf(bytes, length));
        }
    }

    @Override
    public void sync() throws IOException {
        disk.sync(number);
    }

    @Override
    public void truncate(long length) throws IOException {
        synchronized (disk) {
            file.truncate(length);
            disk.truncated(number, length);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
