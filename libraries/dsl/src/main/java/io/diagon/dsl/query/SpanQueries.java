package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.SpanQuery;
import io.diagon.protocol.query.TermQuery;
import java.util.Map;

/** Parses the span queries. The clauses of one are span queries themselves, without a boost. */
final class SpanQueries {
    private SpanQueries() {}

    static Query term(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("span_term", body, query);
        clause.parameters().forEach((key, value) -> {
            if (!key.equals("value") && !key.equals("term")) {
                QueryParameters.requireBoostOrName("span_term", key, value, query);
            }
        });
        Json value = clause.parameters().containsKey("term") ? clause.required("term") : clause.required("value");
        TermQuery.Builder term = TermQuery.newBuilder().setField(clause.field()).setValue(value.asValue());
        return query.setSpan(
                        of(SpanQuery.Type.TERM).addClauses(Query.newBuilder().setTerm(term)))
                .build();
    }

    static Query near(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        SpanQuery.Builder near = of(SpanQuery.Type.NEAR).setInOrder(true);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "clauses" -> addClauses("span_near", value, near, context);
                case "slop" -> near.setSlop(value.asInt());
                case "in_order" -> near.setInOrder(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("span_near", key, value, query);
            }
        });
        return withClauses("span_near", body, query, near);
    }

    static Query or(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        SpanQuery.Builder or = of(SpanQuery.Type.OR);
        body.members().forEach((key, value) -> {
            if (key.equals("clauses")) {
                addClauses("span_or", value, or, context);
            } else {
                QueryParameters.requireBoostOrName("span_or", key, value, query);
            }
        });
        return withClauses("span_or", body, query, or);
    }

    static Query gap(Json body, QueryContext context) {
        if (body.members().size() != 1) {
            throw body.error(
                    ErrorCode.PARSING,
                    body.members().isEmpty()
                            ? "[span_gap] field name is null or empty"
                            : "[span_gap] query doesn't support multiple fields");
        }
        Map.Entry<String, Json> gap = body.members().entrySet().iterator().next();
        return Query.newBuilder()
                .setSpan(of(SpanQuery.Type.GAP)
                        .setField(gap.getKey())
                        .setGap(QueryParameters.nonNegative(gap.getValue(), "span_gap")))
                .build();
    }

    static Query first(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        SpanQuery.Builder first = of(SpanQuery.Type.FIRST);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "match" -> first.addClauses(clause("span_first [match]", value, context));
                case "end" -> first.setEnd(value.asInt());
                default -> QueryParameters.requireBoostOrName("span_first", key, value, query);
            }
        });
        require(body, "match", "span_first must have [match] span query clause");
        require(body, "end", "span_first must have [end] set for it");
        if (first.getEnd() < 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "parameter [end] needs to be positive.");
        }
        return query.setSpan(first).build();
    }

    static Query not(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        SpanQuery.Builder not = of(SpanQuery.Type.NOT);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "include", "exclude" -> {}
                case "dist" -> not.setPre(value.asInt()).setPost(value.asInt());
                case "pre" -> not.setPre(value.asInt());
                case "post" -> not.setPost(value.asInt());
                default -> QueryParameters.requireBoostOrName("span_not", key, value, query);
            }
        });
        Json include = require(body, "include", "span_not must have [include] span query clause");
        Json exclude = require(body, "exclude", "span_not must have [exclude] span query clause");
        if (body.members().containsKey("dist")
                && (body.members().containsKey("pre") || body.members().containsKey("post"))) {
            throw body.error(ErrorCode.PARSING, "span_not can either use [dist] or [pre] & [post] (or none)");
        }
        return query.setSpan(not.addClauses(clause("span_not [include]", include, context))
                        .addClauses(clause("span_not [exclude]", exclude, context)))
                .build();
    }

    static Query containing(Json body, QueryContext context) {
        return pair("span_containing", SpanQuery.Type.CONTAINING, body, context);
    }

    static Query within(Json body, QueryContext context) {
        return pair("span_within", SpanQuery.Type.WITHIN, body, context);
    }

    private static Query pair(String name, SpanQuery.Type type, Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        body.members().forEach((key, value) -> {
            if (!key.equals("big") && !key.equals("little")) {
                QueryParameters.requireBoostOrName(name, key, value, query);
            }
        });
        Json big = require(body, "big", name + " must include [big]");
        Json little = require(body, "little", name + " must include [little]");
        return query.setSpan(of(type).addClauses(clause(name + " [big]", big, context))
                        .addClauses(clause(name + " [little]", little, context)))
                .build();
    }

    static Query multi(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        body.members().forEach((key, value) -> {
            if (!key.equals("match")) {
                QueryParameters.requireBoostOrName("span_multi", key, value, query);
            }
        });
        Json match = require(body, "match", "[span_multi] must have [match] multi term query clause");
        Query multiTerm = QueryParser.parseNested(match, context);
        if (!multiTerm.hasPrefix()
                && !multiTerm.hasWildcard()
                && !multiTerm.hasRegexp()
                && !multiTerm.hasFuzzy()
                && !multiTerm.hasRange()) {
            throw match.error(ErrorCode.PARSING, "[span_multi] [match] must be of type multi term query");
        }
        return query.setSpan(of(SpanQuery.Type.MULTI).addClauses(multiTerm)).build();
    }

    static Query fieldMasking(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        body.members().forEach((key, value) -> {
            if (!key.equals("query") && !key.equals("field")) {
                QueryParameters.requireBoostOrName("span_field_masking", key, value, query);
            }
        });
        Json masked = require(body, "query", "span_field_masking must have [query] span query clause");
        Json field = require(body, "field", "span_field_masking must have [field] set for it");
        return query.setSpan(of(SpanQuery.Type.FIELD_MASKING)
                        .setField(field.asText())
                        .addClauses(clause("span_field_masking [query]", masked, context)))
                .build();
    }

    private static SpanQuery.Builder of(SpanQuery.Type type) {
        return SpanQuery.newBuilder().setType(type);
    }

    private static Json require(Json body, String key, String otherwise) {
        Json value = body.members().get(key);
        if (value == null) {
            throw body.error(ErrorCode.PARSING, otherwise);
        }
        return value;
    }

    private static Query withClauses(String name, Json body, Query.Builder query, SpanQuery.Builder span) {
        if (span.getClausesCount() == 0) {
            throw body.error(ErrorCode.PARSING, name + " must include [clauses]");
        }
        return query.setSpan(span).build();
    }

    private static void addClauses(String name, Json clauses, SpanQuery.Builder span, QueryContext context) {
        if (!clauses.isArray()) {
            throw QueryParameters.unsupported(name, "clauses", clauses);
        }
        clauses.elements().forEach(clause -> span.addClauses(clause(name + " [clauses]", clause, context)));
    }

    private static Query clause(String place, Json body, QueryContext context) {
        Query clause = QueryParser.parseNested(body, context);
        if (!clause.hasSpan()) {
            throw body.error(ErrorCode.PARSING, place + " must be of type span query");
        }
        if (clause.hasBoost() && clause.getBoost() != 1) {
            throw body.error(
                    ErrorCode.PARSING,
                    place + " as a nested span clause can't have non-default boost value [" + clause.getBoost() + "]");
        }
        return clause;
    }
}
