package io.diagon.coordinator.config;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.diagon.coordinator.core.search.fanout.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of searches.
 *
 * @param timeout for searches without a timeout of their own; by default they have no limit
 * @param maxBuckets maximum number of aggregation buckets in a response
 * @param maxKeepAlive maximum keep-alive of scrolls and points in time
 * @param hedgedShare maximum number of hedged requests for each request; 0 disables hedging
 * @param node limits for the calls to each data node
 */
@ConfigurationProperties("diagon.search")
public record SearchProperties(
        Duration timeout,
        @DefaultValue("65535") int maxBuckets,
        @DefaultValue("24h") Duration maxKeepAlive,
        @DefaultValue("0.02") double hedgedShare,
        @DefaultValue CallLimits node) {

    static final List<String> KEYS = List.of(
            "diagon.search.timeout",
            "diagon.search.max-buckets",
            "diagon.search.max-keep-alive",
            "diagon.search.hedged-share",
            "diagon.search.node");

    public SearchProperties {
        timeout = Objects.requireNonNullElse(timeout, Deadline.UNLIMITED);
        requirePositive("diagon.search.timeout", timeout);
        requireAtLeastOne("diagon.search.max-buckets", maxBuckets);
        requirePositive("diagon.search.max-keep-alive", maxKeepAlive);
        if (!(hedgedShare >= 0 && hedgedShare <= 1)) {
            throw new IllegalArgumentException(
                    "diagon.search.hedged-share must be between 0 and 1 but was [" + hedgedShare + "]");
        }
        requirePositive("diagon.search.node.call-timeout", node.callTimeout());
        requirePositive("diagon.search.node.unresponsive-after", node.unresponsiveAfter());
        requireAtLeastOne("diagon.search.node.concurrent-calls", node.concurrentCalls());
        requireAtLeastOne("diagon.search.node.concurrent-writes", node.concurrentWrites());
        requireAtLeastOne("diagon.search.node.window", node.window());
        requireAtLeastOne("diagon.search.node.minimum-calls", node.minimumCalls());
        requirePositive("diagon.search.node.open-time", node.openTime());
        if (!(node.failureRate() > 0 && node.failureRate() <= 100)) {
            throw new IllegalArgumentException("diagon.search.node.failure-rate must be a percentage above 0 but was ["
                    + node.failureRate() + "]");
        }
    }

    static void requirePositive(String key, Duration value) {
        if (!value.isPositive()) {
            throw new IllegalArgumentException(key + " must be positive but was [" + value + "]");
        }
    }

    static void requireAtLeastOne(String key, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(key + " must be at least 1 but was [" + value + "]");
        }
    }
}
