package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.FanOutOptions;
import io.diagon.coordinator.core.search.PipelineChoice;
import io.diagon.coordinator.core.search.SearchOptions;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchUrl;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parameters of a search from its URL, or from its header in {@code _msearch}. */
final class SearchParameters {
    static final String NAMES = SearchUrl.NAMES
            + ",search_type,scroll,routing,preference,allow_partial_search_results,request_cache,rest_total_hits_as_int"
            + ",typed_keys,ignore_unavailable,ignore_throttled,allow_no_indices,expand_wildcards,batched_reduce_size"
            + ",max_concurrent_shard_requests,pre_filter_shard_size,ccs_minimize_roundtrips,stats"
            + ",cancel_after_time_interval,phase_took,search_pipeline";

    private final String indices;
    private final Map<String, String> values;
    private final FanOutOptions fanOut;

    /** @param indices the index expression in the path; empty: all indices */
    SearchParameters(String indices, Map<String, String> values) {
        this.indices = indices;
        this.values = values;
        this.fanOut = new FanOutOptions(
                number(FanOutOptions.DEFAULT.preFilterShardSize(), 1, "pre_filter_shard_size", "preFilterShardSize"),
                number(FanOutOptions.DEFAULT.batchedReduceSize(), 2, "batched_reduce_size", "batchedReduceSize"));
    }

    private int number(int otherwise, int minimum, String parameter, String name) {
        String value = values.getOrDefault(parameter, Integer.toString(otherwise));
        try {
            int number = Integer.parseInt(value);
            if (number >= minimum) {
                return number;
            }
        } catch (NumberFormatException malformed) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Failed to parse int parameter [" + parameter + "] with value [" + value + "]",
                    malformed);
        }
        throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, name + " must be >= " + minimum);
    }

    String indices() {
        return indices;
    }

    /** @param body may name a pipeline */
    SearchOptions options(@Nullable Json body) {
        return new SearchOptions(
                indexOptions(),
                routing(),
                values.getOrDefault("preference", ""),
                statistics(),
                flag("allow_partial_search_results", true),
                values.containsKey("request_cache") ? (Boolean) flag("request_cache", true) : null,
                fanOut,
                new PipelineChoice(
                        values.get("search_pipeline"),
                        body == null ? null : body.members().get("search_pipeline"),
                        true));
    }

    /** For APIs that are no searches, and therefore ignore the default pipeline of an index. */
    SearchOptions optionsWithoutPipeline() {
        return options(null).withPipeline(PipelineChoice.NONE);
    }

    IndexOptions indexOptions() {
        boolean open = true;
        boolean closed = false;
        boolean hidden = false;
        String expand = values.get("expand_wildcards");
        if (expand != null) {
            open = false;
            for (String state : expand.split(",", -1)) {
                switch (state) {
                    case "open" -> open = true;
                    case "hidden" -> hidden = true;
                    case "all" -> {
                        open = true;
                        closed = true;
                        hidden = true;
                    }
                    case "closed" -> closed = true;
                    case "none" -> {}
                    default ->
                        throw new SearchException(
                                ErrorCode.ILLEGAL_ARGUMENT, "No valid expand wildcard value [" + state + "]");
                }
            }
        }
        return new IndexOptions(
                flag("ignore_unavailable", false), flag("allow_no_indices", true), open, closed, hidden);
    }

    private Set<String> routing() {
        String routing = values.get("routing");
        return routing == null || routing.isEmpty() ? Set.of() : Set.copyOf(List.of(routing.split(",", -1)));
    }

    private boolean statistics() {
        String type = values.getOrDefault("search_type", "query_then_fetch");
        return switch (type) {
            case "query_then_fetch" -> false;
            case "dfs_query_then_fetch" -> true;
            default -> throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "No search type for [" + type + "]");
        };
    }

    boolean totalAsInteger() {
        return flag("rest_total_hits_as_int", false);
    }

    boolean typedKeys() {
        return flag("typed_keys", false);
    }

    @Nullable
    String scroll() {
        return values.get("scroll");
    }

    /** Whether the total must be exact, so that the search counts all hits by default. */
    boolean requiresExactTotal() {
        return totalAsInteger() || scroll() != null;
    }

    void apply(SearchBody.Builder body, QueryContext context) {
        SearchUrl.apply(values, body, context);
    }

    /** @throws SearchException if the total is to be an integer, which can not tell that it is only a lower bound */
    void requireExactTotal(SearchBody body) {
        long limit = body.getShard().getTrackTotalHitsUpTo();
        if (totalAsInteger() && body.getReturnTotalHits() && limit >= 0) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[rest_total_hits_as_int] cannot be used if the tracking of total hits is not accurate, got "
                            + limit);
        }
    }

    private boolean flag(String name, boolean otherwise) {
        String value = values.get(name);
        if (value == null) {
            return otherwise;
        }
        return switch (value) {
            case "", "true" -> true;
            case "false" -> false;
            default ->
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Failed to parse value [" + value + "] as only [true] or [false] are allowed.");
        };
    }
}
