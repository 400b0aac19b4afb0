package io.diagon.master.allocation;

import io.diagon.cluster.ShardKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The operations per second of each shard, from the sequence numbers in heartbeats: a moving average over about ten
 * minutes. Not thread-safe.
 */
public final class WriteRates {
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    /**
     * The newest sample has this weight in the moving average. A larger weight follows changes faster. It also lets
     * short bursts move shards.
     */
    private static final double NEWEST = 0.1;

    private Map<ShardKey, Long> seqNos = Map.of();
    private Map<ShardKey, Double> rates = Map.of();
    private long sampledNanos;

    /** Returns the rates. It keeps the map of sequence numbers. */
    Map<ShardKey, Double> update(Map<ShardKey, Long> maxSeqNos, long nowNanos) {
        if (seqNos.isEmpty() || nowNanos - sampledNanos >= INTERVAL.toNanos()) {
            Map<ShardKey, Double> next = new HashMap<>();
            maxSeqNos.forEach((shard, seqNo) -> {
                Long before = seqNos.get(shard);
                if (before != null) {
                    double rate = Math.max(0, seqNo - before) * 1e9 / (nowNanos - sampledNanos);
                    next.put(shard, NEWEST * rate + (1 - NEWEST) * rates.getOrDefault(shard, rate));
                }
            });
            seqNos = maxSeqNos;
            rates = next;
            sampledNanos = nowNanos;
        }
        return rates;
    }
}
