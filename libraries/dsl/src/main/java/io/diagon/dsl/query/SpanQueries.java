package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.Query.KindCase;
import io.diagon.protocol.query.SpanQuery;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The span queries. The clauses of one are span queries themselves, without a boost. */
final class SpanQueries {

    private static final String MISSING_CLAUSE = "<type> must have [<key>] span query clause";
    private static final String MISSING_VALUE = "<type> must have [<key>] set for it";
    private static final MemberType<Query> SPAN = new MemberType<>("span query", List.of(), SpanQueries::clause);

    private static final Members<SpanQuery.Builder> OR = new Members<SpanQuery.Builder>()
            .optional(
                    "clauses",
                    SPAN.list().unless(clauses -> !clauses.isArray(), PARSING, QueryType.UNSUPPORTED),
                    SpanQuery.Builder::addAllClauses)
            .check(span -> span.getClausesCount() > 0, PARSING, "<type> must include [clauses]");

    private static final Members<SpanQuery.Builder> NEAR = OR.optional("slop", INTEGER, SpanQuery.Builder::setSlop)
            .optional("in_order", BOOLEAN, SpanQuery.Builder::setInOrder);

    private static final Members<SpanQuery.Builder> FIRST = new Members<SpanQuery.Builder>()
            .optional("match", SPAN, SpanQuery.Builder::addClauses)
            .optional("end", INTEGER, SpanQuery.Builder::setEnd)
            .needs("match", PARSING, MISSING_CLAUSE)
            .needs("end", PARSING, MISSING_VALUE)
            .check(first -> first.getEnd() >= 0, ILLEGAL_ARGUMENT, "parameter [end] needs to be positive.");

    private static final Members<SpanQuery.Builder> NOT = pair("include", "exclude", MISSING_CLAUSE)
            .optional("dist", INTEGER, (not, distance) -> not.setPre(distance).setPost(distance))
            .optional("pre", INTEGER, SpanQuery.Builder::setPre)
            .optional("post", INTEGER, SpanQuery.Builder::setPost)
            .then((_, body, _) -> {
                if (body.find("dist").isPresent() && Stream.of("pre", "post").anyMatch(body.members()::containsKey)) {
                    throw body.malformed("span_not can either use [dist] or [pre] & [post] (or none)");
                }
            });

    private static final Members<SpanQuery.Builder> AROUND = pair("big", "little", "<type> must include [<key>]");

    private static final Set<KindCase> MULTI_TERM =
            Set.of(KindCase.PREFIX, KindCase.WILDCARD, KindCase.REGEXP, KindCase.FUZZY, KindCase.RANGE);
    private static final Members<SpanQuery.Builder> MULTI = new Members<SpanQuery.Builder>()
            .optional(
                    "match",
                    CompoundQueries.QUERY.like("{'wildcard': {'title': 'n?w'}}"),
                    SpanQuery.Builder::addClauses)
            .needs("match", PARSING, "[span_multi] must have [match] multi term query clause")
            .check(
                    multi -> MULTI_TERM.contains(multi.getClauses(0).getKindCase()),
                    PARSING,
                    "[span_multi] [match] must be of type multi term query");

    private static final QueryType MASKING = type(
            "span_field_masking",
            "{'query': %s, 'field': 'title'}",
            SpanQuery.Type.FIELD_MASKING,
            new Members<SpanQuery.Builder>()
                    .optional("query", SPAN, SpanQuery.Builder::addClauses)
                    .optional("field", FIELD, SpanQuery.Builder::setField)
                    .needs("query", PARSING, MISSING_CLAUSE)
                    .needs("field", PARSING, MISSING_VALUE));

    static final List<QueryType> TYPES = List.of(
            QueryType.onField(
                    "span_term",
                    "{'title': {'value': 't1'}}",
                    "value",
                    (query, field) -> query.getSpanBuilder()
                            .setType(SpanQuery.Type.TERM)
                            .addClausesBuilder()
                            .getTermBuilder()
                            .setField(field),
                    TermLevelQueries.SPAN_TERM),
            type("span_near", "{'clauses': [%2$s, %1$s]}", SpanQuery.Type.NEAR, NEAR),
            type("span_or", "{'clauses': [%s, %s]}", SpanQuery.Type.OR, OR),
            type("span_first", "{'match': %2$s, 'end': 2}", SpanQuery.Type.FIRST, FIRST),
            type("span_not", "{'include': %s, 'exclude': %s}", SpanQuery.Type.NOT, NOT),
            type("span_containing", "{'big': %1$s, 'little': %1$s}", SpanQuery.Type.CONTAINING, AROUND),
            type("span_within", "{'big': %1$s, 'little': %1$s}", SpanQuery.Type.WITHIN, AROUND),
            type("span_multi", "{'match': {'prefix': {'title': 't'}}}", SpanQuery.Type.MULTI, MULTI),
            MASKING,
            MASKING.named("field_masking_span"),
            new QueryType("span_gap", "{'title': 1}", List.of(), false, SpanQueries::gap));

    private SpanQueries() {}

    /** @param example a format, which gets two span queries */
    private static QueryType type(
            String name, String example, SpanQuery.Type type, Members<SpanQuery.Builder> members) {
        return QueryType.of(
                name,
                example.formatted("{'span_term': {'title': 't1'}}", "{'span_term': {'title': 'new'}}"),
                query -> query.getSpanBuilder().setType(type).setInOrder(type == SpanQuery.Type.NEAR),
                members);
    }

    /** The builder gets the first clause before the second. The request may have any order. */
    private static Members<SpanQuery.Builder> pair(String first, String second, String missing) {
        return new Members<SpanQuery.Builder>()
                .optional(first, SPAN, (span, clause) -> span.addClauses(0, clause))
                .optional(second, SPAN, SpanQuery.Builder::addClauses)
                .needs(first, PARSING, missing)
                .needs(second, PARSING, missing);
    }

    private static void gap(Json body, Place place) {
        if (body.members().size() != 1) {
            throw body.malformed(
                    body.members().isEmpty()
                            ? "[span_gap] field name is null or empty"
                            : "[span_gap] query doesn't support multiple fields");
        }
        SpanQuery.Builder span = place.query().getSpanBuilder().setType(SpanQuery.Type.GAP);
        body.members()
                .forEach((field, gap) -> span.setField(field).setGap(QueryParameters.nonNegative(gap, "span_gap")));
    }

    private static Query clause(Json body, Place place) {
        Query clause = QueryParser.parseNested(body, place.context());
        if (!clause.hasSpan()) {
            throw body.malformed(place.describe("<type> [<key>] must be of type span query"));
        }
        if (clause.hasBoost() && clause.getBoost() != 1) {
            throw body.malformed(
                    place.describe("<type> [<key>] as a nested span clause can't have non-default boost value [")
                            + clause.getBoost() + "]");
        }
        return clause;
    }
}
