package io.diagon.coordinator.api.search;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.changes.Polling;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.NewDocuments;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.jobs.TailCursor;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * {@code _tail}: the hits of a query among the documents that were written after a cursor. It searches ranges of
 * sequence numbers. So it needs no retained log, obeys all rules of the user, and finds late documents.
 */
@Component
final class TailEndpoint implements RestEndpoint {
    private static final Parameter<String> SINCE = Parameter.text("since");
    private static final Parameter<Duration> WAIT = Parameter.time("wait");
    private static final int DEFAULT_SIZE = 1000;

    /** The pause between searches while writes wait for a refresh, or match nothing. */
    private static final Duration SEARCH_PAUSE = Duration.ofMillis(200);

    /** A cursor counts hidden documents too, so its user must not read it. */
    private static final String PURPOSE = "cursor of _tail";

    private static final SearchResponseWriter.Style STYLE = new SearchResponseWriter.Style(false, false, "");

    private final ClusterStateWatcher watcher;
    private final Searches searches;
    private final ChangeFeed feed;
    private final Secrets secrets;

    /** @param response null: no shard has new documents */
    private record Page(
            @Nullable SearchResponse response, TailCursor cursor, boolean hasMore, List<ShardRead> positions) {}

    TailEndpoint(ClusterStateWatcher watcher, Searches searches, ChangeFeed feed, Secrets secrets) {
        this.watcher = watcher;
        this.searches = searches;
        this.feed = feed;
        this.secrets = secrets;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/{index}/_tail", Action.SEARCH, this::tail, SINCE, WAIT);
    }

    private RestResponse tail(RestRequest request) {
        Json given = request.optionalJson();
        RequestScope.current().requireWorker(); // the front has no room for requests that wait
        FeatureLevels.requireReached(watcher.current().featureLevel(), FeatureLevels.VERSION_1_1, "_tail");
        given.allowOnly(
                "_tail",
                "since",
                "query",
                "size",
                "_source",
                "fields",
                "docvalue_fields",
                "stored_fields",
                "script_fields",
                "highlight",
                "version",
                "seq_no_primary_term");
        String since = given.textOr("since", request.get(SINCE, "now"));
        TailCursor cursor = since.equals("now") ? null : decode(since);
        long end = Polling.endOf(request.get(WAIT, Duration.ZERO));
        while (true) {
            RequestMemory memory = request.memory().part();
            Page page = search(Caller.ofTask(request.access().renewed(), memory), request, given, cursor);
            Duration remaining = Polling.remaining(end);
            if (!remaining.isPositive()
                    || (page.response != null && !page.response.hits().hits().isEmpty())) {
                return RestResponse.object(json -> write(page, json));
            }
            memory.close();
            cursor = page.cursor;
            if (feed.awaitForClient(watcher.current(), page.positions, remaining)) {
                Uninterruptibles.sleepUninterruptibly(Comparators.min(SEARCH_PAUSE, Polling.remaining(end)));
            }
        }
    }

    /** @param cursor null: from now on */
    private Page search(Caller caller, RestRequest request, Json given, @Nullable TailCursor cursor) {
        int size = given.find("size")
                .map(number -> number.asIntBetween(1, Integer.MAX_VALUE, "[size] must be positive"))
                .orElse(DEFAULT_SIZE);
        Json body = given.with("since", null)
                .with("size", Json.of(size))
                .with("sort", Json.of("_seq_no"))
                .with("track_total_hits", Json.of(false));
        SearchRequest search = searches.prepare(
                caller,
                request.variable("index"),
                (builder, context) -> SearchBodyParser.parse(body, builder, context),
                NewDocuments.OPTIONS);
        try (NewDocuments documents =
                searches.newDocuments(search, cursor == null ? List.of() : cursor.getPositionsList())) {
            NewDocuments.Positions present = documents.present();
            long startMillis = cursor == null ? System.currentTimeMillis() : cursor.getStartMillis();
            NewDocuments.Positions known =
                    cursor == null ? present : NewDocuments.Positions.of(cursor.getPositionsList());
            NewDocuments.Positions from = documents.resume(known, startMillis);
            List<IndexMetadata> changed = documents.indices().stream()
                    .filter(index -> from.isBefore(present, index))
                    .toList();
            SearchResponse response =
                    changed.isEmpty() ? null : documents.searchBetween(search, changed, from, present);
            List<SearchHits.SearchHit> hits =
                    response == null ? List.of() : response.hits().hits();
            // The hits of all shards ascend together. So a full page has all hits below its last sequence number.
            long limit = hits.size() < size ? Long.MAX_VALUE : seqNoOf(hits.getLast());
            Map<ShardKey, Long> taken = new HashMap<>();
            hits.forEach(hit -> taken.put(ShardKey.of(hit.shardResult().shard().id()), seqNoOf(hit) + 1));
            NewDocuments.Positions reached = NewDocuments.Positions.of(
                    documents.indices(),
                    (index, shard) -> Longs.max(
                            from.in(index, shard),
                            Math.min(limit, present.in(index, shard)),
                            taken.getOrDefault(new ShardKey(index.getUuid(), shard), 0L)));
            // An index that is closed or forbidden for a while keeps its position.
            Map<String, IndexPosition> all = new HashMap<>(Maps.filterKeys(
                    known.byName(), name -> watcher.current().indices().containsKey(name)));
            all.putAll(reached.byName());
            return new Page(
                    response,
                    TailCursor.newBuilder()
                            .addAllPositions(all.values())
                            .setStartMillis(startMillis)
                            .setState(Polling.versionOf(watcher.current()))
                            .build(),
                    hits.size() == size || documents.hasRetired(),
                    reads(documents.indices(), reached));
        }
    }

    private static long seqNoOf(SearchHits.SearchHit hit) {
        return Objects.requireNonNull(hit.sortKey()).getValues(0).getLongValue();
    }

    private static List<ShardRead> reads(List<IndexMetadata> indices, NewDocuments.Positions positions) {
        return indices.stream()
                .flatMap(index -> IntStream.range(0, index.getNumberOfShards())
                        .mapToObj(shard -> ChangeFeed.at(
                                index,
                                shard,
                                ShardPosition.newBuilder()
                                        .setNextSeqNo(positions.in(index, shard))
                                        .build())))
                .toList();
    }

    private TailCursor decode(String since) {
        TailCursor cursor = Polling.decode(
                since,
                TailCursor.parser(),
                text -> secrets.open(PURPOSE, text.toStringUtf8()).orElseThrow(Polling::malformed));
        if (cursor.getStartMillis() == 0
                || cursor.getPositionsList().stream()
                                .map(IndexPosition::getName)
                                .distinct()
                                .count()
                        < cursor.getPositionsCount()) {
            throw Polling.malformed();
        }
        Polling.requireState(watcher, cursor.getState());
        return cursor;
    }

    private void write(Page page, JsonGenerator json) {
        json.writeArrayPropertyStart("hits");
        if (page.response != null) {
            new HitWriter(page.response.plan().body(), STYLE, json)
                    .writeAll(page.response.hits().hits());
        }
        json.writeEndArray();
        json.writeBooleanProperty("has_more", page.hasMore);
        json.writeStringProperty(
                "cursor", Polling.encode(ByteString.copyFromUtf8(secrets.seal(PURPOSE, page.cursor.toByteString()))));
    }
}
