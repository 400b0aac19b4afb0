package io.diagon.coordinator.api.search;

import com.google.protobuf.TextFormat;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _validate/query}: whether the shards accept a query. They run it until it matches one document. */
@Component
final class ValidateQueryEndpoint implements RestEndpoint {
    /** The same as {@code explain}, because the explanation is always the query as the shards get it. */
    private static final Parameter<Boolean> REWRITE = Parameter.flag("rewrite");

    private static final Parameter<Boolean> ALL_SHARDS = Parameter.flag("all_shards");
    private static final ParameterSet PARAMETERS =
            ParameterSet.of(IndexParameters.OPTIONS, QueryStringParameters.ALL, SearchUrl.EXPLAIN, ALL_SHARDS, REWRITE);

    private final Searches searches;

    ValidateQueryEndpoint(Searches searches) {
        this.searches = searches;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/_validate/query", Action.VALIDATE_QUERY, this::validate, PARAMETERS);
        routes.getOrPost("/{index}/_validate/query", Action.VALIDATE_QUERY, this::validate, PARAMETERS);
    }

    private RestResponse validate(RestRequest request) {
        boolean explains = request.get(SearchUrl.EXPLAIN, false) || request.get(REWRITE, false);
        SearchRequest search;
        try {
            search = search(request);
        } catch (SearchException failure) {
            if (failure.code() == ErrorCode.INDEX_NOT_FOUND || failure.code() == ErrorCode.FORBIDDEN) {
                throw failure;
            }
            return invalid(explains, failure.toFailure());
        }
        try {
            List<SearchRequest.Target> searchable = search.targets().stream()
                    .filter(target -> request.access().maySearch(target.index()))
                    .toList();
            SearchResponse response =
                    searches.start(search.withTargets(searchable)).finish();
            return response.failures().isEmpty()
                    ? valid(explains, request.get(ALL_SHARDS, false), search, response)
                    : invalid(explains, reason(response.failures()));
        } catch (SearchPhaseException failure) {
            return invalid(explains, reason(failure.failures()));
        }
    }

    private SearchRequest search(RestRequest request) {
        SearchParameters parameters = SearchParameters.of(request);
        SearchRequest search = searches.prepare(
                request.newCaller(),
                parameters.indices(),
                JsonSearch.ofQuery(request, parameters),
                parameters
                        .optionsWithoutPipeline()
                        .withIndices(
                                IndexParameters.read(request, new IndexOptions(false, false, true, false, false))));
        SearchBody.Builder checked = search.body().toBuilder();
        checked.getShardBuilder().setSize(0).setTerminateAfter(1);
        checked.getFetchBuilder().clearExplain();
        return search.withBody(checked.build());
    }

    private static Failure reason(List<ShardFailure> failures) {
        return failures.getFirst().failure();
    }

    private static RestResponse valid(
            boolean explains, boolean listsShards, SearchRequest search, SearchResponse response) {
        return RestResponse.object(json -> {
            SearchResponseWriter.writeShards(
                    response.plan().totalShards(), response.successfulShards(), /* skipped= */ 0, List.of(), json);
            json.writeBooleanProperty("valid", true);
            if (explains) {
                String explanation = explanation(search.body().getShard().getQuery());
                json.writeArrayPropertyStart("explanations");
                for (SearchRequest.Target target : search.targets()) {
                    for (int shard = 0; shard < (listsShards ? target.index().getNumberOfShards() : 1); shard++) {
                        json.writeStartObject()
                                .writeStringProperty("index", target.index().getName());
                        if (listsShards) {
                            json.writeNumberProperty("shard", shard);
                        }
                        json.writeBooleanProperty("valid", true);
                        json.writeStringProperty("explanation", explanation).writeEndObject();
                    }
                }
                json.writeEndArray();
            }
        });
    }

    /** The query as the shards get it; {@code *:*} for all documents. */
    private static String explanation(Query query) {
        return query.hasMatchAll()
                ? "*:*"
                : TextFormat.printer().emittingSingleLine(true).printToString(query);
    }

    private static RestResponse invalid(boolean explains, Failure reason) {
        return RestResponse.object(json -> {
            json.writeBooleanProperty("valid", false);
            if (explains) {
                json.writeStringProperty(
                        "error", ErrorCode.of(reason.getCode()).type() + " [" + reason.getReason() + "]");
            }
        });
    }
}
