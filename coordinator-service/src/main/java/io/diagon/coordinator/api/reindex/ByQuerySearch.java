package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortField;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The search that finds the documents of a run, with their versions, in the order of the index unless the request sorts
 * them.
 *
 * @param members of the body: the query, its order, its slice, the fields to write and the size of a page
 * @param withSource whether the documents are written again
 */
record ByQuerySearch(RestRequest request, Map<String, Json> members, boolean withSource) implements SearchSource {
    private static final Parameter<List<String>> ROUTING = Parameter.list("routing");
    private static final Parameter<String> PREFERENCE = Parameter.text("preference");
    private static final Parameter<Long> SCROLL_SIZE = Parameter.number("scroll_size");

    static final ParameterSet PARAMETERS =
            ParameterSet.of(IndexParameters.OPTIONS, QueryStringParameters.ALL, ROUTING, PREFERENCE, SCROLL_SIZE);

    static final long PAGE = 1000;

    /** A run always needs versions and the total, so the last three change nothing. */
    private static final Set<String> MEMBERS =
            Set.of("query", "sort", "size", "slice", "_source", "version", "seq_no_primary_term", "track_total_hits");

    ByQuerySearch {
        checkMembers(members);
    }

    static void checkMembers(Map<String, Json> members) {
        members.forEach((name, value) -> {
            if (!MEMBERS.contains(name)) {
                throw value.malformed("[" + name + "] is not supported here");
            }
            if (name.equals("query") && value.isNull()) {
                throw value.malformed("Unknown key for a VALUE_NULL in [query].");
            }
        });
    }

    SearchOptions options() {
        return SearchOptions.ALL_SHARDS
                .withIndices(IndexParameters.read(request, IndexOptions.SEARCH))
                .withRouting(Set.copyOf(request.list(ROUTING)))
                .withPreference(request.get(PREFERENCE, ""))
                .withPipeline(PipelineChoice.DEFAULT_FOR_REQUEST);
    }

    @Override
    public void writeTo(SearchBody.Builder body, QueryContext context) {
        body.clearTimeoutMillis(); // a page that ends early would skip documents
        Json query = members.get("query");
        if (query != null) {
            SearchBodyParser.parseQuery(query, body, context);
        }
        QueryStringParameters.parse(request.parameters(), context)
                .ifPresent(parsed -> body.getShardBuilder().setQuery(parsed));
        Json sort = members.get("sort");
        if (sort == null || sort.isNull()) {
            body.getShardBuilder().addSort(SortField.newBuilder().setDoc(true));
        } else {
            SearchBodyParser.readMember("sort", sort, body, context);
        }
        Json slice = members.get("slice");
        if (slice != null) {
            body.getShardBuilder()
                    .setQuery(Queries.filtered(body.getShard().getQuery(), SearchBodyParser.slice(slice)));
        }
        Json fields = members.get("_source");
        if (fields != null && withSource) {
            SearchBodyParser.readMember("_source", fields, body, context);
            if (!body.getFetch().getSource()) {
                throw SearchException.validation("_source:false is not supported in this context");
            }
        }
        body.getShardBuilder().setSize(pageSize());
        body.getFetchBuilder().setSource(withSource).setVersion(true).setSeqNoAndPrimaryTerm(true);
    }

    private int pageSize() {
        Json own = members.get("size");
        return checkedPageSize(
                request.has(SCROLL_SIZE) || own == null || own.isNull() ? request.get(SCROLL_SIZE, PAGE) : own.asInt());
    }

    static int checkedPageSize(long size) {
        if (size < 0) {
            throw SearchException.invalid("[size] parameter cannot be negative, found [" + size + "]");
        }
        if (size == 0) {
            throw SearchException.validation("[size] cannot be [0] in a scroll context");
        }
        return (int) Math.min(size, Integer.MAX_VALUE);
    }
}
