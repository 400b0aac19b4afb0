package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.api.search.JsonSearch;
import io.diagon.coordinator.api.search.SearchParameters;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.ParameterValues;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SortField;
import io.diagon.settings.TimeValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The search that finds the documents of a run, with their versions, in the order of the index unless the request sorts
 * them.
 *
 * @param members of the body of a search; {@code size} is that of a page
 * @param withSource whether the documents are written again
 */
record ByQuerySearch(RestRequest request, Map<String, Json> members, boolean withSource) implements SearchSource {
    private static final Parameter<Duration> TIMEOUT = Parameter.time("search_timeout");
    private static final Parameter<Long> SCROLL_SIZE = Parameter.number("scroll_size");

    static final ParameterSet PARAMETERS = ParameterSet.of(SearchParameters.BY_QUERY, TIMEOUT, SCROLL_SIZE);

    static final long PAGE = 1000;

    private static final String KEEP_ALIVE = "5m";

    ByQuerySearch {
        checkMembers(members);
    }

    static void checkMembers(Map<String, Json> members) {
        Json query = members.get("query");
        if (query != null && query.isNull()) {
            throw query.malformed("Unknown key for a VALUE_NULL in [query].");
        }
    }

    static Duration keepAlive(RestRequest request) {
        return Duration.ofMillis(TimeValues.millis(request.get(SearchParameters.SCROLL, KEEP_ALIVE), "scroll"));
    }

    /** The URL parameter {@code timeout} is that of the writes. */
    private JsonSearch asScroll() {
        ParameterValues url = request.parameters()
                .without(TimeoutParameters.TIMEOUT)
                .with(Map.of(SearchParameters.SCROLL.name(), KEEP_ALIVE));
        return new JsonSearch(new Json(Json.Kind.OBJECT, members, List.of(), "", 0, 0), new SearchParameters("", url));
    }

    SearchOptions options() {
        JsonSearch search = asScroll();
        SearchOptions options = search.parameters().options(search.json());
        return options.withPartialResults(false).withPipeline(options.pipeline().forRequest());
    }

    @Override
    public void writeTo(SearchBody.Builder body, QueryContext context) {
        body.clearTimeoutMillis(); // the default of the cluster does not end a run
        JsonSearch search = asScroll();
        search.writeTo(body, context);
        request.find(TIMEOUT).ifPresent(timeout -> body.setTimeoutMillis(timeout.toMillis()));
        refuseIf(body.getNamesFrom(), "from");
        refuseIf(body.getFetch().getStoredFieldsCount() > 0 || body.getFetch().getWithoutIds(), "stored_fields");
        refuseIf(withSource && !body.getFetch().getSource(), "_source:false");
        if (!search.isSorted()) {
            body.getShardBuilder().addSort(SortField.newBuilder().setDoc(true));
        }
        body.clearAggregations().getShardBuilder().clearAggregations().setSize(pageSize());
        body.getFetchBuilder().setSource(withSource).setVersion(true).setSeqNoAndPrimaryTerm(true);
    }

    private static void refuseIf(boolean isUsed, String option) {
        if (isUsed) {
            throw SearchException.validation(option + " is not supported in this context");
        }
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
