package io.diagon.coordinator.core.search;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.ScrollPage;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import java.util.List;

/**
 * Runs scrolls. A scroll is a point in time that is searched page by page with {@code search_after}, in an order
 * without ties. Its id is the same for all pages, so the data node of its first reader keeps the position of the next
 * page.
 */
final class Scrolls {
    private final PointsInTime pointsInTime;
    private final SearchPhases phases;
    private final SearchContexts contexts;

    Scrolls(PointsInTime pointsInTime, SearchPhases phases, SearchContexts contexts) {
        this.contexts = contexts;
        this.pointsInTime = pointsInTime;
        this.phases = phases;
    }

    ScrollPage start(SearchRequest request, long keepAliveMillis) {
        SearchBody body = request.body();
        SearchContext.Builder scroll = contextOf(body);
        SearchContext opened =
                pointsInTime.open(request, keepAliveMillis, ByteString.EMPTY).context();
        if (opened.getReadersCount() == 1
                && body.getShard().getSortList().stream().anyMatch(SortField::getDoc)) {
            scroll.getBodyBuilder()
                    .getShardBuilder()
                    .removeSort(scroll.getSortFields()); // _doc has no ties in one shard
        }
        SearchContext context = scroll.mergeFrom(opened).build();
        SearchContext.Builder next = forLaterPages(context);
        try {
            SearchResponse first = page(request, context, keepAliveMillis, SortKey.getDefaultInstance())
                    .finish();
            if (!first.timedOut() && first.failures().isEmpty()) {
                next.setTotalHits(first.hits().total());
            }
            return new ScrollPage(
                    request.steps().afterFetch(first), contexts.encode(next.build(), SearchContexts.Kind.SCROLL));
        } catch (RuntimeException failure) {
            pointsInTime.close(List.of(context)); // the caller gets no id that could close it
            throw failure;
        }
    }

    /** The context of a scroll with this body, without its readers. */
    static SearchContext.Builder contextOf(SearchBody body) {
        int sortFields = body.getShard().getSortCount();
        return SearchContext.newBuilder()
                .setBody(withTieBreaker(body))
                .setSortFields(sortFields)
                .setScoresWanted(sortFields == 0 || body.getShard().getTrackScores());
    }

    /** Only the first page contains aggregations and the times of the phases. */
    static SearchContext.Builder forLaterPages(SearchContext first) {
        SearchContext.Builder next = first.toBuilder();
        next.getBodyBuilder()
                .clearPhaseTook()
                .clearAggregations()
                .getShardBuilder()
                .clearAggregations();
        return next;
    }

    /** @param request carries the timeout and the memory; its body and targets are replaced by those of the scroll */
    PendingResult<SearchResponse> next(SearchRequest request, SearchContext context, long keepAliveMillis) {
        if (!pointsInTime.continuesOnShard(context)) {
            return pointsInTime
                    .scrollPosition(context)
                    .thenStart(after -> page(request, context, keepAliveMillis, after));
        }
        SearchContext.Builder continued = context.toBuilder();
        continued.getBodyBuilder().setContinuesScroll(true);
        return page(request, continued.build(), keepAliveMillis, SortKey.getDefaultInstance())
                .recover(SearchPhaseException.class, failure -> {
                    SearchException cause = failure.ofFirstShard();
                    throw cause.code() == ErrorCode.SEARCH_CONTEXT_MISSING ? cause : failure;
                });
    }

    /** For a caller that keeps the position itself: the sort key of the last hit. Only the first page has a total. */
    SearchResponse pageAfter(SearchRequest request, SearchContext readers, long keepAliveMillis, SortKey after) {
        SearchBody.Builder body = withTieBreaker(request.body());
        if (after.getValuesCount() > 0) {
            body.getShardBuilder().clearTrackTotalHitsUpTo();
        }
        return search(request, readers.toBuilder().setBody(body).build(), keepAliveMillis, after)
                .finish();
    }

    static SearchBody bodyOfPage(SearchContext context, long keepAliveMillis, SortKey after) {
        SearchBody.Builder body = context.getBody().toBuilder().setPitKeepAliveMillis(keepAliveMillis);
        body.getShardBuilder().clearSearchAfter().addAllSearchAfter(after.getValuesList());
        if (context.hasTotalHits()) {
            body.getShardBuilder().clearTrackTotalHitsUpTo();
        }
        return body.build();
    }

    private PendingResult<SearchResponse> search(
            SearchRequest request, SearchContext context, long keepAliveMillis, SortKey after) {
        return phases.start(
                        request.part(bodyOfPage(context, keepAliveMillis, after)),
                        paged -> pointsInTime.plan(paged, context))
                .then(Scrolls::requireReaders);
    }

    static SearchResponse requireReaders(SearchResponse response) {
        if (response.failures().stream().anyMatch(failure -> failure.code() == ErrorCode.SEARCH_CONTEXT_MISSING)) {
            // All later pages would lack this shard too.
            throw new SearchPhaseException("query", "Partial shards failure", response.failures());
        }
        return response;
    }

    private PendingResult<SearchResponse> page(
            SearchRequest request, SearchContext context, long keepAliveMillis, SortKey after) {
        return search(request, context, keepAliveMillis, after).thenStart(response -> {
            List<SearchHit> hits = response.hits().hits();
            SortKey last = hits.isEmpty() ? null : hits.getLast().sortKey();
            SearchResponse page = asRequested(response, context);
            return last == null
                    ? PendingResult.done(page)
                    : pointsInTime.setScrollPosition(context, last).then(_ -> page);
        });
    }

    private static SearchBody.Builder withTieBreaker(SearchBody body) {
        if (body.hasFusion()) {
            throw SearchException.invalid("Scroll operation is not supported in hybrid query");
        }
        SearchBody.Builder changed = body.toBuilder().setFrom(0);
        ShardSearchRequest.Builder shard = changed.getShardBuilder();
        if (shard.getSortCount() == 0) {
            shard.addSort(SortField.newBuilder().setScore(true).setDescending(true));
            shard.setTrackScores(true);
        }
        shard.addSort(SortField.newBuilder().setShardDoc(true));
        shard.setTrackTotalHitsUpTo(-1);
        return changed;
    }

    /** Restores the sort of the user, so the response shows no other sort values, and the total of the first page. */
    static SearchResponse asRequested(SearchResponse response, SearchContext context) {
        SearchBody paged = response.plan().body();
        List<SortField> sort = paged.getShard().getSortList().subList(0, context.getSortFields());
        SearchHits page = response.hits();
        List<SearchHit> hits = page.hits();
        if (!context.getScoresWanted() && sort.stream().anyMatch(SortField::getScore)) {
            hits = hits.stream()
                    .map(hit -> new SearchHit(hit.shardResult(), hit.position(), Float.NaN, hit.decoder(), hit.group()))
                    .toList();
        }
        return response.with(
                paged.toBuilder()
                        .setShard(paged.getShard().toBuilder().clearSort().addAllSort(sort))
                        .build(),
                context.hasTotalHits()
                        ? new SearchHits(hits, context.getTotalHits(), false, page.maxScore())
                        : page.with(hits));
    }
}
