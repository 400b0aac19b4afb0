package io.diagon.coordinator.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Limits the parts of responses that wait for their clients. They outlive their requests, and some need no login.
 * Above the limit, the connection that has waited longest is closed. Thread-safe.
 */
final class UnsentResponses {
    /** Each waiting part may have a next one that is being written, and a copy for TLS. */
    static final long DEFAULT_LIMIT = Runtime.getRuntime().maxMemory() / 8;

    private final long limit;
    private final SequencedMap<ChannelFuture, Long> waiting = new LinkedHashMap<>();
    private long total;

    UnsentResponses(long limit) {
        this.limit = limit;
    }

    /** Counts the bytes until the socket has taken them. */
    void add(ChannelFuture sent, long bytes) {
        if (sent.isDone()) {
            return;
        }
        List<Channel> slowest = new ArrayList<>();
        synchronized (this) {
            waiting.put(sent, bytes);
            total += bytes;
            while (total > limit) {
                ChannelFuture oldest = waiting.firstEntry().getKey();
                remove(oldest);
                slowest.add(oldest.channel());
            }
        }
        sent.addListener(_ -> remove(sent));
        for (Channel channel : slowest) {
            // The handler of TLS would keep the buffers for seconds, while it tries to send its last message.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var _ = first == null ? channel.close() : first.close();
        }
    }

    private synchronized void remove(ChannelFuture sent) {
        total -= Objects.requireNonNullElse(waiting.remove(sent), 0L);
    }
}
