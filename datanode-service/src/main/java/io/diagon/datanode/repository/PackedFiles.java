package io.diagon.datanode.repository;

import com.google.protobuf.ByteString;
import io.diagon.engine.ViewTransfer;
import io.diagon.protocol.view.ViewFile;
import io.diagon.storage.BlobStore;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;
import java.util.List;

/**
 * Files of a view one after the other, and then a trailer. The engine verifies each page that it returns, so no damaged file is uploaded.
 *
 * @param checkCancelled throws to end the upload
 */
record PackedFiles(ViewTransfer transfer, List<ViewFile> files, ByteString trailer, Runnable checkCancelled)
        implements BlobStore.Content {
    private static final int PART_BYTES = 256 << 10;

    @Override
    public long size() {
        return files.stream().mapToLong(ViewFile::getBytes).sum() + trailer.size();
    }

    @Override
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes only an Enumeration
    public InputStream open(long from, long to) {
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private long position = from;

            @Override
            public boolean hasMoreElements() {
                return position < to;
            }

            @Override
            public InputStream nextElement() {
                checkCancelled.run();
                ByteString part = read(position, (int) Math.min(PART_BYTES, to - position));
                position += part.size();
                return part.newInput();
            }
        }) {
            @Override
            public void close() {} // the superclass would read all remaining parts
        };
    }

    private ByteString read(long position, int maxBytes) {
        long offset = position;
        for (ViewFile file : files) {
            if (offset < file.getBytes()) {
                return transfer.read(file.getName(), offset, maxBytes);
            }
            offset -= file.getBytes();
        }
        return trailer.substring((int) offset, (int) offset + maxBytes);
    }
}
