package io.diagon.dsl.querystring;

import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses {@code query_string}, {@code simple_query_string}, and the query in the URL parameter {@code q}. */
public final class QueryStringQueries {
    private static final int MAX_LENGTH = 32_000;

    private QueryStringQueries() {}

    public static Query queryString(Json body, QueryContext context) {
        Query.Builder boostAndName = Query.newBuilder();
        QueryStringOptions options = new QueryStringOptions(context.lenientQueryStrings());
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
        Json minimum = body.members().get("minimum_should_match");
        if (minimum != null) {
            options.enableSplitOnWhitespace();
        }
        Query parsed = parse(text, options, context);
        Query.Builder query = parsed.toBuilder();
        if (minimum != null && query.hasBool()) {
            BoolQuery.Builder bool = query.getBoolBuilder();
            bool.setMinimumShouldMatch(QueryParameters.minimumShouldMatch(minimum));
            if (bool.getMustCount() + bool.getShouldCount() == 0) {
                // With this filter the minimum applies, and no document reaches it. A query of only must_not clauses
                // would ignore it.
                bool.addFilter(Queries.matchAll());
            }
        } else if (minimum != null && query.hasMatch()) {
            query.getMatchBuilder().setMinimumShouldMatch(QueryParameters.minimumShouldMatch(minimum));
        } else if (minimum != null && query.hasMultiMatch()) {
            query.getMultiMatchBuilder().setSingleFieldMinimumShouldMatch(QueryParameters.minimumShouldMatch(minimum));
        }
        return Queries.withBoostAndName(query, boostAndName).build();
    }

    /** Parses the URL parameter {@code q} with its options {@code df}, {@code default_operator}, {@code analyzer} and {@code lenient}. */
    public static Query parseUrl(String query, Map<String, String> parameters, QueryContext context) {
        QueryStringOptions options = new QueryStringOptions(context.lenientQueryStrings());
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
        if (query.isBlank()) {
            return Queries.matchNone();
        }
        if (options.escapes()) {
            query = query.replaceAll("[-+!():^\\[\\]\"{}~*?|&/\\\\]", "\\\\$0");
        }
        return new LuceneQueryParser(query, options, new FieldQueries(options, context.fields(), context.memory()))
                .parse();
    }

    public static Query simpleQueryString(Json body, QueryContext context) {
        Query.Builder boostAndName = Query.newBuilder();
        QueryStringOptions options = new QueryStringOptions(context.lenientQueryStrings());
        options.sumFieldScores();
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
        Query.Builder query = new SimpleQueryParser(
                        text.asText(), options, new FieldQueries(options, context.fields(), context.memory()), features)
                .parse().toBuilder();
        Json minimum = body.members().get("minimum_should_match");
        if (minimum != null && query.hasBool()) {
            query.getBoolBuilder().setMinimumShouldMatch(QueryParameters.minimumShouldMatch(minimum));
        }
        return Queries.withBoostAndName(query, boostAndName).build();
    }

    private static Set<SimpleQueryParser.Feature> features(Json value) {
        EnumSet<SimpleQueryParser.Feature> features = EnumSet.noneOf(SimpleQueryParser.Feature.class);
        if (value.isNumber()) {
            return EnumSet.allOf(SimpleQueryParser.Feature.class);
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
