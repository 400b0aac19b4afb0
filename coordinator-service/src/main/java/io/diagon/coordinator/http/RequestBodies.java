package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.worker.CancelReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Buffers request bodies. One limit applies to each body, another one to all bodies together. Memory is reserved as a
 * body arrives, not by its {@code Content-Length}.
 */
final class RequestBodies {
    private static final int FIRST_BYTES = 8 << 10;
    private static final int MAX_GUEST_BYTES = 256 << 10;
    private static final int MAX_GUEST_IN_FLIGHT_BYTES = 8 << 20;
    private static final byte[] EMPTY = new byte[0];

    private final long maxBytes;

    private final RequestBreaker breaker;
    private final FairShare inFlight;

    RequestBodies(long maxBytes, FairShare inFlight, RequestBreaker breaker) {
        this.maxBytes = maxBytes;
        this.inFlight = inFlight;
        this.breaker = breaker;
    }

    @FunctionalInterface
    interface Decoder {
        void decode(InputStream in, OutputStream out) throws IOException;
    }

    /** One request body. Closing it releases the memory of the request. Used by one thread at a time. */
    final class Body implements AutoCloseable {
        private final RequestMemory memory;
        private byte[] bytes = EMPTY;
        private int size;
        private long contentLength = -1;
        private long reserved;
        private volatile @Nullable BodyStream rest;

        private Body(String user) {
            this.memory = breaker.open(user);
        }

        /** Accounts for all other memory of the request too. */
        RequestMemory memory() {
            return memory;
        }

        int size() {
            return size;
        }

        /** @param length the {@code Content-Length}; negative: unknown */
        void checkLength(long length) {
            if (length > maxBytes) {
                throw tooLong(maxBytes);
            }
            contentLength = length;
        }

        /** Whether the body is known to have more bytes than the limit, after this part. */
        boolean exceeds(long limit, ByteBuf part) {
            return Math.max(contentLength, (long) size + part.readableBytes()) > limit;
        }

        /** Further parts go to the stream. */
        void continueIn(BodyStream stream) {
            reserve(2L * BodyStream.MAX_QUEUED_BYTES);
            rest = stream;
        }

        /** Null if {@link #content} is the whole body. */
        @Nullable
        BodyStream rest() {
            return rest;
        }

        long receivedBytes() {
            BodyStream stream = rest;
            return size + (stream == null ? 0 : stream.totalBytes());
        }

        void add(ByteBuf part) {
            int length = part.readableBytes();
            BodyStream stream = rest;
            if (stream != null) {
                if (receivedBytes() + length > maxBytes) {
                    throw tooLong(maxBytes);
                }
                stream.add(part);
                return;
            }
            if (length > bytes.length - size) {
                grow((long) size + length);
            }
            part.readBytes(bytes, size, length);
            size += length;
        }

        ByteString content() {
            return UnsafeByteOperations.unsafeWrap(bytes, 0, size);
        }

        /** Replaces the body by what the decoder makes of it. The limits apply to the result too. */
        void rewrite(Decoder decoder) throws IOException {
            InputStream encoded = new ByteArrayInputStream(bytes, 0, size);
            bytes = EMPTY;
            size = 0;
            contentLength = -1;
            decoder.decode(encoded, new OutputStream() {
                @Override
                public void write(int next) {
                    write(new byte[] {(byte) next}, 0, 1);
                }

                @Override
                public void write(byte[] source, int offset, int length) {
                    add(Unpooled.wrappedBuffer(source, offset, length));
                }
            });
        }

        private void grow(long needed) {
            if (needed > maxBytes) {
                throw tooLong(maxBytes);
            }
            long most = contentLength < 0 ? maxBytes : Math.max(needed, contentLength);
            // The last step is larger, which spares a bulk half of its copies. A client must still send a quarter.
            long next = 4 * needed >= contentLength && contentLength >= 0 ? most : 2L * bytes.length;
            long capacity = Math.max(needed, Math.min(Math.max(FIRST_BYTES, next), most));
            reserve(capacity - bytes.length);
            bytes = Arrays.copyOf(bytes, (int) capacity);
        }

        void reserve(long more) {
            if (!inFlight.tryAcquire(memory.user(), more)) {
                throw new SearchException(
                        ErrorCode.REJECTED_EXECUTION,
                        "rejected execution of coordinating operation: request bodies in work exceed the limit ["
                                + inFlight.limit() + " bytes]" + FairShare.describeShare(memory.user()));
            }
            try {
                memory.add(more, "<http_request>");
                reserved += more;
            } catch (SearchException full) {
                inFlight.release(memory.user(), more);
                throw full;
            }
        }

        @Override
        public void close() {
            BodyStream stream = rest;
            if (stream != null) {
                stream.fail(CancelReason.DISCONNECT.toException());
            }
            inFlight.release(memory.user(), reserved);
            reserved = 0;
            // After an early answer, the connection keeps this object until the client ends the body.
            size = 0;
            bytes = EMPTY;
            memory.close();
        }
    }

    static SearchException tooLong(long maxBytes) {
        return new SearchException(
                ErrorCode.CONTENT_TOO_LONG,
                "entity content is longer than the configured buffer limit [" + maxBytes + "]");
    }

    /** The bodies of requests without a login, such as SAML responses. Their limits are small, and their own. */
    RequestBodies ofGuests() {
        return new RequestBodies(
                Math.min(maxBytes, MAX_GUEST_BYTES), new FairShare(() -> MAX_GUEST_IN_FLIGHT_BYTES), breaker);
    }

    Body open(String user) {
        return new Body(user);
    }

    /** Whether requests hold more than half of the memory that they may. */
    boolean isMemoryShort() {
        return breaker.usedBytes() > breaker.limitBytes() / 2;
    }

    long inFlightBytes() {
        return inFlight.used();
    }
}
