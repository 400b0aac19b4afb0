package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import io.diagon.engine.ViewTransfer;
import io.diagon.protocol.view.ViewFile;
import java.util.List;

/**
 * Files of a view one after the other, and then a trailer. The engine verifies each page that it returns, so no damaged
 * file is uploaded.
 *
 * @param checkCancelled throws to end the upload
 */
record PackedFiles(ViewTransfer transfer, List<ViewFile> files, ByteString trailer, Runnable checkCancelled)
        implements PartContent {
    private static final int PART_BYTES = 256 << 10;

    @Override
    public long size() {
        return files.stream().mapToLong(ViewFile::getBytes).sum() + trailer.size();
    }

    @Override
    public ByteString part(long position, long limit) {
        checkCancelled.run();
        int maxBytes = (int) Math.min(PART_BYTES, limit);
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
