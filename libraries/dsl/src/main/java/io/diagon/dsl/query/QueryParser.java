package io.diagon.dsl.query;

import com.google.protobuf.ByteString;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.ClosestName;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.querystring.QueryStringQueries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.query.Query;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses a query: an object whose only key is its type. A new type needs a {@link QueryType}, a message in
 * query.proto, a case in the engine's query/compiler.cpp and, if it has inner queries, one in query/children.h.
 */
public final class QueryParser {

    private static final List<QueryType> SINGLE_TYPES = List.of(
            withoutMembers("match_all", Query.Builder::getMatchAllBuilder),
            withoutMembers("match_none", Query.Builder::getMatchNoneBuilder),
            new QueryType(
                    "wrapper",
                    "{'query': 'eyJtYXRjaF9hbGwiOnt9fQ=='}",
                    List.of(),
                    false,
                    (body, place) -> place.query().mergeFrom(wrapper(body, place.context()))),
            DistanceFeatureQueries.TYPE,
            ExprQueries.TYPE,
            FunctionScoreQueries.TYPE,
            GeoShapeQueries.TYPE,
            HybridQueries.TYPE,
            IntervalsQueries.TYPE,
            MoreLikeThisQueries.TYPE,
            PercolateQueries.TYPE,
            QueryStringQueries.QUERY_STRING,
            QueryStringQueries.SIMPLE_QUERY_STRING,
            RankFeatureQueries.TYPE);

    private static final Map<String, QueryType> TYPES = Stream.of(
                    SINGLE_TYPES,
                    CompoundQueries.TYPES,
                    FullTextQueries.TYPES,
                    GeoQueries.TYPES,
                    JoinQueries.TYPES,
                    ScriptQueries.TYPES,
                    SpanQueries.TYPES,
                    TermLevelQueries.TYPES,
                    VectorQueries.TYPES)
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(QueryType::name, type -> type));

    /** Their parsers only copy values, or count their work. Every other type moves its request to the worker. */
    private static final Set<String> OF_FRONT = Set.of("""
            bool boosting combined_fields constant_score dis_max distance_feature exists function_score fuzzy
            field_masking_span geo_bounding_box geo_distance has_child has_parent hybrid ids intervals knn match
            match_all match_bool_prefix match_none match_phrase match_phrase_prefix more_like_this multi_match nested
            parent_id prefix query_string range rank_feature regexp script script_score simple_query_string
            span_containing span_field_masking span_first span_gap span_multi span_near span_not span_or span_term
            span_within term terms terms_set wildcard""".split("\\s"));

    private QueryParser() {}

    /** In the order of their names. */
    public static List<QueryType> types() {
        return List.copyOf(new TreeMap<>(TYPES).values());
    }

    private static <B> QueryType withoutMembers(String name, Function<Query.Builder, B> start) {
        return QueryType.of(name, "{}", start, new Members<B>().refusing(QueryType.UNKNOWN));
    }

    /** An unknown query type fails with PARSING. Unlike {@link #parseNested}, it adds no level of depth. */
    public static Query parse(Json body, QueryContext context) {
        if (!body.isObject()) {
            throw body.malformed("[_na] query malformed, must start with start_object");
        }
        if (body.members().isEmpty()) {
            throw body.invalid("query malformed, empty clause found at [" + body.line() + ":" + body.column() + "]");
        }
        Map.Entry<String, Json> first = body.members().entrySet().iterator().next();
        String name = first.getKey();
        Json clause = first.getValue();
        if (!clause.isObject()) {
            throw clause.malformed("[" + name + "] query malformed, no start_object after query name");
        }
        QueryType type = TYPES.get(name);
        if (type == null) {
            throw clause.malformed("unknown query [" + name + "]" + ClosestName.hint(name, TYPES.keySet()));
        }
        if (body.members().size() > 1) {
            throw body.malformed("[" + name + "] malformed query, expected [END_OBJECT] but found [FIELD_NAME]");
        }
        if (!OF_FRONT.contains(name)) {
            RequestScope.current().preferWorker();
        }
        return type.parse(clause, context);
    }

    /** Parses a query that is part of a larger request or of another query, and limits how deep queries nest. */
    public static Query parseNested(Json body, QueryContext context) {
        context.enterQuery(body);
        try {
            return parse(body, context);
        } finally {
            context.leaveQuery();
        }
    }

    /** A query that is given as JSON in Base64. */
    private static Query wrapper(Json body, QueryContext context) {
        Json encoded = body.members().get("query");
        if (encoded == null || body.members().size() > 1) {
            throw body.malformed("[wrapper] query malformed, it must have only a [query]");
        }
        byte[] json;
        try {
            json = Base64.getDecoder().decode(encoded.asText());
        } catch (IllegalArgumentException malformed) {
            throw encoded.malformed("[wrapper] query is not Base64");
        }
        return parseNested(Json.parse(ByteString.copyFrom(json)), context);
    }

    /** Calls {@link #parseNested}. A parsing error also names the object and the member, as in OpenSearch. */
    public static Query parseMember(String object, String member, Json query, QueryContext context) {
        try {
            return parseNested(query, context);
        } catch (SearchException failure) {
            throw failure.code() == ErrorCode.PARSING ? query.failedToParse(object, member, failure) : failure;
        }
    }
}
