package io.diagon.dsl.querystring;

import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.QueryStringQuery;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses {@code query_string}, {@code simple_query_string}, and the query in the URL parameter {@code q}. */
public final class QueryStringQueries {
    private static final int MAX_LENGTH = 32_000;

    /** A group takes three nested messages, and a protobuf reader accepts a hundred. */
    private static final int MAX_DEPTH = 25;

    private QueryStringQueries() {}

    public static Query queryString(Json body, QueryContext context) {
        Query.Builder boostAndName = Query.newBuilder();
        QueryStringOptions options = new QueryStringOptions(false, context.lenientQueryStrings());
        body.members().forEach((key, value) -> {
            boolean known = key.equals("query")
                    || key.equals("minimum_should_match")
                    || options.readSharedParameter(key, value)
                    || options.readQueryStringParameter(key, value)
                    || QueryParameters.readBoostOrName(key, value, boostAndName);
            if (!known) {
                throw QueryParameters.unsupported("query_string", key, value);
            }
        });
        Json text = body.members().get("query");
        if (text == null) {
            throw body.error(ErrorCode.PARSING, "[query_string] must be provided with a [query]");
        }
        if (options.hasFieldList() && options.defaultField() != null) {
            throw new SearchException(
                    ErrorCode.QUERY_SHARD,
                    "failed to create query: cannot use [fields] parameter in conjunction with [default_field]");
        }
        return Queries.withBoostAndName(withMinimum(parse(text, options, context), body), boostAndName)
                .build();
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
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT, "query string is nested deeper than [" + MAX_DEPTH + "]");
        }
    }

    /**
     * Parses the URL parameter {@code q} with its options {@code df}, {@code default_operator}, {@code analyzer} and
     * {@code lenient}.
     */
    public static Query parseUrl(String query, Map<String, String> parameters, QueryContext context) {
        QueryStringOptions options = new QueryStringOptions(false, context.lenientQueryStrings());
        parameters.forEach((name, value) -> {
            switch (name) {
                case "df" -> options.readQueryStringParameter("default_field", Json.scalar(Json.Kind.STRING, value));
                case "default_operator", "analyzer", "lenient", "analyze_wildcard" ->
                    options.readSharedParameter(name, Json.scalar(Json.Kind.STRING, value.isEmpty() ? "true" : value));
                default -> {}
            }
        });
        return parse(Json.scalar(Json.Kind.STRING, query), options, context);
    }

    private static Query parse(Json text, QueryStringOptions options, QueryContext context) {
        String query = text.asText();
        if (query.length() > MAX_LENGTH) {
            throw text.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "Query string length exceeds max allowed length " + MAX_LENGTH);
        }
        if (query.trim().isEmpty()) {
            return Queries.matchNone();
        }
        return new LuceneQueryParser(options, new FieldQueries(options, context.fields(), context.memory()))
                .parseText(options.escapes() ? LuceneQueryParser.escape(query) : query);
    }

    public static Query simpleQueryString(Json body, QueryContext context) {
        Query.Builder boostAndName = Query.newBuilder();
        QueryStringOptions options = new QueryStringOptions(true, false);
        EnumSet<SimpleQueryParser.Feature> features = EnumSet.allOf(SimpleQueryParser.Feature.class);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "query", "minimum_should_match" -> {}
                case "flags" -> features.retainAll(features(value));
                default -> {
                    if (!options.readSharedParameter(key, value)
                            && !QueryParameters.readBoostOrName(key, value, boostAndName)) {
                        throw QueryParameters.unsupported("simple_query_string", key, value);
                    }
                }
            }
        });
        Json text = body.members().get("query");
        if (text == null) {
            throw body.error(ErrorCode.PARSING, "[simple_query_string] query text missing");
        }
        Query query = SimpleQueryParser.parse(
                text.asText(), options, new FieldQueries(options, context.fields(), context.memory()), features);
        return Queries.withBoostAndName(withMinimum(query, body), boostAndName).build();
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
        for (String name : value.asText().toUpperCase(Locale.ROOT).split("\\|", -1)) {
            switch (name) {
                case "ALL" -> features.addAll(EnumSet.allOf(SimpleQueryParser.Feature.class));
                case "NONE", "" -> {}
                case "NEAR" -> features.add(SimpleQueryParser.Feature.SLOP);
                default ->
                    features.add(Arrays.stream(SimpleQueryParser.Feature.values())
                            .filter(feature -> feature.name().equals(name))
                            .findFirst()
                            .orElseThrow(() -> value.error(
                                    ErrorCode.ILLEGAL_ARGUMENT, "Unknown simple_query_string flag [" + name + "]")));
            }
        }
        return features;
    }
}
