package io.diagon.coordinator.api.reindex;

import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.ScrollPage;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.dsl.Queries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The hits of a search in this cluster.
 *
 * @param lastSeqNos of the shards at the start; null: the run only copies, so later documents do no harm
 */
record LocalSource(
        Searches searches, SearchRequest search, @Nullable Map<ShardKey, Long> lastSeqNos) implements DocumentSource {
    @Override
    public String describe() {
        return search.targets().stream()
                .map(target -> target.index().getName())
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Override
    public int pageSize() {
        return search.body().getShard().getSize();
    }

    /**
     * A copy has no condition that would refuse a second write. The writes of any other run must not make further
     * documents match.
     */
    @Override
    public boolean isRestartable() {
        if (lastSeqNos == null) {
            return hasUniqueSeqNos();
        }
        return !search.body().getShard().hasMinScore()
                && !RelativeQueries.occurIn(search.body())
                && search.targets().stream()
                        .flatMap(target -> target.filters().stream())
                        .noneMatch(RelativeQueries::occurIn);
    }

    /** The documents of a shrunk shard share them. Every resize sets the number of routing shards. */
    @Override
    public boolean hasUniqueSeqNos() {
        return search.targets().stream()
                .noneMatch(target -> target.index().containsSettings(IndexSettings.ROUTING_SHARDS.name()));
    }

    @Override
    public boolean isTooNew(FoundDocument hit) {
        if (lastSeqNos == null) {
            return false;
        }
        Long last = lastSeqNos.get(ShardKey.of(Objects.requireNonNull(hit.shard())));
        if (last == null) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS, "the scroll was lost, and a shard had not answered at the start");
        }
        return hit.document().getSeqNo() > last;
    }

    @Override
    public boolean isWrittenInPlace() {
        return lastSeqNos != null;
    }

    /** Those of the smallest index. */
    @Override
    public int shards() {
        return search.targets().stream()
                .mapToInt(target -> target.index().getNumberOfShards())
                .min()
                .orElse(1);
    }

    @Override
    public DocumentSource slice(int id, int slices) {
        SearchBody.Builder body = search.body().toBuilder();
        body.getShardBuilder().setQuery(Queries.filtered(body.getShard().getQuery(), Queries.slice(id, slices, "")));
        return new LocalSource(searches, search.withBody(body.build()), lastSeqNos);
    }

    @Override
    public Pages open(Duration keepAlive, Task task, SliceProgress counts, RequestMemory firstMemory) {
        ScrollPage first = searches.scroll(search.withMemory(firstMemory), keepAlive.toMillis());
        return new Pages() {
            private boolean isFirst = true;

            @Override
            public long total() {
                return first.response().hits().total();
            }

            @Override
            public List<FoundDocument> next(RequestMemory memory) {
                SearchResponse page = isFirst
                        ? first.response()
                        : searches.nextPage(
                                Caller.ofTask(search.access(), memory),
                                first.scrollId(),
                                keepAlive.toMillis(),
                                SearchOptions.ALL_SHARDS);
                isFirst = false;
                return page.hits().hits().stream()
                        .map(hit -> {
                            ShardId shard = hit.shardResult().shard().id();
                            return new FoundDocument(shard.getIndexName(), shard, hit.document());
                        })
                        .toList();
            }

            @Override
            public void close() {
                searches.closeScroll(search.access(), first.scrollId());
            }
        };
    }
}
