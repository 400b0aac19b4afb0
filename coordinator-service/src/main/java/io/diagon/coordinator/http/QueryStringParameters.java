package io.diagon.coordinator.http;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.querystring.QueryStringQueries;
import io.diagon.protocol.query.Query;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The URL parameter {@code q} with its options. */
public final class QueryStringParameters {
    public static final Parameter<String> QUERY = Parameter.text("q");
    private static final Parameter<String> DEFAULT_FIELD = Parameter.text("df");
    private static final Parameter<String> OPERATOR = Parameter.text("default_operator");
    private static final Parameter<String> ANALYZER = Parameter.text("analyzer");
    private static final Parameter<String> ANALYZE_WILDCARD = Parameter.text("analyze_wildcard");
    private static final Parameter<String> LENIENT = Parameter.text("lenient");

    public static final ParameterSet ALL =
            ParameterSet.of(QUERY, DEFAULT_FIELD, OPERATOR, ANALYZER, ANALYZE_WILDCARD, LENIENT);

    private QueryStringParameters() {}

    /** Returns empty if the request has no {@code q}. */
    public static Optional<Query> parse(ParameterValues values, QueryContext context) {
        if (!values.has(QUERY)) {
            return Optional.empty();
        }
        Map<String, String> options = new LinkedHashMap<>();
        for (Parameter<String> option : List.of(DEFAULT_FIELD, OPERATOR, ANALYZER, ANALYZE_WILDCARD, LENIENT)) {
            values.find(option).ifPresent(value -> options.put(option.name(), value));
        }
        return Optional.of(QueryStringQueries.parseUrl(values.get(QUERY, ""), options, context));
    }
}
