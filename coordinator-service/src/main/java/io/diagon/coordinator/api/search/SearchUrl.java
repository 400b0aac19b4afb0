package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.search.model.SearchSlice;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.ParameterValues;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FieldAndFormat;
import io.diagon.protocol.search.SearchBody;
import java.util.ArrayList;
import java.util.List;

/** The URL parameters of a search that override members of its body. */
final class SearchUrl {
    static final Parameter<Integer> TERMINATE_AFTER = Parameter.integer("terminate_after");
    static final Parameter<Boolean> EXPLAIN = Parameter.flag("explain");
    private static final Parameter<Integer> FROM = Parameter.integer("from");
    static final Parameter<Integer> SIZE = Parameter.integer("size");
    private static final Parameter<List<String>> SORT = Parameter.list("sort");
    private static final Parameter<String> SUGGEST_FIELD = Parameter.text("suggest_field");
    private static final Parameter<String> SUGGEST_TEXT = Parameter.text("suggest_text");
    private static final Parameter<String> SUGGEST_MODE = Parameter.text("suggest_mode");
    private static final Parameter<Integer> SUGGEST_SIZE = Parameter.integer("suggest_size");
    static final Parameter<Boolean> PHASE_TOOK = Parameter.flag("phase_took");
    static final Parameter<List<String>> STORED_FIELDS = Parameter.list("stored_fields");
    private static final Parameter<List<String>> DOCVALUE_FIELDS = Parameter.list("docvalue_fields");
    private static final Parameter<List<String>> STATS = Parameter.list("stats");
    private static final Parameter<Boolean> TRACK_SCORES = Parameter.flag("track_scores");
    private static final Parameter<Boolean> VERSION = Parameter.flag("version");
    private static final Parameter<Boolean> SEQ_NO_PRIMARY_TERM = Parameter.flag("seq_no_primary_term");
    private static final Parameter<Boolean> NAMED_QUERIES_SCORE = Parameter.flag("include_named_queries_score");
    private static final Parameter<List<String>> SOURCE = Parameter.list("_source");
    private static final Parameter<List<String>> SOURCE_INCLUDES = Parameter.list("_source_includes");
    private static final Parameter<List<String>> SOURCE_EXCLUDES = Parameter.list("_source_excludes");

    /** Stands for {@code track_total_hits=false}, which is not the same as a limit of 0. */
    private static final int NO_TOTAL = Integer.MIN_VALUE;

    private static final Parameter<Integer> TRACK_TOTAL_HITS =
            Parameter.integer("track_total_hits").or("true", -1).or("", -1).or("false", NO_TOTAL);

    static final ParameterSet SOURCE_FILTER = ParameterSet.of(SOURCE, SOURCE_INCLUDES, SOURCE_EXCLUDES);

    static final ParameterSet ALL = ParameterSet.of(
            QueryStringParameters.ALL,
            SOURCE_FILTER,
            FROM,
            SIZE,
            SORT,
            SUGGEST_FIELD,
            SUGGEST_TEXT,
            SUGGEST_MODE,
            SUGGEST_SIZE,
            STORED_FIELDS,
            DOCVALUE_FIELDS,
            STATS,
            TRACK_SCORES,
            TRACK_TOTAL_HITS,
            TimeoutParameters.TIMEOUT,
            TERMINATE_AFTER,
            VERSION,
            SEQ_NO_PRIMARY_TERM,
            EXPLAIN,
            NAMED_QUERIES_SCORE);

    private SearchUrl() {}

    /** Adds the parameters on which other members of the body depend. {@link #apply} has the rest. */
    static Json addTo(Json body, ParameterValues url) {
        Json all = body;
        if (url.has(QueryStringParameters.QUERY) && body.find("query").isEmpty()) {
            all = all.with("query", Json.EMPTY_OBJECT.under("match_all")); // more than suggestions are wanted
        }
        if (!url.list(SORT).isEmpty()) {
            List<Json> keys =
                    new ArrayList<>(body.find("sort").map(Json::asList).orElse(List.of()));
            url.list(SORT).forEach(key -> keys.add(sortKey(key)));
            all = all.with("sort", Json.array(keys));
        }
        if (url.has(SUGGEST_FIELD) || url.has(SUGGEST_TEXT) || url.has(SUGGEST_MODE) || url.has(SUGGEST_SIZE)) {
            all = all.with("suggest", suggester(url));
        }
        return all;
    }

    /** @param key such as {@code field:desc} */
    private static Json sortKey(String key) {
        int colon = key.lastIndexOf(':');
        return colon < 0
                ? Json.of(key.trim())
                : Json.of(key.substring(colon + 1))
                        .under(key.substring(0, colon).trim());
    }

    private static Json suggester(ParameterValues url) {
        String field = url.find(SUGGEST_FIELD).orElseThrow(() -> SearchException.invalid("[suggest_field] is missing"));
        return Json.of(field)
                .under("field")
                .with("size", url.find(SUGGEST_SIZE).map(Json::of).orElse(null))
                .with("suggest_mode", url.find(SUGGEST_MODE).map(Json::of).orElse(null))
                .under("term")
                .with("text", Json.of(url.get(SUGGEST_TEXT, url.get(QueryStringParameters.QUERY, ""))))
                .under(field);
    }

    private static void replaceQuery(Query query, SearchBody.Builder body) {
        Query sliced = SearchSlice.of(body.getShard().getQuery())
                .map(slice -> Queries.filtered(query, Queries.slice(slice.id(), slice.max(), slice.field())))
                .orElse(query);
        body.getShardBuilder().setQuery(sliced);
    }

    static void apply(ParameterValues url, SearchBody.Builder body, QueryContext context) {
        QueryStringParameters.parse(url, context).ifPresent(query -> replaceQuery(query, body));
        url.find(FROM).ifPresent(from -> SearchBodyParser.readMember("from", Json.of(from), body, context));
        url.find(SIZE).ifPresent(size -> SearchBodyParser.readMember("size", Json.of(size), body, context));
        url.find(PHASE_TOOK).ifPresent(body::setPhaseTook);
        url.find(STATS).ifPresent(groups -> body.clearStatsGroups().addAllStatsGroups(groups));
        url.find(TRACK_SCORES).ifPresent(isOn -> body.getShardBuilder().setTrackScores(isOn));
        url.find(TRACK_TOTAL_HITS).ifPresent(limit -> {
            SearchBodyParser.trackTotalHits(limit == NO_TOTAL ? 0 : limit, body);
            body.setReturnTotalHits(limit != NO_TOTAL);
        });
        url.find(TimeoutParameters.TIMEOUT).ifPresent(timeout -> body.setTimeoutMillis(timeout.toMillis()));
        url.find(TERMINATE_AFTER)
                .ifPresent(hits -> body.getShardBuilder()
                        .setTerminateAfter(QueryParameters.nonNegative(Json.of(hits), "terminateAfter")));
        applyToFetch(url, body);
        applyToSource(url, body);
    }

    private static void applyToFetch(ParameterValues url, SearchBody.Builder body) {
        url.find(STORED_FIELDS).ifPresent(names -> SearchBodyParser.storedFields(names, body));
        for (String field : url.list(DOCVALUE_FIELDS)) {
            body.getFetchBuilder().addDocvalueFields(FieldAndFormat.newBuilder().setField(field));
        }
        url.find(VERSION).ifPresent(isOn -> body.getFetchBuilder().setVersion(isOn));
        url.find(SEQ_NO_PRIMARY_TERM).ifPresent(isOn -> body.getFetchBuilder().setSeqNoAndPrimaryTerm(isOn));
        url.find(EXPLAIN).ifPresent(isOn -> body.getFetchBuilder().setExplain(isOn));
        url.find(NAMED_QUERIES_SCORE).ifPresent(isOn -> body.getFetchBuilder().setNamedQueryScores(isOn));
    }

    private static void applyToSource(ParameterValues url, SearchBody.Builder body) {
        List<String> includes = url.list(SOURCE_INCLUDES);
        List<String> excludes = url.list(SOURCE_EXCLUDES);
        if (url.has(SOURCE)) {
            List<String> source = url.list(SOURCE);
            boolean isOff = source.equals(List.of("false"));
            if (isOff || source.isEmpty() || source.equals(List.of("true"))) {
                body.getFetchBuilder().setSource(!isOff);
            } else {
                includes = source;
            }
        }
        if (!includes.isEmpty() || !excludes.isEmpty()) {
            SearchBodyParser.setSourceFilter(body, includes, excludes);
        }
    }
}
