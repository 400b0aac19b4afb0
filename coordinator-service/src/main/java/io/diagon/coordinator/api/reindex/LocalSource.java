package io.diagon.coordinator.api.reindex;

import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.search.PinnedReaders;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.dsl.Queries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortKey;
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
        if (search.body().getShard().getTerminateAfter() > 0) {
            return false; // another copy may stop at other documents
        }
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
    public Readers open(Duration keepAlive, RequestMemory memory) {
        PinnedReaders readers = searches.newReaders(true, keepAlive);
        try {
            readers.open(request(search.body(), memory));
        } catch (RuntimeException failure) {
            readers.close();
            throw failure;
        }
        return new Readers() {
            @Override
            public Pages scroll(SliceProgress slice, Duration pageKeepAlive, Task task, RequestMemory firstMemory) {
                return new LocalPages(readers, slice, task, pageKeepAlive, firstMemory);
            }

            @Override
            public void close() {
                readers.close();
            }
        };
    }

    /** Its time starts now. */
    private SearchRequest request(SearchBody body, RequestMemory memory) {
        return search.part(body).withCaller(Caller.ofTask(search.access().renewed(), memory));
    }

    private final class LocalPages implements Pages {
        private final PinnedReaders readers;

        private final Task task;
        private final SearchBody body;
        private final long total;
        private SortKey after = SortKey.getDefaultInstance();
        private @Nullable SearchHits first;

        LocalPages(PinnedReaders readers, SliceProgress slice, Task task, Duration keepAlive, RequestMemory memory) {
            this.readers = readers;

            this.task = task;
            SearchBody.Builder part = search.body().toBuilder();
            if (slice.slices > 1) {
                part.getShardBuilder()
                        .setQuery(Queries.filtered(
                                part.getShard().getQuery(), Queries.slice(slice.id, slice.slices, "")));
            }
            this.body = part.build();
            this.first = page(keepAlive, memory);
            this.total = first.total();
        }

        /** The search allows no partial results: after a page that has timed out, the next one would skip documents. */
        private SearchHits page(Duration keepAlive, RequestMemory memory) {
            SearchRequest request = request(body, memory);
            task.cancellation().add(request.cancellation());
            memory.onClose(() -> task.cancellation().remove(request.cancellation()));
            SearchResponse page = searches.pageAfter(request, readers, keepAlive.toMillis(), after);
            task.addCost(request.cancellation().cost());
            return page.hits();
        }

        @Override
        public long total() {
            return total;
        }

        @Override
        public List<FoundDocument> next(Duration keepAlive, RequestMemory memory) {
            SearchHits page = first == null ? page(keepAlive, memory) : first;
            first = null;
            if (!page.hits().isEmpty()) {
                after = Objects.requireNonNull(page.hits().getLast().sortKey());
            }
            return page.hits().stream()
                    .map(hit -> {
                        ShardId shard = hit.shardResult().shard().id();
                        return new FoundDocument(shard.getIndexName(), shard, hit.document());
                    })
                    .toList();
        }
    }
}
