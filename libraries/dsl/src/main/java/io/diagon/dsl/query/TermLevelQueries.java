package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.MemberType.TIME_ZONE;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.dsl.declaration.QueryParameters.FUZZINESS;
import static io.diagon.dsl.declaration.QueryParameters.REWRITE;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.Value;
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
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queries whose values are not analyzed. */
final class TermLevelQueries {

    private static final String NO_VALUE = "value cannot be null";
    private static final MemberType<Value> VALUE = MemberType.of("value", Json::asValue);
    private static final MemberType<String> PATTERN = MemberType.text("text");
    private static final MemberType<Json> BOUND = MemberType.json("value", "'2024-01-05'", "null");

    static final Members<TermQuery.Builder> SPAN_TERM = valued("term", VALUE, TermQuery.Builder::setValue);
    private static final Members<TermQuery.Builder> TERM =
            SPAN_TERM.optional("case_insensitive", BOOLEAN, TermQuery.Builder::setCaseInsensitive);

    private static final Members<PrefixQuery.Builder> PREFIX = valued("prefix", PATTERN, PrefixQuery.Builder::setValue)
            .optional("rewrite", REWRITE, PrefixQuery.Builder::setRewrite)
            .optional("case_insensitive", BOOLEAN, PrefixQuery.Builder::setCaseInsensitive);

    private static final Members<WildcardQuery.Builder> WILDCARD = valued(
                    "wildcard", PATTERN, WildcardQuery.Builder::setValue)
            .optional("rewrite", REWRITE, WildcardQuery.Builder::setRewrite)
            .optional("case_insensitive", BOOLEAN, WildcardQuery.Builder::setCaseInsensitive);

    private static final Members<RegexpQuery.Builder> REGEXP = valued("value", PATTERN, RegexpQuery.Builder::setValue)
            .optional("rewrite", REWRITE, RegexpQuery.Builder::setRewrite)
            .optional("flags", MemberType.text("flags", "ALL", "NONE", "INTERVAL"), RegexpQuery.Builder::setFlags)
            .optional("flags_value", INTEGER.map(TermLevelQueries::regexpFlags), RegexpQuery.Builder::setFlags)
            .optional("max_determinized_states", INTEGER.like("1000"), RegexpQuery.Builder::setMaxDeterminizedStates)
            .optional("case_insensitive", BOOLEAN, RegexpQuery.Builder::setCaseInsensitive);

    private static final Members<FuzzyQuery.Builder> FUZZY = TermLevelQueries.<FuzzyQuery.Builder, Value>valued(
                    "term", VALUE, FuzzyQuery.Builder::setValue)
            .optional("rewrite", REWRITE, FuzzyQuery.Builder::setRewrite)
            .optional("fuzziness", FUZZINESS, FuzzyQuery.Builder::setFuzziness)
            .optional("prefix_length", INTEGER, FuzzyQuery.Builder::setPrefixLength)
            .optional("max_expansions", INTEGER, FuzzyQuery.Builder::setMaxExpansions)
            .optional("transpositions", BOOLEAN, FuzzyQuery.Builder::setTranspositions);

    private static final Members<RangeQuery.Builder> RANGE = new Members<RangeQuery.Builder>()
            .optional("gt", BOUND, (range, value) -> from(range.setIncludeFrom(false), value))
            .optional("gte", BOUND, (range, value) -> from(range.setIncludeFrom(true), value))
            .optional("lt", BOUND, (range, value) -> to(range.setIncludeTo(false), value))
            .optional("lte", BOUND, (range, value) -> to(range.setIncludeTo(true), value))
            .alias("ge", "gte")
            .alias("le", "lte")
            .optional("from", BOUND, TermLevelQueries::from)
            .optional("to", BOUND, TermLevelQueries::to)
            .optional("include_lower", BOOLEAN, RangeQuery.Builder::setIncludeFrom)
            .optional("include_upper", BOOLEAN, RangeQuery.Builder::setIncludeTo)
            .optional("format", MemberType.text("format of dates", "yyyy-dd-MM"), RangeQuery.Builder::setFormat)
            .optional("time_zone", TIME_ZONE, RangeQuery.Builder::setTimeZone)
            .optional(
                    "relation",
                    MemberType.constant(
                            RangeQuery.Relation.values(),
                            "",
                            ILLEGAL_ARGUMENT,
                            "[range] query does not support relation [%s]"),
                    RangeQuery.Builder::setRelation)
            .then((_, body, _) -> {
                requireOneBound(body, "lower", "from", "gt", "gte", "ge");
                requireOneBound(body, "upper", "to", "lt", "lte", "le");
            });

    private static final Members<TermsSetQuery.Builder> TERMS_SET = new Members<TermsSetQuery.Builder>()
            .optional("terms", VALUE.list(), TermsSetQuery.Builder::addAllValues)
            .optional("minimum_should_match_field", FIELD, TermsSetQuery.Builder::setMinimumShouldMatchField)
            .optional(
                    "minimum_should_match_script",
                    MemberType.script(Script.Context.TERMS_SET),
                    TermsSetQuery.Builder::setMinimumShouldMatchScript)
            .needs("terms", ILLEGAL_ARGUMENT, NO_VALUE)
            .check(
                    set -> set.hasMinimumShouldMatchScript()
                            || !set.getMinimumShouldMatchField().isEmpty(),
                    ILLEGAL_ARGUMENT,
                    "No minimum should match has been specified for the terms_set query")
            .then((set, _, _) -> addNumberOfTerms(set));

    private static final Members<ExistsQuery.Builder> EXISTS = new Members<ExistsQuery.Builder>()
            .optional("field", FIELD.like("'_seq_no'", "'pri*'"), ExistsQuery.Builder::setField)
            .check(exists -> !exists.getField().isEmpty(), PARSING, "[exists] must be provided with a [field]")
            .check(
                    exists -> !exists.getField().equals("_source"),
                    ErrorCode.QUERY_SHARD,
                    "The _source field is not searchable")
            .then((exists, _, place) -> {
                if (List.of("_seq_no", "_version").contains(exists.getField())) {
                    place.query().setMatchAll(MatchAllQuery.getDefaultInstance());
                }
            });

    private static final Members<IdsQuery.Builder> IDS = new Members<IdsQuery.Builder>()
            .optional("values", MemberType.text("id", "1", "2").list(), IdsQuery.Builder::addAllIds)
            .needs("values", ILLEGAL_ARGUMENT, "[ids] requires providing values")
            .refusing(QueryType.UNKNOWN);

    private static final QueryType TERMS_OPTIONS = QueryType.of(
            "terms",
            "{'tag': ['t1', 't2']}",
            query -> query,
            new Members<Query.Builder>()
                    .deferred(
                            "value_type",
                            MemberType.choice("`default` or `bitmap`", TermsLookup::isBitmap, "default")));

    static final List<QueryType> TYPES = List.of(
            QueryType.onField(
                    "term",
                    "{'tag': {'value': 't1'}}",
                    "value",
                    (query, field) -> query.getTermBuilder().setField(field),
                    TERM),
            TERMS_OPTIONS.parsedBy(TermLevelQueries::terms),
            QueryType.onField(
                    "terms_set",
                    "{'title': {'terms': ['t1', 'new'], 'minimum_should_match_field': 'stock'}}",
                    "",
                    (query, field) -> query.getTermsSetBuilder().setField(field),
                    TERMS_SET),
            QueryType.of("exists", "{'field': 'price'}", Query.Builder::getExistsBuilder, EXISTS),
            QueryType.of("ids", "{'values': ['3']}", Query.Builder::getIdsBuilder, IDS),
            QueryType.onField(
                    "range",
                    "{'sold': {'from': '2024-01-02', 'to': '2024-01-10'}}",
                    "",
                    (query, field) -> query.getRangeBuilder()
                            .setField(field)
                            .setIncludeFrom(true)
                            .setIncludeTo(true),
                    RANGE),
            QueryType.onField(
                    "prefix",
                    "{'title': {'value': 't'}}",
                    "value",
                    (query, field) -> query.getPrefixBuilder().setField(field),
                    PREFIX),
            QueryType.onField(
                    "wildcard",
                    "{'title': {'value': 't?'}}",
                    "value",
                    (query, field) -> query.getWildcardBuilder().setField(field),
                    WILDCARD),
            QueryType.onField(
                    "regexp",
                    "{'title': {'value': 't<1-3>'}}",
                    "value",
                    (query, field) -> query.getRegexpBuilder().setField(field),
                    REGEXP),
            QueryType.onField(
                    "fuzzy",
                    "{'title': {'value': 'nwe'}}",
                    "value",
                    (query, field) ->
                            query.getFuzzyBuilder().setField(field).setFuzziness(QueryParameters.FUZZINESS_AUTO),
                    FUZZY));

    private TermLevelQueries() {}

    /** The required member {@code value}, which may have a second name. */
    private static <B, T> Members<B> valued(String alias, MemberType<T> type, BiConsumer<B, T> setter) {
        Members<B> members =
                new Members<B>().optional("value", type.unless(Json::isNull, ILLEGAL_ARGUMENT, NO_VALUE), setter);
        return (members.has(alias) ? members : members.alias(alias, "value")).then((_, body, _) -> {
            if (body.find("value").isEmpty() && body.find(alias).isEmpty()) {
                throw body.invalid(NO_VALUE);
            }
        });
    }

    /** The field is the member that is no scalar, so it may have the name of an option. */
    private static void terms(Json body, Place place) {
        List<String> fields = body.members().keySet().stream()
                .filter(key -> !body.required(key).isScalar())
                .toList();
        if (fields.size() > 1) {
            throw body.required(fields.get(1)).malformed("[terms] query does not support multiple fields");
        }
        String field = fields.isEmpty() ? "" : fields.getFirst();
        Json options = body.with(field, null);
        TERMS_OPTIONS.parser().accept(options, place);
        if (field.isEmpty()) {
            throw body.malformed("[terms] query requires a field name, followed by array of terms or a document lookup "
                    + "specification");
        }
        TermsQuery.Builder terms = place.query().getTermsBuilder().setField(field);
        Json given = body.required(field);
        List<Json> values = given.isArray() ? given.elements() : TermsLookup.read(given, place.context());
        if (options.find("value_type").filter(TermsLookup::isBitmap).isPresent()) {
            terms.setBitmap(TermsLookup.bitmap(body, values));
        } else {
            addValues(values, terms);
        }
    }

    private static void addNumberOfTerms(TermsSetQuery.Builder set) {
        if (set.hasMinimumShouldMatchScript()) {
            Map<String, @Nullable Object> params = Scripts.params(set.getMinimumShouldMatchScript());
            params.put("num_terms", set.getValuesCount());
            set.getMinimumShouldMatchScriptBuilder().setParams(JsonMaps.write(params));
        }
    }

    private static void addValues(List<Json> values, TermsQuery.Builder terms) {
        for (Json element : values) {
            if (element.isNull()) {
                throw element.invalid("No value specified for terms query");
            }
            terms.addValues(
                    (element.isScalar() ? element : Json.of(element.toBytes().toStringUtf8())).asValue());
        }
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

    /** The names of the flags that Lucene's bits stand for. */
    static String regexpFlags(int bits) {
        List<String> names = List.of("INTERSECTION", "COMPLEMENT", "EMPTY", "ANYSTRING", "AUTOMATON", "INTERVAL");
        String set = IntStream.range(0, names.size())
                .filter(bit -> (bits >> bit & 1) != 0)
                .mapToObj(names::get)
                .collect(Collectors.joining("|"));
        return set.isEmpty() ? "NONE" : (bits & 0xff) == 0xff ? "ALL" : set;
    }

    /** A second bound would replace the first without notice. */
    private static void requireOneBound(Json range, String side, String... names) {
        if (Stream.of(names).filter(range.members()::containsKey).count() > 1) {
            throw range.malformed("invalid " + side + " bound for [range] query");
        }
    }
}
