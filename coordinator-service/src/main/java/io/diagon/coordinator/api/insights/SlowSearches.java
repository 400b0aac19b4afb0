package io.diagon.coordinator.api.insights;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.settings.SlowLogThresholds;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The slow log of whole searches. Like that of shards, it writes warnings that name the level of their threshold. */
public final class SlowSearches {
    private static final Logger LOG = LoggerFactory.getLogger("cluster.search.request.slowlog");
    private static final int MAX_NAMED_INDICES = 20;
    private static final int MAX_SOURCE_BYTES = 64 << 10;

    private SlowSearches() {}

    /**
     * Logs the search if it has exceeded a threshold of the cluster settings.
     *
     * @param response null: the search has failed
     */
    public static void onEnd(SearchRequest search, @Nullable SearchResponse response, Map<String, String> settings) {
        ByteString source = search.caller().source();
        long nanos = System.nanoTime() - search.nanoTime();
        SlowLogThresholds.of(SlowLogThresholds.REQUEST, settings)
                .level(nanos)
                .ifPresent(level -> LOG.warn(
                        "level[{}], took_millis[{}], {}, indices{}, source[{}]",
                        level,
                        TimeUnit.NANOSECONDS.toMillis(nanos),
                        response == null
                                ? "failed"
                                : "total_hits[" + response.hits().total() + "], shards[" + response.successfulShards()
                                        + "/" + response.plan().totalShards() + "]",
                        search.targets().stream()
                                .limit(MAX_NAMED_INDICES)
                                .map(target -> target.index().getName())
                                .toList(),
                        source.substring(0, Math.min(source.size(), MAX_SOURCE_BYTES))
                                .toStringUtf8()
                                .replaceAll("\\R", " ")));
    }
}
