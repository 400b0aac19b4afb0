package io.diagon.comparison.generators;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes valid searches and changes some parts: fields get other types, values become extreme or invalid, and parameters
 * are added or left out.
 */
final class HostileSearches extends HostileValues {
    private static final Set<String> CLAUSES = Set.of("query", "filter", "post_filter", "must", "should", "must_not");
    private static final List<String> METRICS =
            List.of("avg", "sum", "min", "max", "stats", "extended_stats", "value_count", "cardinality", "percentiles");

    private final RandomQueries queries;
    private final RandomAggregations aggregations;
    private final HostileParameters parameters;
    private final List<Supplier<String>> kinds;
    private final String index;

    /** In the current search, one of this many parts changes. */
    private int rarity;

    /** @param index the index in which queries look up terms */
    HostileSearches(RandomSource random, String index) {
        super(random);
        this.index = index;
        queries = new RandomQueries(random);
        aggregations = new RandomAggregations(random, queries);
        parameters = new HostileParameters(random, queries);
        RandomSearches searches = new RandomSearches(random);
        kinds = List.of(
                searches::next,
                searches::next,
                searches::next,
                () -> json(Map.of("query", queries.query(random.nextInt(4)))),
                () -> json(Map.of("aggs", aggregations.some(random.nextInt(4)))),
                new RandomFieldTypes(random)::next,
                new RandomStatistics(random)::next,
                new RandomTermsSearches(random)::next,
                new RandomInnerHits(random)::next,
                new RandomJoinSearches(random)::next);
    }

    Object search() {
        return changed("search", one(kinds).get());
    }

    Object query(int depth) {
        return changed("query", json(queries.query(depth)));
    }

    /** Most searches get few changes, because the first invalid part ends a search in the parser. */
    private Object changed(String name, String json) {
        String valid = json.replace("random1", index).replace("random*", index + "*");
        rarity = 2 + valid.length() / one(20, 40, 80, 160);
        return change(name, JsonMapper.shared().readValue(valid, Object.class));
    }

    /**
     * @param name of the member that has the value. For the parameters of a query on a field, it is the type of the
     *     query.
     */
    private Object change(String name, Object value) {
        return switch (value) {
            case List<?> list when once(20 * rarity) -> List.of();
            case List<?> list ->
                list.stream().map(element -> change(name, element)).toList();
            case Map<?, ?> _ when CLAUSES.contains(name) && once(4 * rarity) -> parameters.query();
            case Map<?, ?> _ when once(40 * rarity) -> odd();
            case Map<?, ?> members -> changeMembers(name, members);
            case String text when AllFields.NAMES.contains(text) && once(rarity) -> field();
            case Number _ when once(2 * rarity) -> one(odd(), value(), number(100));
            default -> once(4 * rarity) ? valueOrOdd() : value;
        };
    }

    private Map<String, Object> changeMembers(String name, Map<?, ?> members) {
        Map<String, Object> changed = new LinkedHashMap<>();
        boolean hasParameters = true;
        for (Map.Entry<?, ?> member : members.entrySet()) {
            String key = (String) member.getKey();
            boolean isField = members.size() == 1 && AllFields.NAMES.contains(key);
            hasParameters &= !isField;
            if (!once(40 * rarity)) {
                changed.put(changeName(name, key, isField), change(isField ? name : key, member.getValue()));
            }
        }
        if (hasParameters && once(name.equals("search") ? 3 : rarity)) {
            changed.putAll(parameters.of(name));
        }
        return changed;
    }

    private String changeName(String parent, String name, boolean isField) {
        if (isField && once(rarity)) {
            return field();
        }
        if (parent.equals("aggs") && once(4 * rarity)) {
            return one("b.c", "", "b>c", "ü");
        }
        return METRICS.contains(name) && once(rarity) ? one(METRICS) : name;
    }
}
