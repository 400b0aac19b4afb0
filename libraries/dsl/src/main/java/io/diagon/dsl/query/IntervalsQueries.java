package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.QueryParameters.ANALYZER;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.dsl.declaration.QueryParameters.FROM_ZERO;
import static io.diagon.dsl.declaration.QueryParameters.FUZZINESS;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.IntervalsRule;
import io.diagon.protocol.query.IntervalsRule.AllOf;
import io.diagon.protocol.query.IntervalsRule.AnyOf;
import io.diagon.protocol.query.IntervalsRule.Filter;
import io.diagon.protocol.query.IntervalsRule.Fuzzy;
import io.diagon.protocol.query.IntervalsRule.Match;
import io.diagon.protocol.query.IntervalsRule.Mode;
import io.diagon.protocol.query.IntervalsRule.Prefix;
import io.diagon.protocol.query.IntervalsRule.Regexp;
import io.diagon.protocol.query.IntervalsRule.Wildcard;
import io.diagon.protocol.script.Script;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The {@code intervals} query and its rules. */
final class IntervalsQueries {

    private static final MemberType<String> TEXT = MemberType.text("text")
            .unless(value -> !value.isString(), PARSING, "[<type>] <key> doesn't support values of type: <token>");
    private static final MemberType<Integer> EXPANSIONS = INTEGER.map(count -> Math.max(count, 0));
    private static final MemberType<List<IntervalsRule>> INNER =
            new MemberType<>("rule", List.of(), IntervalsQueries::innerRule).list();
    private static final MemberType<Mode> MODE =
            MemberType.constant(Mode.values(), "", ILLEGAL_ARGUMENT, "no mode can be parsed from ordinal %s");
    private static final MemberType<Filter.Type> FILTER_TYPE =
            MemberType.constant(Filter.Type.values(), "", ILLEGAL_ARGUMENT, "Unknown filter type [%s]");

    private static final Members<IntervalsRule.Builder> FILTERED = new Members<IntervalsRule.Builder>()
            .optional(
                    "filter",
                    new MemberType<Filter>("filter", List.of(), IntervalsQueries::filter),
                    IntervalsRule.Builder::setFilter);
    private static final Members<IntervalsRule.Builder> IN_FIELD =
            new Members<IntervalsRule.Builder>().optional("use_field", FIELD, IntervalsRule.Builder::setUseField);

    private static final Members<Match.Builder> MATCH = ordered(Match.Builder::setMode)
            .required("query", TEXT, Match.Builder::setQuery)
            .optional("max_gaps", INTEGER, Match.Builder::setMaxGaps)
            .optional("analyzer", ANALYZER, Match.Builder::setAnalyzer);

    private static final Members<AllOf.Builder> ALL_OF = ordered(AllOf.Builder::setMode)
            .required("intervals", INNER, AllOf.Builder::addAllIntervals)
            .optional("max_gaps", INTEGER, AllOf.Builder::setMaxGaps);

    private static final Members<AnyOf.Builder> ANY_OF =
            new Members<AnyOf.Builder>().required("intervals", INNER, AnyOf.Builder::addAllIntervals);

    private static final Members<Prefix.Builder> PREFIX = new Members<Prefix.Builder>()
            .required("prefix", TEXT, Prefix.Builder::setPrefix)
            .optional("analyzer", ANALYZER, Prefix.Builder::setAnalyzer);

    private static final Members<Wildcard.Builder> WILDCARD = new Members<Wildcard.Builder>()
            .required("pattern", TEXT, Wildcard.Builder::setPattern)
            .optional("analyzer", ANALYZER, Wildcard.Builder::setAnalyzer)
            .optional("max_expansions", EXPANSIONS, Wildcard.Builder::setMaxExpansions);

    private static final Members<Regexp.Builder> REGEXP = new Members<Regexp.Builder>()
            .required("pattern", TEXT, Regexp.Builder::setPattern)
            .optional("flags", MemberType.text("flags"), Regexp.Builder::setFlags)
            .deferred("flags_value", INTEGER)
            .optional("max_expansions", EXPANSIONS, Regexp.Builder::setMaxExpansions)
            .optional("case_insensitive", BOOLEAN, Regexp.Builder::setCaseInsensitive)
            .then((regexp, body, _) -> body.find("flags_value")
                    .ifPresent(bits -> regexp.setFlags(TermLevelQueries.regexpFlags(bits.asInt()))));

    private static final Members<Fuzzy.Builder> FUZZY = new Members<Fuzzy.Builder>()
            .required("term", TEXT, Fuzzy.Builder::setTerm)
            .optional("prefix_length", FROM_ZERO, Fuzzy.Builder::setPrefixLength)
            .optional("transpositions", BOOLEAN, Fuzzy.Builder::setTranspositions)
            .optional("fuzziness", FUZZINESS, Fuzzy.Builder::setFuzziness)
            .optional("analyzer", ANALYZER, Fuzzy.Builder::setAnalyzer);

    private static final Members<IntervalsRule.Builder> RULES = rule(
                    "match", each -> each.getMatchBuilder().setMaxGaps(-1), MATCH, FILTERED.with(IN_FIELD))
            .with(rule("all_of", each -> each.getAllOfBuilder().setMaxGaps(-1), ALL_OF, FILTERED))
            .with(rule("any_of", IntervalsRule.Builder::getAnyOfBuilder, ANY_OF, FILTERED))
            .with(rule("prefix", IntervalsRule.Builder::getPrefixBuilder, PREFIX, IN_FIELD))
            .with(rule("wildcard", IntervalsRule.Builder::getWildcardBuilder, WILDCARD, IN_FIELD))
            .with(rule("regexp", IntervalsRule.Builder::getRegexpBuilder, REGEXP, IN_FIELD))
            .with(rule(
                    "fuzzy",
                    each -> each.getFuzzyBuilder().setTranspositions(true).setFuzziness(QueryParameters.FUZZINESS_AUTO),
                    FUZZY,
                    IN_FIELD))
            .refusing("Unknown interval type [<key>], expecting one of "
                    + "[match, any_of, all_of, prefix, wildcard, regexp]");

    static final QueryType TYPE = QueryType.onField(
            "intervals",
            "{'title': {'match': {'query': 'new t1', 'max_gaps': 1}}}",
            "",
            (query, field) -> query.getIntervalsBuilder().setField(field).getRuleBuilder(),
            RULES.then((_, body, _) -> requireOneRule(body)));

    private IntervalsQueries() {}

    /** @param shared the members that the rule has in common with others */
    private static <B> Members<IntervalsRule.Builder> rule(
            String name,
            Function<IntervalsRule.Builder, B> start,
            Members<B> own,
            Members<IntervalsRule.Builder> shared) {
        record Builders<T>(IntervalsRule.Builder rule, T own) {}
        Members<Builders<B>> members = own.<Builders<B>>within(Builders::own).with(shared.within(Builders::rule));
        String names = members.all().stream().map(Members.Member::name).collect(Collectors.joining("`, `"));
        return new Members<IntervalsRule.Builder>()
                .optional(
                        name,
                        MemberType.json("rule with `" + names + "`"),
                        (rule, body, place) -> members.read(
                                new Builders<>(rule, start.apply(rule)),
                                body,
                                new Place(name, place.owner(), place.context())));
    }

    /** The older member {@code ordered} overrides {@code mode}. */
    private static <B> Members<B> ordered(BiConsumer<B, Mode> setter) {
        return new Members<B>()
                .deferred(
                        "mode",
                        MemberType.json(MODE.description(), MODE.examples().toArray(String[]::new)))
                .deferred("ordered", BOOLEAN)
                .then((rule, body, place) -> body.find("ordered")
                        .map(ordered -> ordered.asBoolean() ? Mode.ORDERED : Mode.UNORDERED)
                        .or(() -> body.find("mode").map(mode -> MODE.reader().apply(mode, place)))
                        .ifPresent(mode -> setter.accept(rule, mode)));
    }

    private static void requireOneRule(Json body) {
        List<String> names = body.members().keySet().stream().filter(RULES::has).toList();
        if (names.size() != 1) {
            throw body.malformed(
                    names.isEmpty()
                            ? "Missing intervals from interval query definition"
                            : "Only one interval rule can be specified, found [" + String.join("] and [", names) + "]");
        }
    }

    /** Parses an object whose only key is the name of a rule. */
    private static IntervalsRule innerRule(Json body, Place place) {
        place.context().enterQuery(body);
        try {
            IntervalsRule.Builder rule = IntervalsRule.newBuilder();
            RULES.read(rule, body, place);
            requireOneRule(body);
            return rule.build();
        } finally {
            place.context().leaveQuery();
        }
    }

    private static Filter filter(Json body, Place place) {
        if (body.members().size() != 1) {
            throw body.malformed("[filter] must have one rule");
        }
        String name = body.members().keySet().iterator().next();
        Filter.Builder filter = Filter.newBuilder();
        if (name.equals("script")) {
            return filter.setScript(place.context().script(body.required(name), Script.Context.INTERVAL))
                    .build();
        }
        return filter.setType(FILTER_TYPE.reader().apply(Json.of(name), place))
                .setRule(innerRule(body.required(name), place))
                .build();
    }
}
