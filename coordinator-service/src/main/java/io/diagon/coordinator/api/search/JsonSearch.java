package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import org.jspecify.annotations.Nullable;

/**
 * A search as a client writes it: a JSON body, and URL parameters that override it.
 *
 * @param json null: the request has no body
 */
public record JsonSearch(@Nullable Json json, SearchParameters parameters) implements SearchSource {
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
            body.putAllIndexBoosts(IndexBoosts.parse(boosts, context.state(), parameters.indexOptions()));
        }
        parameters.apply(body, context);
    }
}
