package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.FuzzyQuery;
import io.diagon.protocol.query.IdsQuery;
import io.diagon.protocol.query.MatchAllQuery;
import io.diagon.protocol.query.PrefixQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.query.TermsSetQuery;
import io.diagon.protocol.query.WildcardQuery;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the term-level queries {@code term}, {@code terms}, {@code terms_set}, {@code exists}, {@code ids},
 * {@code range}, {@code prefix}, {@code wildcard}, {@code regexp} and {@code fuzzy}.
 */
final class TermLevelQueries {
    private TermLevelQueries() {}

    static Query term(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("term", body, query);
        TermQuery.Builder term = TermQuery.newBuilder().setField(clause.field());
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "value", "term" -> {}
                case "case_insensitive" -> term.setCaseInsensitive(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("term", key, value, query);
            }
        });
        Json value = clause.parameters().containsKey("term") ? clause.required("term") : clause.required("value");
        return query.setTerm(term.setValue(value.asValue())).build();
    }

    static Query terms(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        TermsQuery.Builder terms = TermsQuery.newBuilder();
        List<Json> values = List.of();
        boolean isBitmap = false;
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            Json value = member.getValue();
            if (!value.isScalar()) {
                if (!terms.getField().isEmpty()) {
                    throw value.error(ErrorCode.PARSING, "[terms] query does not support multiple fields");
                }
                terms.setField(member.getKey());
                values = value.isArray() ? value.elements() : TermsLookup.read(value, context);
            } else if (member.getKey().equals("value_type")) {
                isBitmap = TermsLookup.isBitmap(value);
            } else if (!QueryParameters.readBoostOrName(member.getKey(), value, query)) {
                throw QueryParameters.unsupported("terms", member.getKey(), value);
            }
        }
        if (terms.getField().isEmpty()) {
            throw body.error(
                    ErrorCode.PARSING,
                    "[terms] query requires a field name, followed by array of terms or a document lookup "
                            + "specification");
        }
        if (isBitmap) {
            return query.setTerms(terms.setBitmap(TermsLookup.bitmap(body, values)))
                    .build();
        }
        addValues(values, terms);
        return query.setTerms(terms).build();
    }

    private static void addValues(List<Json> values, TermsQuery.Builder terms) {
        for (Json element : values) {
            if (element.isNull()) {
                throw element.error(ErrorCode.ILLEGAL_ARGUMENT, "No value specified for terms query");
            }
            terms.addValues((element.isScalar()
                            ? element
                            : Json.scalar(Json.Kind.STRING, element.toBytes().toStringUtf8()))
                    .asValue());
        }
    }

    static Query termsSet(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("terms_set", body, query);
        TermsSetQuery.Builder terms = TermsSetQuery.newBuilder().setField(clause.field());
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "terms" -> value.asList().forEach(term -> terms.addValues(term.asValue()));
                case "minimum_should_match_field" -> terms.setMinimumShouldMatchField(value.asText());
                case "minimum_should_match_script" ->
                    terms.setMinimumShouldMatchScript(context.script(value, Script.Context.TERMS_SET));
                default -> QueryParameters.requireBoostOrName("terms_set", key, value, query);
            }
        });
        clause.required("terms");
        if (terms.hasMinimumShouldMatchScript()) {
            Map<String, @Nullable Object> params = Scripts.params(terms.getMinimumShouldMatchScript());
            params.put("num_terms", terms.getValuesCount());
            terms.getMinimumShouldMatchScriptBuilder().setParams(JsonMaps.write(params));
        } else if (terms.getMinimumShouldMatchField().isEmpty()) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "No minimum should match has been specified for the terms_set query");
        }
        return query.setTermsSet(terms).build();
    }

    static Query exists(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        ExistsQuery.Builder exists = ExistsQuery.newBuilder();
        body.members().forEach((key, value) -> {
            if (key.equals("field")) {
                exists.setField(value.asText());
            } else if (!QueryParameters.readBoostOrName(key, value, query)) {
                throw QueryParameters.unsupported("exists", key, value);
            }
        });
        if (exists.getField().isEmpty()) {
            throw body.error(ErrorCode.PARSING, "[exists] must be provided with a [field]");
        }
        return switch (exists.getField()) {
            case "_seq_no", "_version" ->
                query.setMatchAll(MatchAllQuery.getDefaultInstance()).build();
            case "_source" -> throw body.error(ErrorCode.QUERY_SHARD, "The _source field is not searchable");
            default -> query.setExists(exists).build();
        };
    }

    static Query ids(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        IdsQuery.Builder ids = IdsQuery.newBuilder();
        body.members().forEach((key, value) -> {
            if (key.equals("values")) {
                value.asList().forEach(id -> ids.addIds(id.asText()));
            } else if (!QueryParameters.readBoostOrName(key, value, query)) {
                throw value.error(ErrorCode.PARSING, "[ids] unknown field [" + key + "]");
            }
        });
        if (!body.members().containsKey("values")) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[ids] requires providing values");
        }
        return query.setIds(ids).build();
    }

    static Query range(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("range", body, query);
        if (clause.value() != null) {
            throw clause.at().error(ErrorCode.PARSING, "[range] query does not support [" + clause.field() + "]");
        }
        RangeQuery.Builder range = RangeQuery.newBuilder()
                .setField(clause.field())
                .setIncludeFrom(true)
                .setIncludeTo(true);
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "from" -> from(range, value);
                case "to" -> to(range, value);
                case "gt" -> from(range.setIncludeFrom(false), value);
                case "gte", "ge" -> from(range.setIncludeFrom(true), value);
                case "lt" -> to(range.setIncludeTo(false), value);
                case "lte", "le" -> to(range.setIncludeTo(true), value);
                case "include_lower" -> range.setIncludeFrom(value.asBoolean());
                case "include_upper" -> range.setIncludeTo(value.asBoolean());
                case "format" -> range.setFormat(value.asText());
                case "time_zone" -> range.setTimeZone(TimeZones.parse(value));
                case "relation" -> range.setRelation(relation(value));
                default -> QueryParameters.requireBoostOrName("range", key, value, query);
            }
        });
        return query.setRange(range).build();
    }

    private static void from(RangeQuery.Builder range, Json value) {
        if (!value.isNull()) {
            range.setFrom(value.asValue());
        }
    }

    private static void to(RangeQuery.Builder range, Json value) {
        if (!value.isNull()) {
            range.setTo(value.asValue());
        }
    }

    private static RangeQuery.Relation relation(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "intersects" -> RangeQuery.Relation.INTERSECTS;
            case "contains" -> RangeQuery.Relation.CONTAINS;
            case "within" -> RangeQuery.Relation.WITHIN;
            default ->
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT, "[range] query does not support relation [" + value.asText() + "]");
        };
    }

    static Query prefix(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("prefix", body, query);
        PrefixQuery.Builder prefix = PrefixQuery.newBuilder().setField(clause.field());
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "value", "prefix" -> {}
                case "rewrite" -> prefix.setRewrite(QueryParameters.rewrite(value));
                case "case_insensitive" -> prefix.setCaseInsensitive(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("prefix", key, value, query);
            }
        });
        return query.setPrefix(prefix.setValue(value(clause, "prefix"))).build();
    }

    static Query wildcard(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("wildcard", body, query);
        WildcardQuery.Builder wildcard = WildcardQuery.newBuilder().setField(clause.field());
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "value", "wildcard" -> {}
                case "rewrite" -> wildcard.setRewrite(QueryParameters.rewrite(value));
                case "case_insensitive" -> wildcard.setCaseInsensitive(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("wildcard", key, value, query);
            }
        });
        return query.setWildcard(wildcard.setValue(value(clause, "wildcard"))).build();
    }

    static Query regexp(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("regexp", body, query);
        RegexpQuery.Builder regexp = RegexpQuery.newBuilder().setField(clause.field());
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "value" -> {}
                case "rewrite" -> regexp.setRewrite(QueryParameters.rewrite(value));
                case "flags" -> regexp.setFlags(value.asText());
                case "flags_value" -> regexp.setFlags(regexpFlags(value.asInt()));
                case "max_determinized_states" -> regexp.setMaxDeterminizedStates(value.asInt());
                case "case_insensitive" -> regexp.setCaseInsensitive(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("regexp", key, value, query);
            }
        });
        return query.setRegexp(regexp.setValue(value(clause, "value"))).build();
    }

    /** The names of the flags that Lucene's bits stand for. */
    static String regexpFlags(int bits) {
        List<String> names = List.of("INTERSECTION", "COMPLEMENT", "EMPTY", "ANYSTRING", "AUTOMATON", "INTERVAL");
        String set = IntStream.range(0, names.size())
                .filter(bit -> (bits >> bit & 1) != 0)
                .mapToObj(names::get)
                .collect(Collectors.joining("|"));
        return set.isEmpty() ? "NONE" : (bits & 0xff) == 0xff ? "ALL" : set;
    }

    static Query fuzzy(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse("fuzzy", body, query);
        FuzzyQuery.Builder fuzzy =
                FuzzyQuery.newBuilder().setField(clause.field()).setFuzziness(QueryParameters.FUZZINESS_AUTO);
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "value", "term" -> {}
                case "rewrite" -> fuzzy.setRewrite(QueryParameters.rewrite(value));
                case "fuzziness" -> fuzzy.setFuzziness(QueryParameters.fuzziness(value));
                case "prefix_length" -> fuzzy.setPrefixLength(value.asInt());
                case "max_expansions" -> fuzzy.setMaxExpansions(value.asInt());
                case "transpositions" -> fuzzy.setTranspositions(value.asBoolean());
                default -> QueryParameters.requireBoostOrName("fuzzy", key, value, query);
            }
        });
        String key = clause.parameters().containsKey("term") ? "term" : "value";
        return query.setFuzzy(fuzzy.setValue(clause.required(key).asValue())).build();
    }

    private static String value(FieldClause clause, String alternative) {
        String key = clause.parameters().containsKey(alternative) ? alternative : "value";
        return clause.required(key).asText();
    }
}
