package io.diagon.coordinator.core.search;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequestOrBuilder;
import io.diagon.settings.IndexSettings;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed search request.
 *
 * @param preference in OpenSearch's syntax; empty: none
 * @param statistics whether scores use the term statistics of all shards ({@code dfs_query_then_fetch})
 * @param allowPartialResults whether the response may leave out failed shards
 * @param requestCache null: the index setting decides
 * @param nanoTime when the request arrived, as {@link System#nanoTime}
 * @param memory accounts for the memory of the request until the response is written
 * @param cancellation ends the search early
 * @param fanOut how the search treats many shards
 * @param steps of its search pipeline
 */
public record SearchRequest(
        Access access,
        List<Target> targets,
        SearchBody body,
        String preference,
        boolean statistics,
        boolean allowPartialResults,
        @Nullable Boolean requestCache,
        long nanoTime,
        RequestMemory memory,
        Cancellation cancellation,
        FanOutOptions fanOut,
        SearchSteps steps) {
    /** A request with default options that can not be cancelled. */
    public SearchRequest(
            Access access,
            List<Target> targets,
            SearchBody body,
            String preference,
            boolean statistics,
            boolean allowPartialResults,
            @Nullable Boolean requestCache,
            long nanoTime,
            RequestMemory memory) {
        this(
                access,
                targets,
                body,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                nanoTime,
                memory,
                new Cancellation(),
                FanOutOptions.DEFAULT,
                SearchSteps.NONE);
    }

    /**
     * An index to search.
     *
     * @param filters of the aliases that the index was addressed by; a document has to match one of them; empty: no filter
     * @param routing only the shards of these routing values are searched; empty: all shards
     */
    public record Target(IndexMetadata index, List<Query> filters, Set<String> routing) {}

    public SearchRequest withBody(SearchBody other) {
        return new SearchRequest(
                access,
                targets,
                other,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                nanoTime,
                memory,
                cancellation,
                fanOut,
                steps);
    }

    public SearchRequest withMemory(RequestMemory other) {
        return new SearchRequest(
                access,
                targets,
                body,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                nanoTime,
                other,
                cancellation,
                fanOut,
                steps);
    }

    public SearchRequest withCancellation(Cancellation other) {
        return new SearchRequest(
                access,
                targets,
                body,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                nanoTime,
                memory,
                other,
                fanOut,
                steps);
    }

    /** @param shard the request of the shard whose hits are fetched */
    FetchSpec fetchSpec(ShardSearchRequestOrBuilder shard) {
        FetchSpec.Builder spec = body.getFetch().toBuilder()
                .setNowMillis(body.getShard().getNowMillis())
                .setQuery(body.getShard().getQuery())
                .setRestriction(shard.getRestriction())
                .addAllRescores(shard.getRescoresList());
        if (shard.hasPostFilter()) {
            spec.setPostFilter(shard.getPostFilter());
        }
        if (spec.getExplain() && !spec.hasExplainedQuery()) {
            spec.setExplainedQuery(shard.getQuery());
        }
        if (shard.hasStatistics() && (spec.getExplain() || spec.getNamedQueryScores())) {
            spec.setStatistics(shard.getStatistics());
        }
        if (spec.hasHighlight()) {
            // All shards get the same request, so the lowest limit of all indices counts.
            spec.getHighlightBuilder()
                    .setMaxAnalyzedOffset(targets.stream()
                            .map(target -> target.index().getSettingsMap())
                            .mapToInt(IndexSettings.MAX_ANALYZED_OFFSET::in)
                            .min()
                            .orElse(Integer.MAX_VALUE));
        }
        return spec.build();
    }
}
