package io.diagon.coordinator.core.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.memory.RequestBreaker;
import io.diagon.metrics.HotThreads;
import io.diagon.metrics.ProcessCounters;
import io.diagon.protocol.shard.HotThreadsRequest;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.script.Scripts;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Answers a request for statistics about this coordinator. The numbers of the JVM are those of the front. Those of the
 * process, the breaker, scripts and the transport include the workers. Thread-safe.
 */
public final class OwnStats {
    private static final List<String> COUNTERS = List.of(
            "cpu_millis",
            "request_breaker.tripped",
            "script_compilations",
            "script_evictions",
            "transport.outbound_connections",
            "transport.received_messages",
            "transport.received_bytes",
            "transport.sent_messages",
            "transport.sent_bytes");
    private static final List<String> GAUGES = List.of(
            "cpu_percent",
            "resident_bytes",
            "virtual_bytes",
            "request_breaker.used_bytes",
            "request_breaker.limit_bytes");

    private final Supplier<MessageNumbers> sums;
    private final NodeProcesses.Question<byte[], String> hotThreads;
    /** The load of the CPU is that since the sample before, so an answer takes only one. */
    private volatile JvmAndHost lastSample = JvmAndHost.getDefaultInstance();

    public OwnStats(NodeProcesses processes, RequestBreaker breaker, Scripts scripts) {
        Supplier<MessageNumbers> own = () -> {
            lastSample = scripts.addStats(ProcessCounters.read(breaker)).build();
            return MessageNumbers.of(lastSample, Stream.concat(COUNTERS.stream(), GAUGES.stream()));
        };
        this.sums = processes.sum("process", MessageNumbers.class, own, path -> !GAUGES.contains(path.getLast()));
        this.hotThreads = processes.question("hot threads", byte[].class, String.class, request -> {
            try {
                return HotThreads.describe(HotThreadsRequest.parseFrom(request));
            } catch (InvalidProtocolBufferException malformed) {
                throw new UncheckedIOException(malformed);
            }
        });
    }

    /** Blocks. */
    public NodeStats answer(NodeStatsRequest request) {
        NodeStats.Builder stats = NodeStats.newBuilder();
        return (request.hasHotThreads()
                        ? stats.setHotThreads(hotThreads(request.getHotThreads()))
                        : stats.setHost(sums.get().setIn(lastSample.toBuilder())))
                .build();
    }

    private String hotThreads(HotThreadsRequest request) {
        Duration limit = NodeProcesses.ANSWER_TIME.plus(HotThreads.duration(request));
        var ofWorkers = CompletableFuture.supplyAsync(
                () -> hotThreads.ask(request.toByteArray(), limit), Thread::startVirtualThread);
        StringBuilder text = new StringBuilder(HotThreads.describe(request));
        ofWorkers
                .join()
                .forEach((worker, threads) -> text.append("\n   Worker process [" + worker.pid() + "]\n" + threads));
        return text.toString();
    }
}
