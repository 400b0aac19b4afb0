package io.diagon.dsl.search;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.querystring.QueryStringQueries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.FieldAndFormat;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.TimeValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the URL parameters of a search request. They override the body. */
public final class SearchUrl {
    /** The names of the parameters, for the registration of routes. */
    public static final String NAMES = "q,df,default_operator,analyzer,analyze_wildcard,lenient,from,size,sort,_source"
            + ",_source_includes,_source_excludes,stored_fields,docvalue_fields,track_scores,track_total_hits,timeout"
            + ",terminate_after,version,seq_no_primary_term,explain,include_named_queries_score";

    private SearchUrl() {}

    public static void apply(Map<String, String> parameters, SearchBody.Builder body, QueryContext context) {
        if (parameters.containsKey("q")) {
            body.getShardBuilder().setQuery(QueryStringQueries.parseUrl(parameters, context));
        }
        parameters.forEach((name, value) -> apply(name, value, body));
        source(parameters, body);
    }

    private static void apply(String name, String value, SearchBody.Builder body) {
        switch (name) {
            case "from" -> body.setFrom(SearchBodyParser.from(number(name, value)));
            case "size" -> body.getShardBuilder().setSize(SearchBodyParser.size(number(name, value)));
            case "sort" -> body.getShardBuilder().clearSort().addAllSort(SortParser.parse(value));
            case "stored_fields" -> SearchBodyParser.storedFields(List.of(value.split(",", -1)), body);
            case "docvalue_fields" -> {
                for (String field : value.split(",", -1)) {
                    body.getFetchBuilder()
                            .addDocvalueFields(FieldAndFormat.newBuilder().setField(field));
                }
            }
            case "track_scores" -> body.getShardBuilder().setTrackScores(flag(value));
            case "track_total_hits" -> trackTotalHits(value, body);
            case "timeout" -> body.setTimeoutMillis(TimeValues.millis(value, "timeout"));
            case "terminate_after" ->
                body.getShardBuilder()
                        .setTerminateAfter(QueryParameters.nonNegative(number(name, value), "terminateAfter"));
            case "version" -> body.getFetchBuilder().setVersion(flag(value));
            case "seq_no_primary_term" -> body.getFetchBuilder().setSeqNoAndPrimaryTerm(flag(value));
            case "explain" -> body.getFetchBuilder().setExplain(flag(value));
            case "include_named_queries_score" -> body.getFetchBuilder().setNamedQueryScores(flag(value));
            default -> {}
        }
    }

    private static void trackTotalHits(String value, SearchBody.Builder body) {
        if (value.equals("true") || value.equals("false") || value.isEmpty()) {
            boolean all = !value.equals("false");
            SearchBodyParser.trackTotalHits(all ? -1 : 0, body);
            body.setReturnTotalHits(all);
        } else {
            SearchBodyParser.trackTotalHits(number("track_total_hits", value).asInt(), body);
        }
    }

    private static void source(Map<String, String> parameters, SearchBody.Builder body) {
        String source = parameters.get("_source");
        List<String> includes = list(parameters.get("_source_includes"));
        List<String> excludes = list(parameters.get("_source_excludes"));
        if (source != null) {
            if (source.equals("true") || source.equals("false") || source.isEmpty()) {
                body.getFetchBuilder().setSource(!source.equals("false"));
            } else {
                includes = list(source);
            }
        }
        if (!includes.isEmpty() || !excludes.isEmpty()) {
            SearchBodyParser.setSourceFilter(body, includes, excludes);
        }
    }

    private static List<String> list(@Nullable String value) {
        return value == null || value.isEmpty() ? List.of() : List.of(value.split(",", -1));
    }

    private static Json number(String name, String value) {
        try {
            Integer.parseInt(value);
        } catch (NumberFormatException malformed) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Failed to parse int parameter [" + name + "] with value [" + value + "]");
        }
        return Json.scalar(Json.Kind.INTEGER, value);
    }

    private static boolean flag(String value) {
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
