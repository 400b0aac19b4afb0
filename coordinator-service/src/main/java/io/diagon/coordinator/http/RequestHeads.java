package io.diagon.coordinator.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the request lines and headers that have arrived without a login. Anybody can send them, and the HTTP decoder
 * keeps them on the heap. A long line that no user pays for, such as the size of a chunk, counts until its connection
 * ends. Above the limit, the connection with the most bytes is closed, so ordinary requests still get in. Thread-safe.
 */
final class RequestHeads {
    /**
     * A decoded header of five bytes takes over a hundred. So this many bytes on the wire fill about a tenth of the
     * heap.
     */
    static final long DEFAULT_LIMIT = Runtime.getRuntime().maxMemory() / 200;

    /** The decoder never shrinks its buffer, so a connection ends after a head that takes more heap. */
    static final int LARGE_HEAD_BYTES = 12 << 10;

    /** Spaces and the lengths of chunks are in no decoded message. So many such bytes of a user are ignored. */
    private static final int FRAMING_BYTES = 128;

    /** A connection of another event loop is closed first only if it has this many times the bytes. */
    private static final int OWN_LOOP_WEIGHT = 4;

    private final long limit;
    private final AtomicLong total = new AtomicLong();
    private final Set<Counter> withBytes = ConcurrentHashMap.newKeySet();

    RequestHeads(long limit) {
        this.limit = limit;
    }

    /** The bytes of a head on the wire, at least. */
    static int wireBytes(HttpRequest head) {
        int bytes = head.method().name().length() + head.uri().length() + "  HTTP/1.1\r\n\r\n".length();
        for (var headers = head.headers().iteratorCharSequence(); headers.hasNext(); ) {
            var header = headers.next();
            bytes += header.getKey().length() + header.getValue().length() + ":\r\n".length();
        }
        return bytes;
    }

    /** Counts the bytes that go into the HTTP decoder of a connection. */
    Counter count(Channel channel) {
        Counter counter = new Counter(channel);
        channel.pipeline()
                .addBefore(channel.pipeline().context(HttpServerCodec.class).name(), null, counter);
        return counter;
    }

    /** The bytes of one connection. Its methods run on the connection's event loop. */
    final class Counter extends ChannelInboundHandlerAdapter {
        private final Channel channel;
        private long bytes;
        /** The size of the read that is being decoded; 0: none. */
        private int reading;

        private boolean hasAdmitted;
        private long peak;
        /** The largest head that a user has paid for. */
        private int paid;
        /** The part of {@link #bytes} that has left the decoder, and waits for earlier requests. */
        private long queued;

        /**
         * The part of the total. It follows {@link #bytes} after each read, so a request that logs in at once does not
         * change the total.
         */
        private final AtomicLong reported = new AtomicLong();

        private Counter(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            reading = ((ByteBuf) message).readableBytes();
            bytes += reading;
            ctx.fireChannelRead(message);
            reading = 0;
            settle();

            while (total.get() > limit && closeLargest()) {}
        }

        /** These bytes were part of a body. */
        void subtract(int body) {
            bytes = Math.max(0, bytes - body);
        }

        /** A user answers for a message with a head of this size. The bytes that follow it still count. */
        void admit(int head) {
            subtract(head);
            paid = Math.max(paid, head);
            hasAdmitted = true;
            if (reading > 0) {
                bytes = Math.min(bytes, reading);
            } else {
                settle();
            }
        }

        /** @param count 1 if the message joins the queue of its connection, -1 if it leaves */
        void countQueued(Object message, int count) {
            queued += message instanceof HttpRequest head ? (long) count * wireBytes(head) : 0;
        }

        /** The most bytes that the decoder has had. Unlike a decoded head, they include spaces and trailers. */
        long peak() {
            return peak;
        }

        private void settle() {
            if (hasAdmitted && bytes <= FRAMING_BYTES) {
                bytes = 0;
            }
            hasAdmitted = false;
            peak = Math.max(peak, bytes - queued);
            report(peak - paid > LARGE_HEAD_BYTES ? Math.max(bytes, peak) : bytes);
        }

        void clear() {
            bytes = 0;
            report(0);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            clear();
            ctx.fireChannelInactive();
        }

        private void report(long now) {
            if (reported.get() != now) {
                total.addAndGet(now - reported.getAndSet(now));
            }
            if (now > 0) {
                withBytes.add(this);
            } else {
                withBytes.remove(this);
            }
        }
    }

    /** Prefers those of the calling event loop, whose heap is free before the next read. */
    private boolean closeLargest() {
        Counter largest = withBytes.stream()
                .max(Comparator.comparingLong(counter ->
                        counter.reported.get() * (counter.channel.eventLoop().inEventLoop() ? OWN_LOOP_WEIGHT : 1)))
                .orElse(null);
        if (largest != null) {
            largest.report(0);
            drop(largest.channel);
        }
        return largest != null;
    }

    private static void drop(Channel channel) {
        if (!channel.eventLoop().inEventLoop()) {
            channel.eventLoop().execute(() -> drop(channel));
            return;
        }
        HttpConnection.abort(channel);
        // Netty clears the pipeline only after the reads of all connections.
        if (channel.pipeline().get(HttpServerCodec.class) != null) {
            channel.pipeline().remove(HttpServerCodec.class);
        }
    }
}
