package io.diagon.coordinator.core.search;

import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.phase.ReaderRenewal;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.protocol.search.SearchContext;
import java.util.List;

/**
 * A point in time whose shards are searched separately: that of the user, or else one that ends with the request. No
 * reader expires while it waits for its turn.
 */
public final class ShardReaders {
    private final PointsInTime pointsInTime;
    private final SearchPhases phases;
    private final SearchContext context;

    ShardReaders(PointsInTime pointsInTime, SearchPhases phases, SearchContexts contexts, SearchRequest search) {
        this.pointsInTime = pointsInTime;
        this.phases = phases;
        boolean endsWithRequest = search.body().getPitId().isEmpty();
        context = endsWithRequest
                ? pointsInTime.openForRequest(search).context()
                : contexts.decode(search.body().getPitId(), SearchContexts.Kind.POINT_IN_TIME);
        ReaderRenewal.HeldReaders held = phases.renewal().hold();
        search.memory().onClose(held::close);
        if (endsWithRequest) {
            // A slow node must not delay the release of the memory.
            search.memory().onClose(() -> Thread.startVirtualThread(() -> pointsInTime.close(List.of(context))));
        }
        pointsInTime.plan(search, context).shards().forEach(held::add);
    }

    /** Every request on a point in time gets the same order. */
    public List<SearchContext.Reader> all() {
        return context.getReadersList();
    }

    /** Searches some of {@link #all} readers, and waits. The caller is the task, and cancels the search. */
    public SearchResponse search(SearchRequest search, List<SearchContext.Reader> readers) {
        SearchContext part =
                context.toBuilder().clearReaders().addAllReaders(readers).build();
        return phases.start(search, each -> pointsInTime.plan(each, part)).finish();
    }
}
