package io.diagon.coordinator.api.search;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.model.ClientSearch;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.ParameterValues;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.TimeValues;
import org.jspecify.annotations.Nullable;

/**
 * A search as a client writes it: a JSON body, and URL parameters that override it.
 *
 * @param json null: the request has no body
 * @param isClusterPart whether {@code indices_boost} may name an index that only another cluster has
 */
public record JsonSearch(@Nullable Json json, SearchParameters parameters, boolean isClusterPart)
        implements ClientSearch {
    /** The whole search of a client. */
    public JsonSearch(@Nullable Json json, SearchParameters parameters) {
        this(json, parameters, false);
    }

    /** Fails if the body has any member but {@code query}. */
    static JsonSearch ofQuery(RestRequest request, SearchParameters parameters) {
        Json json = request.hasBody() ? request.json() : null;
        if (json != null) {
            json.members().forEach((name, value) -> {
                if (!name.equals("query")) {
                    throw value.malformed("request does not support [" + name + "]");
                }
            });
        }
        return new JsonSearch(json, parameters);
    }

    /** The part of one cluster. It keeps only the boosts of that cluster's indices. */
    public static JsonSearch of(RemoteRequest request, MemoryAccount memory) {
        Json json = request.getJson().isEmpty() ? Json.EMPTY_OBJECT : Json.parse(request.getJson(), memory);
        return new JsonSearch(
                json.find("indices_boost")
                        .map(boosts -> json.with("indices_boost", IndexBoosts.ofCluster(boosts, request.getCluster())))
                        .orElse(json),
                new SearchParameters(request.getIndices(), ParameterValues.of(request)),
                true);
    }

    /** Whether the indices or the point in time are in several clusters. */
    boolean isRemote(CrossClusterSearches clusters) {
        return clusters.isRemote(parameters.indices()) || clusters.isRemote(pointInTimeId(), Kind.POINT_IN_TIME);
    }

    private String pointInTimeId() {
        return json == null
                ? ""
                : json.find("pit")
                        .flatMap(pit -> pit.find("id"))
                        .map(Json::text)
                        .orElse("");
    }

    RemoteRequest toRemote() {
        RemoteRequest.Builder request = parameters
                .toRemote(json == null ? ByteString.EMPTY : json.toBytes())
                .setContextId(pointInTimeId());
        String scroll = parameters.scroll();
        if (scroll != null) {
            request.setStep(RemoteRequest.Step.OPEN_SCROLL).setKeepAliveMillis(TimeValues.millis(scroll, "scroll"));
        }
        return request.build();
    }

    @Override
    public SearchOptions options() {
        return parameters.options(json);
    }

    @Override
    public SearchSource withScalarsOnly() {
        return json == null
                ? this
                : new JsonSearch(Json.object(Maps.filterValues(json.members(), Json::isScalar)), parameters);
    }

    @Override
    public void check(SearchRequest search) {
        parameters.requireExactTotal(search.body());
        if (parameters.scroll() != null) {
            ScrollRules.check(search);
        }
    }

    private Json members() {
        return parameters.addTo(json == null ? Json.EMPTY_OBJECT : json);
    }

    /** Whether the body or the URL names an order. */
    public boolean isSorted() {
        return members().find("sort").isPresent();
    }

    boolean has(String member) {
        return json != null && json.members().containsKey(member);
    }

    @Override
    public boolean hasPointInTime() {
        return has("pit");
    }

    @Override
    public boolean readsRebuilt() {
        return parameters.readsRebuilt();
    }

    @Override
    public void writeTo(SearchBody.Builder body, QueryContext context) {
        if (has("slice") && !hasPointInTime() && parameters.scroll() == null) {
            throw SearchException.validation("[slice] can only be used with [scroll] or [point-in-time] requests");
        }
        if (parameters.requiresExactTotal()) {
            SearchBodyParser.trackTotalHits(-1, body);
        }
        Json members = members();
        SearchBodyParser.parse(members, body, context);
        Json boosts = members.members().get("indices_boost");
        if (boosts != null) {
            body.putAllIndexBoosts(IndexBoosts.parse(
                    boosts, context.state(), isClusterPart ? IndexParameters.AVAILABLE : parameters.indexOptions()));
        }
        parameters.apply(body, context);
    }
}
