package io.diagon.coordinator.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Limits the parts of responses that wait for their clients. They outlive their requests, and some need no login.
 * Above the limit, the user with the most bytes loses the connection that has waited longest. Thread-safe.
 */
final class UnsentResponses {
    /** Each waiting part may have a next one that is being written, and a copy for TLS. */
    static final long DEFAULT_LIMIT = Runtime.getRuntime().maxMemory() / 8;

    private final long limit;
    private final Map<String, Parts> byUser = new HashMap<>();
    private long total;

    private static final class Parts {
        final SequencedMap<ChannelFuture, Long> waiting = new LinkedHashMap<>();
        long bytes;
    }

    UnsentResponses(long limit) {
        this.limit = limit;
    }

    /** Counts the bytes until the socket has taken them. */
    void add(ChannelFuture sent, String user, long bytes) {
        if (sent.isDone()) {
            return;
        }
        List<Channel> slowest = new ArrayList<>();
        synchronized (this) {
            Parts own = byUser.computeIfAbsent(user, _ -> new Parts());
            own.waiting.put(sent, bytes);
            own.bytes += bytes;
            total += bytes;
            while (total > limit) {
                var largest =
                        Collections.max(byUser.entrySet(), Comparator.comparingLong(each -> each.getValue().bytes));
                ChannelFuture oldest = largest.getValue().waiting.firstEntry().getKey();
                remove(oldest, largest.getKey());
                slowest.add(oldest.channel());
            }
        }
        sent.addListener(_ -> remove(sent, user));
        slowest.forEach(HttpConnection::abort);
    }

    private synchronized void remove(ChannelFuture sent, String user) {
        byUser.computeIfPresent(user, (_, own) -> {
            long bytes = Objects.requireNonNullElse(own.waiting.remove(sent), 0L);
            own.bytes -= bytes;
            total -= bytes;
            return own.waiting.isEmpty() ? null : own;
        });
    }
}
