package io.diagon.coordinator.core.search.model;

import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.fanout.FanOutOptions;
import io.diagon.settings.RequestSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a search runs, apart from its body.
 *
 * @param routing only the shards of these routing values are searched; empty: all shards
 * @param preference in OpenSearch's syntax; empty: none
 * @param statistics whether scores use the term statistics of all shards ({@code dfs_query_then_fetch})
 * @param allowPartialResults whether the response may leave out failed shards; null: the cluster setting decides
 * @param requestCache null: the index setting decides
 * @param cancelAfter the search is cancelled if it runs longer; negative: never; null: the cluster setting decides
 */
public record SearchOptions(
        IndexOptions indices,
        Set<String> routing,
        String preference,
        boolean statistics,
        @Nullable Boolean allowPartialResults,
        @Nullable Boolean requestCache,
        FanOutOptions fanOut,
        PipelineChoice pipeline,
        @Nullable Duration cancelAfter) {
    /** The options of a search request without parameters. */
    public static final SearchOptions DEFAULT = new SearchOptions(
            IndexOptions.SEARCH, Set.of(), "", false, null, null, FanOutOptions.DEFAULT, PipelineChoice.DEFAULT, null);

    /** The search fails if one shard fails. */
    public static final SearchOptions ALL_SHARDS = DEFAULT.withPartialResults(false);

    /** A copy in which the cluster settings fill in the open options. */
    public SearchOptions withDefaults(Map<String, String> settings) {
        return new SearchOptions(
                indices,
                routing,
                preference,
                statistics,
                Objects.requireNonNullElse(allowPartialResults, RequestSettings.PARTIAL_RESULTS.in(settings)),
                requestCache,
                fanOut,
                pipeline,
                Objects.requireNonNullElse(cancelAfter, RequestSettings.CANCEL_AFTER.in(settings)));
    }

    /** Whether the search fails if one shard fails. */
    public boolean needsAllShards() {
        return Boolean.FALSE.equals(allowPartialResults);
    }

    /** A copy that resolves index expressions with these options. */
    public SearchOptions withIndices(IndexOptions other) {
        return new SearchOptions(
                other,
                routing,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                fanOut,
                pipeline,
                cancelAfter);
    }

    /** A copy that searches only the shards of these routing values; empty: all shards. */
    public SearchOptions withRouting(Set<String> other) {
        return new SearchOptions(
                indices,
                other,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                fanOut,
                pipeline,
                cancelAfter);
    }

    /** A copy that prefers other copies of the shards. */
    public SearchOptions withPreference(String other) {
        return new SearchOptions(
                indices, routing, other, statistics, allowPartialResults, requestCache, fanOut, pipeline, cancelAfter);
    }

    /** A copy with this value of {@code allow_partial_search_results}. */
    public SearchOptions withPartialResults(boolean allowed) {
        return new SearchOptions(
                indices, routing, preference, statistics, allowed, requestCache, fanOut, pipeline, cancelAfter);
    }

    /** A copy with another choice of the search pipeline. */
    public SearchOptions withPipeline(PipelineChoice other) {
        return new SearchOptions(
                indices,
                routing,
                preference,
                statistics,
                allowPartialResults,
                requestCache,
                fanOut,
                other,
                cancelAfter);
    }
}
