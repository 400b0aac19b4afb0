package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.text.LowerCase;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/** Filters, sorts and pages a list as the Index Management pages of OpenSearch Dashboards ask for it. */
final class ListParameters {

    private static final Parameter<Long> FROM = Parameter.number("from");
    private static final Parameter<Long> SIZE = Parameter.number("size");
    private static final Parameter<String> SORT_FIELD = Parameter.text("sortField");
    private static final Parameter<String> SORT_ORDER = Parameter.text("sortOrder");

    /** Patterns with spaces between them, which a name must all match. */
    private static final Parameter<String> QUERY = Parameter.text("queryString");

    static final ParameterSet ALL = ParameterSet.of(FROM, SIZE, SORT_FIELD, SORT_ORDER, QUERY);

    private ListParameters() {}

    /**
     * @param orders by the name of a field, without its object and without {@code .keyword}; the default is the order
     *     of the names
     */
    static <T> List<T> select(
            RestRequest request, List<T> all, Function<T, String> name, Map<String, Comparator<T>> orders) {
        String field =
                request.get(SORT_FIELD, "").replaceFirst("\\.keyword$", "").replaceFirst(".*\\.", "");
        Comparator<T> order = field.isEmpty() || field.equals("name") ? Comparator.comparing(name) : orders.get(field);
        if (order == null) {
            throw SearchException.invalid("can not sort by [" + field + "], only by " + new TreeSet<>(orders.keySet()));
        }
        List<String> patterns =
                List.of(LowerCase.of(request.get(QUERY, "").strip()).split("\\s+", -1));
        return all.stream()
                .filter(each -> patterns.stream()
                        .allMatch(pattern ->
                                pattern.isEmpty() || Wildcards.matches(pattern, LowerCase.of(name.apply(each)))))
                .sorted(request.get(SORT_ORDER, "asc").equalsIgnoreCase("desc") ? order.reversed() : order)
                .toList();
    }

    static <T> List<T> page(RestRequest request, List<T> selected, long defaultSize) {
        return selected.stream()
                .skip(Math.max(0, request.get(FROM, 0L)))
                .limit(Math.max(0, request.get(SIZE, defaultSize)))
                .toList();
    }
}
