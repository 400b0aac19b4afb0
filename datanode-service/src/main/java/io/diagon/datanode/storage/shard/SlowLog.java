package io.diagon.datanode.storage.shard;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.diagon.logging.LogValues;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.SlowLogEntries;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.SlowLogThresholds;
import io.diagon.tracing.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs the queries, fetches and writes of a shard that take longer than its index allows. The loggers have the names of
 * OpenSearch's. Each line is a warning, and names the level of its threshold.
 */
public final class SlowLog {

    private static final Logger QUERY = LoggerFactory.getLogger("index.search.slowlog.query");
    private static final Logger FETCH = LoggerFactory.getLogger("index.search.slowlog.fetch");
    private static final Logger INDEX = LoggerFactory.getLogger("index.indexing.slowlog.index");

    /** The text of a request is several times as large as its bytes. */
    private static final int MAX_REQUEST_BYTES = 64 << 10;
    /** Of the details that the console shows. */
    private static final int MAX_KEPT_LENGTH = 2000;

    /** @param sourceBytes how much of a document is logged */
    public record Settings(SlowLogThresholds query, SlowLogThresholds fetch, SlowLogThresholds index, int sourceBytes) {

        static Settings of(Map<String, String> settings) {
            return new Settings(
                    SlowLogThresholds.of(SlowLogThresholds.QUERY, settings),
                    SlowLogThresholds.of(SlowLogThresholds.FETCH, settings),
                    SlowLogThresholds.of(SlowLogThresholds.INDEX, settings),
                    IndexSettings.SLOW_LOG_SOURCE.in(settings));
        }
    }

    private SlowLog() {}

    /** Logs the body of the client, and the search that the shard ran. The body of a scroll's page has no query. */
    public static void onQuery(IndexShard shard, Trace trace, long nanos, NodeQueryRequest request) {
        shard.settings()
                .slowLog()
                .query()
                .level(nanos)
                .ifPresent(level -> log(
                        QUERY,
                        level,
                        shard,
                        trace,
                        nanos,
                        "source[{}], shard_search[{}]",
                        request.getSource(),
                        describe(request.getShardSearchRequest())));
    }

    /** Logs only if the duration passes a fetch threshold of the index. */
    public static void onFetch(IndexShard shard, Trace trace, long nanos, int documents) {
        shard.settings()
                .slowLog()
                .fetch()
                .level(nanos)
                .ifPresent(level -> log(FETCH, level, shard, trace, nanos, "documents[{}]", documents));
    }

    /** @param nanosEach the engine writes a batch at once, so each operation has an equal share of its time */
    public static void onWrites(IndexShard shard, Trace trace, long nanosEach, List<WriteOperation> batch) {
        Settings settings = shard.settings().slowLog();
        settings.index().level(nanosEach).ifPresent(level -> {
            for (WriteOperation operation : batch) {
                ByteString source = operation.getSource();
                ByteString start = source.substring(0, Math.min(source.size(), settings.sourceBytes()));
                log(
                        INDEX,
                        level,
                        shard,
                        trace,
                        nanosEach,
                        "id[{}], routing[{}], source[{}]",
                        operation.getId(),
                        operation.getRouting(),
                        start);
            }
        });
    }

    /** Leaves out the restrictions, which hold the key of masked fields. */
    private static String describe(ByteString request) {
        if (request.size() > MAX_REQUEST_BYTES) {
            return request.size() + " bytes";
        }
        try {
            ShardSearchRequest.Builder shown =
                    ShardSearchRequest.parseFrom(request).toBuilder().clearRestriction();
            if (shown.hasFetch()) {
                shown.getFetchBuilder().clearRestriction();
            }
            return TextFormat.printer().emittingSingleLine(true).printToString(shown);
        } catch (InvalidProtocolBufferException tooDeep) {
            return request.size() + " bytes";
        }
    }

    private static void log(
            Logger logger, String level, IndexShard shard, Trace trace, long nanos, String format, Object... values) {
        String ids = (trace.opaqueId().isEmpty() ? "" : ", opaque_id[" + trace.opaqueId() + "]")
                + (trace.id().isEmpty() ? "" : ", trace_id[" + trace.id() + "]");
        List<Object> arguments = new ArrayList<>(List.of(
                shard.id().getIndexName(), shard.id().getNumber(), level, TimeUnit.NANOSECONDS.toMillis(nanos)));
        Collections.addAll(arguments, values);
        arguments.add(ids);
        logger.warn("[{}][{}] level[{}], took_millis[{}], " + format + "{}", arguments.toArray());
        String details = logger.equals(INDEX)
                ? ""
                : MessageFormatter.basicArrayFormat(
                        format, Arrays.stream(values).map(LogValues::text).toArray());
        shard.observer()
                .slow(SlowLogEntries.Entry.newBuilder()
                        .setMillis(System.currentTimeMillis())
                        .setType(logger.getName().substring(logger.getName().lastIndexOf('.') + 1))
                        .setLevel(level)
                        .setShard(shard.id())
                        .setTookNanos(nanos)
                        .setDetails(details.substring(0, Math.min(details.length(), MAX_KEPT_LENGTH)))
                        .setOpaqueId(trace.opaqueId())
                        .setTraceId(trace.id())
                        .build());
    }
}
