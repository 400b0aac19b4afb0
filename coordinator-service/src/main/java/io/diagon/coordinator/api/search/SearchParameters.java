package io.diagon.coordinator.api.search;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.fanout.FanOutOptions;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.ParameterValues;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.search.SearchBody;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parameters of a search from its URL, or from its header in {@code _msearch}. */
public final class SearchParameters {
    static final Parameter<String> ROUTING = Parameter.text("routing");
    static final Parameter<String> PREFERENCE = Parameter.text("preference");
    public static final Parameter<String> SCROLL = Parameter.text("scroll");
    static final Parameter<Boolean> TOTAL_AS_INTEGER = Parameter.flag("rest_total_hits_as_int");
    static final Parameter<Boolean> TYPED_KEYS = Parameter.flag("typed_keys");
    static final Parameter<String> SEARCH_TYPE = Parameter.text("search_type");
    static final Parameter<Boolean> REBUILT = Parameter.flag("rebuilt");
    private static final Parameter<String> PIPELINE = Parameter.text("search_pipeline");
    private static final Parameter<Boolean> VERBOSE_PIPELINE = Parameter.flag("verbose_pipeline");
    static final Parameter<Boolean> PARTIAL_RESULTS = Parameter.flag("allow_partial_search_results");
    private static final Parameter<Boolean> REQUEST_CACHE = Parameter.flag("request_cache");
    private static final Parameter<Integer> PRE_FILTER_SIZE = Parameter.integer("pre_filter_shard_size");
    private static final Parameter<Integer> REDUCE_SIZE = Parameter.integer("batched_reduce_size");
    static final Parameter<Integer> CONCURRENT_SHARDS = Parameter.integer("max_concurrent_shard_requests");
    private static final Parameter<Duration> CANCEL_AFTER = Parameter.time("cancel_after_time_interval");

    private static final Parameter<Void> ROUND_TRIPS = Parameter.withoutEffect(
            "ccs_minimize_roundtrips", "A remote cluster always reduces its own shards, which loses no accuracy.");

    /** They select the shards and their copies. */
    static final ParameterSet SHARDS = ParameterSet.of(IndexParameters.OPTIONS, ROUTING, PREFERENCE);

    /** Those in the URL of {@code _msearch}, for all of its searches. */
    static final ParameterSet SHARED = ParameterSet.of(
            SEARCH_TYPE, TOTAL_AS_INTEGER, TYPED_KEYS, PRE_FILTER_SIZE, CONCURRENT_SHARDS, CANCEL_AFTER, ROUND_TRIPS);

    static final ParameterSet ALL = ParameterSet.of(
            SearchUrl.ALL,
            SHARDS,
            SHARED,
            SCROLL,
            REBUILT,
            PIPELINE,
            VERBOSE_PIPELINE,
            PARTIAL_RESULTS,
            REQUEST_CACHE,
            REDUCE_SIZE,
            SearchUrl.PHASE_TOOK);

    /** Those of {@code _update_by_query} and {@code _delete_by_query}. */
    public static final ParameterSet BY_QUERY = ParameterSet.of(
            SearchUrl.ALL,
            SHARDS,
            SEARCH_TYPE,
            PRE_FILTER_SIZE,
            CONCURRENT_SHARDS,
            PIPELINE,
            REQUEST_CACHE,
            REDUCE_SIZE,
            ROUND_TRIPS,
            ParameterSet.withoutEffect(
                    "A run needs all shards, and only `search_timeout` limits its searches.",
                    PARTIAL_RESULTS,
                    CANCEL_AFTER),
            ParameterSet.withoutEffect("A run does not return its searches.", TOTAL_AS_INTEGER, SearchUrl.PHASE_TOOK));

    /** The number of hits. A run by query takes it as the old name of {@code max_docs}. */
    public static final Parameter<Integer> SIZE = SearchUrl.SIZE;

    private final String indices;
    private final ParameterValues values;
    private final FanOutOptions fanOut;

    /** @param indices the index expression in the path; empty: all indices */
    public SearchParameters(String indices, ParameterValues values) {
        this.indices = indices;
        this.values = values;
        FanOutOptions defaults = FanOutOptions.DEFAULT;
        this.fanOut = new FanOutOptions(
                atLeast(1, values.get(PRE_FILTER_SIZE, defaults.preFilterShardSize()), "preFilterShardSize"),
                atLeast(2, values.get(REDUCE_SIZE, defaults.batchedReduceSize()), "batchedReduceSize"),
                atLeast(1, values.get(CONCURRENT_SHARDS, defaults.shardsPerNode()), "maxConcurrentShardRequests"));
    }

    static SearchParameters of(RestRequest request) {
        return new SearchParameters(request.variable("index", ""), request.parameters());
    }

    private static int atLeast(int minimum, int value, String name) {
        if (value < minimum) {
            throw invalid(name + " must be >= " + minimum);
        }
        return value;
    }

    boolean readsRebuilt() {
        return values.get(REBUILT, false);
    }

    String indices() {
        return indices;
    }

    RemoteRequest.Builder toRemote(ByteString json) {
        return values.toRemote(indices, json).toBuilder();
    }

    /** @param body may name a pipeline */
    public SearchOptions options(@Nullable Json body) {
        return new SearchOptions(
                indexOptions(),
                routing(),
                values.get(PREFERENCE, ""),
                statistics(),
                values.find(PARTIAL_RESULTS).orElse(null),
                values.find(REQUEST_CACHE).orElse(null),
                fanOut,
                pipeline(body == null ? Json.EMPTY_OBJECT : body),
                values.find(CANCEL_AFTER).orElse(null));
    }

    private PipelineChoice pipeline(Json body) {
        boolean isVerbose = values.get(VERBOSE_PIPELINE, body.flag("verbose_pipeline", false));
        return new PipelineChoice(
                values.find(PIPELINE).orElse(null),
                body.members().get("search_pipeline"),
                true,
                isVerbose ? body.with("verbose_pipeline", Json.of(true)) : null);
    }

    /** For APIs that are no searches, and therefore ignore the default pipeline of an index. */
    SearchOptions optionsWithoutPipeline() {
        return options(null).withPipeline(PipelineChoice.NONE);
    }

    IndexOptions indexOptions() {
        return IndexParameters.read(values, IndexOptions.SEARCH);
    }

    private Set<String> routing() {
        String routing = values.get(ROUTING, "");
        return routing.isEmpty() ? Set.of() : ImmutableSet.copyOf(routing.split(",", -1));
    }

    private boolean statistics() {
        String type = values.get(SEARCH_TYPE, "query_then_fetch");
        return switch (type) {
            case "query_then_fetch" -> false;
            case "dfs_query_then_fetch" -> true;
            default -> throw invalid("No search type for [" + type + "]");
        };
    }

    private boolean totalAsInteger() {
        return values.get(TOTAL_AS_INTEGER, false);
    }

    /** @param scrollId empty: none */
    SearchResponseWriter.Style style(String scrollId) {
        return new SearchResponseWriter.Style(totalAsInteger(), values.get(TYPED_KEYS, false), scrollId);
    }

    @Nullable
    String scroll() {
        return values.find(SCROLL).orElse(null);
    }

    /** Whether the total must be exact, so that the search counts all hits by default. */
    boolean requiresExactTotal() {
        return totalAsInteger() || scroll() != null;
    }

    Json addTo(Json body) {
        return SearchUrl.addTo(body, values);
    }

    void apply(SearchBody.Builder body, QueryContext context) {
        SearchUrl.apply(values, body, context);
    }

    /** @throws SearchException if the total is to be an integer, which can not tell that it is only a lower bound */
    void requireExactTotal(SearchBody body) {
        long limit = body.getShard().getTrackTotalHitsUpTo();
        if (totalAsInteger() && body.getReturnTotalHits() && limit >= 0) {
            throw invalid("[rest_total_hits_as_int] cannot be used if the tracking of total hits is not accurate, got "
                    + limit);
        }
    }
}
