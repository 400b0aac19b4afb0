package io.diagon.coordinator.core.cluster;

import io.diagon.error.Attempt;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * The threads that serve the connections of clients and those to data nodes. Most searches and gets run on one of them
 * from start to end: the event loop that reads the request sends it to data nodes on its own connections, reads their
 * responses and writes the client's. That avoids waking another thread. Code on an event loop must not block or compute
 * for long.
 */
public record EventLoops(List<EventLoop> loops) {
    /** This many bytes take about a millisecond to process. */
    private static final int LONG_WORK_BYTES = 128 << 10;

    /** Whether an event loop may process this many bytes. */
    public static boolean isShortWork(long bytes) {
        return bytes < LONG_WORK_BYTES;
    }

    /** Whether an event loop runs the caller. */
    public static boolean isCurrentThread() {
        return Thread.currentThread() instanceof FastThreadLocalThread;
    }

    /** Precedes code that blocks. On an event loop it throws, and the request starts again on another thread. */
    public static void requireOtherThread() {
        if (isCurrentThread()) {
            throw new Attempt.Abandoned();
        }
    }

    <T> List<T> each(Function<EventLoop, T> value) {
        return loops.stream().map(value).toList();
    }

    /** The index of the event loop that runs the current thread. For other threads, that of a random event loop. */
    int currentIndex() {
        for (int i = 0; i < loops.size(); i++) {
            if (loops.get(i).inEventLoop()) {
                return i;
            }
        }
        return ThreadLocalRandom.current().nextInt(loops.size());
    }
}
