package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import io.diagon.storage.BlobStore;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;

/** The content of a blob, with one part at a time on the heap. */
interface PartContent extends BlobStore.Content {
    /** Returns between one and {@code maxBytes} bytes. */
    ByteString part(long position, long maxBytes);

    @Override
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes only an Enumeration
    default InputStream open(long from, long to) {
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private long position = from;

            @Override
            public boolean hasMoreElements() {
                return position < to;
            }

            @Override
            public InputStream nextElement() {
                ByteString part = part(position, to - position);
                position += part.size();
                return part.newInput();
            }
        }) {
            @Override
            public void close() {} // the superclass would read all remaining parts
        };
    }
}
