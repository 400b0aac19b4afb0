package io.diagon.dsl.query;

import com.google.protobuf.ByteString;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.ClosestName;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.querystring.QueryStringQueries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.MatchAllQuery;
import io.diagon.protocol.query.MatchNoneQuery;
import io.diagon.protocol.query.Query;
import java.util.Base64;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Parses a query: an object whose only key is the query type. A new query type starts here. It also needs a
 * message in query.proto, its scorer in the engine's query/compiler.cpp and the in-memory engine's QueryCompiler, and,
 * if it has sub-queries, a case in query/children.h. */
public final class QueryParser {
    /** Parses the object under the name of a query type. */
    @FunctionalInterface
    private interface TypeParser {
        Query parse(Json body, QueryContext context);
    }

    private static final Map<String, TypeParser> TYPES = Map.ofEntries(
            Map.entry("match_all", QueryParser::matchAll),
            Map.entry("match_none", QueryParser::matchNone),
            Map.entry("wrapper", QueryParser::wrapper),
            Map.entry("term", TermLevelQueries::term),
            Map.entry("terms", TermLevelQueries::terms),
            Map.entry("terms_set", TermLevelQueries::termsSet),
            Map.entry("exists", TermLevelQueries::exists),
            Map.entry("ids", TermLevelQueries::ids),
            Map.entry("prefix", TermLevelQueries::prefix),
            Map.entry("wildcard", TermLevelQueries::wildcard),
            Map.entry("regexp", TermLevelQueries::regexp),
            Map.entry("fuzzy", TermLevelQueries::fuzzy),
            Map.entry("range", TermLevelQueries::range),
            Map.entry("match", FullTextQueries::match),
            Map.entry("match_bool_prefix", FullTextQueries::matchBoolPrefix),
            Map.entry("match_phrase", FullTextQueries::matchPhrase),
            Map.entry("match_phrase_prefix", FullTextQueries::matchPhrasePrefix),
            Map.entry("multi_match", FullTextQueries::multiMatch),
            Map.entry("intervals", IntervalsQueries::intervals),
            Map.entry("span_term", SpanQueries::term),
            Map.entry("span_near", SpanQueries::near),
            Map.entry("span_gap", SpanQueries::gap),
            Map.entry("span_first", SpanQueries::first),
            Map.entry("span_or", SpanQueries::or),
            Map.entry("span_not", SpanQueries::not),
            Map.entry("span_containing", SpanQueries::containing),
            Map.entry("span_within", SpanQueries::within),
            Map.entry("span_multi", SpanQueries::multi),
            Map.entry("field_masking_span", SpanQueries::fieldMasking),
            Map.entry("span_field_masking", SpanQueries::fieldMasking),
            Map.entry("bool", CompoundQueries::bool),
            Map.entry("constant_score", CompoundQueries::constantScore),
            Map.entry("dis_max", CompoundQueries::disMax),
            Map.entry("boosting", CompoundQueries::boosting),
            Map.entry("nested", withInnerHits(CompoundQueries::nested)),
            Map.entry("has_child", withInnerHits(JoinQueries::hasChild)),
            Map.entry("has_parent", withInnerHits(JoinQueries::hasParent)),
            Map.entry("parent_id", JoinQueries::parentId),
            Map.entry("percolate", PercolateQueries::percolate),
            Map.entry("rank_feature", RankFeatureQueries::rankFeature),
            Map.entry("more_like_this", MoreLikeThisQueries::moreLikeThis),
            Map.entry("distance_feature", DistanceFeatureQueries::distanceFeature),
            Map.entry("combined_fields", CombinedFieldsQueries::combinedFields),
            Map.entry("function_score", FunctionScoreQueries::functionScore),
            Map.entry("query_string", QueryStringQueries::queryString),
            Map.entry("simple_query_string", QueryStringQueries::simpleQueryString),
            Map.entry("knn", VectorQueries::knn),
            Map.entry("neural", VectorQueries::neural),
            Map.entry("hybrid", HybridQueries::hybrid),
            Map.entry("script", ScriptQueries::script),
            Map.entry("script_score", ScriptQueries::scriptScore),
            Map.entry("udf", ScriptQueries::udf),
            Map.entry("expr", ExprQueries::expr),
            Map.entry("geo_bounding_box", GeoQueries::boundingBox),
            Map.entry("geo_distance", GeoQueries::distance),
            Map.entry("geo_polygon", GeoQueries::polygon),
            Map.entry("geo_shape", GeoShapeQueries::shape));

    private QueryParser() {}

    /** The types of queries. */
    public static SortedSet<String> names() {
        return new TreeSet<>(TYPES.keySet());
    }

    public static Query parse(Json body, QueryContext context) {
        if (!body.isObject()) {
            throw body.error(ErrorCode.PARSING, "[_na] query malformed, must start with start_object");
        }
        if (body.members().isEmpty()) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "query malformed, empty clause found at [" + body.line() + ":" + body.column() + "]");
        }
        Map.Entry<String, Json> first = body.members().entrySet().iterator().next();
        String name = first.getKey();
        Json clause = first.getValue();
        if (!clause.isObject()) {
            throw clause.error(ErrorCode.PARSING, "[" + name + "] query malformed, no start_object after query name");
        }
        TypeParser parser = TYPES.get(name);
        if (parser == null) {
            throw clause.error(
                    ErrorCode.PARSING, "unknown query [" + name + "]" + ClosestName.hint(name, TYPES.keySet()));
        }
        if (body.members().size() > 1) {
            throw body.error(
                    ErrorCode.PARSING, "[" + name + "] malformed query, expected [END_OBJECT] but found [FIELD_NAME]");
        }
        return parser.parse(clause, context);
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

    private static TypeParser withInnerHits(TypeParser parser) {
        return (body, context) ->
                context.innerHits().define(body.members().get("inner_hits"), () -> parser.parse(body, context));
    }

    /** A query that is given as JSON in Base64. */
    private static Query wrapper(Json body, QueryContext context) {
        Json encoded = body.members().get("query");
        if (encoded == null || body.members().size() > 1) {
            throw body.error(ErrorCode.PARSING, "[wrapper] query malformed, it must have only a [query]");
        }
        byte[] json;
        try {
            json = Base64.getDecoder().decode(encoded.asText());
        } catch (IllegalArgumentException malformed) {
            throw encoded.error(ErrorCode.PARSING, "[wrapper] query is not Base64");
        }
        return parseNested(Json.parse(ByteString.copyFrom(json), context.memory()), context);
    }

    private static Query matchAll(Json body, QueryContext context) {
        return withoutParameters("match_all", body)
                .setMatchAll(MatchAllQuery.getDefaultInstance())
                .build();
    }

    private static Query matchNone(Json body, QueryContext context) {
        return withoutParameters("match_none", body)
                .setMatchNone(MatchNoneQuery.getDefaultInstance())
                .build();
    }

    private static Query.Builder withoutParameters(String name, Json body) {
        Query.Builder query = Query.newBuilder();
        body.members().forEach((key, value) -> {
            if (!QueryParameters.readBoostOrName(key, value, query)) {
                throw value.error(ErrorCode.PARSING, "[" + name + "] unknown field [" + key + "]");
            }
        });
        return query;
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
