package io.diagon.engine;

import com.google.protobuf.CodedInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads a message in the memory of the engine. Protobuf would first copy a whole {@link ByteBuffer} to the heap. */
final class NativeInput extends InputStream {
    /** The number of threads bounds the memory of smaller messages. They are copied, which is faster. */
    static final int LARGE_BYTES = 64 << 10;

    private final ByteBuffer bytes;

    private NativeInput(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Does not change the position of the buffer. */
    static CodedInputStream of(ByteBuffer bytes) {
        return bytes.remaining() < LARGE_BYTES
                ? CodedInputStream.newInstance(bytes)
                : CodedInputStream.newInstance(new NativeInput(bytes.duplicate()));
    }

    @Override
    public int read() {
        return bytes.hasRemaining() ? Byte.toUnsignedInt(bytes.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (length > 0 && !bytes.hasRemaining()) {
            return -1;
        }
        int count = Math.min(length, bytes.remaining());
        bytes.get(into, offset, count);
        return count;
    }

    @Override
    public int available() {
        return bytes.remaining();
    }
}
