package io.diagon.coordinator.api.sql;

import io.diagon.client.Retries;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.search.ShardReaders;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSlice;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.dsl.Queries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.settings.ClusterSettings;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.search.ShardScan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives one export its searches, within its slice. It holds the memory of one page at a time. Not thread-safe. */
final class ExportPages implements AutoCloseable {
    private static final long MIN_PAGE_BYTES = 64 << 10;
    private static final long MAX_PAGE_BYTES = 8 << 20;

    /** Many slices run at a time, and other requests need memory too. */
    private static final int PAGES_IN_THE_LIMIT = 64;

    /** A short overload should not end an export of hours. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    private final SearchRequest export;
    private final ShardReaders readers;
    private final ClusterState view;
    private final Task task;
    private final RequestBreaker breaker;
    private final List<SearchContext.Reader> selected = new ArrayList<>();
    private Query query;

    /** No part of the request's memory, which would remember each of millions. */
    private RequestMemory pageMemory;

    /** @param view of the user */
    ExportPages(SearchRequest export, ShardReaders readers, ClusterState view, Task task, RequestBreaker breaker) {
        this.export = export;
        this.readers = readers;
        this.view = view;
        this.task = task;
        this.breaker = breaker;
        query = export.body().getShard().getQuery();
        pageMemory = breaker.open();
    }

    /** The index of each shard of the point in time. */
    List<IndexMetadata> indices() {
        return readers.all().stream().map(this::indexOf).toList();
    }

    /** A split in place gives an index another UUID. */
    private IndexMetadata indexOf(SearchContext.Reader reader) {
        String name = reader.getShard().getIndexName();
        return Optional.ofNullable(view.indices().get(name)).orElseThrow(() -> SearchException.noSuchIndex(name));
    }

    /** Limits all later searches to the slice, which has whole shards or a part of one. */
    List<ShardScan.Shard> select(SearchSlice slice) {
        for (int i = 0; i < readers.all().size(); i++) {
            SearchContext.Reader reader = readers.all().get(i);
            slice.inShard(i, readers.all().size()).ifPresent(part -> {
                selected.add(reader);
                if (part.max() > 1) {
                    query = Queries.filtered(query, ShardScan.slice(shard(reader), part.id(), part.max()));
                }
            });
        }
        return selected.stream().map(this::shard).toList();
    }

    private ShardScan.Shard shard(SearchContext.Reader reader) {
        long limit = ClusterSettings.REQUEST_MEMORY
                .in(view.settings())
                .of(Runtime.getRuntime().maxMemory());
        return new ShardScan.Shard(
                indexOf(reader),
                Math.clamp(limit / PAGES_IN_THE_LIMIT, MIN_PAGE_BYTES, MAX_PAGE_BYTES),
                body -> search(body, List.of(reader)));
    }

    /** Counts the matches of the slice up to the limit. */
    long count(long limit) {
        if (limit == 0 || selected.isEmpty()) {
            return 0;
        }
        SearchBody.Builder body = SearchBody.newBuilder();
        body.getShardBuilder().setTrackTotalHitsUpTo(limit < Integer.MAX_VALUE ? (int) limit : -1);
        return Math.min(limit, search(body, selected).total());
    }

    private Cluster.Page search(SearchBody.Builder body, List<SearchContext.Reader> shards) {
        ShardSearchRequest whole = export.body().getShard();
        ShardSearchRequest.Builder shard = body.setPitId(export.body().getPitId())
                .setPitKeepAliveMillis(export.body().getPitKeepAliveMillis())
                .getShardBuilder();
        shard.setQuery(shard.hasQuery() ? Queries.filtered(query, shard.getQuery()) : query)
                .setNowMillis(whole.getNowMillis());
        if (whole.hasRules()) {
            shard.setRules(whole.getRules());
        }
        if (whole.hasDerived()) {
            shard.setDerived(whole.getDerived());
        }
        return new Retries(RETRY_TIME, task::isCancelled)
                .until(
                        () -> attempt(body.build(), shards),
                        _ -> true,
                        failure ->
                                failure instanceof SearchException known && isTransient(known.code(), shard.getSize()));
    }

    /** A page of several hits may be too large itself, so the scan asks for a smaller one at once. */
    private static boolean isTransient(ErrorCode code, int hits) {
        return code == ErrorCode.REJECTED_EXECUTION || (code == ErrorCode.CIRCUIT_BREAKING && hits <= 1);
    }

    private Cluster.Page attempt(SearchBody body, List<SearchContext.Reader> shards) {
        if (task.isCancelled()) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "the export was cancelled");
        }
        pageMemory.close();
        pageMemory = task.track(breaker.open());
        SearchRequest page =
                export.part(body).withCaller(Caller.ofTask(export.access().renewed(), pageMemory));
        task.cancellation().add(page.cancellation());
        try {
            return UserCluster.page(readers.search(page, shards), "", pageMemory);
        } catch (SearchPhaseException failure) {
            throw failure.ofFirstShard();
        } finally {
            task.cancellation().remove(page.cancellation());
            task.addCost(page.cancellation().cost());
        }
    }

    @Override
    public void close() {
        pageMemory.close();
    }
}
