package io.diagon.dsl.querystring;

import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.QueryStringQuery;
import io.diagon.settings.RequestSettings;
import io.diagon.text.UpperCase;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses {@code query_string}, {@code simple_query_string}, and the query in the URL parameter {@code q}. */
public final class QueryStringQueries {
    private static final Logger LOG = LoggerFactory.getLogger(QueryStringQueries.class);

    /** A group takes three nested messages, and a protobuf reader accepts a hundred. */
    private static final int MAX_DEPTH = 25;

    /** The front gives Lucene's grammar no longer text of a search. */
    private static final int SHORT_LENGTH = 2048;

    private static final String EXAMPLE = "{'query': 't1 nwe~1'}";

    public static final QueryType QUERY_STRING = QueryType.of(
            "query_string",
            EXAMPLE,
            _ -> new QueryStringOptions(false),
            QueryStringOptions.FULL
                    .needs("query", PARSING, "[query_string] must be provided with a [query]")
                    .then(QueryStringQueries::queryString));

    public static final QueryType SIMPLE_QUERY_STRING = QueryType.of(
            "simple_query_string",
            EXAMPLE,
            _ -> new QueryStringOptions(true),
            QueryStringOptions.SHARED
                    .deferred(
                            "flags",
                            MemberType.of("flags", QueryStringQueries::features, "'NONE'", "'WHITESPACE'", "-1"))
                    .needs("query", PARSING, "[simple_query_string] query text missing")
                    .then(QueryStringQueries::simpleQueryString));

    private QueryStringQueries() {}

    private static void queryString(QueryStringOptions options, Json body, Place place) {
        if (options.hasFieldList() && options.defaultField() != null) {
            throw new SearchException(
                    ErrorCode.QUERY_SHARD,
                    "failed to create query: cannot use [fields] parameter in conjunction with [default_field]");
        }
        complete(parse(body.required("query"), options, place.context()), body, place);
    }

    private static void simpleQueryString(QueryStringOptions options, Json body, Place place) {
        FieldQueries fields = new FieldQueries(options, place.context());
        Set<SimpleQueryParser.Feature> features = body.find("flags")
                .map(QueryStringQueries::features)
                .orElseGet(() -> EnumSet.allOf(SimpleQueryParser.Feature.class));
        complete(SimpleQueryParser.parse(body.required("query").asText(), options, fields, features), body, place);
    }

    private static void complete(Query parsed, Json body, Place place) {
        place.query()
                .mergeFrom(Queries.withBoostAndName(withMinimum(parsed, body), place.query())
                        .build());
    }

    private static Query.Builder withMinimum(Query query, Json body) {
        Optional<String> minimum = body.find("minimum_should_match").map(QueryParameters::minimumShouldMatch);
        if (minimum.isEmpty()) {
            return query.toBuilder();
        }
        QueryStringQuery.Builder group = query.hasQueryString()
                ? query.getQueryString().toBuilder()
                : QueryStringQuery.newBuilder()
                        .addClauses(QueryStringQuery.Clause.newBuilder().setQuery(query));
        return (query.hasQueryString() ? query.toBuilder() : Query.newBuilder())
                .setQueryString(group.setMinimumShouldMatch(minimum.get()));
    }

    static void checkDepth(int groups) {
        if (groups > MAX_DEPTH) {
            throw SearchException.invalid("query string is nested deeper than [" + MAX_DEPTH + "]");
        }
    }

    /**
     * Parses the URL parameter {@code q} with its options {@code df}, {@code default_operator}, {@code analyzer} and
     * {@code lenient}.
     */
    public static Query parseUrl(String query, Map<String, String> parameters, QueryContext context) {
        Json body = Json.of(query).under("query");
        for (String name : List.of("df", "default_operator", "analyzer", "lenient", "analyze_wildcard")) {
            String value = parameters.get(name);
            if (value != null) {
                boolean isField = name.equals("df");
                body = body.with(
                        isField ? "default_field" : name, Json.of(value.isEmpty() && !isField ? "true" : value));
            }
        }
        return QUERY_STRING.parse(body, context);
    }

    private static Query parse(Json text, QueryStringOptions options, QueryContext context) {
        String query = text.asText();
        int limit = context.setting(RequestSettings.MAX_QUERY_STRING);
        if (query.length() > limit) {
            String reason = "Query string length exceeds max allowed length " + limit + " ("
                    + RequestSettings.MAX_QUERY_STRING.name() + "); actual length: " + query.length();
            if (!context.setting(RequestSettings.ONLY_LOGS_LONG_QUERY_STRINGS)) {
                throw text.invalid(reason);
            }
            LOG.warn(reason);
        }
        if (query.trim().isEmpty()) {
            return Queries.matchNone();
        }
        if (query.length() > SHORT_LENGTH) {
            RequestScope.current().preferWorker();
        }
        return new LuceneQueryParser(options, new FieldQueries(options, context))
                .parseText(options.escapes() ? LuceneQueryParser.escape(query) : query);
    }

    private static Set<SimpleQueryParser.Feature> features(Json value) {
        EnumSet<SimpleQueryParser.Feature> features = EnumSet.noneOf(SimpleQueryParser.Feature.class);
        if (value.isNumber()) {
            SimpleQueryParser.Feature[] byBit = SimpleQueryParser.Feature.values();
            for (int bit = 0; bit < byBit.length; bit++) {
                if (value.asInt() < 0 || (value.asInt() >> bit & 1) != 0) {
                    features.add(byBit[bit]);
                }
            }
            return features;
        }
        for (String name : UpperCase.of(value.asText()).split("\\|", -1)) {
            switch (name) {
                case "ALL" -> features.addAll(EnumSet.allOf(SimpleQueryParser.Feature.class));
                case "NONE", "" -> {}
                case "NEAR" -> features.add(SimpleQueryParser.Feature.SLOP);
                default ->
                    features.add(Arrays.stream(SimpleQueryParser.Feature.values())
                            .filter(feature -> feature.name().equals(name))
                            .findFirst()
                            .orElseThrow(() -> value.invalid("Unknown simple_query_string flag [" + name + "]")));
            }
        }
        return features;
    }
}
