package io.diagon.engine;

import com.google.protobuf.ByteString;
import io.diagon.protocol.view.ShardView;

/** The files of a view, for a replica. Thread-safe. */
public interface ViewTransfer extends AutoCloseable {
    ShardView description();

    /**
     * Returns at most {@code length} bytes of a file of the description. Fails with {@code CORRUPT_INDEX} if they do
     * not match their checksums.
     */
    ByteString read(String file, long offset, int length);

    @Override
    default void close() {}
}
