package io.diagon.engine.memory;

import io.diagon.date.DateFormat;
import io.diagon.engine.memory.DocumentList.Snapshot;
import io.diagon.engine.memory.MemoryDocument.Content;
import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.TimeZone;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.BoostingQuery;
import io.diagon.protocol.query.DisMaxQuery;
import io.diagon.protocol.query.EachFieldQuery;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.MatchPhraseQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.PrefixQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.query.WildcardQuery;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.automaton.CharacterRunAutomaton;
import org.apache.lucene.util.automaton.Operations;
import org.apache.lucene.util.automaton.RegExp;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the queries of one search into scorers. The file has over 400 lines because it has a case for each kind of
 * query.
 */
final class QueryCompiler {
    private final MemorySchema schema;
    private final long nowMillis;
    private final TextScorers texts;

    QueryCompiler(Snapshot snapshot, long nowMillis) {
        this.schema = snapshot.schema();
        this.nowMillis = nowMillis;
        this.texts = new TextScorers(snapshot);
    }

    Scorer compile(Query query) {
        return compile(query, 1);
    }

    Scorer compile(Query query, float outerBoost) {
        float boost = outerBoost * (query.hasBoost() ? query.getBoost() : 1);
        return switch (query.getKindCase()) {
            case MATCH_ALL -> Scorer.all(boost);
            case MATCH_NONE -> Scorer.none();
            case TERM -> term(query.getTerm(), boost);
            case TERMS -> terms(query.getTerms(), boost);
            case MATCH -> match(schema.find(query.getMatch().getField()), query.getMatch(), boost);
            case MATCH_PHRASE -> phrase(schema.find(query.getMatchPhrase().getField()), query.getMatchPhrase(), boost);
            case MULTI_MATCH -> multiMatch(query.getMultiMatch(), boost);
            case RANGE -> range(query.getRange(), boost);
            case BOOL -> BoolScorer.of(this, query.getBool(), boost);
            case QUERY_STRING -> QueryStrings.group(this, query.getQueryString(), boost);
            case EACH_FIELD -> eachField(query.getEachField(), boost);
            case PREFIX -> prefix(query.getPrefix(), boost);
            case WILDCARD -> wildcard(query.getWildcard(), boost);
            case REGEXP -> regexp(query.getRegexp(), boost);
            case EXISTS -> exists(query.getExists().getField(), boost);
            case IDS -> ids(query.getIds().getIdsList(), boost);
            case CONSTANT_SCORE ->
                Scorer.constant(compile(query.getConstantScore().getFilter())::matches, boost);
            case DIS_MAX -> {
                DisMaxQuery disMax = query.getDisMax();
                List<Scorer> scorers = disMax.getQueriesList().stream()
                        .map(each -> compile(each, boost))
                        .toList();
                yield disMax(scorers, disMax.getTieBreaker());
            }
            case BOOSTING -> boosting(query.getBoosting(), boost);
            case EXPR -> {
                ExpressionEvaluator evaluator = new ExpressionEvaluator(schema);
                yield Scorer.constant(
                        document -> evaluator.isTrue(query.getExpr().getExpression(), document), boost);
            }
            case KIND_NOT_SET -> throw new SearchException(ErrorCode.PARSING, "query malformed, no query given");
            default ->
                throw UnsupportedFeatures.failure(query.getKindCase().name().toLowerCase(Locale.ROOT));
        };
    }

    private static Scorer ids(Collection<String> wanted, float boost) {
        Set<String> ids = new HashSet<>(wanted);
        return Scorer.constant(document -> ids.contains(document.id()), boost);
    }

    private Scorer term(TermQuery query, float boost) {
        if (query.getField().equals("_id")) {
            return ids(List.of(FieldValues.plain(query.getValue()).toString()), boost);
        }
        Field field = schema.find(query.getField());
        if (field == null) {
            return Scorer.none();
        }
        if (query.getCaseInsensitive() && field.hasStrings()) {
            String wanted = FieldValues.plain(query.getValue()).toString();
            return anyTerm("term", field, wanted::equalsIgnoreCase, boost);
        }
        return exact(field, query.getValue(), boost);
    }

    private Scorer terms(TermsQuery query, float boost) {
        if (query.getField().equals("_id")) {
            return ids(
                    query.getValuesList().stream()
                            .map(value -> FieldValues.plain(value).toString())
                            .toList(),
                    boost);
        }
        Field field = schema.find(query.getField());
        if (field == null) {
            return Scorer.none();
        }
        if (field.type() == FieldType.BOOLEAN
                && query.getValuesList().stream()
                                .map(value -> FieldValues.docValue(field, FieldValues.plain(value)))
                                .distinct()
                                .count()
                        == 1) {
            return exact(field, query.getValues(0), boost);
        }
        List<Scorer> any = query.getValuesList().stream()
                .map(value -> exact(field, value, 1))
                .toList();
        return Scorer.constant(document -> any.stream().anyMatch(scorer -> scorer.matches(document)), boost);
    }

    private Scorer exact(Field field, Value value, float boost) {
        Object plain = FieldValues.plain(value);
        if (field.hasStrings()) {
            return texts.term(field, plain.toString(), boost);
        }
        if (field.type() == FieldType.BOOLEAN) {
            return texts.flag(field, FieldValues.docValue(field, plain), boost);
        }
        if (field.type() == FieldType.DATE) {
            return range(
                    RangeQuery.newBuilder()
                            .setField(field.name())
                            .setFrom(value)
                            .setTo(value)
                            .setIncludeFrom(true)
                            .setIncludeTo(true)
                            .build(),
                    boost);
        }
        if (field.type() == FieldType.IP && plain.toString().indexOf('/') >= 0) {
            Predicate<Comparable<?>> network = FieldValues.network(plain.toString());
            return Scorer.constant(document -> document.values(field).stream().anyMatch(network), boost);
        }
        boolean whole = isWhole(field);
        if (whole && FieldValues.number(plain).stripTrailingZeros().scale() > 0) {
            return Scorer.none();
        }
        Comparable<?> wanted = FieldValues.docValue(field, plain);
        return Scorer.constant(document -> document.values(field).contains(wanted), boost);
    }

    private static boolean isWhole(Field field) {
        return switch (field.type()) {
            case LONG, INTEGER, SHORT, BYTE -> true;
            default -> false;
        };
    }

    private Scorer match(@Nullable Field field, MatchQuery query, float boost) {
        if (field == null) {
            return Scorer.none();
        }
        boolean analyzed =
                field.isText() || field.hasStrings() && !query.getAnalyzer().isEmpty();
        return analyzed
                ? texts.match(field, query, boost)
                : exactIfLenient(query.getLenient(), field, query.getQuery(), boost);
    }

    private Scorer phrase(@Nullable Field field, MatchPhraseQuery query, float boost) {
        if (field == null) {
            return Scorer.none();
        }
        return field.isText()
                ? texts.phrase(field, query, boost)
                : exactIfLenient(query.getLenient(), field, query.getQuery(), boost);
    }

    /** @param lenient whether a value of the wrong type matches nothing, rather than fails */
    private Scorer exactIfLenient(boolean lenient, Field field, Value value, float boost) {
        try {
            return exact(field, value, boost);
        } catch (SearchException e) {
            if (lenient) {
                return Scorer.none();
            }
            throw e;
        }
    }

    private Scorer multiMatch(MultiMatchQuery query, float boost) {
        MatchQuery match = query.getMatch();
        boolean lenient = match.getLenient() || query.getSelection().getIsLenientWithAllFields();
        MatchPhraseQuery phrase = MatchPhraseQuery.newBuilder()
                .setQuery(match.getQuery())
                .setAnalyzer(match.getAnalyzer())
                .setZeroTermsAll(match.getZeroTermsAll())
                .setLenient(lenient)
                .build();
        List<Map.Entry<Field, Float>> boosts = fields(query.getFieldsList(), boost);
        MatchQuery.Builder words = match.toBuilder().setLenient(lenient);
        List<Scorer> scorers = boosts.stream()
                .map(field -> query.getType() == MultiMatchQuery.Type.PHRASE
                        ? phrase(field.getKey(), phrase, field.getValue())
                        : match(field.getKey(), words.build(), field.getValue()))
                .toList();
        float sum = query.getType() == MultiMatchQuery.Type.MOST_FIELDS ? 1 : 0;
        return disMax(scorers, query.hasTieBreaker() ? query.getTieBreaker() : sum);
    }

    /**
     * Expands patterns. No field stands for all. A field that is selected several times has the product of its boosts.
     */
    private List<Map.Entry<Field, Float>> fields(List<FieldAndBoost> given, float boost) {
        Map<Field, Float> boosts = new LinkedHashMap<>();
        FieldAndBoost all = FieldAndBoost.newBuilder().setField("*").build();
        for (FieldAndBoost each : given.isEmpty() ? List.of(all) : given) {
            for (Field field : schema.expand(each.getField())) {
                boosts.put(field, boosts.getOrDefault(field, boost) * (each.hasBoost() ? each.getBoost() : 1));
            }
        }
        return List.copyOf(boosts.entrySet());
    }

    private Scorer eachField(EachFieldQuery query, float boost) {
        if (query.getQuery().hasExists() && query.getFieldsCount() == 0) {
            return Scorer.all(boost);
        }
        List<Scorer> scorers = new ArrayList<>();
        for (Map.Entry<Field, Float> field : fields(query.getFieldsList(), boost)) {
            try {
                scorers.add(compile(QueryStrings.onField(query.getQuery(), field.getKey()), field.getValue()));
            } catch (SearchException unsuitable) {
                if (!query.getLenient() && !query.getSelection().getIsLenientWithAllFields()) {
                    throw unsuitable;
                }
            }
        }
        return disMax(scorers, query.getTieBreaker());
    }

    private static Scorer disMax(List<Scorer> scorers, float tieBreaker) {
        if (!scorers.isEmpty() && scorers.stream().allMatch(Scorer.WITHOUT_TOKENS::equals)) {
            return Scorer.WITHOUT_TOKENS;
        }
        return document -> {
            double sum = 0;
            float best = Scorer.NO_MATCH;
            for (Scorer scorer : scorers) {
                float score = scorer.score(document);
                if (!Float.isNaN(score)) {
                    sum += score;
                    best = Float.isNaN(best) ? score : Math.max(best, score);
                }
            }
            return Float.isNaN(best) ? best : (float) (best + (sum - best) * tieBreaker);
        };
    }

    private Scorer boosting(BoostingQuery query, float boost) {
        Scorer positive = compile(query.getPositive());
        Scorer negative = compile(query.getNegative());
        return document -> {
            float score = positive.score(document);
            return (negative.matches(document) ? score * query.getNegativeBoost() : score) * boost;
        };
    }

    private Scorer range(RangeQuery query, float boost) {
        Field field = schema.find(query.getField());
        if (field == null) {
            return Scorer.none();
        }
        ToIntFunction<Comparable<?>> from =
                query.hasFrom() ? comparison(field, query, query.getFrom(), !query.getIncludeFrom()) : value -> 1;
        ToIntFunction<Comparable<?>> to =
                query.hasTo() ? comparison(field, query, query.getTo(), query.getIncludeTo()) : value -> -1;
        Predicate<Comparable<?>> within = value -> {
            int above = from.applyAsInt(value);
            int below = to.applyAsInt(value);
            return (above > 0 || above == 0 && query.getIncludeFrom())
                    && (below < 0 || below == 0 && query.getIncludeTo());
        };
        if (field.isText()) {
            return anyTerm("range", field, term -> within.test(new BytesRef(term)), boost);
        }
        if (field.type() == FieldType.BOOLEAN) {
            Comparable<?> no = FieldValues.docValue(field, false);
            Comparable<?> yes = FieldValues.docValue(field, true);
            if (within.test(no) != within.test(yes)) {
                return texts.flag(field, within.test(no) ? no : yes, boost);
            }
        }
        return Scorer.constant(document -> document.values(field).stream().anyMatch(within), boost);
    }

    /**
     * Compares doc values with a bound. A bound with a fraction is not rounded to a whole number.
     *
     * @param roundUp whether a date stands for its last millisecond
     */
    private ToIntFunction<Comparable<?>> comparison(Field field, RangeQuery query, Value bound, boolean roundUp) {
        Object plain = FieldValues.plain(bound);
        if (field.type() == FieldType.DATE) {
            DateFormat format = query.getFormat().isEmpty() ? field.dateFormat() : DateFormat.of(query.getFormat());
            ZoneId zone = zone(query.getTimeZone());
            long millis = format.parseMath(plain.toString(), zone, nowMillis, roundUp);
            return value -> Long.compare((Long) value, millis);
        }
        if (isWhole(field)) {
            BigDecimal number = FieldValues.number(plain);
            return value -> BigDecimal.valueOf((Long) value).compareTo(number);
        }
        if (field.hasDoubles()) {
            BigDecimal given = FieldValues.number(plain);
            // Bounds are rounded as the values are.
            double number = field.type() == FieldType.FLOAT ? given.floatValue() : given.doubleValue();
            return value -> Double.compare((Double) value + 0.0, number); // -0.0 equals 0.0
        }
        Comparable<?> converted = FieldValues.docValue(field, plain);
        return value -> FieldValues.compare(value, converted);
    }

    /** UTC unless a time zone is given. */
    static ZoneId zone(TimeZone zone) {
        return zone.getId().isEmpty() ? ZoneOffset.UTC : ZoneId.of(zone.getId());
    }

    private Scorer prefix(PrefixQuery query, float boost) {
        String prefix = query.getValue();
        Predicate<String> accepts = query.getCaseInsensitive()
                ? term -> term.regionMatches(true, 0, prefix, 0, prefix.length())
                : term -> term.startsWith(prefix);
        return anyTerm("prefix", schema.find(query.getField()), accepts, boost);
    }

    private Scorer wildcard(WildcardQuery query, float boost) {
        Field field = schema.find(query.getField());
        String pattern = query.getValue();
        StringBuilder regex = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            switch (c) {
                case '*' -> regex.append(".*");
                case '?' -> regex.append('.');
                case '\\' ->
                    regex.append(Pattern.quote(i + 1 < pattern.length() ? pattern.substring(++i, i + 1) : "\\"));
                default -> regex.append(Pattern.quote(String.valueOf(c)));
            }
        }
        int flags = query.getCaseInsensitive() ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0;
        Pattern compiled = Pattern.compile(regex.toString(), Pattern.DOTALL | flags);
        return anyTerm("wildcard", field, compiled.asMatchPredicate(), boost);
    }

    private Scorer regexp(RegexpQuery query, float boost) {
        try {
            int flags = query.getCaseInsensitive() ? RegExp.CASE_INSENSITIVE : 0;
            RegExp regexp = new RegExp(query.getValue(), RegExp.ALL, flags);
            CharacterRunAutomaton automaton = new CharacterRunAutomaton(
                    Operations.determinize(regexp.toAutomaton(), Operations.DEFAULT_DETERMINIZE_WORK_LIMIT));
            return anyTerm("regexp", schema.find(query.getField()), automaton::run, boost);
        } catch (IllegalArgumentException e) {
            throw new SearchException(ErrorCode.QUERY_SHARD, "failed to create query: " + e.getMessage(), e);
        }
    }

    private static Scorer anyTerm(String query, @Nullable Field field, Predicate<String> accepts, float boost) {
        if (field == null) {
            return Scorer.none();
        }
        if (!field.hasStrings()) {
            throw new SearchException(
                    ErrorCode.QUERY_SHARD,
                    "Can only use " + query + " queries on keyword, text and wildcard fields - not on [" + field.name()
                            + "] which is of type [" + field.typeName() + "]");
        }
        return Scorer.constant(
                document -> {
                    Content content = document.content(field);
                    return content != null && content.terms.keySet().stream().anyMatch(accepts);
                },
                boost);
    }

    /** @param name of a field or an object; may have wildcards */
    private Scorer exists(String name, float boost) {
        if (name.equals("_id") || name.equals("_index")) {
            return Scorer.all(boost);
        }
        List<Field> named = schema.expand(name);
        List<Field> fields = named.isEmpty() ? schema.expand(name + ".*") : named;
        return Scorer.constant(
                document -> fields.stream()
                        .map(document::content)
                        .anyMatch(content -> content != null && !(content.terms.isEmpty() && content.values.isEmpty())),
                boost);
    }
}
