package io.diagon.coordinator.core.search.model;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequestOrBuilder;
import io.diagon.settings.IndexSettings;
import java.util.List;
import java.util.Set;

/**
 * A search whose indices are checked and resolved. {@link Searches#prepare} creates it.
 *
 * @param cancellation ends the search early
 * @param steps of its search pipeline
 */
public record SearchRequest(
        Caller caller,
        List<Target> targets,
        SearchBody body,
        SearchOptions options,
        Cancellation cancellation,
        SearchSteps steps) {
    /** A request without a pipeline. */
    public SearchRequest(Caller caller, List<Target> targets, SearchBody body, SearchOptions options) {
        this(caller, targets, body, options, new Cancellation(), SearchSteps.NONE);
    }

    /**
     * An index to search.
     *
     * @param filters of the aliases that the index was addressed by; a document has to match one of them; empty: no
     *     filter
     * @param routing only the shards of these routing values are searched; empty: all shards
     */
    public record Target(IndexMetadata index, List<Query> filters, Set<String> routing) {}

    /** Authorizes the parts of the search for the calling user. */
    public Access access() {
        return caller.access();
    }

    /** The caller's account, which counts the heap of this search. */
    public RequestMemory memory() {
        return caller.memory();
    }

    /** When the request arrived, as {@link System#nanoTime}. */
    public long nanoTime() {
        return caller.nanoTime();
    }

    /** A copy that shares the targets, the memory and the cancellation. Does not check access again. */
    public SearchRequest withBody(SearchBody other) {
        return new SearchRequest(caller, targets, other, options, cancellation, steps);
    }

    /** A copy for the indices of an earlier search of the same user. */
    public SearchRequest withTargets(List<Target> other) {
        return new SearchRequest(caller, other, body, options, cancellation, steps);
    }

    /** A copy for a later request of the same user, with its own time and memory. */
    public SearchRequest withCaller(Caller other) {
        return new SearchRequest(other, targets, body, options, new Cancellation(), steps);
    }

    /** Searches only the shard of one routing value, without the filters of aliases. */
    public SearchRequest inShard(IndexMetadata index, String routing) {
        return withTargets(List.of(new Target(index, List.of(), Set.of(routing))));
    }

    /** A copy that the given cancellation ends, instead of the one of this request. */
    public SearchRequest withCancellation(Cancellation other) {
        return new SearchRequest(caller, targets, body, options, other, steps);
    }

    /** A search within this one, whose response does not go through the pipeline. */
    public SearchRequest part(SearchBody other) {
        return new SearchRequest(caller, targets, other, options, cancellation, SearchSteps.NONE);
    }

    /** @param shard the request of the shard whose hits are fetched */
    public FetchSpec fetchSpec(ShardSearchRequestOrBuilder shard) {
        FetchSpec.Builder spec = body.getFetch().toBuilder()
                .setNowMillis(body.getShard().getNowMillis())
                .setQuery(body.getShard().getQuery())
                .setRestriction(shard.getRestriction())
                .addAllRescores(shard.getRescoresList());
        if (shard.hasDerived()) {
            spec.setDerived(shard.getDerived());
        }
        if (shard.hasRules()) {
            spec.setRules(shard.getRules());
        }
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
