package io.diagon.worker;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.Failure;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/**
 * A blocking Unix socket between a node and its worker. A frame is a length of four bytes and its content. A negative
 * length marks a {@link Failure}, which ends the call. One thread may receive while others send.
 */
public final class FrameSocket implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 << 10;
    /** The JDK keeps a native buffer of this size for each thread. */
    private static final int TRANSFER_BYTES = 128 << 10;

    private static final int MAX_FAILURE_BYTES = 1 << 20;

    private final SocketChannel channel;
    private final DataInputStream in;
    private final ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);

    private FrameSocket(SocketChannel channel) {
        this.channel = channel;
        this.in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES));
    }

    /** Serves one connection. */
    @FunctionalInterface
    public interface Service {
        void serve(FrameSocket socket) throws IOException;
    }

    /** Connects to a path of {@link #listen}. */
    public static FrameSocket connect(Path path) throws IOException {
        return new FrameSocket(SocketChannel.open(UnixDomainSocketAddress.of(path)));
    }

    /** Serves each connection on a new thread, and then closes it. Stops listening when the result is closed. */
    public static Closeable listen(Path path, ThreadFactory threads, Service service) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(path), Integer.MAX_VALUE);
        threads.newThread(() -> {
                    while (server.isOpen()) {
                        try {
                            FrameSocket socket = new FrameSocket(server.accept());
                            threads.newThread(() -> socket.serve(service)).start();
                        } catch (IOException closedOrOutOfFiles) {
                            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(10));
                        }
                    }
                })
                .start();
        return server;
    }

    private void serve(Service service) {
        try (this) {
            service.serve(this);
        } catch (IOException _) {
            // The other side has closed the connection.
        }
    }

    /** Sends a frame. Blocks while the other side does not read. */
    public synchronized void send(ByteString frame) throws IOException {
        put(frame.size(), frame);
        flush();
    }

    /** Like {@link #send}, without an encoded copy of the whole message on the heap. */
    public synchronized void sendLarge(MessageLite frame) throws IOException {
        put(frame.getSerializedSize(), ByteString.EMPTY);
        frame.writeTo(new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                put(UnsafeByteOperations.unsafeWrap(bytes, from, count));
            }
        });
        flush();
    }

    /** The frame leaves with the next one, which saves waking the other side twice. */
    public synchronized void sendLater(ByteString frame) throws IOException {
        put(frame.size(), frame);
    }

    synchronized void fail(SearchException failure) throws IOException {
        ByteString frame = failure.toFailure().toByteString();
        put(-frame.size(), frame);
        flush();
    }

    private void put(int length, ByteString frame) throws IOException {
        if (out.remaining() < Integer.BYTES) {
            flush();
        }
        out.putInt(length);
        put(frame);
    }

    private void put(ByteString frame) throws IOException {
        if (frame.size() <= out.remaining()) {
            frame.copyTo(out);
            return;
        }
        try {
            out.flip(); // leaves with the first part, which saves waking the other side for the length alone
            for (int at = 0; at < frame.size(); at += TRANSFER_BYTES) {
                write(
                        out,
                        frame.substring(at, Math.min(at + TRANSFER_BYTES, frame.size()))
                                .asReadOnlyByteBuffer());
            }
        } finally {
            out.clear();
        }
    }

    private void flush() throws IOException {
        try {
            write(out.flip());
        } finally {
            out.clear();
        }
    }

    private void write(ByteBuffer... parts) throws IOException {
        while (parts[parts.length - 1].hasRemaining()) {
            channel.write(parts);
        }
    }

    /**
     * Waits for the next frame.
     *
     * @throws SearchException the failure of the worker's handler, or CIRCUIT_BREAKING for a frame above the limit
     */
    public ByteString receive(int maxBytes) throws IOException {
        return read(nextLength(), maxBytes);
    }

    /** Like {@link #receive(int)}. The account pays for the frame before it is read. */
    public ByteString receive(MemoryAccount memory) throws IOException {
        int length = nextLength();
        memory.add(length, "<worker_result>");
        return read(length, length);
    }

    /** Parses a frame without a copy. So each field of bytes keeps the whole frame. */
    public static <T> T parse(ByteString frame, Parser<T> parser) throws IOException {
        CodedInputStream input = frame.newCodedInput();
        input.enableAliasing(true);
        return parser.parseFrom(input);
    }

    private int nextLength() throws IOException {
        int length = in.readInt();
        if (length < 0) {
            throw new SearchException(Failure.parseFrom(read(-length, MAX_FAILURE_BYTES)));
        }
        return length;
    }

    private ByteString read(int length, int maxBytes) throws IOException {
        if (length > maxBytes) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING, "a message of a worker exceeds the limit [" + maxBytes + " bytes]");
        }
        byte[] frame = new byte[length];
        for (int at = 0; at < length; at += TRANSFER_BYTES) {
            in.readFully(frame, at, Math.min(TRANSFER_BYTES, length - at));
        }
        return UnsafeByteOperations.unsafeWrap(frame);
    }

    /** Reads until the other side closes the connection. */
    void discardInput() throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // A socket has nothing to flush.
        }
    }
}
